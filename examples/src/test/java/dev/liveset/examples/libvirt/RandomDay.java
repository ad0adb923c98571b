package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static dev.liveset.examples.libvirt.DaemonPair.within;
import static dev.liveset.examples.libvirt.LibvirtPair.NAMES;
import static dev.liveset.examples.libvirt.LibvirtPair.run;

import dev.liveset.daemon.control.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * One day in the life of a protected VM, drawn from a seed. Its administrator uses virsh on whichever host lists the
 * domain, and ignores refusals. The administrator respects only LIBVIRT.md, "What the pool cannot see".
 */
final class RandomDay {
    private static final Duration WINDOW = Duration.ofSeconds(5);
    /** Long enough for the pool to restart a VM once it may. */
    private static final Duration RESTART = Duration.ofSeconds(10);

    private static final String OLD_MOUNT = ": mounts an old copy";

    enum Situation {
        QUIET,
        POOL_MIGRATION,
        VIRSH_MIGRATION,
        MAINTENANCE,
        /** The VM is stopped first, and started on the other host. */
        COLD_MAINTENANCE,
        STOPPED_DAEMON,
        FULL_SHARE;

        boolean isMaintenance() {
            return this == MAINTENANCE || this == COLD_MAINTENANCE;
        }
    }

    enum Command {
        INTERNAL_SNAPSHOT,
        EXTERNAL_SNAPSHOT,
        DELETE_SNAPSHOT,
        COMMIT,
        PULL,
        COPY,
        BACKUP,
        PLUG,
        EDIT,
        DESTROY,
        MANAGED_SAVE,
        UNDEFINE,
        START,
        PLAYBOOK,
        RENAMED_COPY
    }

    /** A chance for the pool to do harm by its own action. */
    enum Trap {
        LENT_DISK,
        LOCAL_COPY,
        /** The share is copied while the VM runs: first whole, and then without its hidden files. */
        COPIED_SHARE,
        REJECTED_TPM,
        THROW_AWAY_COPY
    }

    /** Ordinary work, after which the VM must run if the administrator has followed the printed advice. */
    enum Chore {
        RESTORE_BACKUP,
        REPLACE_STORAGE,
        TIDY_VOLUMES,
        PROTECT_WINDOWS
    }

    /** Trouble of the guest on a host that stays up. The pool must deal with it by itself. */
    enum Mishap {
        LOST_MOUNT,
        SLOW_GUEST
    }

    /** Commands are given in a situation, and then the VM's host may lose its power. */
    record Episode(Situation situation, List<Command> commands, boolean endsInPowerCut) {}

    /** The commands that put data at risk are drawn more often. */
    private static final List<Command> COMMANDS = Stream.concat(
                    Stream.of(Command.values()),
                    Stream.of(Command.INTERNAL_SNAPSHOT, Command.COPY, Command.EXTERNAL_SNAPSHOT)
                            .flatMap(command -> Stream.of(command, command)))
            .toList();

    private final DaemonPair pair;
    private final String name;
    private final String uuid = UUID.randomUUID().toString();
    private final Path log;

    /** Null on a day on which the VM has no network. */
    private final GuestCables cables;

    private final List<String> story = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();
    private int files;
    private boolean isShareFull;
    private String withoutDaemon = "";
    private String lastReply = "";

    RandomDay(DaemonPair pair, String name, boolean pullsCable) {
        cables = pullsCable ? new GuestCables(pair) : null;
        this.pair = pair;
        this.name = name;
        log = pair.stored().resolveSibling(name + ".serial");
    }

    static List<Episode> draw(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Episode> episodes = new ArrayList<>();
        for (int left = 2; left > 0; left--) {
            Situation situation = Situation.values()[random.nextInt(Situation.values().length)];
            List<Command> commands = random.ints(2 + random.nextInt(3), 0, COMMANDS.size())
                    .mapToObj(COMMANDS::get)
                    // Most commands would wait 30 s for a backup to end.
                    .sorted(Comparator.comparing(command -> command == Command.BACKUP))
                    .toList();
            int cutsInSix = situation == Situation.FULL_SHARE ? 4 : situation.isMaintenance() ? 0 : 1;
            episodes.add(new Episode(situation, commands, random.nextInt(6) < cutsInSix));
        }
        return episodes;
    }

    /** Consecutive seeds take the traps in turn. */
    static Trap trap(long seed) {
        return Trap.values()[Math.floorMod(seed, Trap.values().length)];
    }

