package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static dev.liveset.examples.libvirt.LibvirtPair.NAMES;

import dev.liveset.daemon.control.Reply;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * The night before a {@link RandomDay}. The pool migrates a VM to and fro, and each time a job of cron runs on both hosts
 * at a moment that is drawn from the seed. The jobs know nothing of the pool, and give up at a refusal.
 */
final class RandomMigrations {
    private static final int MIGRATIONS = 4;
    private static final String BROKEN = "the backup is broken";

    /** In a line, %1$s is the VM, %2$s a new name, and %3$s the directory of the images. */
    private enum Job {
        INTERNAL_SNAPSHOT("virsh snapshot-create-as %1$s %2$s"),
        EXTERNAL_SNAPSHOT("virsh snapshot-create-as %1$s %2$s --disk-only --diskspec vda,file=%3$s/%2$s.qcow2"),
        BACKUP("echo \"<domainbackup mode='pull'><server transport='unix' socket='/run/%2$s'/></domainbackup>\" >%2$s"
                + " && virsh backup-begin %1$s %2$s && sleep 1 && virsh domjobabort %1$s"),
        BACKUP_SCRIPT("virsh snapshot-create-as %1$s --no-metadata --disk-only --diskspec vda,file=%3$s/%2$s.qcow2"
                + " && sleep 3 && { virsh blockcommit %1$s vda --active --shallow --wait --pivot || echo " + BROKEN
                + "; }"),
        /** Only a lock can refuse this, so it needs the mount that SETUP prescribes. */
        QEMU_IMG("for try in 1 2 3 4 5; do qemu-img snapshot -c %2$s %3$s/%1$s.qcow2; sleep .1; done");

        final String line;

        Job(String line) {
            this.line = line;
        }
    }

    private final DaemonPair pair;
    private final SplittableRandom random;
    private final String vm;
    private final boolean hasLocks;
    private final Path log;
    private final List<String> story = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();

    RandomMigrations(DaemonPair pair, long seed) {
        this.pair = pair;
        random = new SplittableRandom(seed).split();
        vm = "night" + seed;
        hasLocks = seed % 2 == 0;
        log = pair.stored().resolveSibling(vm + ".serial");
    }

    List<String> story() {
        return story;
    }

    /** Returns the harm that was done. If there is any, or this throws, the pair is of no further use. */
    List<String> play() throws Exception {
        Path images = hasLocks ? pair.lockedImages() : pair.images();
        String id = UUID.randomUUID().toString();
        pair.createDisk(vm + ".qcow2");
        Files.writeString(
                pair.definitions().resolve(id + ".xml"),
                WitnessGuest.definition(vm, id, images.resolve(vm + ".qcow2"), log));
        await(vm + " is in the pool", () -> order("vm add " + vm));
        await(vm + " runs", () -> order("--wait vm start " + vm));
        for (int round = 0; round < MIGRATIONS; round++) {
            awaitCounting();
            migrate(round, images);
        }
        awaitCounting();
        await(vm + " has stopped", () -> order("--wait vm stop " + vm));
        losses.addAll(WitnessGuest.judge(WitnessGuest.lines(log)));
        losses.addAll(RandomDay.corruptImages(pair));
        String told = String.join(" ", story);
        pair.libvirtLog
                .unexpected(error -> told.contains(error.split(" : ", 2)[1].strip())
                        || error.contains("nbd-server-stop")
                        || error.contains("qemuMigrationSrcIsAllowed") && told.contains("busy"))
                .forEach(error -> losses.add("libvirtd has logged " + error));
        if (losses.isEmpty()) {
            await(vm + " has left the pool", () -> order("vm remove " + vm));
            RandomDay.clearAway(pair, vm);
        }
        return losses;
    }

    private void migrate(int round, Path images) throws Exception {
        Job drawn = Job.values()[random.nextInt(Job.values().length - (hasLocks ? 0 : 1))];
        Job job = hasLocks && round == 0 ? Job.QEMU_IMG : drawn;
        // A job begins either before the migration does, or during it or just after it.
        boolean isEarly = random.nextInt(4) == 0;
        String moment = (isEarly
                        ? ""
                        : "timeout 10 sh -c 'until grep -qs async=.migration /run/libvirt/qemu/" + vm
                                + ".xml; do sleep .02; done'; ")
                + String.format(Locale.ROOT, "sleep %.2f; ", random.nextDouble(2));
        int from = pair.machines.runs("h1", vm) ? 0 : 1;
        story.add("-- " + job + (hasLocks ? " with locks, after: " : " without locks, after: ") + moment);
        pair.type(NAMES.get(from), "virsh migrate-setspeed " + vm + " 1");
        for (String host : NAMES) {
            String name = name(round, host);
            String line = job.line.formatted(vm, name, images);
            pair.type(host, "(" + moment + line + "; touch " + name + ".done) >" + name + ".said 2>&1 &");
        }
        order("--wait vm migrate " + vm + " " + NAMES.get(1 - from));
        for (String host : NAMES) {
            await("the job has ended", () -> Files.exists(log.resolveSibling(name(round, host) + ".done")));
            String said = Files.readString(log.resolveSibling(name(round, host) + ".said"));
            story.add(host + ": " + said.replace('\n', ' '));
            if (said.contains(BROKEN)) {
                losses.add("a migration has broken a backup script");
            }
        }
    }

    private String name(int round, String host) {
        return vm + "-" + round + "-" + host;
    }

    private void awaitCounting() throws Exception {
        int count = WitnessGuest.lines(log).size();
        await("the guest counts", () -> WitnessGuest.lines(log).size() > count + 2);
    }

    private boolean order(String words) {
        Reply reply = pair.ask("h1", words);
        story.add("liveset " + words + ": " + reply.text().replace('\n', ' '));
        return reply.code() == 0;
    }
}
