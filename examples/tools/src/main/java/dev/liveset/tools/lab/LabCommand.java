package dev.liveset.tools.lab;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.daemon.page.PageServer;
import dev.liveset.daemon.support.Amounts;
import dev.liveset.daemon.support.LogOptions;
import dev.liveset.runtime.files.PrivateFiles;
import dev.liveset.tools.timeline.Incident;
import dev.liveset.tools.timeline.IncidentPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code liveset lab}: runs a pool of real processes on this machine and injects power, network and storage faults. */
@Command(
        name = "lab",
        description = {
            "Runs a pool of real processes on this machine, cuts their power, storage and network,"
                    + " and checks that every VM is restarted and never runs twice."
        },
        mixinStandardHelpOptions = true,
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:all checks passed", "1:a check failed", "2:invalid command line"})
public final class LabCommand implements Callable<Integer> {
    private static final int MAX_HOSTS = 16;

    @Mixin
    private LogOptions log = new LogOptions();

    @Option(
            names = "--libvirt",
            description = "Give every host a libvirtd and a small QEMU guest, and also test migration, pausing"
                    + " and autostart. Needs root, and lists any missing packages.")
    private boolean libvirt;

    @Option(
            names = "--hosts",
            paramLabel = "N",
            description = "How many hosts, 2 to 16; 2 by default, 3 with --libvirt.")
    private Integer wantedHosts;

    @Option(
            names = "--steps",
            paramLabel = "STEP",
            split = ",",
            description =
                    "Run only these steps, for example 1,2. By default all run: 1 to 6, or 1 to 8 with" + " --libvirt.")
    private List<Integer> steps;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Instead of the steps, run this many rounds of random commands and faults, on 3"
                    + " hosts by default.")
    private Integer rounds;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "1",
            description = "With --rounds: the random seed; ${DEFAULT-VALUE} by default.")
    private long seed;

    @Option(
            names = "--guests",
            paramLabel = "N",
            defaultValue = "1",
            description = "With --libvirt: guests on the first host, whose power is cut; ${DEFAULT-VALUE} by default.")
    private int guests;

    @Option(
            names = "--hand-moves",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "With --libvirt: finish with this many random migrations by virsh; ${DEFAULT-VALUE} by default.")
    private int handMoves;

    private int hosts;

    @Option(names = "--io-fails", description = "Make I/O fail instead of hang while a storage cable is unplugged.")
    private boolean ioFails;

    @Option(
            names = "--memory",
            paramLabel = "AMOUNT",
            defaultValue = "1 GiB",
            description = "Memory for VMs of each host; ${DEFAULT-VALUE} by default.")
    private String memory;

    @Option(names = "--port", paramLabel = "PORT", defaultValue = "0", description = "UDP port; a free one by default.")
    private int port;

    @Option(
            names = "--state-dir",
            paramLabel = "DIR",
            description = "The directory for the lab's files. It is not deleted afterwards.")
    private Path stateDirectory;

    @Option(names = "--keep", description = "Keep the lab's files even if all checks pass.")
    private boolean keep;

    @Option(
            names = "--timeline",
            paramLabel = "FILE",
            description = "Draw what happened into this HTML file, with a lane for each host.")
    private Path timeline;

    @Option(
            names = "--page",
            paramLabel = "PORT",
            description = "Serve the pool's web page and metrics on this port of localhost; 0 picks a free port.")
    private Integer page;

    @Override
    public Integer call() throws IOException {
        log.apply();
        checkOptions();
        long memoryMib = Amounts.memoryMib(memory);
        Path directory =
                stateDirectory == null ? Files.createTempDirectory("liveset-lab-") : stateDirectory.toAbsolutePath();
        LabFiles files = new LabFiles(directory, hosts, port);
        LabReport report = new LabReport(System.out);
        System.out.println("The lab's files are in " + directory + ".");
        LibvirtMachines machines = libvirt ? new LibvirtMachines(directory.resolve("machines")) : null;
        Lab lab = new Lab(files, memoryMib, log, report, libvirt ? machines : MachineSetup.NONE);
        // Also for Ctrl-C: nothing that the lab started survives it.
        Runtime.getRuntime().addShutdownHook(new Thread(lab::close, "lab-killer"));
        if (page != null) {
            System.out.println(PageServer.start(page, new LabPage(lab), directory.resolve("page-token"))
                    .sentence());
        }
        if (libvirt) {
            run(lab, machines, report);
        } else if (rounds != null) {
            runRounds(lab, report);
        } else {
            run(lab, report);
        }
        report.summary();
        if (timeline != null) {
            draw(lab, report.allHeld());
        }
        if (report.allHeld() && stateDirectory == null && !keep) {
            files.delete();
        } else {
            System.out.println("The logs and the statefile are in " + directory + ".");
        }
        return report.allHeld() ? 0 : 1;
    }

    private void draw(Lab lab, boolean allHeld) throws IOException {
        String html;
        synchronized (lab) {
            Incident incident = lab.story()
                    .end(allHeld ? "All checks passed." : "A check failed; the lab's output shows which one.");
            html = IncidentPage.html("Lab of " + hosts + " hosts", List.of(incident));
        }
        PrivateFiles.write(timeline, html);
    }

    private void run(Lab lab, LabReport report) throws IOException {
        LabScript script = new LabScript(lab, report, new TreeSet<>(steps), ioFails ? "FAILS" : "HANGS");
        try {
            script.run();
            stay(report);
        } catch (LabFailure e) {
            report.did("The script stopped: " + e.getMessage());
        } finally {
            lab.close();
            checkDisk(script, report);
        }
    }

    private void runRounds(Lab lab, LabReport report) throws IOException {
        LabRounds script = new LabRounds(lab, report, ioFails ? "FAILS" : "HANGS", rounds, seed);
        try {
            script.run();
            stay(report);
        } catch (LabFailure e) {
            report.did("The rounds stopped: " + e.getMessage());
        } finally {
            lab.close();
            script.checkDisks();
        }
    }

    private void run(Lab lab, LibvirtMachines machines, LabReport report) throws IOException {
        try (LibvirtScript script = new LibvirtScript(lab, machines, report, new TreeSet<>(steps), guests, handMoves)) {
            try {
                script.run();
                stay(report);
            } catch (LabFailure e) {
                report.did("The script stopped: " + e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                lab.close();
                script.checkDisks();
            }
        }
    }

    /** Keeps the pool running so that the user can look at its page. */
    private void stay(LabReport report) throws IOException {
        if (page != null) {
            report.did("The script has finished. The pool and its page keep running until you press Enter.");
            int unused = System.in.read();
        }
    }

    private static void checkDisk(LabScript script, LabReport report) throws IOException {
        report.heading("7 The VM's disk");
        if (!Files.exists(script.disk())) {
            report.check("the VM ran at least once", false);
            return;
        }
        VmDisk disk = new VmDisk(script.disk());
        List<String> overlaps = disk.overlaps();
        overlaps.forEach(report::did);
        report.check("of " + disk.instances() + " instances, no two ran at the same time", overlaps.isEmpty());
    }

    private void checkOptions() {
        String missing = libvirt ? LibvirtMachines.missing() : null;
        if (missing != null) {
            throw invalid(missing);
        }
        List<Integer> all = libvirt ? LibvirtScript.STEPS : List.of(1, 2, 3, 4, 5, 6);
        steps = steps == null ? all : steps;
        hosts = wantedHosts != null ? wantedHosts : libvirt || rounds != null ? 3 : 2;
        if (hosts < 2 || hosts > MAX_HOSTS) {
            throw invalid("A lab has 2 to " + MAX_HOSTS + " hosts, not " + hosts + ".");
        }
        if (rounds != null && (rounds < 1 || libvirt)) {
            throw invalid("--rounds must be at least 1, and cannot be combined with --libvirt.");
        }
        if (port < 0 || port > 65535) {
            throw invalid("The port " + port + " is invalid; give 1 to 65535, or 0 for a free one.");
        }
        if (guests < 1 || guests > 50 || handMoves < 0) {
            throw invalid(
                    "The number of guests must be from 1 to 50, and the number of migrations must not be negative.");
        }
        if (!all.containsAll(steps)) {
            throw invalid("The lab has the steps 1 to " + all.size() + ", not all of " + steps + ".");
        }
    }
}