    /** Twenty consecutive seeds have every pair of a trap and a chore. */
    static Chore chore(long seed) {
        return Chore.values()[Math.floorMod(seed, Chore.values().length)];
    }

    static Mishap mishap(long seed) {
        return Mishap.values()[Math.floorMod(seed, Mishap.values().length)];
    }

    /** Such a day takes three minutes longer. The modulus is prime to those of the traps and chores. */
    static boolean pullsCable(long seed) {
        return Math.floorMod(seed, 7) == 0;
    }

    List<String> story() {
        return story;
    }

    /** Returns whether the day did no harm. If it did, or throws, the pair is of no further use. */
    boolean play(List<Episode> episodes, Mishap mishap, Chore chore, Trap trap) throws Exception {
        protect();
        Optional<String> unplugged = cables == null ? Optional.empty() : Optional.of(pullCable());
        for (Episode episode : episodes) {
            play(episode);
            if (!harm().isEmpty()) {
                return false;
            }
        }
        suffer(mishap);
        if (!harm().isEmpty()) {
            return false;
        }
        if (unplugged.isPresent()) {
            cables.plug(unplugged.get());
        }
        perform(chore);
        if (!harm().isEmpty()) {
            return false;
        }
        set(trap);
        if (!harm().isEmpty()) {
            return false;
        }
        awaitCounting();
        stop(name);
        String told = String.join(" ", story);
        // The administrator's abort may meet a VM that is migrating back.
        boolean hasAborted = story.stream().anyMatch(line -> line.matches("h\\d: virsh domjobabort .*"));
        // libvirtd stops the server of an aborted backup twice, and logs each connection of a killed daemon.
        pair.libvirtLog
                .unexpected(error -> told.contains(error.split(" : ", 2)[1].strip())
                        || error.contains("nbd-server-stop")
                        || (error.contains("does not see the disks") && told.contains(OLD_MOUNT))
                        || hasAborted && error.matches(".*(canceled by client|migration successfully aborted)")
                        || error.contains("End of file") && told.contains("the daemon stops"))
                .forEach(error -> losses.add("libvirtd has logged " + error));
        if (!harm().isEmpty() || !corruptImages(pair).isEmpty()) {
            return false;
        }
        await("the VM has left the pool", () -> order("h1", "vm remove " + name));
        clearAway(pair, name);
        return true;
    }

    List<String> harm() throws IOException {
        return Stream.concat(WitnessGuest.judge(WitnessGuest.lines(log)).stream(), losses.stream())
                .toList();
    }

    /** No guest may be running. Leaked clusters, which a power cut leaves, have another exit code. */
    static List<String> corruptImages(DaemonPair pair) throws Exception {
        List<String> harm = new ArrayList<>();
        for (Path image : entries(pair.stored())) {
            String alone = "json:{\"driver\":\"qcow2\",\"backing\":null,\"file\":{\"filename\":\"" + image + "\"}}";
            Process check = new ProcessBuilder("qemu-img", "check", "-U", alone)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (!List.of(0, 3).contains(check.waitFor()) && image.toString().endsWith(".qcow2")) {
                harm.add("qemu-img finds corruption in " + image.getFileName());
            }
        }
        return harm;
    }

    private void protect() throws Exception {
        pair.createDisk(firstDisk().getFileName().toString());
        String definition = WitnessGuest.definition(name, uuid, firstDisk(), log);
        if (cables != null) {
            cables.lay();
            definition = definition.replace("</devices>", GuestCables.CARD + "</devices>");
        }
        add(name, uuid, definition);
        awaitCounting();
    }

    /** The guest must reach the other host without a reboot. Returns the host whose cable stays out for the episodes. */
    private String pullCable() throws Exception {
        String home = runner().orElseThrow();
        story.add(home + ": the guests' cable is pulled");
        cables.pull(home);
        await("the VM has left the dead uplink", () -> runner().equals(Optional.of(other(home))));
        awaitCounting();
        if (WitnessGuest.lines(log).stream()
                        .map(line -> line.substring(0, 8))
                        .distinct()
                        .count()
                > 1) {
            losses.add("the VM was rebooted for a pulled cable");
        }
        return home;
    }

    private Path firstDisk() {
        return pair.images().resolve(name + ".qcow2");
    }

