package dev.liveset.daemon.cli;

import dev.liveset.daemon.commands.ReturnAtBoot;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.member.HostView;
import dev.liveset.member.Patcher;
import dev.liveset.runtime.threads.DaemonThreads;
import dev.liveset.words.ShellWords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/** Runs the commands of {@code pool update} on the hosts' machines. */
final class ShellPatcher implements Patcher {
    private static final String LOG = "/var/log/liveset-update.log";
    private static final String LOCK = "/run/liveset-update.lock";

    /** ssh exits with 255, and a shell that a signal has ended with more than this. */
    private static final int BROKEN = 128;

    /** The exit code of {@code timeout}. */
    private static final int TIMED_OUT = 124;

    /**
     * The command has a session of its own and writes to a file, so neither Ctrl-C nor a broken connection ends it halfway.
     * The lock keeps a resumed update from running it twice at once.
     */
    private static final String DETACHED = """
            flock -n $lock true || { echo "An earlier update is still running here. Waiting for it ..."; flock $lock true; }
            [ ! -e $log ] || mv -f $log $log.1; (umask 077; : >$log) || exit 1
            setsid -w flock -o $lock /bin/sh -c "$command" </dev/null >>$log 2>&1 &
            job=$!
            tail -n +1 -s 0.2 -f --pid=$job $log &
            wait $job; code=$?; wait
            [ $code = 0 ] || { echo "The exit code is $code."; exit 1; }
            """;

    /** A boot empties {@code /run}, in a container too, which has the boot id of the machine around it. */
    private static final String BOOT_ID = """
            id=/run/liveset-update.boot
            test -w /run && { [ -s $id ] || cat /proc/sys/kernel/random/uuid >$id; } && sed 's/^/boot /' $id
            """;

    /** The operator's commands. The two conditions may be null. */
    record Commands(String patch, String rebootBy, String onlyIf, String rebootIf) {}

    private final Commands commands;
    private final RemoteShell remote;
    private final RunningHost local;
    private final String here;
    private volatile boolean isRebootingHere;

    ShellPatcher(Commands commands, RemoteShell remote, RunningHost local, String here) {
        this.commands = commands;
        this.remote = remote;
        this.local = local;
        this.here = here;
    }

    /** Whether a signal comes from the reboot of this machine, and so is no interruption. */
    boolean isRebootingHere() {
        return isRebootingHere;
    }

    @Override
    public void patch(HostView host) throws IOException, InterruptedException {
        int code = run(host, withCommand(host, commands.patch) + "lock=" + LOCK + "; log=" + LOG + "\n" + DETACHED);
        if (code > BROKEN) {
            throw new IOException("The connection to the command on " + host.name()
                    + " was lost. It may still be running there, and writes to " + LOG + ".");
        } else if (code != 0) {
            throw new IOException("The command has failed on " + host.name() + ". Its output is in " + LOG + " there.");
        }
    }

    @Override
    public boolean needsPatch(HostView host) throws IOException, InterruptedException {
        return holds(host, "--only-if", commands.onlyIf);
    }

    @Override
    public boolean needsReboot(HostView host) throws IOException, InterruptedException {
        return holds(host, "--reboot-if", commands.rebootIf);
    }

    /** Only 1 means no, so that a typing error or a mirror that is down skips nothing. */
    private boolean holds(HostView host, String option, String condition) throws IOException, InterruptedException {
        if (condition == null) {
            return true;
        }
        int code = run(host, withCommand(host, condition) + "/bin/sh -c \"$command\"");
        if (code > 1) {
            throw new IOException("The command of " + option + " has exited with " + code + " on " + host.name()
                    + ". It must exit with 0 for yes, or 1 for no.");
        }
        return code == 0;
    }

    /** With {@code TERM}, which ssh does not pass on, a package manager on the local host would open its dialogs. */
    private static String withCommand(HostView host, String command) {
        return "unset TERM; export LIVESET_HOST=" + ShellWords.quote(host.name()) + "; command="
                + ShellWords.quote(command) + "\n";
    }

    @Override
    public void reboot(HostView host) throws IOException, InterruptedException {
        ReturnAtBoot note = new ReturnAtBoot(local.directory());
        boolean isHere = host.name().equals(here);
        if (isHere) {
            note.write();
            isRebootingHere = true;
            local.tell("  " + here + " rejoins by itself, and is checked then. To see the result: liveset status");
        }
        try {
            // A reboot often breaks the connection, so only the boot id tells whether it has happened.
            int code = run(
                    host,
                    "flock " + LOCK + " true\n"
                            + commands.rebootBy.replace(RemoteShell.HOST, ShellWords.quote(host.name())));
            if (code != 0 && code <= BROKEN) {
                throw new IOException("'" + commands.rebootBy + "' has failed on " + host.name() + ".");
            }
        } catch (IOException e) {
            if (isHere) {
                isRebootingHere = false;
                note.discard(local::tell);
            }
            throw e;
        }
    }

    @Override
    public String bootId(HostView host) throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        int code = run(host, BOOT_ID, lines::add);
        return lines.stream()
                .filter(line -> code == 0 && line.startsWith("boot "))
                .findFirst()
                .orElseThrow(() -> new IOException("It cannot be reached as root"
                        + (lines.isEmpty() ? "" : " (" + PlainText.of(lines.get(lines.size() - 1)) + ")")
                        + ". Check ssh and --reach, or name only the other hosts."));
    }

    /** A machine without libvirt lists nothing. */
    @Override
    public Map<UUID, String> runningGuests(HostView host) throws IOException, InterruptedException {
        GuestListing guests = new GuestListing();
        int code = run(host, GuestListing.SCRIPT, guests::read);
        if (code > BROKEN) {
            throw new IOException("The connection to " + host.name() + " was lost.");
        } else if (code == TIMED_OUT) {
            throw new IOException(
                    "libvirt or xl on " + host.name() + " does not say which guests run there. Check its daemon.");
        }
        return guests.names();
    }

    /** Prints what the daemon of a host says. */
    void showStatus(HostView host) throws IOException, InterruptedException {
        local.tell(host.name() + " says:");
        run(host, "liveset status");
    }

    private int run(HostView host, String script) throws IOException, InterruptedException {
        return run(host, script, line -> local.tell("  " + PlainText.of(line)));
    }

    /** Reads on another thread, because a read from a process cannot be interrupted. */
    private int run(HostView host, String script, Consumer<String> lines) throws IOException, InterruptedException {
        List<String> shell = remote.shellOn(host.name(), here);
        FutureTask<Integer> code = new FutureTask<>(() -> RemoteShell.follow(shell, script, lines));
        DaemonThreads.startOnce("remote-shell", code, null);
        try {
            return code.get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        }
    }
}
