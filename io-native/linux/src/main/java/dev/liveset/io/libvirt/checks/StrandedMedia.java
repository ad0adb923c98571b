package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.StartProblem;
import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.DiskImages;
import dev.liveset.io.libvirt.files.Shares;
import dev.liveset.io.libvirt.home.LibvirtHost;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Finds the files that only a running domain holds, and that the destination of a migration could not open. virt-install
 * boots a guest with a cloud-init ISO or an installer's kernel, defines the domain without it, and deletes the file.
 */
public final class StrandedMedia {
    /** Matches a kernel, and a drive that is not empty. */
    private static final Pattern ANY =
            Pattern.compile("<kernel>|device='(cdrom|floppy)'[^>]*>(\\s*<driver [^>]*>)?\\s*<source (file|pool)=");

    /** The pool stores this much of an obstacle, and a command that is cut off is of no use. */
    private static final int MOST_BYTES = 124;

    private final LibvirtHost host;

    public StrandedMedia(LibvirtHost host) {
        this.host = host;
    }

    /** Returns false if the domain with this XML has no such file, which saves parsing it. */
    static boolean mayBeIn(String xml) {
        return ANY.matcher(xml).find();
    }

    /** Returns the obstacle of a domain that is about to be protected with this definition, as a mere risk. */
    public Optional<StartProblem> problem(VmId vm, Xml running, Xml next) {
        return Optional.of(of(vm, running, () -> next))
                .filter(obstacle -> !obstacle.isEmpty())
                .map(obstacle ->
                        new StartProblem(StartProblem.Effect.RISK, "the VM cannot migrate, because " + obstacle, ""));
    }

    /** Returns the obstacle with its cure; empty for none. */
    String of(VmId vm, Xml running) {
        return of(vm, running, () -> nextStart(vm));
    }

    private String of(VmId vm, Xml running, Supplier<Xml> next) {
        for (Disk drive : Disk.of(running)) {
            Optional<Path> medium =
                    drive.isRemovable() && !drive.isOptional() ? host.paths.file(drive) : Optional.empty();
            Optional<String> kind = medium.flatMap(this::whyStranded);
            if (kind.isPresent() && !startNeeds(next.get(), drive)) {
                return words(vm, running, drive, kind.get(), medium.get());
            }
        }
        Xml kernel = running.child("os").child("kernel");
        Optional<String> kind = DiskImages.path(kernel.content()).flatMap(this::whyStranded);
        if (kind.isPresent()
                && !next.get().child("os").child("kernel").content().equals(kernel.content())) {
            return "it has booted from a " + kind.get() + " kernel file; let its installer finish, or restart the VM";
        }
        return "";
    }

    private Optional<String> whyStranded(Path file) {
        if (!Shares.answers(file)) {
            return Optional.empty();
        }
        if (Files.notExists(file)) {
            return Optional.of("deleted");
        }
        return host.firmware.isLeftBehind(file) ? Optional.of("local") : Optional.empty();
    }

    /** Each host's start check looks for such a medium, so the pool already knows who has it. */
    private static boolean startNeeds(Xml definition, Disk drive) {
        return Disk.of(definition).stream().anyMatch(next -> next.image().equals(drive.image()) && !next.isOptional());
    }

    private Xml nextStart(VmId vm) {
        try {
            return host.files.parse(vm);
        } catch (IOException e) {
            return Xml.named("domain"); // The start check reports the definition.
        }
    }

    private static String words(VmId vm, Xml running, Disk drive, String kind, Path file) {
        String name = running.child("name").content();
        String domain = name.matches("\\w[\\w.-]{0,35}") ? name : vm.toString();
        String holds = "it holds the " + kind + " ";
        String cure = "; run 'virsh change-media " + domain + " " + drive.target() + " --eject --live'";
        String whole = holds + file.getFileName() + cure;
        return whole.getBytes(StandardCharsets.UTF_8).length <= MOST_BYTES
                ? whole
                : "it holds a " + kind + " ISO file" + cure;
    }
}
