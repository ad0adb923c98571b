package dev.liveset.io.libvirt;

import dev.liveset.LivesetException;
import dev.liveset.VmId;
import dev.liveset.io.Finding;
import dev.liveset.io.libvirt.LibvirtDomains.Domain;
import dev.liveset.io.storage.HostStorage;
import dev.liveset.recovery.CommandResult;
import dev.liveset.words.Advice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Hands a libvirt domain over to the pool, or back, without stopping it. Every step can be repeated, so an interrupted
 * call can be too. The methods block. The messages of their {@link IOException}s are worded to follow a colon.
 */
@NullMarked
public final class DomainAdoption {
    /** The commands that this needs from the pool, whose member may run in another process. Each waits for its result. */
    public interface Pool {
        /** Must throw if the answer is not known, because the files of a VM in the pool must never be replaced. */
        boolean has(VmId vm) throws IOException;

        /** Adds a protected VM with the domain's id, name and size. {@code REFUSED} must mean that it never will. */
        CommandResult add(Domain domain);

        /** Makes a VM of the pool protected. */
        CommandResult protect(VmId vm);

        /** Starts the VM on this host, and ends a release. The pool leaves a VM where it finds it running. */
        CommandResult startHere(VmId vm);

        /** Takes the VM out of the pool, and leaves it running. */
        CommandResult release(VmId vm);

        /** Removes the VM if it is stopped everywhere. */
        CommandResult remove(VmId vm);

        /** Returns the names of the pool's other hosts. Without any, no VM is refused for what they report. */
        default List<String> otherHosts() throws IOException {
            return List.of();
        }

        /** Returns the names of the hosts that have reported that they could not start the VM. */
        default List<String> unfitHosts(VmId vm) throws IOException {
            return List.of();
        }
    }

    /** The other hosts check a new VM within a second or two. Only one that finds a fault says anything. */
    private static final long REPORTS_NANOS = 4_000_000_000L;

    private static final long POLL_MILLIS = 200;

    private final LibvirtDomains libvirt;
    private final Pool pool;

    public DomainAdoption(LibvirtDomains libvirt, Pool pool) {
        this.libvirt = libvirt;
        this.pool = pool;
    }

    /** @param pool this host's member, or a client of it */
    public DomainAdoption(LibvirtDomains libvirt, dev.liveset.member.Pool pool) {
        this(libvirt, pool, Map.of());
    }

    /** @param settings the {@link dev.liveset.member.Setting}s for each VM that is protected, by key */
    public DomainAdoption(LibvirtDomains libvirt, dev.liveset.member.Pool pool, Map<String, String> settings) {
        this(libvirt, new AdoptingPool(pool, Map.copyOf(settings)));
    }

    /** Returns the domain that the name means on this host, or throws if there is no single one. */
    public Domain find(String name) throws IOException, InterruptedException {
        Optional<Domain> local = libvirt.local(name);
        VmId shared = libvirt.shared().get(name);
        if (local.isPresent()) {
            if (shared != null && !shared.equals(local.get().id()) && pool.has(shared)) {
                throw new IOException(
                        "the pool has a different VM with that name (" + shared + "); rename one of them");
            }
            return local.get();
        }
        if (shared == null || (!pool.has(shared) && libvirt.otherHome(shared).isPresent())) {
            throw new IOException(
                    "libvirt on this host has no such domain (see 'virsh list --all'); do this on the host that has it");
        }
        return libvirt.shared(shared);
    }

    /** Returns why a restart would fail, or might use outdated data. Only an operator should overrule these. */
    public List<String> objections(Domain domain) throws IOException, InterruptedException {
        return problems(domain).stream().map(DomainAdoption::words).toList();
    }

