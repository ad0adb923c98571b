package dev.liveset.io.libvirt;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.DomainState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the domains that a migration has left paused, because the program that led it died in its last step. libvirt
 * goes on calling them migrating. Not thread-safe.
 */
final class StrandedSources {
    /** Leaves {@link DomainMove} the time to clear away its own. */
    static final long PATIENCE_NANOS = 15_000_000_000L;

    private final Function<VmId, Optional<String>> status;
    private Map<VmId, Long> sinceNanos = Map.of();

    /** @param status what libvirtd has saved of a domain and its job. Asking for an incoming job would log an error. */
    StrandedSources(Function<VmId, Optional<String>> status) {
        this.status = status;
    }

    List<VmId> among(Map<VmId, DomainState> active, long nowNanos) {
        Map<VmId, Long> found = new HashMap<>();
        active.forEach((vm, state) -> {
            if (state.isPausedForMigration()
                    && status.apply(vm)
                            .filter(text -> !text.contains("async='migration"))
                            .isPresent()) {
                found.put(vm, sinceNanos.getOrDefault(vm, nowNanos));
            }
        });
        sinceNanos = found;
        return found.keySet().stream()
                .filter(vm -> nowNanos - found.get(vm) >= PATIENCE_NANOS)
                .toList();
    }
}
