package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.daemon.setup.PoolCreateCommand;
import dev.liveset.examples.machines.Timeline.Entry;
import dev.liveset.fencing.VerdictCode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Two or three emulated machines that are the hosts of one pool. */
final class MachinePool implements AutoCloseable {
    /** T1 = T2 = 4 s and W = 8 s: the shortest that two busy cores can emulate with a margin. */
    static final String SHORT_TIMINGS = """
            heartbeat    = 333 ms / 4 s
            statefile-io = 333 ms / 4 s
            watchdog     = 8 s / 8 s
            join         = 60 s / 60 s
            granularity  = 1 s
            io-bound     = 100 ms
            pause-budget = 1 s
            drift        = 0.01
            """;

    /** Those of {@code pool create}. A silent host is missed 2 s later than with the short timings. */
    static final String USUAL_TIMINGS = "timings = " + PoolCreateCommand.USUAL_TIMINGS + "\n";

    private static final double BOOT_SECONDS = 240;
    private static final double COMMAND_SECONDS = 40;
    /** The host keeps reporting that it stays out while the command's JVM starts. */
    private static final double LET_IN_SECONDS = 15;

    private static final long ROOM = 256L << 20;

    private final Timeline timeline;
    private double letInSeconds;
    private final List<Machine> machines = new ArrayList<>();
    private final Optional<Machine> nfsServer;
    private final WriteRecord record;
    private final Thread shutdownHook = new Thread(this::endMachines);
    /** Where the disks and sockets of the machines are. */
    private final Path directory;

    private MachinePool(HostImage image, Path logs, int hosts, String timings) throws Exception {
        deleteFiles(logs);
        timeline = new Timeline(Files.createDirectories(logs).resolve("timeline.log"));
        directory = directoryForDisks(logs);
        String hostLines = "";
        for (int number = 1; number <= hosts; number++) {
            hostLines += String.format(
                    Locale.ROOT, "host.h%1$d = 0000000%1$d-0000-4000-8000-000000000000 10.9.0.%1$d:21694%n", number);
        }
        String text =
                "pool = Machines\ngeneration = 5eed0000-0000-4000-8000-000000000001\nvms = 100\n" + timings + hostLines;
        // The machines see the file as a device, without a key beside it.
        text += "key-file = none\n";
        image.writeInitrd(directory.resolve("initrd"), text + "statefile = serial:sf\n");
        int port = ThreadLocalRandom.current().nextInt(20_000, 32_000);
        nfsServer = image.nfsServer(directory, port).map(hardware -> new Machine(hardware, timeline));
        if (nfsServer.isEmpty()) {
            format(Files.writeString(directory.resolve("pool.conf"), text + "statefile = statefile\n"));
        }
        record = WriteRecord.create(directory.resolve("vms"));
        for (int number = 1; number <= hosts; number++) {
            machines.add(new Machine(image.host(directory, number, port), timeline));
        }
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** Prepares a pool whose machines are off. Its log goes to this directory under target/machines. */
    static MachinePool of(HostImage image, String directory, int hosts, String timings) throws Exception {
        return new MachinePool(image, Path.of("target/machines", directory), hosts, timings);
    }

    /** Boots the hosts, and turns HA on. */
    void start() {
        powerOn();
        awaitAllOnline();
        command("ha on");
    }

    /** Adds the VM that belongs on this host, and waits until the pool has started it there. */
    void startVmOf(Machine home) {
        command("vm add " + vmOf(home) + " 256MiB");
        command("--wait vm start " + vmOf(home) + " " + home.name());
    }

    /** Prefers RAM, because a busy disk on the real machine would look like hanging storage. */
    private static Path directoryForDisks(Path otherwise) throws IOException {
        Path memory = Path.of("/dev/shm");
        boolean hasRoom = Files.isWritable(memory) && Files.getFileStore(memory).getUsableSpace() > ROOM;
        return hasRoom ? Files.createTempDirectory(memory, "liveset-machines-") : otherwise;
    }

    /** Deletes a directory tree. The timeline of a failed run is kept until the next run. */
    static void deleteFiles(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        }
    }

