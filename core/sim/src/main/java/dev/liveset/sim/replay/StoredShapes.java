package dev.liveset.sim.replay;

import dev.liveset.PoolConfig;
import dev.liveset.Reason;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.FateLink;
import dev.liveset.agent.step.OutageFacts;
import dev.liveset.agent.step.ResumeRecord;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.CommandPacket;
import dev.liveset.recovery.table.HighWaterMark;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.MonitoringSettings;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.VmSetting;
import dev.liveset.replay.ClassShape;
import dev.liveset.replay.Opening;
import dev.liveset.replay.StoredNames;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The table of what earlier releases stored instead of the classes in {@link StoredNames}. See FORMATS.md, "Recordings
 * from earlier releases".
 */
final class StoredShapes {
    private static final Map<Class<?>, String> FORMER_NAMES = new HashMap<>();
    /** The classes that a stored name can stand for, today's first. */
    private static final Map<String, List<Class<?>>> CLASSES = new HashMap<>();

    private static final Map<Class<?>, Map<Field, Object>> ADDED = new HashMap<>();

    static {
        for (Class<?> type : StoredNames.listed()) {
            CLASSES.put(StoredNames.of(type), new ArrayList<>(List.of(type)));
        }

        // The classes that have been replaced by others.
        replaced(FormerMessages.CommandGiven.class, "agent.Event$CommandGiven");
        replaced(FormerMessages.HealthChecked.class, "agent.Event$HealthChecked");
        replaced(FormerMessages.VmStarted.class, "agent.Event$VmStarted");
        replaced(FormerMessages.DefineVm.class, "recovery.PoolCommand$DefineVm");
        replaced(FormerMessages.Mode.class, "recovery.PoolCommand$DefineVm$Mode");
        replaced(FormerMessages.Scope.class, "recovery.PoolCommand$Scope");
        replaced(FormerMessages.ShutdownVm.class, "recovery.PoolCommand$ShutdownVm");
        replaced(FormerMessages.StartVm.class, "recovery.PoolCommand$StartVm");

        // The fields that were added after 0.1.0, oldest first, each with its value where a recording lacks it.
        added(Answer.class, "obstacle", Answer.Obstacle.NONE);
        added(Attributes.class, "labels", "");
        added(Attributes.class, "requires", "");
        added(Attributes.class, "resources", "");
        added(AgentConfig.class, "firstOfBoot", false);
        added(AgentConfig.class, "fates", new FateLink(0, 0));
        added(Claim.class, "migration", Claim.Migration.NONE);
        added(Claim.class, "arrived", false);
        added(Claim.class, "problem", Claim.Problem.NONE);
        added(Claim.class, "largerMib", 0);
        added(CommandPacket.class, "reason", Reason.NONE);
        added(CommandPacket.class, "unchangedIn", 0L);
        added(CommandPacket.class, "isPoolBusy", false);
        added(Event.VmStopped.class, "busy", false);
        added(FormerMessages.CommandGiven.class, "untilNanos", null);
        added(FormerMessages.CommandGiven.class, "packet", null);
        added(FormerMessages.CommandGiven.class, "change", null);
        added(FormerMessages.DefineVm.class, "mode", FormerMessages.Mode.ADD_OR_REPLACE);
        added(FormerMessages.DefineVm.class, "settings", VmSetting.ALL);
        added(FormerMessages.ShutdownVm.class, "scope", FormerMessages.Scope.VM);
        added(FormerMessages.ShutdownVm.class, "host", -1);
        added(FormerMessages.VmStarted.class, "fenced", null);
        added(FormerMessages.VmStarted.class, "locked", false);
        added(HeartbeatMessage.class, "goodbye", false);
        added(HeartbeatMessage.class, "endsEveryVm", false);
        added(HeartbeatMessage.class, "handedOver", false);
        added(ResumeRecord.class, "facts", new OutageFacts());
        added(ResumeRecord.class, "hasReadFailed", false);
        added(ResumeRecord.class, "isHandedOver", false);
        added(ResumeRecord.class, "isUnwatched", false);
        added(Manifest.class, "foreign", List.of());
        added(Manifest.class, "rolledBack", 0L);
        added(Manifest.class, "followed", false);
        added(Manifest.class, "knowsAttributes", false);
        added(Manifest.class, "fitness", Manifest.Fitness.FIT);
        added(Opening.class, "policy", "");
        added(OutageFacts.class, "listsMembers", false);
        added(OutageFacts.class, "hasLossyCard", false);
        added(OutageFacts.class, "lastingVacancies", 0L);
        added(PoolCommand.MoveVm.class, "force", false);
        added(PoolCommand.StartVm.class, "isRestart", false);
        added(PoolConfig.class, "countedHosts", 0L); // See complete.
        added(PoolTable.class, "intent", PoolIntent.NONE);
        added(PoolTable.class, "poolAttributes", Attributes.NONE);
        added(PoolTable.class, "hostAttributes", List.of());
        added(RecoverySettings.class, "highWater", new HighWaterMark());
        added(RecoverySettings.class, "monitoring", MonitoringSettings.DEFAULTS);
        added(VmRecord.class, "hold", VmRecord.Hold.NONE);
        added(VmRecord.class, "attributes", Attributes.NONE);
        added(VmSight.class, "memoryMib", 0L);
        added(VmSight.class, "diskError", VmSight.DiskError.NONE);
    }

    /**
     * How an image stores a class.
     *
     * @param missing the fields that the image lacks, with their values
     */
    record Shape(Class<?> type, Map<Field, Object> missing) {
        boolean isOlder() {
            return !missing.isEmpty() || FormerMessages.Former.class.isAssignableFrom(type);
        }
    }

    private StoredShapes() {}

    /** Returns the classes that a stored name can stand for. The list is empty if the table does not have the name. */
    static List<Class<?>> classes(String name) {
        return CLASSES.getOrDefault(name, List.of());
    }

    /** Returns the shape of the class that has the given fingerprint, or null if it never had one. */
    static Shape shape(Class<?> type, int print) {
        if (!ClassShape.isOurs(type) || type.isEnum() || print(type) == print) {
            return new Shape(type, Map.of());
        }
        Map<Field, Object> missing = new LinkedHashMap<>(ADDED.getOrDefault(type, Map.of()));
        while (!missing.isEmpty()) {
            List<Field> fields = new ArrayList<>(ClassShape.of(type).fields());
            fields.removeAll(missing.keySet());
            if (print(fields) == print) {
                return new Shape(type, missing);
            }
            missing.remove(missing.keySet().iterator().next());
        }
        return null;
    }

    private static int print(Class<?> type) {
        ClassShape shape = ClassShape.of(type);
        return FORMER_NAMES.containsKey(type) ? print(shape.fields()) : shape.print();
    }

    private static int print(List<Field> fields) {
        return ClassShape.print(fields, type -> FORMER_NAMES.getOrDefault(type, StoredNames.of(type)));
    }

    /** Returns what an object of an older shape is today. */
    static Object complete(Object older) {
        if (older instanceof FormerMessages.Former former) {
            return former.today();
        }
        return older instanceof PoolConfig pool ? pool.withEdition(pool.edition()) : older;
    }

    private static void replaced(Class<?> type, String name) {
        FORMER_NAMES.put(type, ClassShape.OURS + name);
        CLASSES.computeIfAbsent(ClassShape.OURS + name, key -> new ArrayList<>())
                .add(type);
    }

    private static void added(Class<?> type, String field, Object value) {
        ADDED.computeIfAbsent(type, key -> new LinkedHashMap<>()).put(ClassShape.field(type, field), value);
    }
}