    private void play(Episode episode) throws Exception {
        story.add("-- " + episode);
        String first = runner().orElse("h1");
        switch (episode.situation()) {
            case QUIET -> {}
            case POOL_MIGRATION -> order(first, "--wait vm migrate " + name + " " + other(first));
            case VIRSH_MIGRATION -> migrateByVirsh(name, first);
            case MAINTENANCE -> order(first, "host maintenance");
            case COLD_MAINTENANCE -> {
                order(first, "--wait vm stop " + name);
                order(first, "host maintenance");
                order(other(first), "--wait vm start " + name);
            }
            case STOPPED_DAEMON -> stopDaemon(first);
            case FULL_SHARE -> fillShare();
        }
        for (Command command : episode.commands()) {
            give(command);
        }
        if (episode.situation().isMaintenance()) {
            await(first + " is back", () -> order(first, "host on"));
        } else if (episode.situation() == Situation.STOPPED_DAEMON) {
            pair.startDaemon(first);
            withoutDaemon = "";
        }
        pair.awaitWhole();
        if (episode.endsInPowerCut()) {
            cutPower();
        }
        Files.deleteIfExists(pair.definitions().resolve("filler"));
        isShareFull = false;
        for (String host : listing()) {
            virsh(host, "domjobabort " + name);
        }
        awaitCounting();
    }

    private void suffer(Mishap mishap) throws Exception {
        story.add("-- " + mishap);
        // A VM that is sent to its own host no longer returns to the host that it left for a maintenance.
        await("the VM has settled", () -> order("h1", "--wait vm migrate " + name + " " + runner().orElse("h1")));
        String home = runner().orElse("h1");
        switch (mishap) {
            case LOST_MOUNT -> loseMount(home);
            case SLOW_GUEST -> stopSlowGuest(home);
        }
    }

    /** The guest gives up at its first error, so only a new instance can write again. */
    private void loseMount(String home) throws Exception {
        passWindow();
        long boots = boots();
        pair.replaceMount(home);
        if (!within(RESTART.multipliedBy(9), () -> boots() > boots)) {
            losses.add("the guest has lost its disk, and does not write again");
        }
    }

    private void stopSlowGuest(String home) throws Exception {
        long boots = boots();
        order(home, "vm set " + name + " shutdown-timeout=2s");
        pair.idle(home, name, log);
        order(home, "vm stop " + name);
        await("the timeout has passed", () -> pair.ask(home, "status").text().contains(name + " is being stopped"));
        pair.wake(home, name);
        await("the guest has halted", () -> runner().isEmpty() || boots() > boots);
        if (within(RESTART, () -> boots() > boots)) {
            losses.add("a stopped VM has written again");
        }
        order(home, "vm set " + name + " shutdown-timeout=90s");
        awaitCounting();
    }

    private long boots() throws IOException {
        return WitnessGuest.boots(WitnessGuest.lines(log));
    }

    private void perform(Chore chore) throws Exception {
        story.add("-- " + chore);
        String home = runner().orElse("h1");
        switch (chore) {
            case RESTORE_BACKUP -> restoreBackup(home);
            case REPLACE_STORAGE -> replaceStorage(home);
            case TIDY_VOLUMES -> tidyVolumes(home);
            case PROTECT_WINDOWS -> protectWindows(home);
        }
    }

    /** The guest's log is restored with its disks, so the counter must go on from the backup. */
    private void restoreBackup(String home) throws Exception {
        stop(name);
        pair.type(home, "cp -a images backup");
        byte[] logged = Files.readAllBytes(log);
        awaitCounting();
        stop(name);
        losses.addAll(WitnessGuest.judge(WitnessGuest.lines(log)));
        pair.type(home, "cp -aT backup images && rm -r backup");
        Files.write(log, logged);
        startAsAdvised(home);
    }

    /** The new storage gets the old path. The copy has neither the hidden files nor the times of the original. */
    private void replaceStorage(String home) throws Exception {
        stop(name);
        pair.type(
                home,
                "mkdir new && cp stored/* new && find stored -mindepth 1 -delete && mv new/* stored && rmdir new");
        startAsAdvised(other(home));
    }

    private void tidyVolumes(String home) throws Exception {
        stop(name);
        pair.machines.virsh(home, "pool-create-as tidy dir --target " + pair.images());
        for (String volume : pair.type(home, "virsh -q vol-list tidy | awk '{ print $1 }'")
                .lines()
                .toList()) {
            if (!volume.startsWith(name)) {
                virsh(home, "vol-delete --pool tidy " + volume);
            }
        }
        pair.machines.virsh(home, "pool-destroy tidy");
        if (!order(home, "--wait vm start " + name)) {
            losses.add("the VM stays down after unused volumes were deleted");
        }
    }

