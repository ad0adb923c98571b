package dev.liveset.io.nfs;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Runs in the machine of {@code NfsLocksGuestTest}. Each story is prepared, and then played, and prints one line. */
public final class NfsLocksGuest {
    /** The outages last a third longer. */
    public static final int LEASE_SECONDS = Integer.getInteger("liveset.nfs.lease", 30);

    private interface Preparation {
        /** Returns the rest of the story, which returns its result. */
        Callable<String> of(Story story) throws Exception;
    }

    private NfsLocksGuest() {}

    public static void main(String[] args) throws InterruptedException {
        Map<String, Preparation> outages = new LinkedHashMap<>();
        Map<String, Preparation> failovers = new LinkedHashMap<>();
        for (String cache : List.of("none", "writeback")) {
            outages.put("outage-" + cache, story -> Outages.withPolls(story, cache));
            failovers.put("failover-" + cache, story -> Failovers.withDefinitions(story, cache));
        }
        outages.put("outage-control", Outages::withAnotherProgram);
        failovers.put("failover-on-two-versions", Failovers::onAnotherVersion);
        failovers.put("failover-of-own-hypervisor", Failovers::withoutDefinitions);
        for (Failovers.Boot boot : Failovers.Boot.values()) {
            String name = "boot-" + boot.name().toLowerCase(Locale.ROOT).replace('_', '-');
            failovers.put(name, story -> Failovers.withBoot(story, boot));
        }

        // The outages mostly wait, so the failovers take their turns meanwhile.
        List<FutureTask<Boolean>> results = new ArrayList<>();
        outages.forEach((name, story) -> results.add(begin(() -> play(name, story))));
        for (Map.Entry<String, Preparation> story : failovers.entrySet()) {
            FutureTask<Boolean> result = begin(() -> play(story.getKey(), story.getValue()));
            results.add(result);
            var unused = hasPassed(result);
        }
        int passed = 0;
        for (FutureTask<Boolean> result : results) {
            passed += hasPassed(result) ? 1 : 0;
        }
        System.out.println("guest: " + passed + " of " + results.size() + " stories have passed");
    }

    private static boolean play(String name, Preparation preparation) {
        try {
            System.out.println(name + ": " + preparation.of(new Story(name)).call());
            return true;
        } catch (Exception | AssertionError e) {
            System.out.println(name + " has FAILED");
            e.printStackTrace(System.out);
            return false;
        }
    }

    private static boolean hasPassed(FutureTask<Boolean> result) throws InterruptedException {
        try {
            return result.get();
        } catch (ExecutionException e) {
            e.printStackTrace(System.out);
            return false;
        }
    }

    static <T> FutureTask<T> begin(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }
}
