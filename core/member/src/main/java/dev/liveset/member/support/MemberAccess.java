package dev.liveset.member.support;

import dev.liveset.agent.step.PoolStatus;
import dev.liveset.member.Member;
import dev.liveset.runtime.host.HostRuntime;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** What the simulator and Liveset's other libraries need from a {@link Member}, beyond its API. */
public interface MemberAccess {
    static MemberAccess of(Member member) {
        return Door.members.apply(member);
    }

    /** Like {@link Member.Builder#start}, in a simulated world. */
    static Member start(Member.Builder builder, MemberWorld world) {
        return Door.starter.start(builder, world);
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

        private Door() {}

        public static void open(Function<Member, MemberAccess> ofMember, Starter ofBuilder) {
            members = ofMember;
            starter = ofBuilder;
        }
    }
}
