package dev.liveset.daemon.setup;

import dev.liveset.ShellWords;
import dev.liveset.VmId;
import dev.liveset.daemon.config.HostFile;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.Backoff;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.io.libvirt.LibvirtDomains;
import dev.liveset.io.libvirt.LibvirtDomains.Domain;
import dev.liveset.io.libvirt.StartProblem;
import dev.liveset.io.storage.HostStorage;
import dev.liveset.io.storage.StorageFinding;
import dev.liveset.recovery.Attribute;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Hands a libvirt domain over to the pool, or back. Every step can be repeated, so an interrupted run can be too. */
public final class VmAdoption {
    private static final long REPORTS_NANOS = 3_000_000_000L;

    private final Settings settings;
    private final Function<List<String>, Reply> pool;
    private final Duration patience;

    /**
     * @param config this host's configuration file
     * @param pool sends a request to the local daemon
     */
    public VmAdoption(Path config, Function<List<String>, Reply> pool) {
        settings = Settings.read(config);
        patience = HostSetup.patience(HostFile.pool(config).pool().timings());
        this.pool = pool;
    }

    /**
     * @param more settings as for {@code vm add}
     * @param anyway whether to accept a VM that fails the start check
     */
    public Reply protect(String name, List<String> more, boolean anyway) throws InterruptedException {
        Reply here = ask("host", "name");
        if (here.code() != 0) {
            return here;
        }
        try (LibvirtDomains libvirt = new LibvirtDomains(settings.domains(), settings.libvirt(), patience)) {
            Optional<Domain> local = libvirt.local(name);
            Domain domain = find(libvirt, name, local);
            List<StartProblem> obstacles = domain.problems().stream()
                    .filter(problem -> problem.effect() != StartProblem.Effect.RISK)
                    .toList();
            if (!anyway && !obstacles.isEmpty()) {
                return Reply.refused(PlainText.of(name) + " cannot be protected, because a restart would fail:"
                        + lines("  ", obstacles) + "\nTo protect it regardless, use --anyway.");
            }
            Optional<String> home = libvirt.otherHome(domain.id());
            if (!anyway && home.isPresent() && !isInPool(domain.id())) {
                return Reply.refused(PlainText.of(name + " last ran on " + home.get()
                        + ", so this host's definition may be outdated. Run this command there,"
                        + " or use --anyway if this definition is the current one."));
            }
            Reply added = add(libvirt, domain, local.isPresent(), name, more);
            if (added.code() != 0) {
                return added;
            }
            if (domain.runsHere()) {
                // The pool leaves a VM where it finds it running.
                Reply started = ask("--wait", "vm", "start", name, here.text());
                if (started.code() != 0) {
                    return Reply.refused(started.text()
                            + "\nThe VM keeps running, but is not protected yet. Run the same command again.");
                }
            }
            return Reply.done(summary(domain, PlainText.of(name), here.text()));
        } catch (IOException e) {
            return Reply.refused(PlainText.of(name + " cannot be protected: " + e.getMessage() + "."));
        }
    }

    /**
     * Returns a VM to plain libvirt on the host that ran it last.
     *
     * @param here whether to define a stopped VM on this host instead
     */
    public Reply unprotect(String name, boolean here) throws InterruptedException {
        try (LibvirtDomains libvirt = new LibvirtDomains(settings.domains(), settings.libvirt(), patience)) {
            libvirt.connect();
            Reply known = ask("vm", "id", name);
            VmId vm = known.code() == 0
                    ? VmId.parse(known.text())
                    : libvirt.shared().get(name);
            if (vm == null) {
                return known;
            }
            boolean wasInPool = isInPool(vm);
            if (wasInPool) {
                Reply released = ask("vm", here && !libvirt.runs(vm) ? "remove" : "release", vm.toString());
                if (released.code() != 0) {
                    return released;
                }
            }
            String plain = PlainText.of(name) + " has left the pool, and is a plain libvirt domain on ";
            Optional<String> home = libvirt.otherHome(vm);
            if (home.isPresent() && !here) {
                return Reply.done(plain + PlainText.of(home.get())
                        + ".\nRun the same command there to restore its autostart and clear its shared files."
                        + " If that host is lost, add --here.");
            }
            if (wasInPool || here) {
                libvirt.unshare(vm);
            } else {
                libvirt.forget(vm);
            }
            return Reply.done(plain + "this host." + (libvirt.runs(vm) ? " It keeps running." : "")
                    + home.map(other -> "\nUndefine it on " + PlainText.of(other) + ", so that nobody starts it twice.")
                            .orElse(""));
        } catch (IOException e) {
            return Reply.refused(PlainText.of(name + " cannot be returned to libvirt: " + e.getMessage()
                    + ". Fix that, and run the same command again."
                    + (here ? "" : " If no host has the VM any more, add --here.")));
        }
    }

