package dev.liveset.sim.cloud;

import dev.liveset.recovery.VmSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.UUID;

/** A VM as its tenant has ordered it, and as it was booted. */
final class Guest {
    /** The tenant's own rules, which must cost no other tenant anything. */
    enum Kind {
        PLAIN,
        /** Needs a host with the tag {@code gpu}, and one of its GPUs. */
        GPU,
        /** Needs a host with the tag {@code ssd}. */
        SSD,
        /** Is always kept apart from its twin, on the only two hosts with the tag {@code licence}. */
        TWIN,
        /** Holds up its tenant's other VMs for {@link #DELAY} after each start. */
        DATABASE,
        /** Starts after its tenant's database. */
        WEB
    }

    static final Duration DELAY = Duration.ofMinutes(3);

    final UUID id;
    final int tenant;
    final Kind kind;

    Size ordered;

    /** The guest keeps this size until it boots again. */
    Size booted = Size.NONE;

    Instant bootedAt = Instant.EPOCH;

    boolean shouldRun;

    Guest(UUID id, int tenant, Kind kind, Size ordered) {
        this.id = id;
        this.tenant = tenant;
        this.kind = kind;
        this.ordered = ordered;
    }

    String name() {
        return "t" + tenant + "-vm" + id.getLeastSignificantBits();
    }

    Set<String> tags() {
        return switch (kind) {
            case GPU -> Set.of("gpu");
            case SSD -> Set.of("ssd");
            case TWIN -> Set.of("licence");
            case PLAIN, DATABASE, WEB -> Set.of();
        };
    }

    /** Returns what a running guest may occupy before it boots again, or afterwards. */
    Size reserved() {
        return ordered.max(booted);
    }

    VmSpec spec() {
        VmSpec.Builder vm = VmSpec.builder(id, name())
                .label("tenant", "t" + tenant)
                .startSet("t" + tenant)
                .memoryMib(ordered.memoryMib())
                .resource("cpus", ordered.cpus())
                .resource("gpu", ordered.gpus());
        tags().forEach(tag -> vm.require(tag, "yes"));
        switch (kind) {
            case TWIN -> vm.apartFrom(tenant, true);
            case DATABASE -> vm.order(1).startDelay(DELAY);
            case WEB -> vm.order(2);
            case PLAIN, GPU, SSD -> vm.order(3);
        }
        return vm.build();
    }

    @Override
    public String toString() {
        return name() + " (" + kind + ", " + ordered + ")";
    }
}
