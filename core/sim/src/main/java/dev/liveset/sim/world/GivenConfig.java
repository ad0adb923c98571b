package dev.liveset.sim.world;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The configuration given to one host. It is the pool's, unless an administrator has changed it. */
public final class GivenConfig {
    private static final HostConfig STRANGER = new HostConfig(new HostId("f".repeat(32)), "stranger", List.of());

    private static final int SLOWER = 4;

    private final PoolConfig config;
    private final int self;
    private boolean otherPolicy;
    private int misconfigured;
    private int otherHosts;
    private int otherTimings;
    private int lastRelease;
    private int olderRelease;
    private int losesGoodbyes;
    private int refusesChanges;
    private int failsNextAgent;
    private int revision;

    GivenConfig(PoolConfig config, int self) {
        this.config = config;
        this.self = self;
    }

    /** Switches the configuration to another fencing policy. */
    public void changePolicy() {
        otherPolicy = true;
        onEdited();
    }

    /** Starts ({@code +1}) or ends ({@code -1}) a fault in which the host list lacks the host itself. */
    public void misconfigure(int change) {
        misconfigured += change;
        onEdited();
    }

    /** Starts or ends a fault in which the host list has one host too few or too many. */
    public void changeHosts(int change) {
        otherHosts += change;
        onEdited();
    }

    /** Starts or ends a fault in which the timings differ from the pool's. */
    public void changeTimings(int change) {
        otherTimings += change;
        onEdited();
    }

    /** Installs the previous release ({@code +1}), or the current one again ({@code -1}). */
    public void installLastRelease(int change) {
        lastRelease += change;
    }

    /** Installs a release from before the previous one, or the current one again. */
    public void installOlderRelease(int change) {
        olderRelease += change;
    }

    /** Starts or ends a fault in which new agents leave without a goodbye. */
    public void loseGoodbyes(int change) {
        losesGoodbyes += change;
    }

    /** Starts or ends a fault in which the host's dry run refuses every new configuration. */
    public void refuseChanges(int change) {
        refusesChanges += change;
    }

    /** Starts or ends a fault in which the agent for a new configuration cannot be built. */
    public void failNextAgent(int change) {
        failsNextAgent += change;
    }

    /** Throws while the host's ports cannot work with a new configuration. */
    void dryRun() {
        if (refusesChanges > 0) {
            throw new LivesetException(LivesetException.Code.INVALID_CONFIG, "A port refuses this configuration.");
        }
    }

    /** Throws if the agent for a new configuration cannot be built. */
    void buildNext() {
        dryRun();
        if (failsNextAgent > 0) {
            throw new LivesetException(LivesetException.Code.INVALID_CONFIG, "A port cannot be opened.");
        }
    }

    /** Returns what an agent that starts now lacks, or null. */
    LastRelease lastRelease() {
        int missingFlags = olderRelease > 0 ? LastRelease.ALL_FLAGS : losesGoodbyes > 0 ? LastRelease.GOODBYE : 0;
        return lastRelease > 0 || missingFlags != 0 ? new LastRelease(missingFlags) : null;
    }

    /** Returns whether an agent that starts now gets a different configuration from the other hosts. */
    boolean isWrong() {
        return otherHosts > 0 || otherTimings > 0;
    }

    /** Returns a number that changes whenever an administrator edits the configuration. */
    int revision() {
        return revision;
    }

    void onEdited() {
        revision++;
    }

    /** Returns the configuration for a process that starts now. A wrong one fails to build or lacks the host. */
    public PoolConfig config() {
        if (misconfigured > 0) {
            List<HostConfig> others = new ArrayList<>(config.hosts());
            others.remove(self);
            return with(others, config.timings());
        }
        if (isWrong()) {
            return with(otherHosts > 0 ? otherHosts() : config.hosts(), otherTimings > 0 ? slower() : config.timings());
        }
        return otherPolicy ? config.withPolicy(other(config.policy())) : config;
    }

    private PoolConfig with(List<HostConfig> hosts, Timings timings) {
        return new PoolConfig(config.name(), config.generation(), hosts, timings, config.mode(), config.policy());
    }

    /** Returns a list without the last host, or with an extra one. The other hosts keep their slots. */
    private List<HostConfig> otherHosts() {
        List<HostConfig> others = new ArrayList<>(config.hosts());
        boolean last = self == others.size() - 1;
        if (last) {
            others.add(STRANGER);
        } else {
            others.remove(others.size() - 1);
        }
        return others;
    }

    /**
     * These timings are safe on their own, but a host that uses them waits longer in a round than the others wait for
     * it.
     */
    private Timings slower() {
        return Timings.builder()
                .watchdogGranularity(Duration.ofMillis(50))
                .ioBound(Duration.ofMillis(250))
                .pauseBudget(Duration.ofMillis(500))
                .channels(
                        Duration.ofNanos(config.timings().heartbeatIntervalNanos()),
                        Duration.ofNanos(SLOWER * config.timings().heartbeatTimeoutNanos()))
                .watchdog(
                        Duration.ofNanos(SLOWER * config.timings().heartbeatWatchdogTimeoutNanos()),
                        Duration.ofNanos(SLOWER * config.timings().statefileWatchdogTimeoutNanos()))
                .join(
                        Duration.ofNanos(SLOWER * config.timings().bootJoinTimeoutNanos()),
                        Duration.ofNanos(SLOWER * config.timings().enableJoinTimeoutNanos()))
                .build();
    }

    static PoolConfig.Policy other(PoolConfig.Policy policy) {
        return policy == PoolConfig.Policy.XENSERVER ? PoolConfig.Policy.MAJORITY : PoolConfig.Policy.XENSERVER;
    }
}
