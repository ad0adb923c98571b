package dev.liveset.replay;

import static java.util.Map.entry;

import dev.liveset.PoolConfig;
import dev.liveset.agent.AgentConfig;
import dev.liveset.agent.Event;
import dev.liveset.agent.LifeNote;
import dev.liveset.agent.OutageFacts;
import dev.liveset.heartbeat.HeartbeatMessage;
import dev.liveset.recovery.Claim;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.PoolCommand;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.RecoverySettings;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Works out which fields a class had in the release that wrote an image. It covers the classes in events and in an
 * {@link Opening}, but not the agent's private state.
 */
final class OlderShapes {
    /**
     * The fields added since 0.1.0, newest first. A record must keep the constructor that it had in each release,
     * because that constructor supplies the missing components.
     */
    private static final Map<Class<?>, List<String>> ADDED = Map.ofEntries(
            entry(Opening.class, List.of("policy")),
            entry(HeartbeatMessage.class, List.of("endsEveryVm", "goodbye")),
            entry(OutageFacts.class, List.of("hasLossyCard", "listsMembers")),
            entry(PoolConfig.class, List.of("countedHosts")),
            entry(AgentConfig.class, List.of("fates", "firstOfBoot")),
            entry(Event.CommandGiven.class, List.of("change", "packet", "untilNanos")),
            entry(Event.VmStarted.class, List.of("locked", "fenced")),
            // Stays null. Only an agent reads it, and no agent is created for an older recording.
            entry(LifeNote.class, List.of("hasReadFailed", "facts")),
            entry(RecoverySettings.class, List.of("monitoring", "highWater")),
            entry(VmSight.class, List.of("diskError", "memoryMib")),
            entry(Event.HealthChecked.class, List.of("probed")),
            entry(Claim.class, List.of("largerMib", "problem", "arrived", "migration")),
            entry(Manifest.class, List.of("fitness", "knowsAttributes", "followed", "rolledBack", "foreign")),
            entry(PoolTable.class, List.of("hostAttributes", "poolAttributes", "intent")),
            entry(VmRecord.class, List.of("attributes", "hold")),
            entry(PoolCommand.DefineVm.class, List.of("settings", "mode")),
            entry(PoolCommand.StartVm.class, List.of("scope")),
            entry(PoolCommand.ShutdownVm.class, List.of("force", "host", "scope")),
            entry(PoolCommand.MoveVm.class, List.of("force")));

    private OlderShapes() {}

    /** Returns the fields that have the given fingerprint, in stored order, or null if no known shape has it. */
    static List<Field> fields(Class<?> type, int print) {
        List<Field> fields = new ArrayList<>(ClassShape.of(type).fields());
        for (String added : ADDED.getOrDefault(type, List.of())) {
            if (ClassShape.print(fields) != print) {
                fields.removeIf(field -> field.getName().equals(added));
            }
        }
        return ClassShape.print(fields) == print ? fields : null;
    }

    /** Computes the derived fields of an object that was read in an older shape. */
    static Object complete(Object older) {
        return older instanceof PoolConfig pool ? pool.withEdition(pool.edition()) : older;
    }
}
