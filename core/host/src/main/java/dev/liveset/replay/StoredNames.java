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
import dev.liveset.agent.step.OutageFacts;
import dev.liveset.agent.step.ResumeRecord;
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
import dev.liveset.statefile.sections.ConfigRecord;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The names under which recordings know the classes in events and in an {@link Opening}. A stored name never changes, so
 * a class that is listed here may move to any package. The agent's private state is not covered. See FORMATS.md,
 * "Recordings from earlier releases".
 */
public final class StoredNames {
    private static final Map<Class<?>, String> NAMES = new HashMap<>();
    private static final Map<Field, String> FIELDS = new HashMap<>();

    static {
        // The stored package of each class. A nested class follows its outer class.
        in("", Edition.class, Generation.class, HostConfig.class, HostId.class, PoolConfig.class, PoolState.class);
        in("", Reason.class, StatefilePlace.class, TimingProof.class, TimingRelation.class, Timings.class, VmId.class);
        in("", ClassShape.field(TimingProof.class, "bounds").getType());
        in("", ClassShape.field(Timings.class, "values").getType());
        in("agent.", AgentConfig.class, ChangeInput.class, Command.class, Event.class, FateLink.class, Fates.class);
        in("agent.", HealthSettings.class, OutageFacts.class);
        in("fencing.", PowerReport.class);
        in("heartbeat.", DiskMessage.class, HeartbeatMessage.class);
        in("recovery.", Answer.class, Attributes.class, CallOutcome.class, Claim.class, ClaimState.class);
        in("recovery.", CommandPacket.class, ConfirmedDead.class, HighWaterMark.class, LastWords.class, Manifest.class);
        in("recovery.", MonitoringSettings.class, Permit.class, PoolCommand.class, PoolIntent.class, PoolTable.class);
        in("recovery.", Probe.class, RecoverySettings.class, RegionKind.class, RegionStatus.class, VmRecord.class);
        in("recovery.", VmSetting.class, VmSight.class, VmState.class);
        in("replay.", Opening.class);
        in("statefile.", BootRecord.class);

        // What has been renamed since.
        as("agent.LifeNote", ResumeRecord.class);
        as("statefile.PoolWord", ConfigRecord.class);
        FIELDS.put(ClassShape.field(AgentConfig.class, "resumed"), "goesOn");
    }

    private StoredNames() {}

    /** Returns the name under which images know a class. */
    public static String of(Class<?> type) {
        String element = NAMES.get(type.getComponentType());
        return element == null ? NAMES.getOrDefault(type, type.getName()) : "[L" + element + ";";
    }

    static String of(Field field) {
        return FIELDS.getOrDefault(field, field.getName());
    }

    public static List<Class<?>> listed() {
        return List.copyOf(NAMES.keySet());
    }

    private static void in(String prefix, Class<?>... types) {
        for (Class<?> type : types) {
            as(prefix + type.getSimpleName(), type);
        }
    }

    private static void as(String name, Class<?> type) {
        NAMES.put(type, ClassShape.OURS + name);
        in(name + "$", type.getDeclaredClasses());
    }
}