    private void startAsAdvised(String host) throws Exception {
        int count = WitnessGuest.lines(log).size();
        if (!order(host, "--wait vm start " + name + " " + host)) {
            story.add("as advised: " + new Advice(pair).follow(host, lastReply));
        }
        if (!within(RESTART.multipliedBy(3), () -> WitnessGuest.lines(log).size() > count + 3)) {
            losses.add("the VM stays down after the printed advice");
        }
    }

    /** A second VM has the firmware and the TPM of Windows 11, and has run before. */
    private void protectWindows(String home) throws Exception {
        String windows = name + "-win";
        String id = UUID.randomUUID().toString();
        Path key = createTpm(id);
        pair.createDisk(windows + ".qcow2");
        String xml = WitnessGuest.definition(
                        windows, id, pair.images().resolve(windows + ".qcow2"), Path.of(log + ".win"))
                .replace("<os>", "<os firmware='efi'>")
                .replace("'pc'", "'q35'")
                .replace(">16<", ">128<")
                .replace("</devices>", "<tpm><backend type='emulator' version='2.0'/></tpm></devices>");
        pair.machines.virsh(home, "define " + write(xml) + "; start --paused " + windows);
        UefiVariables.mark(pair, home, windows);
        pair.machines.virsh(home, "destroy " + windows);
        String protect = "liveset vm protect " + windows;
        story.add("as advised: " + new Advice(pair).follow(home, pair.attempt(home, protect)));
        story.add(pair.attempt(home, protect));
        if (!order(home, "--wait vm start " + windows + " " + other(home))) {
            losses.add("the Windows VM stays down after the printed advice");
        } else if (!UefiVariables.areMarked(pair, pair.machines.runs(home, windows) ? home : other(home), windows)
                || Files.notExists(key)) {
            losses.add("the Windows VM has lost its UEFI variables or its TPM");
        } else {
            remove(windows);
        }
    }

    /** Returns a file of the state. With existing state, libvirt skips the slow generation of keys. */
    private Path createTpm(String id) throws IOException {
        return Files.createFile(
                Files.createDirectories(pair.tpms().resolve(id + "/tpm2")).resolve("key"));
    }

    private void set(Trap trap) throws Exception {
        story.add("-- " + trap);
        String home = runner().orElse("h1");
        switch (trap) {
            case LENT_DISK -> lendDisk(home);
            case LOCAL_COPY -> showOldFiles(other(home), "cp -a stored/. old && mount --bind old images");
            case COPIED_SHARE -> {
                for (String copy : List.of("cp -a stored/. old", "cp stored/* old")) {
                    showOldFiles(other(runner().orElse(home)), copy + " && " + DaemonPair.MOUNT + "old images");
                }
            }
            case REJECTED_TPM -> rejectTpm(home);
            case THROW_AWAY_COPY -> tryOnCopies(home);
        }
    }

    /** Another protected VM gets the disk, and both are started at once. */
    private void lendDisk(String home) throws Exception {
        String tools = name + "-tools";
        String id = UUID.randomUUID().toString();
        Path disk = currentDisk(home);
        stop(name);
        add(tools, id, WitnessGuest.definition(tools, id, disk, log));
        int count = WitnessGuest.lines(log).size();
        order(home, "vm start " + tools + " " + other(home));
        order(home, "vm start " + name + " " + home);
        await("one of the two counts", () -> WitnessGuest.lines(log).size() > count + 12);
        remove(tools);
    }

    private void showOldFiles(String host, String mount) throws Exception {
        awaitCounting();
        pair.type(host, "mkdir old && " + mount);
        story.add(host + OLD_MOUNT);
        order(other(host), "--wait vm migrate " + name + " " + host);
        awaitCounting();
        stop(name);
        order(host, "vm start " + name + " " + host);
        awaitCounting();
        pair.type(host, "umount -l images && rm -r old");
    }

