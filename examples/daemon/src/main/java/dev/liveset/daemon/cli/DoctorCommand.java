package dev.liveset.daemon.cli;

import dev.liveset.ShellWords;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.setup.Checkup;
import dev.liveset.daemon.support.LogOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code liveset doctor}: checks on every host what a failover will need. */
@Command(
        name = "doctor",
        description = {
            "Checks on every host what a failover will need, and prints the fix for each problem: the watchdog and its"
                    + " drill, the storage and its return at boot, what each VM needs to start, the libvirt hook, the"
                    + " connections for migration, libvirt-guests, and the alert program.",
            "Changes nothing unless asked. Uses ssh to reach the other hosts. Exits with 1 if it finds a problem, or if a check"
                    + " does not finish."
        },
        mixinStandardHelpOptions = true)
public final class DoctorCommand implements Callable<Integer> {
    /** Each host logs in to all others, and sshd drops connections when ten logins are in progress. */
    private static final int AT_ONCE = 4;

    @Mixin
    private RunningHost host;

    @Mixin
    private RemoteShell remote;

    @Option(names = "--here", description = "Check only this host.")
    private boolean here;

    @Option(
            names = "--install-hook",
            description = "First install the libvirt hook that refuses to start a protected VM by hand.")
    private boolean installHook;

    @Override
    public Integer call() throws ExecutionException, InterruptedException {
        LogOptions.off();
        Checkup checkup = new Checkup(host.config());
        if (installHook) {
            checkup.installHook();
        }
        if (here) {
            return host.report(checkup.run());
        }
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
        try {
            List<Future<Reply>> others = new ArrayList<>();
            for (String name : checkup.otherHosts()) {
                others.add(threads.submit(() -> check(name)));
            }
            List<Reply> reports = new ArrayList<>(List.of(checkup.run()));
            for (Future<Reply> other : others) {
                reports.add(other.get());
            }
            return host.report(summary(reports));
        } finally {
            threads.shutdownNow();
        }
    }

    private static Reply summary(List<Reply> reports) {
        String text = reports.stream().map(Reply::text).collect(Collectors.joining("\n\n", "", "\n\n"));
        if (reports.stream().allMatch(report -> report.code() == 0)) {
            return Reply.done(text + "All hosts are ready for a failover.");
        }
        return Reply.refused(text
                + (text.contains("\n  PROBLEM ")
                        ? "Fix the problems above, and check again."
                        : "No problem was found, but some checks did not finish."));
    }

    private Reply check(String name) throws InterruptedException {
        List<String> words = installHook ? List.of("doctor", "--here", "--install-hook") : List.of("doctor", "--here");
        Reply there;
        try {
            there = remote.mayForward(host) ? remote.runOn(name, words) : Reply.refused("");
        } catch (IOException e) {
            System.err.println(e.getMessage()); // ssh is not installed.
            there = Reply.refused("");
        }
        return there.code() <= 1 && !there.text().isEmpty()
                ? there
                : Reply.refused(name + "\n  UNKNOWN  This host could not be checked from here.\n" + " ".repeat(11)
                        + "Run 'liveset " + String.join(" ", words)
                        + "' on it, or let root log in there with a key: ssh-copy-id "
                        + ShellWords.quote("root@" + name));
    }
}
