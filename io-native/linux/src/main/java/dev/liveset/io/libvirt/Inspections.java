package dev.liveset.io.libvirt;

import dev.liveset.VmId;
import dev.liveset.recovery.VmDefinition;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Answers the pool's frequent questions about each VM. A check is repeated when it is old or the VM's files change. */
final class Inspections {
    private static final long PASSED_NANOS = 30_000_000_000L;
    /** Shorter, because an operator who has fixed the problem is waiting. */
    private static final long FAILED_NANOS = 10_000_000_000L;

    /** A result that nobody has renewed for this long is of a VM that has left the pool. */
    private static final long FORGOTTEN_NANOS = 3_600_000_000_000L;

    private record Result(List<Object> versions, long untilNanos, VmDefinition definition) {}

    private final LibvirtHost host;
    private final Map<VmId, Result> results = new ConcurrentHashMap<>();

    Inspections(LibvirtHost host) {
        this.host = host;
    }

    VmDefinition of(VmRecord vm) throws LibvirtException, InterruptedException {
        List<Object> versions = host.files.versions(vm.vm());
        Result result = results.get(vm.vm());
        if (result == null || !result.versions.equals(versions) || System.nanoTime() - result.untilNanos > 0) {
            if (result == null) {
                results.values().removeIf(old -> System.nanoTime() - old.untilNanos > FORGOTTEN_NANOS);
            }
            VmDefinition found = inspect(vm);
            result = new Result(
                    versions, System.nanoTime() + (found.obstacle().isEmpty() ? PASSED_NANOS : FAILED_NANOS), found);
            results.put(vm.vm(), result);
        }
        return result.definition;
    }

    private VmDefinition inspect(VmRecord record) throws LibvirtException, InterruptedException {
        VmId vm = record.vm();
        try {
            Xml definition = host.files.parse(vm);
            return new VmDefinition(
                    definition.child("name").content(),
                    Math.max(
                            host.files.memoryMib(vm, definition),
                            host.files.home(vm).runningMib()),
                    StartCheck.ofShared(host, vm).problems().stream()
                            .filter(problem -> problem.effect() == StartProblem.Effect.NOT_HERE)
                            .map(StartProblem::what)
                            .collect(Collectors.joining("; ")));
        } catch (LibvirtException e) {
            throw e;
        } catch (IOException e) {
            return new VmDefinition("", 0, e.getMessage());
        }
    }
}