    /** Returns the kinds of the {@link #objections} that {@link #protect(Domain, Set)} would refuse the domain for. */
    public Set<Objection> objectionKinds(Domain domain, Set<Objection> accepted)
            throws IOException, InterruptedException {
        return unaccepted(domain, accepted).stream()
                .map(StartProblem::objection)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private List<StartProblem> unaccepted(Domain domain, Set<Objection> accepted)
            throws IOException, InterruptedException {
        boolean isShared = pool.has(domain.id()) && !libvirt.isRetired(domain.id());
        if (isShared && accepted.contains(Objection.LOCAL_DISK)) {
            return List.of();
        }
        return problems(domain).stream()
                .filter(problem -> !accepted.contains(problem.objection()))
                .filter(problem -> !isShared || problem.objection() != Objection.LOCAL_NETWORK)
                .toList();
    }

    private List<StartProblem> problems(Domain domain) throws IOException, InterruptedException {
        List<StartProblem> found = new ArrayList<>(domain.problems());
        found.removeIf(problem -> problem.effect() == StartProblem.Effect.RISK);
        Optional<String> home = libvirt.otherHome(domain.id());
        if (home.isPresent() && !pool.has(domain.id())) {
            found.add(new StartProblem(
                    StartProblem.Effect.NOT_HERE,
                    "it last ran on " + home.get() + ", so this host's definition may be outdated",
                    "Protect it there, unless you know that the definition here is current.",
                    Objection.OLD_DEFINITION));
        }
        return found;
    }

    /** Returns everything that an operator should know about the domain and its storage, including mere risks. */
    public static List<String> warnings(Domain domain) throws IOException {
        Set<String> found = new LinkedHashSet<>();
        domain.problems().forEach(problem -> found.add(words(problem)));
        for (Path image : domain.images()) {
            HostStorage.ofThisMachine()
                    .examineImage(image)
                    .ifPresent(lock -> found.add(Finding.of(lock).text()));
        }
        return List.copyOf(found);
    }

    static String words(StartProblem problem) {
        return problem.what() + ". " + problem.fix();
    }

    /**
     * Protects this host's domain with this name, as {@code liveset vm protect} does; see
     * {@link #protect(Domain, Set)}. For the pool's first VM, it creates the directory of definitions on the share.
     *
     * @param pool this host's member, or a client of it
     */
    public static CommandResult protect(
            LibvirtHypervisor.Builder libvirt, dev.liveset.member.Pool pool, String name, Objection... accepted)
            throws IOException, InterruptedException {
        try (LibvirtDomains domains = libvirt.domains()) {
            AdoptingPool adopting = new AdoptingPool(pool, Map.of());
            // Later, an empty directory in place of a lost one would say that the other VMs have no definitions.
            if (adopting.currentView().vms().isEmpty()) {
                domains.createSharedDirectory();
            }
            DomainAdoption adoption = new DomainAdoption(domains, adopting);
            return adoption.protect(adoption.find(name), Set.copyOf(List.of(accepted)));
        }
    }

    /** Like {@link #protect(Domain, Set)}, and accepts no objection. */
    public CommandResult protect(Domain domain) throws IOException, InterruptedException {
        return protect(domain, Set.of());
    }

    /**
     * Shares the domain and makes it a protected VM. A running domain keeps running, and a stopped one stays stopped. The
     * result is a refusal that lists the {@link #objections}, unless all of them are accepted. For a VM that the pool
     * already has, {@link Objection#LOCAL_DISK} accepts this host's files, whatever else was objected to before,
     * and {@link Objection#LOCAL_NETWORK} counts as accepted.
     */
    public CommandResult protect(Domain domain, Set<Objection> accepted) throws IOException, InterruptedException {
        String objections = unaccepted(domain, accepted).stream()
                .map(problem -> "\n  " + problem.objection() + ": " + words(problem))
                .collect(Collectors.joining());
        if (!objections.isEmpty()) {
            return CommandResult.refused(
                    domain.name() + " cannot be protected, because a restart could fail:" + objections);
        }
        boolean isInPool = pool.has(domain.id());
        if (isInPool && libvirt.isRetired(domain.id())) {
            libvirt.share(domain); // An older export has brought back a VM that was unprotected since.
        }
        CommandResult added = isInPool ? pool.protect(domain.id()) : add(domain);
        if (added.status() == CommandResult.Status.DONE && accepted.contains(Objection.LOCAL_DISK)) {
            libvirt.acceptLocalDisks(domain.id());
        }
        CommandResult result =
                added.status() == CommandResult.Status.DONE && domain.runsHere() ? keepRunning(domain) : added;
        boolean needsWitness = !isInPool && !accepted.contains(Objection.LOCAL_DISK) && libvirt.hasLocalDefinitions();
        if (result.status() == CommandResult.Status.DONE && needsWitness && isUnfitOnAllOthers(domain.id())) {
            unprotect(domain.id(), false);
            return CommandResult.refused(domain.name() + " cannot be protected, because no other host could start it."
                    + " Their logs say why. The directory of definitions is on a local file system here, so mount its"
                    + " share. If this host serves the share, move the VM's disks and firmware state onto it"
                    + Advice.PROTECT_ANYWAY.words() + ".");
        }
        return result;
    }

    /** A host that serves the share, or has not mounted it, cannot tell which of its files the others reach. */
    private boolean isUnfitOnAllOthers(VmId vm) throws IOException, InterruptedException {
        List<String> others = pool.otherHosts();
        long until = System.nanoTime() + REPORTS_NANOS;
        while (!others.isEmpty() && until - System.nanoTime() > 0) {
            if (pool.unfitHosts(vm).containsAll(others)) {
                return true;
            }
            Thread.sleep(POLL_MILLIS);
        }
        return false;
    }

    private CommandResult keepRunning(Domain domain) {
        CommandResult started = pool.startHere(domain.id());
        return started.status() == CommandResult.Status.DONE
                ? started
                : started.withSentence(
                        started.sentence() + " The VM keeps running, but is not protected yet. Try again.");
    }

    private CommandResult add(Domain domain) throws IOException, InterruptedException {
        boolean isLocal = libvirt.defines(domain.name());
        if (isLocal) {
            libvirt.share(domain);
        }
        CommandResult added = pool.add(domain);
        // After a timeout the pool may still add the VM, and then needs the files.
        if (pool.has(domain.id()) || added.status() == CommandResult.Status.UNKNOWN) {
            return added;
        }
        if (isLocal) {
            libvirt.unshare(domain.id());
        }
        return added.status() == CommandResult.Status.DONE
                ? CommandResult.refused("The pool has a different VM with that name. Rename one of them.")
                : added;
    }

    /**
     * Returns a VM to plain libvirt on the host that ran it last. If that is another host, repeat the call there, which
     * restores the VM's autostart and clears its shared files.
     *
     * @param here whether to define a stopped VM on this host instead, because its last host is lost
     * @return the name of the last host, if it is another one
     * @throws LivesetException if the pool does not let the VM go
     */
    public Optional<String> unprotect(VmId vm, boolean here) throws IOException, InterruptedException {
        libvirt.connect();
        boolean wasInPool = pool.has(vm);
        if (wasInPool) {
            CommandResult left = here && !libvirt.runs(vm) ? pool.remove(vm) : pool.release(vm);
            left.orThrow();
        }
        Optional<String> home = libvirt.otherHome(vm);
        if (here || (home.isEmpty() && wasInPool)) {
            libvirt.unshare(vm);
        } else if (home.isEmpty()) {
            libvirt.forget(vm);
        }
        return home;
    }
}