    static void format(Path poolFile) throws Exception {
        Process format = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-jar",
                        "target/liveset.jar",
                        "format",
                        "--pool",
                        poolFile.toString())
                .inheritIO()
                .start();
        assertEquals(0, format.waitFor());
    }

    Timeline timeline() {
        return timeline;
    }

    WriteRecord record() {
        return record;
    }

    List<Machine> machines() {
        return machines;
    }

    Machine machine(String name) {
        return machines.stream()
                .filter(machine -> machine.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no machine is called " + name + "\n" + timeline.transcript()));
    }

    /** The VM that runs on this host while all is well. */
    String vmOf(Machine home) {
        return "vm" + home.name().substring(1);
    }

    Machine master() {
        return machine(statuses().get(0).master());
    }

    void powerOn() {
        Stream.concat(nfsServer.stream(), machines.stream())
                .filter(machine -> !machine.hasPower())
                .forEach(Machine::powerOn);
    }

    private void endMachines() {
        machines.forEach(Machine::powerOff);
        nfsServer.ifPresent(Machine::powerOff);
        if (directory != null && directory.startsWith("/dev/shm")) {
            try {
                deleteFiles(directory);
            } catch (IOException e) {
                System.err.println("The disks of the emulated machines remain in " + directory + ": " + e.getMessage());
            }
        }
    }

    /** Runs a command on the master. */
    void command(String command) {
        Entry answer = ask(master(), command);
        assertTrue(isDone(answer), () -> answer + "\n" + timeline.transcript());
    }

    private static boolean isDone(Entry answer) {
        return answer.what().endsWith(": done");
    }

    /** Sends a command to one host and returns the first line of its answer, which says whether it was done. */
    Entry ask(Machine machine, String command) {
        double asked = timeline.note("test", "command to " + machine.name() + ": " + command);
        machine.run("ask " + command);
        return timeline.await(
                machine.name() + " answers",
                asked,
                COMMAND_SECONDS,
                entry -> entry.is(machine.name(), "answer " + command + ": "));
    }

    /** The latest status of each host that is online since its last boot. */
    private List<HostStatus> statuses() {
        List<HostStatus> statuses = new ArrayList<>();
        for (Machine machine : machines) {
            timeline.last(entry -> entry.who().equals(machine.name())
                            && (entry.what().startsWith("BOOT") || entry.what().contains("line, liveset")))
                    .flatMap(entry -> HostStatus.of(entry.what()))
                    .ifPresent(statuses::add);
        }
        return statuses;
    }

    private boolean allOnline() {
        List<HostStatus> statuses = statuses();
        return statuses.size() == machines.size()
                && statuses.stream()
                        .allMatch(status -> status.armed()
                                && status.liveset().size() == machines.size()
                                && status.master().equals(statuses.get(0).master())
                                && status.master().startsWith("h"));
    }

    /** Waits until all hosts see all hosts, and the same master. */
    void awaitAllOnline() {
        timeline.awaitThat("all hosts are online and armed", BOOT_SECONDS, () -> {
            letSickHostIn();
            return allOnline();
        });
    }

    /** A host that was reset in several scenarios in a row stays out until an operator lets it in. */
    private void letSickHostIn() {
        timeline.last(entry -> entry.seconds() > letInSeconds && entry.what().contains("so it stays out of the pool"))
                .ifPresent(sick -> {
                    letInSeconds = timeline.note("test", "lets " + sick.who() + " in") + LET_IN_SECONDS;
                    machine(sick.who()).run("let-in");
                });
    }

    /** Waits until all hosts are online, and moves each VM back to its own host. */
    void settle() {
        awaitAllOnline();
        for (Machine home : machines) {
            String vm = vmOf(home);
            if (!whereIs(vm).orElse(home.name()).equals(home.name())) {
                double begun = timeline.now();
                move(vm, home);
                // A guest reports its start before the pool has finished the move, which the next fault must not meet.
                String done = "migrate " + vm + " to " + home.name() + ". Done.";
                timeline.await(
                        "the move of " + vm + " is done",
                        begun,
                        COMMAND_SECONDS,
                        entry -> entry.what().contains(done));
            }
            timeline.awaitThat(
                    vm + " runs on " + home.name(),
                    COMMAND_SECONDS,
                    () -> whereIs(vm).equals(Optional.of(home.name())));
        }
    }

    /** A host that has just come back is refused until the master has heard that it is armed. */
    void move(String vm, Machine to) {
        timeline.awaitThat(
                to.name() + " takes " + vm,
                COMMAND_SECONDS,
                () -> isDone(ask(master(), "vm move " + vm + " " + to.name())));
    }

    /** The host on which the VM last started, as the VM itself reports. */
    Optional<String> whereIs(String vm) {
        return timeline.last(entry -> isStart(entry, vm)).map(Entry::who);
    }

    /** The first start of the VM since that moment on another host than this one. */
    Entry awaitElsewhere(String vm, Machine than, double since, double limitSeconds) {
        return timeline.await(
                vm + " runs elsewhere",
                since,
                limitSeconds,
                entry -> isStart(entry, vm) && !entry.who().equals(than.name()));
    }

    private static boolean isStart(Entry entry, String vm) {
        return entry.what().contains("VM " + vm + " runs on " + entry.who());
    }

    /** The VMs that began to run on any host since that moment. */
    Set<String> vmsStartedSince(double moment) {
        Set<String> names = new TreeSet<>();
        for (Machine home : machines) {
            if (!timeline.all(moment, entry -> isStart(entry, vmOf(home))).isEmpty()) {
                names.add(vmOf(home));
            }
        }
        return names;
    }

    /**
     * Waits for a verdict on the host, since that moment, that names this cause. The other hosts know the cause if the
     * host could still report it. Otherwise only the host itself knows.
     */
    Entry awaitVerdict(Machine about, VerdictCode code, double since) {
        Machine asked = machines.stream()
                .filter(machine -> (machine == about) == (code == VerdictCode.NO_LAST_WORDS))
                .findFirst()
                .orElseThrow();
        LocalTime now = clockOf(asked);
        double age = timeline.now() - since + 2; // Whole seconds, and the machines' clocks may differ by one.
        String command = "--all --verbose why " + about.name();
        Entry first = ask(asked, command);
        Pattern verdict = Pattern.compile("answer " + command + ": (?:\\S+ )?(\\d\\d:\\d\\d:\\d\\d) (?=" + code + "|.*"
                + Pattern.quote(code.words()) + ")[A-Z0-9_]+: .* \\(reported by h\\d\\)");
        return timeline.await(about.name() + " has the verdict " + code, first.seconds(), 5, entry -> {
            Matcher matcher = verdict.matcher(entry.what());
            return matcher.find() && secondsBetween(LocalTime.parse(matcher.group(1)), now) <= age;
        });
    }

    private LocalTime clockOf(Machine machine) {
        double asked = timeline.now();
        machine.run("date '+answer clock: %T' >/dev/console");
        Entry clock = timeline.await(
                machine.name() + " tells the time",
                asked,
                COMMAND_SECONDS,
                entry -> entry.is(machine.name(), "answer clock: "));
        return LocalTime.parse(clock.what().replaceFirst(".*answer clock: (.{8}).*", "$1"));
    }

    /** Takes the shorter way around midnight. */
    private static long secondsBetween(LocalTime from, LocalTime to) {
        long day = Duration.ofDays(1).toSeconds();
        return Math.floorMod(Duration.between(from, to).toSeconds() + day / 2, day) - day / 2;
    }

    /** The hosts that were reset since that moment; a power cut does not count. */
    Set<String> resetSince(double moment) {
        Pattern reset = Pattern.compile("^EVENT (WATCHDOG|RESET)");
        Set<String> names = new TreeSet<>();
        timeline.all(moment, entry -> reset.matcher(entry.what()).find()).forEach(entry -> names.add(entry.who()));
        return names;
    }

    @Override
    public void close() {
        endMachines();
        timeline.close();
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down, and the hook repeats the cleanup.
        }
    }
}
