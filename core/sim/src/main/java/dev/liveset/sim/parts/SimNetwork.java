package dev.liveset.sim.parts;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * The networks between the hosts. Datagrams can be lost, delayed, duplicated, reordered and corrupted, and each
 * direction of each link can be cut. Cuts are counted, so that overlapping faults end independently.
 */
public final class SimNetwork {
    /** Receives the datagrams that arrive. */
    public interface Receiver {
        void receive(int from, int to, byte[] bytes, int length);
    }

    private static final int MAX_DATAGRAM_BYTES = 2048;

    private final EventQueue queue;
    private final SimRandom random;
    private final Conditions settings;
    private final Receiver receiver;
    private final int hosts;
    private final int[] cuts;
    private final int[] unplugged;
    private final ArrayDeque<Datagram> free = new ArrayDeque<>();
    /** The additional loss in percent for each direction of a link, on all networks. */
    private final int[] linkLoss;

    private double extraLoss;
    private double extraRepeat;
    private double extraCorruption;
    private long extraDelayNanos;

    public SimNetwork(EventQueue queue, SimRandom random, Conditions settings, int hosts, Receiver receiver) {
        this.queue = queue;
        this.random = random;
        this.settings = settings;
        this.receiver = receiver;
        this.hosts = hosts;
        cuts = new int[hosts * hosts * settings.networks()];
        unplugged = new int[hosts * settings.networks()];
        linkLoss = new int[hosts * hosts];
    }

    public int hosts() {
        return hosts;
    }

    /** Cuts ({@code +1}) or heals ({@code -1}) one direction of a link on one network. */
    public void cut(int from, int to, int network, int change) {
        int link = link(from, to, network);
        cuts[link] = Math.max(0, cuts[link] + change);
    }

    /** Cuts or heals one direction of a link on every network. */
    public void cut(int from, int to, int change) {
        for (int network = 0; network < settings.networks(); network++) {
            cut(from, to, network, change);
        }
    }

    /** Unplugs ({@code +1}) or reconnects ({@code -1}) a host's cable to one network. */
    public void unplug(int host, int network, int change) {
        int cable = network * hosts + host;
        unplugged[cable] = Math.max(0, unplugged[cable] + change);
    }

    /** Unplugs or reconnects all of a host's cables. */
    public void unplug(int host, int change) {
        for (int network = 0; network < settings.networks(); network++) {
            unplug(host, network, change);
        }
    }

    /** Whether at least one of the host's own links has a carrier. */
    public boolean linkUp(int host) {
        for (int network = 0; network < settings.networks(); network++) {
            if (plugged(host, network)) {
                return true;
            }
        }
        return false;
    }

    private boolean plugged(int host, int network) {
        return unplugged[network * hosts + host] == 0;
    }

    /** Adds this percentage to the probability that a datagram from one host to another is lost. */
    public void loseMore(int from, int to, int percent) {
        linkLoss[link(from, to, 0)] += percent;
    }

    /** Adds to the probability that a datagram is lost. */
    public void loseMore(double chance) {
        extraLoss += chance;
    }

    /** Whether the link loses at least half of its packets, which survival rule 3 counts as lost. */
    public boolean losesHalf(int from, int to) {
        return extraLoss + linkLoss[link(from, to, 0)] / 100.0 >= 0.5;
    }

    /** Adds to the probability that a datagram arrives twice. */
    public void repeatMore(double chance) {
        extraRepeat += chance;
    }

    /** Adds to the probability that a datagram is corrupted. */
    public void corruptMore(double chance) {
        extraCorruption += chance;
    }

    /** Adds to the maximum delay of a datagram. */
    public void delayMore(long nanos) {
        extraDelayNanos += nanos;
    }

    /** Whether a datagram can get through in this direction on some network. */
    public boolean reaches(int from, int to) {
        for (int network = 0; network < settings.networks(); network++) {
            if (carries(from, to, network)) {
                return true;
            }
        }
        return false;
    }

    /** @param message from position to limit, left unchanged */
    public void send(int from, int to, ByteBuffer message) {
        for (int network = 0; network < settings.networks(); network++) {
            if (random.chance(settings.packetLoss() + extraLoss + linkLoss[link(from, to, 0)] / 100.0)) {
                continue;
            }
            int copies = random.chance(settings.packetRepeat() + extraRepeat) ? 2 : 1;
            for (int copy = 0; copy < copies; copy++) {
                Datagram datagram = free.isEmpty() ? new Datagram() : free.pop();
                datagram.fill(from, to, network, message);
                queue.after(random.between(10_000, settings.packetDelay().toNanos() + extraDelayNanos), datagram);
            }
        }
    }

    private boolean carries(int from, int to, int network) {
        return plugged(from, network) && plugged(to, network) && cuts[link(from, to, network)] == 0;
    }

    private int link(int from, int to, int network) {
        return (network * hosts + from) * hosts + to;
    }

    private final class Datagram implements Runnable {
        private final byte[] content = new byte[MAX_DATAGRAM_BYTES];
        private int length;
        private int from;
        private int to;
        private int network;

        void fill(int sender, int destination, int net, ByteBuffer message) {
            from = sender;
            to = destination;
            network = net;
            length = message.remaining();
            message.get(message.position(), content, 0, length);
            if (random.chance(settings.packetCorruption() + extraCorruption)) {
                content[random.below(length)] ^= (byte) (1 + random.below(255));
            }
        }

        /** Delivers the datagram, unless the link was cut before or during its transit. */
        @Override
        public void run() {
            if (carries(from, to, network)) {
                receiver.receive(from, to, content, length);
            }
            free.push(this);
        }
    }
}
