package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostConfig;
import dev.liveset.VmId;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.ForwardingHypervisor;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator confirms that the suspended host h2 is off. */
@Tag("slow")
class FalseConfirmationTest extends PoolFixture {
    private Callable<Set<VmId>> answer = Set::of;

    private final class Asking extends ForwardingHypervisor {
        Asking(TestHost host) {
            super(host.hypervisor());
        }

        @Override
        public Set<VmId> runningOn(HostConfig host) throws Exception {
            assertEquals("h2", host.name());
            return answer.call();
        }
    }

    @BeforeEach
    void suspendSecondHost() {
        pool = TestPool.of(3)
                .migrateLive(Duration.ofSeconds(1))
                .eachHost((host, member) -> member.vms(new Asking(host), 8192))
                .start();
        start("db", 1, "h2");
        start("web", 1, "h3");
        pool.member("h2").close();
        pass(60);
    }

    @Test
    void shouldRefuseWhileItsHypervisorRunsAVm() {
        answer = () -> Set.of(VmId.of(vms.get("db")));
        CommandResult result = pool.await(operations().confirmOff(host("h2")));
        pass(60);

        assertEquals(CommandResult.Status.REFUSED, result.status());
        assertTrue(
                result.sentence().startsWith("h2 is not off: its hypervisor answers, and runs db."), result::sentence);
        assertEquals(1, pool.bootsOf(vms.get("db")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"no answer", "no VMs", "a guest outside the pool", "the answer of another host"})
    void shouldAcceptOtherwise(String what) {
        pool.play("power-off h2 for 600");
        answer = () -> switch (what) {
            case "no answer" -> throw new IOException("no route to host");
            case "no VMs" -> Set.of();
            case "a guest outside the pool" -> Set.of(new VmId(7, 7));
            default -> Set.of(VmId.of(vms.get("web")));
        };
        done(operations().confirmOff(host("h2")));

        pool.runUntil(() -> pool.bootsOf(vms.get("db")) == 2);
    }
}
