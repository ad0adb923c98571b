package dev.liveset.member.support;

import dev.liveset.agent.step.PoolStatus;
import dev.liveset.fencing.Watchdog;
import dev.liveset.member.Member;
import dev.liveset.runtime.host.HostRuntime;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** What the simulator and Liveset's other libraries need from a {@link Member}, beyond its API. */
public interface MemberAccess {
    static MemberAccess of(Member member) {
        return Door.members.apply(member);
    }

    /** Like {@link Member.Builder#start}, in a simulated world. */
    static Member start(Member.Builder builder, MemberWorld world) {
        return Door.starter.start(builder, world);
    }

    /** Like {@link Member.Builder#watchdog}, for a preset such as {@code LinuxHost}: a later {@code shadow()} may replace it. */
    static Member.Builder defaultWatchdog(Member.Builder builder, Supplier<Watchdog> open) {
        return Door.watchdogs.apply(builder, open);
    }

    /** Returns the current agent, or throws if there has been none. Commands given to it bypass the journal. */
    HostRuntime host();

    /**
     * Returns the protocol's state, which is the last known one during a change of the pool. It is empty while this host
     * is out of the pool, and until a new process has read the VMs.
     */
    Optional<PoolStatus> status();

    /** Returns the number of VMs by their label in the metrics, without waiting. It is empty while that is not known. */
    Map<String, Integer> vmCounts();

    /** Like {@link Member#close} in a shutdown hook. A host that cannot be suspended hands over. */
    void suspendAndClose();

    /** The class {@link Member} opens this door as it is initialized, so before any member or builder exists. */
    final class Door {
        public interface Starter {
            Member start(Member.Builder builder, MemberWorld world);
        }

        private static Function<Member, MemberAccess> members;
        private static Starter starter;
        private static BiFunction<Member.Builder, Supplier<Watchdog>, Member.Builder> watchdogs;

        private Door() {}

        public static void open(
                Function<Member, MemberAccess> ofMember,
                Starter ofBuilder,
                BiFunction<Member.Builder, Supplier<Watchdog>, Member.Builder> defaultWatchdog) {
            members = ofMember;
            starter = ofBuilder;
            watchdogs = defaultWatchdog;
        }
    }
}
