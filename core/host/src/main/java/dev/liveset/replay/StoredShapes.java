package dev.liveset.replay;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.Reason;
import dev.liveset.StatefilePlace;
import dev.liveset.TimingProof;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.agent.HealthSettings;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.ChangeInput;
import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.FateLink;
import dev.liveset.agent.step.Fates;
import dev.liveset.agent.step.LifeNote;
import dev.liveset.agent.step.OutageFacts;
import dev.liveset.fencing.PowerReport;
import dev.liveset.heartbeat.messages.DiskMessage;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Edition;
import dev.liveset.internal.PoolState;
import dev.liveset.internal.TimingRelation;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.CallOutcome;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.CommandPacket;
import dev.liveset.recovery.table.ConfirmedDead;
import dev.liveset.recovery.table.HighWaterMark;
import dev.liveset.recovery.table.LastWords;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.MonitoringSettings;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.Probe;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RegionStatus;
import dev.liveset.recovery.table.VmSetting;
import dev.liveset.statefile.sections.BootRecord;
import dev.liveset.statefile.sections.PoolWord;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The table of the classes in events and in an {@link Opening}: the names under which recordings know them, and what
 * earlier releases stored instead. A stored name never changes, so a class that is listed here may move to any package.
 * The agent's private state is not covered. See FORMATS.md, "Recordings from earlier releases".
 */
final class StoredShapes {
    private static final Map<Class<?>, String> NAMES = new HashMap<>();
    /** The classes that a stored name can stand for, in the order of their rows. */
    private static final Map<String, List<Class<?>>> CLASSES = new HashMap<>();

    private static final Map<Field, String> FIELD_NAMES = new HashMap<>();
    private static final Map<Class<?>, Map<Field, Object>> ADDED = new HashMap<>();

    static {
        // The stored package of each class. A nested class follows its outer class.
        in("", Edition.class, Generation.class, HostConfig.class, HostId.class, PoolConfig.class, PoolState.class);
        in("", Reason.class, StatefilePlace.class, TimingProof.class, TimingRelation.class, Timings.class, VmId.class);
        in(
                "",
                field(TimingProof.class, "bounds").getType(),
                field(Timings.class, "values").getType());
        in("agent.", AgentConfig.class, ChangeInput.class, Command.class, Event.class, FateLink.class, Fates.class);
        in("agent.", HealthSettings.class, LifeNote.class, OutageFacts.class);
        in("fencing.", PowerReport.class);
        in("heartbeat.", DiskMessage.class, HeartbeatMessage.class);
        in("recovery.", Answer.class, Attributes.class, CallOutcome.class, Claim.class, ClaimState.class);
        in("recovery.", CommandPacket.class, ConfirmedDead.class, HighWaterMark.class, LastWords.class, Manifest.class);
        in("recovery.", MonitoringSettings.class, Permit.class, PoolCommand.class, PoolIntent.class, PoolTable.class);
        in("recovery.", Probe.class, RecoverySettings.class, RegionKind.class, RegionStatus.class, VmRecord.class);
        in("recovery.", VmSetting.class, VmSight.class, VmState.class);
        in("replay.", Opening.class);
        in("statefile.", BootRecord.class, PoolWord.class);

        // The classes that have been replaced by others.
        named(FormerMessages.CommandGiven.class, "agent.Event$CommandGiven");
        named(FormerMessages.HealthChecked.class, "agent.Event$HealthChecked");
        named(FormerMessages.VmStarted.class, "agent.Event$VmStarted");
        named(FormerMessages.DefineVm.class, "recovery.PoolCommand$DefineVm");
        named(FormerMessages.Mode.class, "recovery.PoolCommand$DefineVm$Mode");
        named(FormerMessages.Scope.class, "recovery.PoolCommand$Scope");
        named(FormerMessages.ShutdownVm.class, "recovery.PoolCommand$ShutdownVm");
        named(FormerMessages.StartVm.class, "recovery.PoolCommand$StartVm");

        // The fields that were added after 0.1.0, oldest first, each with its value where a recording lacks it.
        added(Answer.class, "obstacle", Answer.Obstacle.NONE);
        added(AgentConfig.class, "firstOfBoot", false);
        added(AgentConfig.class, "fates", new FateLink(0, 0));
        added(Claim.class, "migration", Claim.Migration.NONE);
        added(Claim.class, "arrived", false);
        added(Claim.class, "problem", Claim.Problem.NONE);
        added(Claim.class, "largerMib", 0);
        added(CommandPacket.class, "reason", Reason.NONE);
        added(CommandPacket.class, "unchangedIn", 0L);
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
        added(LifeNote.class, "facts", new OutageFacts());
        added(LifeNote.class, "hasReadFailed", false);
        added(Manifest.class, "foreign", List.of());
        added(Manifest.class, "rolledBack", 0L);
        added(Manifest.class, "followed", false);
        added(Manifest.class, "knowsAttributes", false);
        added(Manifest.class, "fitness", Manifest.Fitness.FIT);
        added(Opening.class, "policy", "");
        added(OutageFacts.class, "listsMembers", false);
        added(OutageFacts.class, "hasLossyCard", false);
        added(PoolCommand.MoveVm.class, "force", false);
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

    /** Returns the name under which images know a class. */
    static String name(Class<?> type) {
        String element = NAMES.get(type.getComponentType());
        return element == null ? NAMES.getOrDefault(type, type.getName()) : "[L" + element + ";";
    }

    static String name(Field field) {
        return FIELD_NAMES.getOrDefault(field, field.getName());
    }

    /** Returns the classes that a stored name can stand for. The list is empty if the table does not have the name. */
    static List<Class<?>> classes(String name) {
        return CLASSES.getOrDefault(name, List.of());
    }

    /** Returns the shape of the class that has the given fingerprint, or null if it never had one. */
    static Shape shape(Class<?> type, int print) {
        if (!ClassShape.isOurs(type) || type.isEnum() || ClassShape.of(type).print() == print) {
            return new Shape(type, Map.of());
        }
        Map<Field, Object> missing = new LinkedHashMap<>(ADDED.getOrDefault(type, Map.of()));
        while (!missing.isEmpty()) {
            List<Field> fields = new ArrayList<>(ClassShape.of(type).fields());
            fields.removeAll(missing.keySet());
            if (ClassShape.print(fields) == print) {
                return new Shape(type, missing);
            }
            missing.remove(missing.keySet().iterator().next());
        }
        return null;
    }

    /** Returns what an object of an older shape is today. */
    static Object complete(Object older) {
        if (older instanceof FormerMessages.Former former) {
            return former.today();
        }
        return older instanceof PoolConfig pool ? pool.withEdition(pool.edition()) : older;
    }

    private static void in(String prefix, Class<?>... types) {
        for (Class<?> type : types) {
            named(type, prefix + type.getSimpleName());
        }
    }

    private static void named(Class<?> type, String name) {
        NAMES.put(type, ClassShape.OURS + name);
        CLASSES.computeIfAbsent(ClassShape.OURS + name, key -> new ArrayList<>())
                .add(type);
        in(name + "$", type.getDeclaredClasses());
    }

    private static void added(Class<?> type, String field, Object value) {
        ADDED.computeIfAbsent(type, key -> new LinkedHashMap<>()).put(field(type, field), value);
    }

    private static Field field(Class<?> type, String name) {
        try {
            return type.getDeclaredField(name);
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException(e);
        }
    }
}
