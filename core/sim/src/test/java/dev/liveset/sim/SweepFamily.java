package dev.liveset.sim;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;

/** A fault that comes in degrees. */
enum SweepFamily {
    /** Each I/O of one host takes this long. */
    LATENCY(Part.STORAGE_PATH, Degrees.LATENCY),
    RANDOM_LATENCY(Part.STORAGE_PATH, Degrees.LATENCY),
    POOL_LATENCY(Part.STORAGE, Degrees.LATENCY),
    POOL_RANDOM_LATENCY(Part.STORAGE, Degrees.LATENCY),
    /** An outage reaches the last host this long after the first. */
    OUTAGE_BEGINS(Part.STORAGE, Degrees.ONSET),
    /** A long outage ends for the last host this long after the first. */
    OUTAGE_ENDS(Part.STORAGE, Degrees.RECONNECTION),
    /** A stall lasts this long for the first host, and two thirds of a timeout longer for the last. */
    STALL(Part.STORAGE, Degrees.STALL),
    /** After an outage of this length, one host's I/O keeps failing. */
    STALE_MOUNT(Part.STORAGE_PATH, Degrees.STALL),
    CARD_LOSS(Part.CARD, Degrees.LOSS),
    SEND_LOSS(Part.CARD, Degrees.LOSS),
    RECEIVE_LOSS(Part.CARD, Degrees.LOSS),
    /** The link between the host and the next one loses packets. */
    LINK_LOSS(Part.LINK, Degrees.LOSS),
    SWITCH_LOSS(Part.SWITCH, Degrees.LOSS),
    /** Like {@link #OUTAGE_BEGINS}, but beyond the grace period. That is a limit of the fault model. */
    OUTAGE_SPREADS(Part.STORAGE, Degrees.SPREAD),
    /** Like {@link #OUTAGE_ENDS}, and every host must open the statefile again. */
    REMOUNTS(Part.STORAGE, Degrees.RECONNECTION),
    /** All mounts go stale. The last host's stays so for this long after the pool has had time to name it. */
    FORGOTTEN_MOUNT(Part.STORAGE, Degrees.STALL),
    /** The host loses its power this long after a move of the statefile has begun. */
    DEATH_IN_MOVE(Part.HOST, Degrees.MOMENT),
    CABLE_IN_MOVE(Part.CARD, Degrees.MOMENT),
    PATH_IN_MOVE(Part.STORAGE_PATH, Degrees.MOMENT),
    /** The name of the disk that the host only writes begins to lead to a replica. */
    COPY_IN_MOVE(Part.STORAGE_PATH, Degrees.MOMENT),
    REMOUNT_IN_MOVE(Part.STORAGE, Degrees.MOMENT);

    /** The degree of a part that has failed altogether. A dead link keeps its carrier. */
    static final double TOTAL = Double.POSITIVE_INFINITY;

    enum Part {
        HOST,
        STORAGE_PATH,
        STORAGE,
        CARD,
        LINK,
        SWITCH
    }

    private enum Degrees {
        LATENCY,
        LOSS,
        ONSET,
        SPREAD,
        RECONNECTION,
        STALL,
        MOMENT
    }

    private final Part part;
    private final Degrees degrees;

    SweepFamily(Part part, Degrees degrees) {
        this.part = part;
        this.degrees = degrees;
    }

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean hitsOneHost() {
        return part != Part.STORAGE && part != Part.SWITCH;
    }

    boolean movesStatefile() {
        return degrees == Degrees.MOMENT;
    }

    boolean hasTotal() {
        return degrees == Degrees.LATENCY || degrees == Degrees.LOSS;
    }

    /** Returns the degrees in rising order, in seconds or percent. */
    List<Double> degrees(Timings timings) {
        double scale = timeoutSeconds(timings) / 12;
        double ofGrace = timings.storageGraceNanos() / 24e9;
        return switch (degrees) {
            case LATENCY -> times(0.1, 1, 3, 10, 20, 30, 40, 50, 80, 120, 200, 300);
            case LOSS -> times(1, 10, 30, 50, 70, 80, 90, 95, 99);
            case ONSET -> times(ofGrace, 2, 5, 10, 15, 20);
            case SPREAD -> times(ofGrace, 26, 30, 60, 90);
            case RECONNECTION -> times(1, 5, 15, 30, 45, 60);
            case STALL -> times(scale, 4, 10, 14, 18, 26, 34, 50, 120);
            case MOMENT -> times(timings.statefileIntervalNanos() / 1e9, 5, 10, 15, 20, 25, 30, 35, 40, 45, 50, 55, 60);
        };
    }

    private static List<Double> times(double factor, int... values) {
        return IntStream.of(values).mapToObj(value -> value * factor).toList();
    }

    private static double timeoutSeconds(Timings timings) {
        return timings.statefileTimeoutNanos() / 1e9;
    }

    /** Whether FAULTS.md lets the case reset every host. The majority policy tolerates a quarter more than the grace. */
    boolean mayResetAll(SweepCase of) {
        boolean isTolerated = of.policy() == PoolConfig.Policy.MAJORITY
                && of.degree() <= 1.25 * of.timings().storageGraceNanos() / 1e9;
        return this == OUTAGE_SPREADS && !isTolerated;
    }

