package dev.liveset.daemon.xen;

import dev.liveset.io.probe.XenHost;
import dev.liveset.member.Problem;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Looks for guests that a Xen host runs, or would start, without the pool. Thread-safe. */
public final class XenWatch {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final XenHost xen;
    private final XenHost.Managed libvirt;
    private final Executor background;
    private final LongSupplier nanoTime;

    private volatile List<Problem> xendomains = List.of();
    private volatile List<Problem> strays = List.of();
    private boolean isScanning;
    private long dueNanos;

    public XenWatch(XenHost xen, XenHost.Managed libvirt) {
        this(xen, libvirt, XenWatch::onNewThread, System::nanoTime);
    }

    XenWatch(XenHost xen, XenHost.Managed libvirt, Executor background, LongSupplier nanoTime) {
        this.xen = xen;
        this.libvirt = libvirt;
        this.background = background;
        this.nanoTime = nanoTime;
        dueNanos = nanoTime.getAsLong();
    }

    private static void onNewThread(Runnable task) {
        Thread thread = new Thread(task, "xen-watch");
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns the result of the last scan without blocking, and starts the next scan if it is due. */
    public synchronized List<Problem> problems() {
        if (!isScanning && nanoTime.getAsLong() - dueNanos >= 0) {
            isScanning = true;
            background.execute(this::scan);
        }
        return Stream.concat(xendomains.stream(), strays.stream()).toList();
    }

    private void scan() {
        try {
            xendomains = xen.xendomains().stream().toList();
            strays = xen.strayGuests(libvirt);
        } catch (IOException e) {
            // The last result stands. The agent reports a libvirtd that is down, and the doctor an xl that fails.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            endScan();
        }
    }

    private synchronized void endScan() {
        isScanning = false;
        dueNanos = nanoTime.getAsLong() + PAUSE_NANOS;
    }
}