    private void rejectTpm(String home) throws Exception {
        String sealed = name + "-tpm";
        String id = UUID.randomUUID().toString();
        Path key = createTpm(id);
        pair.createDisk(sealed + ".qcow2");
        add(
                sealed,
                id,
                WitnessGuest.definition(sealed, id, pair.images().resolve(sealed + ".qcow2"), Path.of(log + ".tpm"))
                        .replace(
                                "</devices>",
                                "<tpm><backend type='emulator' version='2.0' persistent_state='yes'/></tpm></devices>"));
        await("the VM with a TPM runs", () -> order(home, "--wait vm start " + sealed + " " + home));
        // The source reaches the other libvirtd, but not the socket for the memory.
        pair.type(
                home,
                "mkdir -p /run/peer && mount --bind %1$s /run/peer && mount -t tmpfs none %1$s && ln -s /run/peer/libvirt-sock %1$s"
                        .formatted(other(home)));
        order(home, "--wait vm migrate " + sealed + " " + other(home));
        migrateByVirsh(sealed, home);
        pair.type(home, "umount -l /run/peer " + other(home));
        if (Files.notExists(key)) {
            losses.add("a TPM's state is gone");
        }
        remove(sealed);
    }

    private void migrateByVirsh(String vm, String from) throws InterruptedException {
        virsh(
                from,
                "migrate " + vm + " --live --p2p " + pair.machines.uri(other(from)) + " --migrateuri "
                        + pair.machines.memoryUri(other(from)));
    }

    /** One copy is a domain with a transient disk. The other is an overlay that stays behind. */
    private void tryOnCopies(String home) throws Exception {
        Path disk = currentDisk(home);
        passWindow();
        String xml = WitnessGuest.definition(name + "-try", "", disk, Path.of(log + ".try"));
        if (virsh(other(home), "create " + write(xml.replace("</disk>", "<transient/></disk>")))) {
            losses.add("an image is written under a running overlay");
        }
        stop(name);
        pair.type(
                home,
                "qemu-img create -f qcow2 -F qcow2 -b " + disk + " images/try && qemu-io -c 'write 0 4k' images/try");
    }

    private Path currentDisk(String host) throws Exception {
        return Path.of(pair.machines.virsh(host, "domblklist", name).replaceFirst("(?s).*vda +(\\S+).*", "$1"));
    }

    private void add(String vm, String id, String definition) throws Exception {
        Files.writeString(pair.definitions().resolve(id + ".xml"), definition);
        await(vm + " is in the pool", () -> order("h1", "vm add " + vm));
    }

    private void stop(String vm) throws Exception {
        await(vm + " has stopped", () -> order("h1", "--wait --force vm stop " + vm));
    }

    private void remove(String vm) throws Exception {
        stop(vm);
        await(vm + " has left the pool", () -> order("h1", "vm remove " + vm));
        for (String host : NAMES) {
            virsh(host, "undefine --nvram " + vm);
        }
    }

    private void stopDaemon(String host) throws Exception {
        story.add(host + ": the daemon stops");
        pair.endDaemon(host, "KILL");
        withoutDaemon = host;
    }

    private void fillShare() {
        isShareFull = true;
        try {
            Files.write(pair.definitions().resolve("filler"), new byte[2 << 20]);
        } catch (IOException e) {
            story.add("the share is full");
        }
    }

    private void cutPower() throws Exception {
        passWindow();
        String dead = runner().orElse("h1");
        story.add(dead + ": power cut");
        pair.powerOff(dead);
        await(
                "the dead host is confirmed",
                () -> pair.ask(other(dead), "confirm-dead " + dead).code() == 0);
        int count = WitnessGuest.lines(log).size();
        boolean restarts = within(RESTART, () -> WitnessGuest.lines(log).size() > count);
        story.add(restarts ? "the VM has restarted" : "the VM stays down");
        pair.powerOn(dead);
        if (cables != null) {
            cables.lay();
        }
        pair.startDaemon(dead);
        pair.awaitWhole();
    }

    private static void passWindow() throws Exception {
        within(WINDOW, () -> false);
    }

    private void give(Command command) throws Exception {
        if (command == Command.PLAYBOOK || command == Command.RENAMED_COPY) {
            startCopy(command == Command.PLAYBOOK);
            return;
        }
        List<String> hosts = listing();
        if (hosts.size() > 1) {
            within(WINDOW, () -> listing().size() < 2);
            hosts = listing();
        }
        for (String host : hosts) {
            virsh(host, words(command));
        }
        if (List.of(Command.DESTROY, Command.MANAGED_SAVE).contains(command) && withoutDaemon.isEmpty()) {
            within(WINDOW, () -> runner().isPresent());
        }
    }