    private static String lines(String lead, List<StartProblem> problems) {
        return problems.stream()
                .map(problem -> "\n" + lead + PlainText.of(problem.what() + ". " + problem.fix()))
                .collect(Collectors.joining());
    }

    private Domain find(LibvirtDomains libvirt, String name, Optional<Domain> local)
            throws IOException, InterruptedException {
        VmId shared = libvirt.shared().get(name);
        if (local.isEmpty()
                && (shared == null
                        || (!isInPool(shared) && libvirt.otherHome(shared).isPresent()))) {
            throw new IOException(
                    "libvirt on this host has no such domain (see 'virsh list --all'); run this command on the host that has it");
        }
        if (local.isPresent() && shared != null && !shared.equals(local.get().id()) && isInPool(shared)) {
            throw new IOException("the pool has a different VM with that name (" + shared + "); rename one of them");
        }
        return local.isPresent() ? local.get() : libvirt.shared(shared);
    }

    private Reply add(LibvirtDomains libvirt, Domain domain, boolean isLocal, String name, List<String> more)
            throws IOException, InterruptedException {
        if (isInPool(domain.id())) {
            List<String> words = new ArrayList<>(List.of("vm", "set", name, "protection=restart", "unmanaged=no"));
            words.addAll(more);
            return pool.apply(words);
        }
        if (isLocal) {
            libvirt.share(domain);
        }
        List<String> words = new ArrayList<>(List.of("vm", "add", name, domain.memoryMib() + " MiB"));
        words.addAll(more);
        Reply added = pool.apply(words);
        if (isInPool(domain.id())) {
            return added;
        }
        // After a timeout the pool may still add the VM, and then needs the file. Code 2 is a rejected request.
        boolean isNamesake = added.code() == 0;
        if (isLocal && added.code() != 1) {
            libvirt.unshare(domain.id());
        }
        return isNamesake
                ? Reply.refused("The pool has a different VM named " + PlainText.of(name) + ". Rename one of them.")
                : added;
    }

    /** Throws without an answer, because the files of a VM in the pool must never be replaced. */
    private boolean isInPool(VmId vm) throws IOException {
        Reply list = ask("--json", "vm", "list");
        if (list.code() != 0) {
            throw new IOException("this host is not online");
        }
        return list.text().contains("\"" + vm + "\"");
    }

    private String summary(Domain domain, String name, String here) throws IOException, InterruptedException {
        StringBuilder text = new StringBuilder(
                domain.runsHere()
                        ? name + " is protected, and keeps running on " + here + "."
                        : name + " is protected. If it is stopped, start it: "
                                + ShellWords.command("vm", "start", name));
        text.append(lines("Warning: ", domain.problems()));
        Set<StorageFinding> locks = new LinkedHashSet<>();
        for (Path image : domain.images()) {
            HostStorage.ofThisMachine().examineImage(image).ifPresent(locks::add);
        }
        locks.forEach(found ->
                text.append("\nWarning: ").append(PlainText.of(Finding.of(found).text())));
        failingHosts(domain.id())
                .ifPresent(hosts -> text.append("\nWarning: it cannot start on ")
                        .append(PlainText.of(hosts))
                        .append(". To see what is missing: liveset doctor"));
        if (ask("pool", "get", "ha-enabled").text().equals("false")) {
            text.append("\nHA is off, so the VM is not restarted after a failure. To turn it on: liveset ha on");
        }
        return text.toString();
    }

    /** Gives the other hosts a moment to check the VM. Only those that fail the check say anything. */
    private Optional<String> failingHosts(VmId vm) throws InterruptedException {
        long limitNanos = ask("host", "names").text().lines().count() > 1 ? REPORTS_NANOS : 0;
        Backoff backoff = new Backoff();
        for (long begun = System.nanoTime(); System.nanoTime() - begun < limitNanos; backoff.pause()) {
            Reply found = ask("vm", "get", vm.toString(), Attribute.CANNOT_START_ON.key());
            if (found.code() == 0 && !found.text().isEmpty()) {
                return Optional.of(found.text());
            }
        }
        return Optional.empty();
    }

    private Reply ask(String... words) {
        return pool.apply(List.of(words));
    }
}
