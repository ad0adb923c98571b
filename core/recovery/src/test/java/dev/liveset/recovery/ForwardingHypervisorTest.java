package dev.liveset.recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class ForwardingHypervisorTest {
    private static final VmStop ORDER =
            new VmStop(new VmId(0, 1), new Permit(64, 1, 0, 1), VmStop.Reason.SHUTDOWN, null, Duration.ofSeconds(1));

    private static class Plain implements Hypervisor {
        @Override
        public Set<VmId> running() {
            return Set.of();
        }

        @Override
        public void start(VmRecord vm, Permit permit) {}

        @Override
        public void stop(VmId vm, Permit permit) {}
    }

    private static class Guarded extends Plain {
        @Override
        public Optional<VmMobility> inspectMove(VmRecord vm) {
            return Optional.empty();
        }
    }

    private static class Forgetful extends Plain {
        final Hypervisor inner;

        Forgetful(Hypervisor inner) {
            this.inner = inner;
        }
    }

    private static final class Careful extends Forgetful {
        Careful(Hypervisor inner) {
            super(inner);
        }

        @Override
        public Optional<VmMobility> inspectMove(VmRecord vm) throws Exception {
            return inner.inspectMove(vm);
        }
    }

    private static final class TakesLink extends Plain {
        Object given;

        @Override
        public void attach(PoolLink pool) {
            given = pool;
        }
    }

    private static final class TakesSupplier extends Plain {
        Object given;

        @Override
        public void attach(Supplier<Optional<Set<VmId>>> poolVms) {
            given = poolVms;
        }
    }

    private static final class PassesLink extends Forgetful {
        PassesLink(Hypervisor inner) {
            super(inner);
        }

        @Override
        public void attach(PoolLink pool) {
            inner.attach(pool);
        }
    }

    private static final class PassesSupplier extends Forgetful {
        PassesSupplier(Hypervisor inner) {
            super(inner);
        }

        @Override
        public void attach(Supplier<Optional<Set<VmId>>> poolVms) {
            inner.attach(poolVms);
        }
    }

    /** Attaches as a host does, through a wrapper that has passed the check. */
    private static Object attach(Hypervisor wrapper) {
        ForwardingHypervisor.requireComplete(wrapper);
        Supplier<Optional<Set<VmId>>> link = (PoolLink) Proxy.newProxyInstance(
                PoolLink.class.getClassLoader(), new Class<?>[] {PoolLink.class}, (proxy, method, arguments) -> null);
        wrapper.attach(link);
        return link;
    }

    @Test
    void shouldPassTheLinkToEitherFormOfAttach() {
        List<UnaryOperator<Hypervisor>> wrappers =
                List.of(inner -> inner, inner -> new ForwardingHypervisor(inner) {}, PassesSupplier::new);
        for (UnaryOperator<Hypervisor> wrap : wrappers) {
            TakesLink newer = new TakesLink();
            TakesSupplier older = new TakesSupplier();

            assertSame(attach(wrap.apply(newer)), newer.given);
            assertSame(attach(wrap.apply(older)), older.given);
        }
    }

    @Test
    void shouldRefuseAWrapperThatWouldLoseTheLink() {
        TakesLink inner = new TakesLink();
        assertSame(attach(new PassesLink(inner)), inner.given);

        assertThrows(IllegalArgumentException.class, () -> attach(new PassesLink(new TakesSupplier())));
        assertThrows(IllegalArgumentException.class, () -> attach(new Forgetful(new TakesLink())));
    }

    /** This fails when the port gets a method that is not passed on. */
    @Test
    void shouldPassOnEveryMethodOfThePort() throws Exception {
        List<Method> calls = new ArrayList<>();
        Hypervisor inner = (Hypervisor) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Hypervisor.class}, (proxy, method, arguments) -> {
                    calls.add(method);
                    return method.getReturnType() == boolean.class ? true : null;
                });
        Hypervisor wrapper = new ForwardingHypervisor(inner) {};
        Method shortAttach = Hypervisor.class.getMethod("attach", Supplier.class);

        for (Method method : Hypervisor.class.getMethods()) {
            calls.clear();
            method.invoke(
                    wrapper,
                    Arrays.stream(method.getParameterTypes())
                            .map(type -> type == VmStop.class ? ORDER : null)
                            .toArray());
            Method expected = method.getName().equals("attach") ? shortAttach : method;
            assertEquals(List.of(expected), calls, "ForwardingHypervisor must pass this on");
        }
    }

    @Test
    void shouldNameTheMethodThatAWrapperForgets() {
        for (Hypervisor wrapper : List.of(new Forgetful(new Guarded()), new Careful(new Forgetful(new Guarded())))) {
            String why = assertThrows(
                            IllegalArgumentException.class, () -> ForwardingHypervisor.requireComplete(wrapper))
                    .getMessage();
            assertTrue(why.contains("Forgetful wraps") && why.contains("[inspectMove]"), why);
        }
    }

    @Test
    void shouldExpectEveryMethodWhileTheWrappedHypervisorIsUnknown() {
        assertThrows(IllegalArgumentException.class, () -> ForwardingHypervisor.requireComplete(new Careful(null)));
    }

    @Test
    void shouldAcceptAWrapperThatLosesNothing() {
        assertDoesNotThrow(() -> ForwardingHypervisor.requireComplete(new Forgetful(new Plain())));
        assertDoesNotThrow(() -> ForwardingHypervisor.requireComplete(new Careful(new Guarded())));
    }
}
