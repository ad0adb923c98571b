package dev.liveset.examples.soak;

import dev.liveset.daemon.admin.PackagedTool;
import dev.liveset.daemon.control.Reply;
import dev.liveset.examples.CliPool;
import dev.liveset.examples.LocalHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Gives commands to three real daemons, and holds them to what they have acknowledged. */
final class SoakJudge implements AutoCloseable {
    private static final String SETTINGS = """
            vms          = 10
            heartbeat    = 250 ms / 4 s
            statefile-io = 250 ms / 4 s
            watchdog     = 8 s / 8 s
            join         = 20 s / 20 s
            granularity  = 100 ms
            io-bound     = 300 ms
            pause-budget = 1500 ms
            drift        = 0.01
            """;

    /** A change of the timings takes up to three minutes. */
    private static final long ANSWER_SECONDS = 300;

    private static final Pattern OBJECT = Pattern.compile("\\{\"name\":[^{}]*}");
    private static final Pattern FIELD = Pattern.compile("\"(\\w+)\":\"?([^\",}]*)");

    final List<LocalHost> hosts;
    /**
     * For each VM and each field of {@code vm list --json}, the values that it may have: that of the last acknowledged
     * command, and those of later commands whose outcome is not known.
     */
    final Map<String, Map<String, Set<String>>> vms = new TreeMap<>();

    /** Where each VM was when the pool last came to rest. */
    final Map<String, String> places = new HashMap<>();

    boolean haOn = true;
    boolean poolOff;
    /** Null for none. */
    LocalHost inMaintenance;

    private final Path directory;
    private final CliPool pool;
    private final Map<String, VmDisk> disks = new HashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    SoakJudge(Path directory) throws Exception {
        this.directory = directory;
        pool = new CliPool(directory);
        pool.form(PackagedTool.command(128), SETTINGS);
        hosts = pool.hosts;
    }

    /** The hosts that should be in the pool. */
    List<LocalHost> members() {
        return hosts.stream()
                .filter(host -> host.daemon() != null && !host.equals(inMaintenance))
                .toList();
    }

    ExecutorService threads() {
        return threads;
    }

    /** Gives a command once. */
    Reply give(LocalHost host, String words) throws Exception {
        Reply reply = threads.submit(() -> host.ask(words)).get(ANSWER_SECONDS, TimeUnit.SECONDS);
        host.note(words + (reply.code() == 0 ? ": done" : ": " + reply.text()));
        return reply;
    }

    /** Gives a command until it is acknowledged, and never after that. */
    void insist(LocalHost host, String words) throws Exception {
        await(() -> {
            Reply reply = give(host, words);
            return reply.code() == 0 ? null : host + " refuses '" + words + "': " + reply.text();
        });
    }

    /** Waits until there is nothing to complain of. Fails at once when a host is reset or a VM runs twice. */
    void await(Callable<String> complaint) throws Exception {
        pool.await(() -> {
            String now = complaint.call();
            for (VmDisk disk : disks.values()) {
                disk.writer();
            }
            return now;
        });
    }

    /** Waits, without any help for the pool, until every member reports what was acknowledged and the VMs agree. */
    void awaitRest() throws Exception {
        await(() -> {
            Map<String, Map<String, String>> agreed = null;
            for (LocalHost host : members()) {
                String complaint = checkHosts(host);
                Map<String, Map<String, String>> listed = objects(look(host, "vm list"));
                complaint = complaint == null ? checkVms(listed) : complaint;
                if (complaint != null || agreed != null && !agreed.equals(listed)) {
                    return "on " + host + ": " + (complaint == null ? listed + ", elsewhere " + agreed : complaint);
                }
                agreed = listed;
            }
            settleOn(agreed);
            return null;
        });
    }

    /** From now on only what the pool has decided is right, also where a command's outcome was not known. */
    private void settleOn(Map<String, Map<String, String>> listed) {
        vms.keySet().retainAll(listed.keySet());
        vms.forEach((name, fields) -> {
            places.put(name, listed.get(name).get("host"));
            fields.remove("host"); // The next round may move it.
            if (!poolOff) {
                fields.replaceAll((field, any) -> Set.of(listed.get(name).get(field)));
            }
        });
    }

    private String checkHosts(LocalHost asked) throws Exception {
        String status = look(asked, "status");
        if (!status.contains("\"online\":true")
                || status.contains("\"master\":null")
                || !status.contains("\"ha_enabled\":" + haOn)) {
            return "it should be online with a master, and HA " + (haOn ? "on: " : "off: ") + status;
        }
        Map<String, Map<String, String>> listed = objects(status);
        for (LocalHost host : hosts) {
            Map<String, String> fields = listed.get(host.name);
            boolean isIn = fields.get("in").equals("true") && fields.get("off").equals("false");
            boolean isMember = members().contains(host);
            if (isIn != isMember
                    || isMember && haOn && !fields.get("armed").equals("true")
                    || fields.get("maintenance").equals("true") != host.equals(inMaintenance)) {
                return "the members should be " + members() + ", and in maintenance " + inMaintenance + ": " + status;
            }
        }
        return null;
    }

    private String checkVms(Map<String, Map<String, String>> listed) throws IOException {
        for (Map.Entry<String, Map<String, Set<String>>> vm : vms.entrySet()) {
            Map<String, String> fields = listed.getOrDefault(vm.getKey(), Map.of("name", "null"));
            for (Map.Entry<String, Set<String>> wanted : vm.getValue().entrySet()) {
                String found = fields.get(wanted.getKey());
                Set<String> allowed = poolOff && wanted.getKey().equals("to_run") ? Set.of("false") : wanted.getValue();
                if (found != null && !allowed.contains(found)) {
                    return "a command for " + vm.getKey() + " is lost: " + wanted + ", but the pool has " + fields;
                }
            }
        }
        for (Map<String, String> fields : listed.values()) {
            String writer = disks.computeIfAbsent(
                            fields.get("uuid"), id -> new VmDisk(directory.resolve("disks/" + id + ".disk")))
                    .writer();
            boolean isRight = fields.get("to_run").equals("true")
                    ? fields.get("state").equals("runs")
                            && fields.get("host").equals(writer)
                            && members().stream().anyMatch(host -> host.name.equals(writer))
                    : fields.get("state").equals("off") && writer == null;
            if (!isRight) {
                return "the pool has " + fields + ", and the VM writes on " + writer;
            }
        }
        return null;
    }

    private String look(LocalHost host, String words) throws Exception {
        return threads.submit(() -> host.ask("--json " + words))
                .get(ANSWER_SECONDS, TimeUnit.SECONDS)
                .text();
    }

    /** The hosts or VMs in an answer, by name. */
    private static Map<String, Map<String, String>> objects(String json) {
        Map<String, Map<String, String>> all = new TreeMap<>();
        for (Matcher object = OBJECT.matcher(json); object.find(); ) {
            Map<String, String> fields = new TreeMap<>();
            for (Matcher field = FIELD.matcher(object.group()); field.find(); ) {
                fields.put(field.group(1), field.group(2));
            }
            all.put(fields.get("name"), fields);
        }
        return all;
    }

    String logs() throws IOException {
        StringBuilder text = new StringBuilder();
        for (LocalHost host : hosts) {
            text.append(host.endOfLog());
        }
        return text.toString();
    }

    @Override
    public void close() throws Exception {
        threads.shutdownNow();
        pool.end();
    }
}
