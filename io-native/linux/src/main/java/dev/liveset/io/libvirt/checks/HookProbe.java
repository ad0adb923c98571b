package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Domains;
import dev.liveset.io.libvirt.binding.Libvirt;
import dev.liveset.io.libvirt.binding.LibvirtException;
import dev.liveset.io.libvirt.binding.LibvirtLinks;
import dev.liveset.io.libvirt.binding.SetupCalls;
import dev.liveset.io.libvirt.binding.Xml;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Proves through libvirt that the installed hook runs. libvirt finds a hook by its mode bits, and starts no domain at all
 * if it then may not execute it, as under some SELinux policies.
 *
 * <p>The probe asks libvirt to start a transient domain. The hook knows that domain, leaves a note, and refuses it.
 * Without the hook the start fails too, because the domain's disk does not exist.
 */
public final class HookProbe {
    /** libvirtd reloads in the background. The pauses double, and add up to six seconds. */
    private static final int ATTEMPTS = 7;

    private static final long FIRST_PAUSE_MILLIS = 100;

    /** One failure may be a process that could not be forked, which is no reason to give up the hook. */
    private static final int FAILURES_TO_REMOVE = 2;

    private static final String DOMAIN = """
            <domain type='%s'>
              <name>liveset-hook-probe</name>
              <uuid>%s</uuid>
              <memory unit='MiB'>16</memory>
              <os><type arch='%s'>%s</type></os>
              <devices>
                <disk type='file'>
                  <driver name='qemu' type='raw'/>
                  <source file='/nonexistent/liveset-hook-probe'/>
                  <target dev='%s'/>
                </disk>
              </devices>
            </domain>""";

    /** libvirt could not run the hook, which has therefore been removed. The message is worded to follow a colon. */
    public static final class BlockedException extends IOException {
        private static final long serialVersionUID = 1L;

        private BlockedException(String message) {
            super(message);
        }
    }

    private enum Result {
        RAN,
        FAILED,
        NOT_CALLED
    }

    /** @param refusal what libvirt has said */
    private record Attempt(Result result, String refusal) {}

    private final LibvirtLinks libvirtd;
    private final StartHook hook;

    public HookProbe(LibvirtLinks libvirtd, StartHook hook) {
        this.libvirtd = libvirtd;
        this.hook = hook;
    }

    /**
     * Makes libvirtd load the hook if necessary. Returns empty if the hook has run, and otherwise what an operator must
     * do so that libvirt calls it.
     *
     * @throws BlockedException after it has removed a hook that would keep all domains from starting
     * @throws LibvirtException if libvirtd does not answer, which proves nothing
     */
    public Optional<String> prove() throws IOException, InterruptedException {
        int failures = 0;
        boolean isLoaded = false;
        for (int attempts = 1; ; attempts++) {
            Attempt attempt = attempt();
            if (attempt.result == Result.RAN) {
                return Optional.empty();
            }
            failures += attempt.result == Result.FAILED ? 1 : 0;
            boolean hasFailedElsewhere = !hook.isInstalled(); // Another process has probed it at the same time.
            if (failures == FAILURES_TO_REMOVE || hasFailedElsewhere) {
                hook.remove();
                throw blocked();
            }
            if (attempt.result == Result.NOT_CALLED) {
                if (attempts >= ATTEMPTS || !hook.canLoad()) {
                    return Optional.of(notCalled(attempt));
                }
                if (!isLoaded) {
                    hook.load();
                    isLoaded = true;
                }
            }
            Thread.sleep(FIRST_PAUSE_MILLIS << (attempts - 1));
        }
    }

    /**
     * Like {@link #prove}, but throws if libvirt does not call the hook. A libvirtd that is down, or that this process
     * cannot reload, is no error: it loads the hook when it starts, and the hypervisor then probes it.
     */
    public void proveIfPossible() throws IOException, InterruptedException {
        try {
            Optional<String> trouble = hook.seesLibvirtd() ? prove() : Optional.empty();
            if (trouble.isPresent() && hook.canLoad()) {
                throw new IOException(trouble.get());
            }
        } catch (LibvirtException e) {
            // libvirtd does not answer.
        }
    }

    private BlockedException blocked() {
        return new BlockedException(
                "libvirt cannot run " + hook.script()
                        + ", and would start no domain at all, so that file was removed. Look for a denial by SELinux or"
                        + " AppArmor in the audit log, or for a noexec mount. Let libvirt execute the file, and restart libvirtd");
    }

    private static String notCalled(Attempt attempt) {
        return "libvirt has not called it for a test domain (" + attempt.refusal + "). Restart libvirtd";
    }

    private Attempt attempt() throws IOException, InterruptedException {
        VmId probe = Domains.probe(ThreadLocalRandom.current().nextLong());
        String domain = describe(probe);
        try {
            libvirtd.command(connection -> startAndDestroy(connection, domain));
            return new Attempt(hook.takeProbeNote(probe) ? Result.RAN : Result.NOT_CALLED, "it has started");
        } catch (LibvirtException e) {
            if (hook.takeProbeNote(probe)) {
                return new Attempt(Result.RAN, e.getMessage());
            }
            if (e.outcome() != LibvirtException.Outcome.REFUSED) {
                throw e;
            }
            // libvirt runs all of its hooks even if one fails, so another one cannot have kept this one from its note.
            return new Attempt(e.isOfHook() ? Result.FAILED : Result.NOT_CALLED, e.getMessage());
        }
    }

    private static boolean startAndDestroy(long connection, String xml) throws LibvirtException {
        long domain = SetupCalls.virDomainCreateXML(connection, xml, Libvirt.START_PAUSED);
        if (domain == 0) {
            throw LibvirtException.last("it was refused");
        }
        Libvirt.virDomainDestroy(domain);
        Libvirt.virDomainFree(domain);
        return true;
    }

    /** libvirt calls the hook only for a kind of guest that it supports. */
    private String describe(VmId probe) throws IOException, InterruptedException {
        Xml capabilities = Xml.parse("libvirt's description of the host", Domains.capabilities(libvirtd));
        String architecture =
                capabilities.child("host").child("cpu").child("arch").content();
        List<Xml> guests = capabilities.all("guest");
        Xml guest = guests.stream()
                .filter(kind -> kind.child("arch").attribute("name").equals(architecture))
                .findFirst()
                .orElseGet(() -> capabilities.child("guest"));
        String type = guest.child("arch").child("domain").attribute("type");
        return DOMAIN.formatted(
                type,
                probe,
                guest.child("arch").attribute("name"),
                guest.child("os_type").content(),
                type.equals("xen") ? "xvda" : "vda");
    }
}
