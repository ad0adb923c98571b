package dev.liveset.sim.models;

import dev.liveset.VmId;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.sim.models.Lines.Wide;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** What manifests and tables say about one VM, in the terms of claims.pml. That model has a single VM. */
final class VmLines {
    /** A VM that was found running has no permit, but is claimed. This id is older than every permit. */
    private static final Wide FOUND = new Wide(0, 1);

    final VmId vm;
    final Lines lines;
    private final Set<Permit> declared = new HashSet<>();

    VmLines(int self, VmId vm) {
        this.vm = vm;
        lines = new Lines(self, "claims of " + vm);
    }

    /** Returns the permit's id, and declares the permit when it first occurs. */
    Wide id(Permit permit) {
        if (permit == null) {
            return Wide.ZERO;
        }
        Wide id = permit.epoch() == 0 ? FOUND : new Wide(permit.epoch(), permit.sequence());
        if (declared.add(permit)) {
            lines.add("permit", id, Wide.of(permit.epoch()), permit.host(), Wide.of(permit.incarnation()));
        }
        return id;
    }

    Claim claim(Manifest manifest) {
        return Stream.concat(manifest.claims().stream(), manifest.foreign().stream())
                .filter(claim -> claim.vm().equals(vm))
                .findFirst()
                .orElse(null);
    }

    Permit claimed(Manifest manifest) {
        Claim claim = claim(manifest);
        return claim == null ? null : claim.permit();
    }

    Permit answered(Manifest manifest) {
        return manifest.answers().stream()
                .filter(answer -> answer.vm().equals(vm))
                .map(Answer::permit)
                .findFirst()
                .orElse(null);
    }

    void manifest(String action, Manifest manifest) {
        manifest(action, manifest, claimed(manifest), answered(manifest));
    }

    void manifest(String action, Manifest manifest, Permit claimed, Permit answered) {
        lines.add(
                action,
                manifest.host(),
                Wide.of(manifest.incarnation()),
                Wide.of(manifest.promisedEpoch()),
                id(claimed),
                id(answered),
                manifest.armed(),
                !manifest.mayClaim());
    }

    void table(String action, PoolTable table) {
        VmRecord record = table.find(vm);
        lines.add(
                action,
                Wide.of(table.epoch()),
                id(record == null ? null : record.assignment()),
                id(record == null ? null : record.move()),
                table.haOff());
    }
}
