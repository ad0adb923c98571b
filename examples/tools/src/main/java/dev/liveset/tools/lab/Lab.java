package dev.liveset.tools.lab;

import dev.liveset.HostConfig;
import dev.liveset.HostSet;
import dev.liveset.daemon.support.LogOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Holds the lab's machines and their last known state. This object's monitor guards all state in the lab. */
final class Lab implements AutoCloseable {
    private static final long LOOK_MILLIS = 10;
    private static final double FRESH_SECONDS = 1.0;
    private static final double ORDER_SECONDS = 15;

    /** An alert and the host that reported it. */
    record Alert(String host, Message message) {}

    private final LabFiles files;
    private final long memoryMib;
    private final LogOptions log;
    private final LabReport report;
    private final MachineSetup setup;
    private final List<Machine> machines = new ArrayList<>();
    private final List<Alert> alerts = new ArrayList<>();
    private final Map<String, Message> answers = new LinkedHashMap<>();
    private final LabTimeline story;
    private int lastOrder;

    /** @param setup the setup of every machine */
    Lab(LabFiles files, long memoryMib, LogOptions log, LabReport report, MachineSetup setup) {
        this.setup = setup;
        this.files = files;
        this.memoryMib = memoryMib;
        this.log = log;
        this.report = report;
        List<HostConfig> hosts = files.pool().pool().hosts();
        story = new LabTimeline(hosts.stream().map(HostConfig::name).toList());
        for (int host = 0; host < hosts.size(); host++) {
            machines.add(new Machine(
                    this, host, hosts.get(host).name(), hosts.get(host).id().value()));
        }
    }

    LabFiles files() {
        return files;
    }

    /** Where the hosts log to. */
    LogOptions log() {
        return log;
    }

    MachineSetup setup() {
        return setup;
    }

    long memoryMib() {
        return memoryMib;
    }

    List<Machine> machines() {
        return machines;
    }

    Machine machine(int index) {
        return machines.get(index);
    }

    /** The timeline that is drawn at the end. The caller must hold this lab's monitor. */
    LabTimeline story() {
        return story;
    }

    /** The host that reports itself as online and master, or null. */
    Machine master() {
        for (Machine machine : machines) {
            if (machine.online() && machine.status().number("master") == machine.index) {
                return machine;
            }
        }
        return null;
    }

    /**
     * Whether all other online hosts agree that this machine is in (or out of) the liveset. False if none is online.
     */
    boolean shown(Machine machine, boolean online) {
        boolean anyone = false;
        for (Machine other : machines) {
            if (other != machine && other.online()) {
                anyone = true;
                if (HostSet.contains(other.liveset(), machine.index) != online) {
                    return false;
                }
            }
        }
        return anyone;
    }

    /** Whether all hosts are online and have each other in their livesets. */
    boolean whole() {
        long all = HostSet.firstHosts(machines.size());
        return machines.stream()
                .allMatch(machine -> machine.online()
                        && machine.liveset() == all
                        && machine.status().text("phase").equals("STARTED"));
    }

    /** The host on which the VM runs according to its disk; empty if it has written nothing for a second. */
    static String whereRuns(VmDisk disk) {
        return disk.newest()
                .filter(line -> VmDisk.now() - line.seconds() < FRESH_SECONDS)
                .map(VmDisk.Line::host)
                .orElse("");
    }

    synchronized void onMessage(Machine from, Message message) {
        story.take(from.index, message);
        if (message.verb().equals("answer")) {
            answers.put(message.text("id"), message);
        } else if (message.verb().equals("overcommitted") || message.verb().equals("restart-failed")) {
            alerts.add(new Alert(from.name, message));
        } else if (message.verb().equals("warning")) {
            report.did(from.name + " says: " + message.text("text"));
        }
    }

    synchronized void forgetAlerts() {
        alerts.clear();
    }

    /** How many alerts of overcommitment were raised, or cleared, since they were last forgotten. */
    synchronized long overcommitted(boolean raised) {
        return alerts.stream()
                .filter(alert -> alert.message().verb().equals("overcommitted")
                        && alert.message().isTrue("raised") == raised)
                .count();
    }

    /** Waits for the expectation and reports it; the seconds count from {@code sinceNanos}. */
    double await(String expectation, double limitSeconds, long sinceNanos, BooleanSupplier holds) throws LabFailure {
        report.waiting(expectation, limitSeconds);
        long limit = sinceNanos + (long) (limitSeconds * 1e9);
        while (!holds.getAsBoolean()) {
            if (System.nanoTime() - limit > 0) {
                report.missed(expectation, (System.nanoTime() - sinceNanos) / 1e9, limitSeconds);
                throw new LabFailure("Timed out waiting until " + expectation + ".");
            }
            look();
        }
        double seconds = (System.nanoTime() - sinceNanos) / 1e9;
        report.held(expectation, seconds, limitSeconds);
        return seconds;
    }

    /** Checks that a condition holds for the given time. Returns false as soon as it does not. */
    boolean stays(String what, double seconds, BooleanSupplier holds) {
        report.did("watching for " + Math.round(seconds) + " s that " + what);
        long end = System.nanoTime() + (long) (seconds * 1e9);
        while (System.nanoTime() - end < 0) {
            if (!holds.getAsBoolean()) {
                return false;
            }
            look();
        }
        return true;
    }

    /** Sends a command to the master, and retries once with its successor. Throws if it does not succeed. */
    void order(String verb, Object... fields) throws LabFailure {
        long limit = System.nanoTime() + (long) (ORDER_SECONDS * 1e9);
        String last = "there was no master";
        while (System.nanoTime() - limit < 0) {
            Machine master = master();
            Message answer = master == null ? null : ask(master, verb, fields);
            if (answer != null && answer.text("status").equals("DONE")) {
                return;
            }
            if (answer != null) {
                last = master.name + " answered " + answer.text("status") + ": " + answer.text("sentence");
            }
            look();
        }
        report.missed("the command '" + verb + "' is done", ORDER_SECONDS, ORDER_SECONDS);
        throw new LabFailure("The command '" + verb + "' failed: " + last);
    }

    /** Sends a command to one host. Returns the reply, or null on a timeout. */
    Message ask(Machine machine, String verb, Object... fields) {
        String id;
        synchronized (this) {
            id = Integer.toString(++lastOrder);
        }
        Object[] all = new Object[fields.length + 2];
        System.arraycopy(fields, 0, all, 2, fields.length);
        all[0] = "id";
        all[1] = id;
        machine.send(Message.of(verb, all));
        long limit = System.nanoTime() + 5_000_000_000L;
        while (System.nanoTime() - limit < 0 && machine.alive()) {
            synchronized (this) {
                Message answer = answers.remove(id);
                if (answer != null) {
                    return answer;
                }
            }
            look();
        }
        return null;
    }

    /** Ends every process that the lab started. */
    @Override
    public void close() {
        synchronized (this) {
            story.end("");
        }
        machines.forEach(Machine::pullPlug);
    }

    /** Waits briefly. */
    static void look() {
        try {
            Thread.sleep(LOOK_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the lab was interrupted", e);
        }
    }
}