    /** Returns the hosts of which one may be reset. Two hosts cannot tell which part of their network is at fault. */
    long suspects(int hosts, int host) {
        long both = HostSet.of(0) | HostSet.of(1);
        return switch (part) {
            case STORAGE -> HostSet.EMPTY;
            case HOST, STORAGE_PATH -> HostSet.of(host);
            case CARD -> hosts == 2 ? both : HostSet.of(host);
            case LINK -> HostSet.of(host) | HostSet.of((host + 1) % hosts);
            case SWITCH -> hosts == 2 ? both : HostSet.EMPTY;
        };
    }

    /** Returns for how long the fault hits all hosts, so that commands may wait. It ends by then, or hits one host. */
    double poolWideSeconds(SweepCase of) {
        double timeout = timeoutSeconds(of.timings());
        return switch (this) {
            case OUTAGE_BEGINS, OUTAGE_SPREADS, OUTAGE_ENDS, REMOUNTS -> 10 * timeout + of.degree();
            case STALL -> of.degree() + 2 * timeout / 3;
            case STALE_MOUNT -> of.degree();
            case FORGOTTEN_MOUNT -> 3 * timeout + of.degree();
            case REMOUNT_IN_MOVE -> of.degree() + timeout / 4;
            default -> hitsOneHost() ? 0 : seconds(of);
        };
    }

    /** Returns for how long the fault lasts. */
    double seconds(SweepCase of) {
        return switch (this) {
            case OUTAGE_BEGINS, OUTAGE_SPREADS, OUTAGE_ENDS, REMOUNTS, FORGOTTEN_MOUNT, STALL, REMOUNT_IN_MOVE ->
                poolWideSeconds(of);
            case STALE_MOUNT -> of.degree() + 2 * of.recoverySeconds();
            default -> 2 * of.recoverySeconds();
        };
    }

    /** Returns the fault in the scenario language. */
    List<String> timeline(SweepCase of, Random random) {
        String host = hitsOneHost() ? "h" + (of.host() + 1) : "all";
        boolean isTotal = of.degree() == TOTAL;
        long millis = Math.round(of.degree() * 1000);
        long percent = isTotal ? 100 : Math.round(of.degree());
        String hang = hitsOneHost() ? "hang-storage " + host : "hang-all-storage";
        String fail = hitsOneHost() ? "fail-storage " + host : "fail-all-storage";
        double end = seconds(of);
        return switch (this) {
            case LATENCY, POOL_LATENCY ->
                List.of(line(0, isTotal ? hang : "storage-latency " + millis + " " + host, end));
            case RANDOM_LATENCY, POOL_RANDOM_LATENCY ->
                List.of(line(0, isTotal ? fail : "random-latency " + millis + " " + host, end));
            case OUTAGE_BEGINS, OUTAGE_SPREADS -> hostByHost(of, of.degree(), 0, random);
            case OUTAGE_ENDS, REMOUNTS -> hostByHost(of, 0, of.degree(), random);
            case STALL -> hostByHost(of, 0, end - of.degree(), random);
            case STALE_MOUNT -> List.of(line(0, "hang-all-storage", of.degree()), line(0, fail, end));
            case FORGOTTEN_MOUNT -> List.of(line(0, "unmount all", timeoutSeconds(of.timings())));
            case CARD_LOSS -> List.of(line(0, isTotal ? "split " + host : "lose-on-card " + percent + " " + host, end));
            case SEND_LOSS -> List.of(line(0, "lose-sent " + percent + " " + host, end));
            case RECEIVE_LOSS -> List.of(line(0, "lose-received " + percent + " " + host, end));
            case LINK_LOSS -> {
                String link = host + " h" + ((of.host() + 1) % of.hosts() + 1);
                yield List.of(line(0, isTotal ? "cut-link " + link : "lose-on-link " + percent + " " + link, end));
            }
            case SWITCH_LOSS -> List.of(line(0, isTotal ? "mute-switch" : "lose-packets " + percent, end));
            case DEATH_IN_MOVE -> duringMove(of, "power-off " + host);
            case CABLE_IN_MOVE -> duringMove(of, "cut-network " + host);
            case PATH_IN_MOVE -> duringMove(of, fail);
            case COPY_IN_MOVE -> duringMove(of, "mount-mirror " + host);
            case REMOUNT_IN_MOVE -> duringMove(of, "unmount all");
        };
    }

    private List<String> duringMove(SweepCase of, String fault) {
        return List.of("0 move-statefile 5", line(of.degree(), fault, seconds(of)));
    }

    /** The hosts lose the storage, and get it back, in a random order over these times. */
    private List<String> hostByHost(SweepCase of, double onset, double reconnection, Random random) {
        List<Integer> turns =
                new ArrayList<>(IntStream.range(0, of.hosts()).boxed().toList());
        Collections.shuffle(turns, random);
        String outage = this == STALL || random.nextBoolean() ? "hang-storage h" : "fail-storage h";
        String verb = this == REMOUNTS ? "unmount h" : outage;
        List<String> lines = new ArrayList<>();
        for (int host = 0; host < of.hosts(); host++) {
            double share = turns.get(host) / (of.hosts() - 1.0);
            lines.add(line(share * onset, verb + (host + 1), seconds(of) - share * reconnection));
        }
        return lines;
    }

    private static String line(double begin, String fault, double end) {
        return String.format(Locale.ROOT, "%.3f %s for %.3f", begin, fault, end - begin);
    }
}
