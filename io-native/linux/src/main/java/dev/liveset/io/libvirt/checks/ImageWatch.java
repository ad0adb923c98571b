package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.files.DomainFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;

/**
 * Notices that a VM's data is not as at its last start check: the path of an image leads to another file, a stamp or the
 * firmware state has changed, or a stopped VM's image was written, as by a rebase. The hook and the repair of stamps rely
 * on that check, which a large pool repeats only every few minutes. One thread at a time may call this, and no call blocks.
 */
final class ImageWatch {
    static final long SWEEP_NANOS = 20_000_000_000L;

    /** A running VM writes to its images, so only their file keys count. */
    private record Seen(Map<Path, Object> fileKeys, Map<Path, Object> versions) {}

    private final Executor threads;
    private final Map<VmId, Seen> images = new ConcurrentHashMap<>();

    private final Set<VmId> replaced = ConcurrentHashMap.newKeySet();
    private FutureTask<Void> sweep;
    private long sweptNanos;

    ImageWatch(Executor threads, long nowNanos) {
        this.threads = threads;
        sweptNanos = nowNanos;
    }

    void watch(VmId vm, StartCheck check) {
        Map<Path, Object> fileKeys = check.guarded().files();
        fileKeys.keySet().removeAll(check.versions().keySet());
        images.put(vm, new Seen(fileKeys, check.versions()));
    }

    void forget(VmId vm) {
        images.remove(vm);
    }

    /** Begins a sweep if one is due. Returns false while the last one hangs, so that a replacement may be missed. */
    boolean keepUp(long nowNanos) {
        if (nowNanos - sweptNanos < SWEEP_NANOS) {
            return true;
        } else if (sweep != null && !sweep.isDone()) {
            return false;
        }
        FutureTask<Void> next = new FutureTask<>(this::compareAll, null);
        threads.execute(next);
        sweep = next;
        sweptNanos = nowNanos;
        return true;
    }

    /** Returns the VMs that were found since the last call. They are not watched until their next check. */
    Set<VmId> takeReplaced() {
        Set<VmId> found = Set.copyOf(replaced);
        replaced.removeAll(found);
        return found;
    }

    private void compareAll() {
        images.values().stream()
                .flatMap(seen -> seen.versions.keySet().stream())
                .map(Path::getParent)
                .distinct()
                .forEach(DomainFile::refresh);
        images.forEach((vm, seen) -> {
            if (!isUnchanged(seen) && images.remove(vm, seen)) {
                replaced.add(vm);
            }
        });
    }

    private static boolean isUnchanged(Seen seen) {
        return seen.fileKeys.entrySet().stream().allMatch(file -> leadsTo(file.getKey(), file.getValue()))
                && seen.versions.entrySet().stream()
                        .allMatch(file -> DomainFile.version(file.getKey()).equals(file.getValue()));
    }

    private static boolean leadsTo(Path image, Object fileKey) {
        try {
            return Objects.equals(Files.getAttribute(image, "unix:fileKey"), fileKey);
        } catch (IOException e) {
            return false;
        }
    }
}
