package dev.liveset.failover.search;

import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;

/** A change to a pool, which a {@link PlannerSession} can check or apply. */
public sealed interface PoolChange {

    /** Returns a copy of {@code pool} with this change applied. */
    PlannerPool applyTo(PlannerPool pool);

    /** Adds a VM. {@link PlannerVm#host()} says where it runs, if anywhere. */
    record AddVm(PlannerVm vm) implements PoolChange {
        @Override
        public PlannerPool applyTo(PlannerPool pool) {
            PlannerPool.Builder builder = pool.toBuilder();
            builder.add(vm);
            return builder.build();
        }
    }

    /** Replaces the VM at {@code index}, for example to start, stop, migrate, protect or resize it. */
    record SetVm(int index, PlannerVm vm) implements PoolChange {
        @Override
        public PlannerPool applyTo(PlannerPool pool) {
            return pool.toBuilder().set(index, vm).build();
        }
    }

    /** Adds a host. */
    record AddHost(PlannerHost host) implements PoolChange {
        @Override
        public PlannerPool applyTo(PlannerPool pool) {
            PlannerPool.Builder builder = pool.toBuilder();
            builder.add(host);
            return builder.build();
        }
    }

    /** Replaces the host at {@code index}, for example to enable, disable or resize it, or to mark it as failed. */
    record SetHost(int index, PlannerHost host) implements PoolChange {
        @Override
        public PlannerPool applyTo(PlannerPool pool) {
            return pool.toBuilder().set(index, host).build();
        }
    }
}
