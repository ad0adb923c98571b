package dev.liveset.tools.lab;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.daemon.support.OwnProcess;
import dev.liveset.io.ProcessGroup;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A machine of the lab: a host process with its VMs and its keeper, a power plug and two cables. After a reset it
 * reboots with a new boot id, as long as it is plugged in. Guarded by the lab's monitor.
 */
final class Machine {
    private static final long REBOOT_MILLIS = 1_000;
    private static final List<String> SMALL_JVM = List.of(
            "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xshare:auto", "-Xmx64m", "-Xss512k", "-XX:-UsePerfData");

    final int index;
    final String name;
    private final String id;
    private final Lab lab;
    private boolean plugged;
    private boolean networkIn = true;
    private String storage = "PLUGGED";
    private Process process;
    private PrintStream orders;
    private Message status = Message.of("status");
    private Message lastFailure;
    private String fenceReason = "";
    private int resets;

    Machine(Lab lab, int index, String name, String id) {
        this.lab = lab;
        this.index = index;
        this.name = name;
        this.id = id;
    }

    void plugIn() throws IOException {
        synchronized (lab) {
            plugged = true;
            lab.story().pluggedIn(name + " without power");
            boot();
        }
    }

    /** Cuts the power of the host, its VMs and its keeper at once. */
    void pullPlug() {
        synchronized (lab) {
            plugged = false;
            lab.story().pulled(name + " without power");
            lab.story().dies(index, "its power was cut");
            kill();
        }
    }

    void network(boolean in) {
        synchronized (lab) {
            networkIn = in;
            lastFailure = null;
            cable(in, name + " without network");
            send(Message.of("network", "plugged", in));
        }
    }

    /** {@code PLUGGED}, {@code HANGS} or {@code FAILS}. */
    void storage(String state) {
        synchronized (lab) {
            storage = state;
            lastFailure = null;
            cable(state.equals("PLUGGED"), name + " without storage");
            send(Message.of("storage", "state", state));
        }
    }

    private void cable(boolean in, String without) {
        if (in) {
            lab.story().pluggedIn(without);
        } else {
            lab.story().pulled(without);
        }
    }

    void send(Message order) {
        synchronized (lab) {
            if (orders != null) {
                orders.println(order.line());
                orders.flush();
            }
        }
    }

    /** Whether the host process is alive. */
    boolean alive() {
        synchronized (lab) {
            return process != null && process.isAlive();
        }
    }

    /** How often its watchdog has reset it. */
    int resets() {
        synchronized (lab) {
            return resets;
        }
    }

    /** Whether its host counts itself in the liveset. */
    boolean online() {
        return alive() && HostSet.contains(liveset(), index);
    }

    long liveset() {
        return Math.max(0, status().number("liveset"));
    }

    /** The host's latest status message. */
    Message status() {
        synchronized (lab) {
            return status;
        }
    }

    /** Why the host could not join; empty if it has reported nothing since the last boot or cable change. */
    String lastFailure() {
        synchronized (lab) {
            return lastFailure == null ? "" : lastFailure.text("why");
        }
    }

    boolean hasFailedWith(LivesetException.Code code) {
        synchronized (lab) {
            return lastFailure != null && lastFailure.text("code").equals(code.name());
        }
    }

    /** Why the host fenced itself in this incarnation, if it had time to report that. */
    String fenceReason() {
        synchronized (lab) {
            return fenceReason.isEmpty() ? "its watchdog was not fed in time" : fenceReason;
        }
    }

    private void boot() throws IOException {
        lab.story().boots(index);
        List<String> command = OwnProcess.command(SMALL_JVM, LabHost.class.getName());
        command.addAll(lab.setup().options(name));
        command.addAll(List.of("--pool", lab.files().poolFile().toString(), "--name", name));
        command.addAll(List.of("--state-dir", lab.files().stateOf(name).toString()));
        command.addAll(List.of("--memory", lab.memoryMib() + " MiB"));
        Path log = lab.log().file().orElse(lab.files().logOf(name));
        command.addAll(List.of("--log-file", log.toAbsolutePath().toString()));
        command.addAll(List.of("--storage", storage));
        if (!networkIn) {
            command.add("--network-out");
        }
        ProcessBuilder.Redirect errors =
                ProcessBuilder.Redirect.appendTo(lab.files().errorsOf(name).toFile());
        if (lab.log().verbose()) {
            command.add("-v");
            errors = ProcessBuilder.Redirect.INHERIT;
        }
        status = Message.of("status");
        lastFailure = null;
        fenceReason = "";
        process = new ProcessBuilder(lab.setup().around(name, id, command))
                .redirectError(errors)
                .start();
        orders = new PrintStream(process.getOutputStream(), false, StandardCharsets.UTF_8);
        Process booted = process;
        Thread reader = new Thread(() -> follow(booted), "machine-" + name);
        reader.setDaemon(true);
        reader.start();
    }

    private void follow(Process booted) {
        readLines(booted);
        try {
            booted.waitFor();
            synchronized (lab) {
                if (plugged && process == booted) {
                    lab.story().dies(index, "it was reset: " + fenceReason());
                }
            }
            TimeUnit.MILLISECONDS.sleep(REBOOT_MILLIS);
            synchronized (lab) {
                if (plugged && process == booted) {
                    resets++;
                    boot();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the machine " + name + " cannot boot", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void readLines(Process booted) {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(booted.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                take(booted, Message.parse(line));
            }
        } catch (IOException e) {
            // The machine lost its power, and its end of the pipe with it.
        }
    }

    private void take(Process from, Message message) {
        synchronized (lab) {
            if (from != process) {
                return;
            }
            switch (message.verb()) {
                case "status" -> status = message;
                case "failed" -> lastFailure = message;
                case "fencing" -> fenceReason = message.text("reason");
                default -> {}
            }
        }
        lab.onMessage(this, message);
    }

    private void kill() {
        if (process != null && process.isAlive()) {
            List<ProcessHandle> below = process.descendants().toList();
            new ProcessGroup((int) process.pid()).kill();
            process.destroyForcibly();
            below.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