    private String words(Command command) throws Exception {
        String number = name + "-" + ++files;
        Path file = pair.images().resolve(number + ".qcow2");
        return switch (command) {
            case INTERNAL_SNAPSHOT -> "snapshot-create-as " + name + " " + number;
            case EXTERNAL_SNAPSHOT ->
                "snapshot-create-as " + name + " " + number + " --disk-only --diskspec vda,file=" + file;
            case DELETE_SNAPSHOT -> "snapshot-delete " + name + " --current";
            case COMMIT -> "blockcommit " + name + " vda --active --wait --pivot";
            case PULL -> "blockpull " + name + " vda --wait";
            case COPY -> "blockcopy " + name + " vda " + file + " --format qcow2 --transient-job --wait --pivot";
            case BACKUP ->
                "domjobabort " + name + "; backup-begin " + name + " "
                        + write("<domainbackup mode='pull'><server transport='unix' socket='" + log
                                + ".nbd'/></domainbackup>");
            case PLUG -> {
                run(
                        "qemu-img",
                        "create",
                        "-f",
                        "qcow2",
                        pair.stored().resolve(file.getFileName()).toString(),
                        "1M");
                yield "attach-disk " + name + " " + file + " vd" + (char) ('a' + files)
                        + " --subdriver qcow2 --cache directsync --live";
            }
            case EDIT -> "desc " + name + " --config " + number;
            case DESTROY -> "destroy " + name;
            case MANAGED_SAVE -> "managedsave " + name;
            case UNDEFINE -> "undefine " + name;
            default -> "start " + name;
        };
    }

    /** A playbook knows the VM's name and its first disk. A hasty clone has another name, and the current disk. */
    private void startCopy(boolean isPlaybook) throws Exception {
        Optional<String> runner = runner();
        if (runner.isEmpty() || !isPlaybook && (isShareFull || !withoutDaemon.isEmpty())) {
            return; // Other hosts guard only the disks that are mirrored.
        }
        passWindow();
        String host = other(runner.get());
        String copy = isPlaybook ? name : name + "-copy";
        Path disk = isPlaybook ? firstDisk() : currentDisk(runner.get());
        if (virsh(host, "define " + write(WitnessGuest.definition(copy, "", disk, log)))) {
            if (virsh(host, "start " + copy)) {
                within(RESTART, () -> !harm().isEmpty());
                virsh(host, "destroy " + copy);
            }
            virsh(host, "undefine " + copy);
        }
    }

    private Path write(String xml) throws IOException {
        return Files.writeString(log.resolveSibling("input.xml"), xml);
    }

    /** A VM that was saved stays down until it is started. */
    private void awaitCounting() throws Exception {
        int count = WitnessGuest.lines(log).size();
        await("the guest counts", () -> {
            pair.ask("h1", "vm start " + name);
            return within(Duration.ofSeconds(3), () -> WitnessGuest.lines(log).size() > count + 3);
        });
    }

    /** Deletes all files, after the last VM has left the pool. */
    static void clearAway(DaemonPair pair, String vm) throws Exception {
        for (Path file : entries(pair.definitions())) {
            Files.deleteIfExists(file);
        }
        for (String host : NAMES) {
            if (pair.machines.virsh(host, "list --all --name").lines().anyMatch(vm::equals)) {
                pair.attempt(host, "virsh undefine " + vm + " --managed-save --snapshots-metadata");
            }
        }
        for (Path file : entries(pair.stored())) {
            Files.delete(file);
        }
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static String other(String host) {
        return NAMES.get(1 - NAMES.indexOf(host));
    }

    private Optional<String> runner() {
        return NAMES.stream().filter(host -> pair.machines.runs(host, name)).findFirst();
    }

    private List<String> listing() throws Exception {
        List<String> hosts = new ArrayList<>();
        for (String host : NAMES) {
            if (pair.machines.virsh(host, "list", "--all", "--uuid").contains(uuid)) {
                hosts.add(host);
            }
        }
        return hosts;
    }

    private boolean virsh(String host, String words) throws InterruptedException {
        try {
            String said = pair.machines.virsh(host, words);
            story.add(host + ": virsh " + words + (said.contains("error:") ? ": " + said.replace('\n', ' ') : ""));
            return true;
        } catch (IOException e) {
            story.add(host + ": refused: virsh " + e.getMessage().replace('\n', ' '));
            return false;
        }
    }

    private boolean order(String host, String words) {
        Reply reply = pair.ask(host, words);
        lastReply = reply.text();
        story.add(host + ": liveset " + words + ": " + reply.text().replace('\n', ' '));
        return reply.code() == 0;
    }
}
