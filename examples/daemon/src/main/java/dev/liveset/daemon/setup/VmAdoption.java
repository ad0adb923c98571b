package dev.liveset.daemon.setup;

import dev.liveset.ShellWords;
import dev.liveset.VmId;
import dev.liveset.daemon.config.HostFile;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.io.libvirt.LibvirtSetup;
import dev.liveset.io.libvirt.LibvirtSetup.Domain;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Hands an existing libvirt domain over to the pool. Every step can be repeated, so an interrupted run can be too. */
public final class VmAdoption {
    private final Settings settings;
    private final Function<List<String>, Reply> pool;
    private final Duration patience;
    private final Mounts mounts = new Mounts(Path.of("/"));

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
     * @param anyway whether to accept disks that only this host can reach
     */
    public Reply protect(String name, List<String> more, boolean anyway) throws InterruptedException {
        Reply here = ask("host", "name");
        if (here.code() != 0) {
            return here;
        }
        try (LibvirtSetup libvirt = new LibvirtSetup(settings.domains(), settings.libvirt(), patience)) {
            Domain domain = find(libvirt, name);
            if (!anyway) {
                requireSharedDisks(domain);
            }
            Reply added = add(libvirt, domain, name, more);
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
            return Reply.done(summary(libvirt, domain, PlainText.of(name), here.text()));
        } catch (IOException e) {
            return Reply.refused(PlainText.of(name + " cannot be protected: " + e.getMessage() + "."));
        }
    }

    private Domain find(LibvirtSetup libvirt, String name) throws IOException, InterruptedException {
        Optional<Domain> local = libvirt.local(name);
        VmId shared = libvirt.shared().get(name);
        if (local.isEmpty() && shared == null) {
            throw new IOException(
                    "libvirt on this host has no such domain (see 'virsh list --all'); run this command on the host that has it");
        }
        if (local.isPresent() && shared != null && !shared.equals(local.get().id())) {
            throw new IOException("the pool has a different VM with that name (" + shared + "); rename one of them");
        }
        return local.isPresent() ? local.get() : libvirt.shared(shared);
    }

    private void requireSharedDisks(Domain domain) throws IOException {
        if (mounts.isLocal(settings.domains())) {
            return; // All hosts of this pool are on one machine.
        }
        for (Path image : domain.images()) {
            if (mounts.isLocal(image)) {
                throw new IOException("no other host can reach its disk " + image
                        + "; move the disk to shared storage, or use --anyway");
            }
        }
    }

    private Reply add(LibvirtSetup libvirt, Domain domain, String name, List<String> more) throws IOException {
        boolean isNew = libvirt.share(domain);
        if (isInPool(domain)) {
            List<String> words = new ArrayList<>(List.of("vm", "set", name, "protection=restart"));
            words.addAll(more);
            return pool.apply(words);
        }
        List<String> words = new ArrayList<>(List.of("vm", "add", name, domain.memoryMib() + " MiB"));
        words.addAll(more);
        Reply added = pool.apply(words);
        if (isInPool(domain)) {
            return added;
        }
        // After a timeout the pool may still add the VM, and then needs the file. Code 2 is a rejected request.
        boolean isNamesake = added.code() == 0;
        if (isNew && added.code() != 1) {
            libvirt.unshare(domain.id());
        }
        return isNamesake
                ? Reply.refused("The pool has a different VM named " + PlainText.of(name) + ". Rename one of them.")
                : added;
    }

    private boolean isInPool(Domain domain) {
        return ask("--json", "vm", "list").text().contains("\"" + domain.id() + "\"");
    }

    private String summary(LibvirtSetup libvirt, Domain domain, String name, String here) throws InterruptedException {
        StringBuilder text = new StringBuilder(
                domain.runsHere()
                        ? name + " is protected, and keeps running on " + here + "."
                        : name + " is protected. If it is stopped, start it: "
                                + ShellWords.command("vm", "start", name));
        try {
            libvirt.undefine(domain);
        } catch (IOException e) {
            text.append("\nThis host keeps its own definition of the VM (")
                    .append(PlainText.of(e.getMessage()))
                    .append("). Never start the VM with virsh, because it may be running on another host.");
        }
        if (ask("pool", "get", "ha-enabled").text().equals("false")) {
            text.append("\nHA is off, so the VM is not restarted after a failure. To turn it on: liveset ha on");
        }
        return text.toString();
    }

    private Reply ask(String... words) {
        return pool.apply(List.of(words));
    }
}
