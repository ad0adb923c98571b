package dev.liveset.sim.years;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/** The moments that a statement may be about: a pool needs some time to notice that something has ended. */
record Past(List<Moment> moments) {
    boolean ever(Predicate<Moment> condition) {
        return moments.stream().anyMatch(condition);
    }

    boolean ever(Moment.Fact fact) {
        return ever(moment -> moment.has(fact));
    }

    boolean ever(Moment.Defect defect) {
        return ever(moment -> moment.has(defect));
    }

    boolean anyHost(Predicate<Moment.Host> condition) {
        return ever(moment -> moment.anyHost(condition));
    }

    boolean host(Optional<UUID> id, Predicate<Moment.Host> condition) {
        return ever(moment -> id.flatMap(moment::host).filter(condition).isPresent());
    }

    boolean vm(Optional<UUID> id, Predicate<Moment.Vm> condition) {
        return ever(moment -> id.flatMap(moment::vm).filter(condition).isPresent());
    }

    /** Whether a host, a hypervisor, the storage, the network or the power was down without an order. */
    boolean hasFault() {
        return ever(Moment::hasOutage) || anyHost(host -> host.defect() != Moment.Defect.NONE);
    }
}
