package dev.liveset.io.libvirt;

import dev.liveset.LivesetException;
import dev.liveset.io.libvirt.binding.LibvirtException;
import dev.liveset.io.libvirt.checks.HookProbe;
import dev.liveset.io.libvirt.checks.StartHook;
import dev.liveset.io.libvirt.home.LibvirtHost;
import dev.liveset.io.probe.XenHost;
import dev.liveset.member.Problem;
import dev.liveset.runtime.threads.DaemonThreads;
import dev.liveset.words.IoReason;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the hook installed, and the adapter's files private. What would let a VM run twice is an error while the host is
 * set up. Later it is only reported, because a process that refused to take over would leave the watchdog to fire.
 */
final class HostCare {
    private static final String NOT_IN_EFFECT =
            "The libvirt hook, which keeps a VM from being started twice, is not in effect: ";

    /** How long the set-up waits for a probe. A later result is a warning. */
    private static final long PROBE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long NO_RETRY = Long.MAX_VALUE;

    /** How far the proof has got that this libvirtd can run the hook. */
    private enum Proof {
        DUE,
        UNDER_WAY,
        /** The hook has run, or the operator has been told why it is not called. */
        DONE,
        /** The hook was removed. It stays away until libvirtd restarts, an operator installs it, or a retry is due. */
        FAILED
    }

    private final LibvirtHost host;
    private final StartHook hook;
    private final boolean installsHook;

    private boolean isHookCurrent;
    private Proof proof = Proof.DUE;
    private volatile HookProbe.BlockedException failure;
    /** The last connection on which libvirtd has sent events; 0 before the first. */
    private long session;

    /** A hook that has run under this libvirtd may have failed only for lack of memory, so it gets further tries. */
    private long retryPauseNanos = NO_RETRY;

    private long probedNanos;

    private boolean hasCaughtUp;

    /** @param installsHook if false, only a hook that is already there is kept up to date */
    HostCare(LibvirtHost host, StartHook hook, boolean installsHook) {
        this.host = host;
        this.hook = hook;
        this.installsHook = installsHook;
    }

    /** Throws a {@link LivesetException} unless the host is fit to join a pool. */
    void setUp() {
        try {
            Optional<String> xendomains = xendomains();
            if (xendomains.isPresent()) {
                throw new LivesetException(LivesetException.Code.INVALID_CONFIG, xendomains.get());
            }
            requireHook();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new LivesetException(LivesetException.Code.INVALID_CONFIG, trouble(e), e);
        }
    }

    static String trouble(IOException e) {
        String without = "do without the hook: withoutHook() in Java, no-hook in the daemon's settings.";
        if (e instanceof HookProbe.BlockedException) {
            return NOT_IN_EFFECT + e.getMessage() + ". Or " + without;
        }
        return "The libvirt hook, which keeps a VM from being started twice, cannot be installed or updated: "
                + IoReason.of(e) + ". Run Liveset as root, or " + without;
    }

    private Optional<String> xendomains() throws IOException {
        Optional<XenHost> xen = XenHost.find(host.paths.root());
        Optional<Problem> enabled = xen.isPresent() ? xen.get().xendomains() : Optional.empty();
        return enabled.map(problem -> problem.message() + " " + problem.advice());
    }

    /**
     * Installs the hook if it is missing, and has it probed on another thread, because libvirtd and other hooks may be
     * slow. Throws for as long as the hook cannot be in effect.
     */
    void keepHook() throws IOException {
        if (beginProbe()) {
            DaemonThreads.startOnce("libvirt-hook-probe", this::probe, null);
        }
    }

    /** Asks for a new probe if a hook has failed, because a policy can change while libvirtd runs. */
    synchronized void onStartFailed(IOException e) {
        if (proof == Proof.DONE && e.getCause() instanceof LibvirtException refusal && refusal.isOfHook()) {
            proof = Proof.DUE;
            retryPauseNanos = FIRST_RETRY_NANOS;
        }
    }

    /** Writes the hook if necessary, and returns whether the caller must {@link #probe} it. */
    private synchronized boolean beginProbe() throws IOException {
        if (proof == Proof.UNDER_WAY) {
            return false;
        }
        boolean isInstalled = hook.isInstalled();
        if (hasLibvirtdRestarted() || (proof == Proof.FAILED && isInstalled)) {
            proof = Proof.DUE;
            retryPauseNanos = NO_RETRY;
        } else if (proof == Proof.FAILED && System.nanoTime() - probedNanos > retryPauseNanos) {
            proof = Proof.DUE;
            retryPauseNanos *= 2; // Under a policy that forbids the hook, each try can fail a start.
        }
        if (proof == Proof.FAILED) {
            throw failure;
        }
        if (isInstalled ? !isHookCurrent : installsHook && hook.seesLibvirtd()) {
            hook.write();
            isHookCurrent = true;
            isInstalled = true;
            proof = Proof.DUE;
        }
        if (proof != Proof.DUE || !isInstalled || !hook.seesLibvirtd()) {
            return false;
        }
        proof = Proof.UNDER_WAY;
        return true;
    }

    private boolean hasLibvirtdRestarted() {
        long former = session;
        long now = host.libvirtd.eventSession();
        session = now == 0 ? former : now;
        return former != 0 && session != former;
    }

    private void probe() {
        Proof result = Proof.DUE;
        try {
            new HookProbe(host.libvirtd, hook)
                    .prove()
                    .ifPresent(why -> host.pool.warn(null, NOT_IN_EFFECT + why + "."));
            result = Proof.DONE;
        } catch (HookProbe.BlockedException e) {
            failure = e;
            result = Proof.FAILED;
        } catch (LibvirtException e) {
            // The probe is repeated until libvirtd answers.
        } catch (IOException e) {
            host.pool.warn(null, trouble(e));
            result = Proof.DONE;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            endProbe(result);
        }
    }

    private synchronized void endProbe(Proof result) {
        proof = result;
        probedNanos = System.nanoTime();
        notifyAll();
    }

    /** Like {@link #keepHook}, but waits for the result. */
    private synchronized void requireHook() throws IOException, InterruptedException {
        keepHook();
        long until = System.nanoTime() + PROBE_NANOS;
        for (long left = PROBE_NANOS; proof == Proof.UNDER_WAY && left > 0; left = until - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        if (proof == Proof.FAILED) {
            throw failure;
        }
    }

    /** Deals once with what an earlier release has allowed. May block on the shared storage. */
    void catchUp() {
        try {
            // Until the host has joined, the share may not be mounted, and a warning reaches only the log.
            if (!hasCaughtUp && !host.pool.isOut()) {
                hasCaughtUp = true;
                xendomains().ifPresent(sentence -> host.pool.warn(null, sentence));
                host.copies.tighten();
                host.files.tighten();
            }
        } catch (IOException e) {
            // The start check reports a directory that cannot be read.
        }
    }
}
