package dev.liveset.failover;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Compares the CPU time for planning the restarts after 4 of 32 hosts with 2,000 VMs are lost with that of Pacemaker's
 * scheduler on the same pool. It needs {@code crm_simulate}, from the package pacemaker-cli-utils.
 */
final class BesidePacemaker {
    private static final int HOSTS = 32;
    private static final int LEFT = 28;
    private static final int VMS = 2_000;
    private static final int PLANS = 201;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private static final PlannerPool POOL = BenchmarkPools.pool(HOSTS, VMS);
    private static final long LOST_VMS =
            IntStream.range(0, VMS).filter(vm -> POOL.vm(vm).host() >= LEFT).count();

    private BesidePacemaker() {}

    /** Does what a master does: builds the planner's input, places the VMs and sorts them into waves. */
    private static double livesetMillis() {
        long began = THREADS.getCurrentThreadCpuTime();
        PlannerPool.Builder pool = PlannerPool.builder();
        for (int host = 0; host < HOSTS; host++) {
            pool.add(POOL.host(host).alive(host < LEFT));
        }
        List<VmPreference> preferences = new ArrayList<>();
        for (int index = 0; index < VMS; index++) {
            PlannerVm vm = POOL.vm(index);
            pool.add(vm.on(vm.host() < LEFT ? vm.host() : PlannerVm.NO_HOST));
            preferences.add(new VmPreference(0, 0, vm.host()));
        }
        List<RestartWave> waves =
                new SearchingPlanner().place(pool.build(), preferences, 1).waves();
        double millis = (THREADS.getCurrentThreadCpuTime() - began) / 1e6;
        requireAllStarted(
                waves.stream().mapToInt(wave -> wave.placements().size()).sum());
        return millis;
    }

    /** Returns the time of the scheduler alone, without starting the process and parsing the file. */
    private static double pacemakerMillis() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("pacemaker");
        Path file = Files.writeString(directory.resolve("pool.xml"), cib());
        try {
            requireAllStarted(run("crm_simulate", "--run", "--xml-file", file.toString())
                    .lines()
                    .filter(line -> line.matches(" *\\* Start .*"))
                    .count());
            String profile = run("crm_simulate", "--profile", directory.toString());
            Matcher seconds = Pattern.compile("([0-9.]+) secs").matcher(profile);
            if (!seconds.find()) {
                throw new IllegalStateException("crm_simulate printed no time: " + profile);
            }
            return 1_000 * Double.parseDouble(seconds.group(1));
        } finally {
            Files.delete(file);
            Files.delete(directory);
        }
    }

    /** The lost hosts are already fenced, and probes are off, so that the starts are all that is left to plan. */
    private static String cib() {
        StringBuilder xml = new StringBuilder("""
                <cib validate-with="pacemaker-3.0" crm_feature_set="3.16.2" admin_epoch="0" epoch="1" num_updates="0"
                     have-quorum="1" dc-uuid="0">
                <configuration><crm_config><cluster_property_set id="options">
                <nvpair id="strategy" name="placement-strategy" value="balanced"/>
                <nvpair id="fencing" name="stonith-enabled" value="false"/>
                <nvpair id="probes" name="enable-startup-probes" value="false"/>
                </cluster_property_set></crm_config><nodes>
                """);
        for (int host = 0; host < HOSTS; host++) {
            xml.append(format("<node id='%1$d' uname='h%1$d'>", host))
                    .append(memory("h" + host, POOL.host(host).memoryMib()))
                    .append("</node>\n");
        }
        xml.append("</nodes><resources>\n");
        for (int vm = 0; vm < VMS; vm++) {
            xml.append(format("<primitive id='vm%d' class='ocf' provider='pacemaker' type='Dummy'>", vm))
                    .append(memory("vm" + vm, POOL.vm(vm).memoryMib()))
                    .append("</primitive>\n");
        }
        xml.append("""
                </resources><constraints/><rsc_defaults><meta_attributes id="defaults">
                <nvpair id="stickiness" name="resource-stickiness" value="INFINITY"/>
                </meta_attributes></rsc_defaults></configuration><status>
                """);
        for (int host = 0; host < HOSTS; host++) {
            xml.append(host < LEFT ? member(host) : fenced(host));
        }
        return xml.append("</status></cib>\n").toString();
    }

    private static String memory(String owner, long mib) {
        return format(
                "<utilization id='%1$s-u'><nvpair id='%1$s-m' name='memory' value='%2$d'/></utilization>", owner, mib);
    }

    private static String fenced(int host) {
        return format(
                "<node_state id='%1$d' uname='h%1$d' in_ccm='false' crmd='offline' join='down' expected='down'/>",
                host);
    }

    private static String member(int host) {
        StringBuilder xml = new StringBuilder(format("""
                <node_state id="%1$d" uname="h%1$d" in_ccm="true" crmd="online" join="member" expected="member">
                <lrm id="%1$d"><lrm_resources>
                """, host));
        for (int vm = 0; vm < VMS; vm++) {
            if (POOL.vm(vm).host() == host) {
                xml.append(format("""
                        <lrm_resource id="vm%1$d" class="ocf" provider="pacemaker" type="Dummy">
                        <lrm_rsc_op id="vm%1$d_last_0" operation_key="vm%1$d_start_0" operation="start" call-id="%1$d"
                            rc-code="0" op-status="0" interval="0" crm_feature_set="3.16.2"
                            transition-key="1:1:0:00000000-0000-0000-0000-000000000000"
                            op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>
                        """, vm));
            }
        }
        return xml.append("</lrm_resources></lrm></node_state>\n").toString();
    }

    private static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IllegalStateException(command[0] + " failed: " + output);
        }
        return output;
    }

    private static void requireAllStarted(long starts) {
        if (starts != LOST_VMS) {
            throw new IllegalStateException("the plan starts " + starts + " of " + LOST_VMS + " VMs");
        }
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        double[] millis =
                IntStream.range(0, PLANS).mapToDouble(plan -> livesetMillis()).toArray();
        double first = millis[0];
        Arrays.sort(millis);
        double median = millis[PLANS / 2];
        System.out.println(format("%d restarts; Liveset: first %.1f ms, median %.2f ms", LOST_VMS, first, median));
        double theirs = pacemakerMillis();
        System.out.println(format(
                "Pacemaker: %.0f ms, which is %.0f times the first and %.0f times the median",
                theirs, theirs / first, theirs / median));
    }
}
