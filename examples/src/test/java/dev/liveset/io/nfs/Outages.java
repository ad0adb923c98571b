package dev.liveset.io.nfs;

import static dev.liveset.io.nfs.Story.IMAGE;
import static dev.liveset.io.nfs.Story.requireEqual;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.DiskImages;
import dev.liveset.io.libvirt.files.DomainFile;
import dev.liveset.io.libvirt.files.TimeMarks;
import dev.liveset.io.libvirt.files.WriteDelegations;
import dev.liveset.io.nfs.GuestHost.Qemu;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** The stories in which both hosts lose the server for longer than the lease, and the guest's host returns last. */
final class Outages {
    private static final VmId VM = VmId.parse("00000000-0000-4000-8000-000000000001");

    private Outages() {}

    /** Both hosts use the shared files as libvirt's adapter does. One round of the peer hangs through the outage. */
    static Callable<String> withPolls(Story story, String cache) throws Exception {
        story.joinWithDefinitions();
        Qemu guest = new Qemu(story.atHome.resolve(IMAGE), cache);
        new DomainFile(story.atHome.resolve("domains")).create(VM, "<domain><uuid>" + VM + "</uuid></domain>");
        return () -> {
            WriteDelegations.recall(List.of(story.atPeer.resolve(IMAGE)));
            edit(story.atPeer, "peer");
            poll(story.atPeer, "peer");
            edit(story.atHome, "home");
            poll(story.atHome, "home");
            poll(story.atHome, "home");
            boolean hasDirectories = story.delegations().stream().anyMatch(delegation -> !delegation.endsWith(IMAGE));
            Path mark = Path.of("/export", story.name, "domains/.marks", VM + ".mirrored");
            long markedMillis = mark.toFile().lastModified();
            // Older servers give QEMU a read delegation, and newer ones delegate directories. No poll conflicts with
            // those.
            List<String> held = new ArrayList<>(story.delegations());
            held.remove("r " + story.name + "/" + IMAGE);
            held.removeIf(
                    delegation -> delegation.matches("r .*(" + story.name + "|domains|\\.marks|plain|\\.clients)"));
            requireEqual(List.of(), held);
            String result = outlast(story, guest, () -> {
                if (!hasDirectories) {
                    edit(story.atPeer, "peer");
                }
                return poll(story.atPeer, "peer");
            });
            requireEqual("written", result);
            requireEqual(true, mark.toFile().lastModified() - markedMillis > NfsLocksGuest.LEASE_SECONDS * 1000L);
            Story.requireLocked(story.atPeer.resolve(IMAGE));
            story.requireNoWarnings();
            return "the guest writes on" + (hasDirectories ? ", beside delegated directories" : ", even after an edit");
        };
    }

    /** Shows that the other stories could fail: another program has read a file plainly, which the peer replaces. */
    static Callable<String> withAnotherProgram(Story story) throws Exception {
        Qemu guest = new Qemu(story.atHome.resolve(IMAGE), "none");
        Files.writeString(Path.of("/export", story.name, "notes"), "old");
        return () -> {
            requireEqual("old", Files.readString(story.atHome.resolve("notes")));
            String result = outlast(story, guest, () -> Files.deleteIfExists(story.atPeer.resolve("notes")));
            requireEqual("write failed: Input/output error", result);
            return "the guest loses its disk";
        };
    }

    /** Returns the result of the guest's write that has hung through the outage, or else that of its next one. */
    private static String outlast(Story story, Qemu guest, Callable<?> peersWork) throws Exception {
        story.home.cut();
        story.peer.cut();
        long cutNanos = System.nanoTime();
        FutureTask<String> write = NfsLocksGuest.begin(guest::write);
        FutureTask<?> work = NfsLocksGuest.begin(peersWork);
        Story.await("the end of the lease", () -> story.serversView("info").contains("status: courtesy"));
        long outageNanos = TimeUnit.SECONDS.toNanos(NfsLocksGuest.LEASE_SECONDS) * 4 / 3;
        Story.await("the end of the outage", () -> System.nanoTime() - cutNanos > outageNanos);
        System.out.println(story.name + ": the peer returns; the home has " + story.delegations());
        story.peer.reconnect();
        work.get();
        peersWork.call();
        System.out.println(story.name + ": the home returns");
        story.home.reconnect();
        String first = write.get();
        System.out.println(story.name + ": the write that has hung says: " + first);
        return first.equals("written") ? guest.write() : first;
    }

    private static void edit(Path share, String host) throws IOException {
        DomainFile files = new DomainFile(share.resolve("domains"));
        Xml definition = files.parse(VM);
        files.replace(VM, definition, definition.put(Xml.withContent("title", host + System.nanoTime())));
        files.write(VM, files.home(VM), files.home(VM).at(host + System.nanoTime(), definition.text(), "", List.of()));
    }

    /** Reads each kind of shared file, renews the marks, lists the directories, and looks at the image. */
    private static Object poll(Path share, String host) throws IOException {
        DomainFile files = new DomainFile(share.resolve("domains"));
        TimeMarks marks = files.marks();
        requireEqual(true, marks.beginLook(VM));
        marks.confirmLook(VM);
        marks.listPlainDomains(host, "a domain\n");
        Disk disk = new Disk(Xml.parse(
                "the disk",
                "<disk type='file' device='disk'><driver type='qcow2'/><source file='" + share.resolve(IMAGE)
                        + "'/></disk>"));
        return List.of(
                files.parse(VM),
                files.home(VM),
                files.ids(),
                files.versions(VM),
                marks.plainDomains(),
                DiskImages.of(disk, volume -> Optional.empty()),
                DomainFile.version(share.resolve(IMAGE)));
    }
}
