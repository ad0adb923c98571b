package dev.liveset.sim;

import dev.liveset.sim.parts.Conditions;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * The background conditions of a simulation: the delays and error rates that apply even when no fault is being
 * injected. Probabilities range from 0 to 1. Immutable; create one with {@link #builder}.
 *
 * @param networks the number of networks that connect the hosts
 * @param packetLoss the probability that a packet is lost
 * @param packetRepeat the probability that a packet arrives twice
 * @param packetCorruption the probability that a packet arrives corrupted
 * @param packetDelay the maximum delay of a packet; delays vary, so packets can arrive out of order
 * @param diskLatency the maximum duration of one disk I/O
 * @param diskError the probability that a disk I/O fails
 * @param lateWrite the probability that a write still reaches the disk, wholly or partly, after it failed or its host
 *     died
 * @param lateWriteDelay the maximum delay of such a late write
 * @param clockRatePpm the maximum error in the rate of a host's clock, in parts per million
 * @param callLatency the maximum time that starting or stopping a VM takes
 * @param callDeadline the timeout for a call to the hypervisor
 * @param callFailure the probability that starting a VM fails
 * @param callHang the probability that a hypervisor call times out; it may or may not have taken effect
 * @param bootDelay the maximum time from a reset until the host's agent starts
 * @param retryDelay the pause before an agent that has exited is restarted
 * @param powerFencers whether every host has a power fencer, which switches failed hosts off. In settings where
 *     hypervisor calls can fail, the power fencers can fail too.
 */
@SuppressWarnings("exports") // The record itself declares every method of the unexported supertype.
@NullMarked
public record SimSettings(
        int networks,
        double packetLoss,
        double packetRepeat,
        double packetCorruption,
        Duration packetDelay,
        Duration diskLatency,
        double diskError,
        double lateWrite,
        Duration lateWriteDelay,
        long clockRatePpm,
        Duration callLatency,
        Duration callDeadline,
        double callFailure,
        double callHang,
        Duration bootDelay,
        Duration retryDelay,
        boolean powerFencers)
        implements Conditions {
    /** Returns settings without random errors, for scripted scenarios. */
    public static SimSettings calm() {
        return builder().build();
    }

    /** Returns settings with delays and occasional errors that a pool must tolerate, for random simulations. */
    public static SimSettings rough() {
        return builder()
                .packets(0.01, 0.01, 0.005)
                .packetDelay(Duration.ofMillis(30))
                .disk(Duration.ofMillis(60), 0.002)
                .lateWrites(0.5, Duration.ofSeconds(30))
                .clockRatePpm(5_000)
                .calls(Duration.ofMillis(400), Duration.ofSeconds(3))
                .callTrouble(0.03, 0.03)
                .pauses(Duration.ofSeconds(4), Duration.ofSeconds(2))
                .build();
    }

    /** Like {@link #rough}, but disk writes often fail and then reach the disk later anyway. */
    public static SimSettings failingDisk() {
        return rough().withFailingDisk();
    }

    /** Returns a copy in which disk writes often fail and then reach the disk later anyway. */
    @Override
    public SimSettings withFailingDisk() {
        return toBuilder()
                .disk(diskLatency, 0.03)
                .lateWrites(1.0, Duration.ofSeconds(8))
                .build();
    }

    /** Returns a copy with the given number of networks between the hosts. */
    @Override
    public SimSettings withNetworks(int count) {
        return toBuilder().networks(count).build();
    }

    /** Returns a copy with the given maximum delay for a write that reaches the disk late. */
    public SimSettings withLateWrites(Duration delay) {
        return toBuilder().lateWrites(lateWrite, delay).build();
    }

    /** Returns a copy in which every host has a power fencer, which switches failed hosts off. */
    public SimSettings withPowerFencers() {
        return toBuilder().powerFencers(true).build();
    }

    /** Returns a builder initialized with the {@link #calm} settings. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder initialized with these settings. */
    public Builder toBuilder() {
        return builder()
                .networks(networks)
                .packets(packetLoss, packetRepeat, packetCorruption)
                .packetDelay(packetDelay)
                .disk(diskLatency, diskError)
                .lateWrites(lateWrite, lateWriteDelay)
                .clockRatePpm(clockRatePpm)
                .calls(callLatency, callDeadline)
                .callTrouble(callFailure, callHang)
                .pauses(bootDelay, retryDelay)
                .powerFencers(powerFencers);
    }

    /**
     * Builds {@link SimSettings}. A builder from {@link SimSettings#builder()} defaults to one network, short delays
     * and no random errors. A builder from {@link SimSettings#toBuilder()} starts with the values of the existing
     * settings.
     */
    public static final class Builder {
        private int networks = 1;
        private double packetLoss;
        private double packetRepeat;
        private double packetCorruption;
        private Duration packetDelay = Duration.ofMillis(1);
        private Duration diskLatency = Duration.ofMillis(5);
        private double diskError;
        private double lateWrite;
        private Duration lateWriteDelay = Duration.ofSeconds(1);
        private long clockRatePpm;
        private Duration callLatency = Duration.ofMillis(200);
        private Duration callDeadline = Duration.ofSeconds(3);
        private double callFailure;
        private double callHang;
        private Duration bootDelay = Duration.ofSeconds(3);
        private Duration retryDelay = Duration.ofSeconds(2);
        private boolean powerFencers;

        private Builder() {}

        /** Sets the number of networks that connect the hosts. */
        public Builder networks(int count) {
            networks = count;
            return this;
        }

        /** Sets the probabilities that a packet is lost, duplicated or corrupted. */
        public Builder packets(double loss, double repeat, double corruption) {
            packetLoss = loss;
            packetRepeat = repeat;
            packetCorruption = corruption;
            return this;
        }

        /** Sets the maximum delay of a packet. */
        public Builder packetDelay(Duration longest) {
            packetDelay = longest;
            return this;
        }

        /** Sets the maximum duration of a disk I/O, and the probability that it fails. */
        public Builder disk(Duration longest, double error) {
            diskLatency = longest;
            diskError = error;
            return this;
        }

        /**
         * Sets the probability that a failed write still reaches the disk later, and the maximum delay until it does.
         */
        public Builder lateWrites(double chance, Duration longest) {
            lateWrite = chance;
            lateWriteDelay = longest;
            return this;
        }

        /** Sets the maximum error in the rate of a host's clock, in parts per million. */
        public Builder clockRatePpm(long most) {
            clockRatePpm = most;
            return this;
        }

        /** Sets the maximum time that starting or stopping a VM takes, and the timeout for such a call. */
        public Builder calls(Duration longest, Duration deadline) {
            callLatency = longest;
            callDeadline = deadline;
            return this;
        }

        /** Sets the probability that starting a VM fails, and the probability that a hypervisor call times out. */
        public Builder callTrouble(double failure, double hang) {
            callFailure = failure;
            callHang = hang;
            return this;
        }

        /**
         * Sets the maximum time from a reset until the agent starts, and the pause before an agent that has exited is
         * restarted.
         */
        public Builder pauses(Duration boot, Duration retry) {
            bootDelay = boot;
            retryDelay = retry;
            return this;
        }

        /** Sets whether every host has a power fencer, which switches failed hosts off. The default is false. */
        public Builder powerFencers(boolean there) {
            powerFencers = there;
            return this;
        }

        /** Builds the settings. */
        public SimSettings build() {
            return new SimSettings(
                    networks,
                    packetLoss,
                    packetRepeat,
                    packetCorruption,
                    packetDelay,
                    diskLatency,
                    diskError,
                    lateWrite,
                    lateWriteDelay,
                    clockRatePpm,
                    callLatency,
                    callDeadline,
                    callFailure,
                    callHang,
                    bootDelay,
                    retryDelay,
                    powerFencers);
        }
    }
}
