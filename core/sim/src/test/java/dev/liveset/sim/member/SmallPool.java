package dev.liveset.sim.member;

import dev.liveset.VmId;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmSpec;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;

/** Three hosts of 8 GiB, whose hypervisors a test can break. */
abstract class SmallPool {
    static final UUID DB = new UUID(7, 1);
    static final UUID WEB = new UUID(7, 2);

    boolean startsFail;
    boolean stopsFail;
    Supplier<String> stopError = () -> "the device is busy";

    /** Live migrations are tried, and always fail. */
    boolean movesLive;

    String startsFailOn = "";
    TestPool pool = TestPool.of(3).eachHost((host, member) -> member.vms(new Breakable(host), 8192));

    @AfterEach
    void close() {
        pool.close();
    }

    PoolOperations operations() {
        return pool.member("h2").operations();
    }

    PoolView view(String host) {
        return pool.await(pool.member(host).view());
    }

    UUID id(String host) {
        return pool.host(host).id();
    }

    String hostOf(UUID vm) {
        return pool.hostOf(vm).map(TestHost::name).orElse("");
    }

    CommandResult done(CompletableFuture<CommandResult> call) {
        return pool.await(call).orThrow();
    }

    void pass(int seconds) {
        pool.run(Duration.ofSeconds(seconds));
    }

    void run(VmSpec.Builder vm, String host) {
        VmSpec spec = vm.build();
        done(operations().add(spec.vm().uuid(), spec.name(), spec.memoryMib(), Map.of()));
        done(operations().update(spec.vm().uuid(), all -> all.protection(spec.protection())));
        done(operations().start(spec.vm().uuid(), id(host)).done());
    }

    static VmSpec.Builder db(long mib) {
        return VmSpec.builder(DB, "db").memoryMib(mib);
    }

    private final class Breakable implements Hypervisor {
        private final Hypervisor real;
        private final String name;

        Breakable(TestHost host) {
            real = host.hypervisor();
            name = host.name();
        }

        @Override
        public Set<VmId> running() throws Exception {
            return real.running();
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws Exception {
            if (startsFail || startsFailOn.equals(name)) {
                throw new VmNotStartedException("no bridge");
            }
            real.start(vm, permit);
        }

        @Override
        public void stop(VmId vm, Permit permit) throws Exception {
            if (stopsFail) {
                throw new IOException(stopError.get());
            }
            real.stop(vm, permit);
        }

        @Override
        public Collection<VmSight> look() throws Exception {
            return real.look();
        }

        @Override
        public boolean movesRunningVms() {
            return movesLive;
        }

        @Override
        public void move(VmMove order) throws Exception {
            throw new IOException("the CPUs differ");
        }
    }
}
