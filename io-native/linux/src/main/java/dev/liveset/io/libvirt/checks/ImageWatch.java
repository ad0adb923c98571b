package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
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
 * Notices that the path of an image leads to another file than at the VM's last start check. The hook relies on that
 * check, which a large pool repeats only every few minutes. One thread at a time may call this, and no call blocks.
 */
final class ImageWatch {
    static final long SWEEP_NANOS = 20_000_000_000L;

    private final Executor threads;
    /** The file key of each image. */
    private final Map<VmId, Map<Path, Object>> images = new ConcurrentHashMap<>();

    private final Set<VmId> replaced = ConcurrentHashMap.newKeySet();
    private FutureTask<Void> sweep;
    private long sweptNanos;

    ImageWatch(Executor threads, long nowNanos) {
        this.threads = threads;
        sweptNanos = nowNanos;
    }

    void watch(VmId vm, GuardedDisks disks) {
        images.put(vm, disks.files());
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
        FutureTask<Void> next = new FutureTask<>(() -> images.forEach(this::compare), null);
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

    private void compare(VmId vm, Map<Path, Object> files) {
        if (!files.entrySet().stream().allMatch(file -> leadsTo(file.getKey(), file.getValue()))
                && images.remove(vm, files)) {
            replaced.add(vm);
        }
    }

    private static boolean leadsTo(Path image, Object fileKey) {
        try {
            return Objects.equals(Files.getAttribute(image, "unix:fileKey"), fileKey);
        } catch (IOException e) {
            return false;
        }
    }
}
