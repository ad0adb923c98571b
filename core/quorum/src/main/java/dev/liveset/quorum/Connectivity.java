package dev.liveset.quorum;

import dev.liveset.HostSet;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Which hosts of a pool hear each other, and which reach the statefile: the input of {@link LivesetQuorum#survivalFacts}.
 * Hosts are numbered from 0, and every method throws {@link IllegalArgumentException} for one that the pool does not
 * have. To the others, a host without power looks like one without both the network and the statefile. Immutable.
 */
@NullMarked
public final class Connectivity {
    /** For each host, the hosts that it hears, including itself. */
    private final long[] heard;

    private final long withCarrier;
    private final long withStatefile;

    private Connectivity(long[] heard, long withCarrier, long withStatefile) {
        this.heard = heard;
        this.withCarrier = withCarrier;
        this.withStatefile = withStatefile;
    }

    /** Returns a pool of 1 to 64 hosts, in which everything works. */
    public static Connectivity of(int hosts) {
        if (hosts < 1 || hosts > HostSet.MAX_HOSTS) {
            throw new IllegalArgumentException("a pool has 1 to " + HostSet.MAX_HOSTS + " hosts, not " + hosts);
        }
        long all = HostSet.firstHosts(hosts);
        long[] heard = new long[hosts];
        Arrays.fill(heard, all);
        return new Connectivity(heard, all, all);
    }

    /** Returns a copy in which the host's network cable is pulled. The host sees that, and so loses a tie. */
    public Connectivity withoutNetwork(int host) {
        long[] left =
                Arrays.stream(heard).map(hosts -> HostSet.without(hosts, host)).toArray();
        left[checked(host)] = HostSet.of(host);
        return new Connectivity(left, HostSet.without(withCarrier, host), withStatefile);
    }

    /**
     * Returns a copy in which two hosts do not hear each other, although their cables are in place. This also stands for a
     * link that fails in one direction, because a host drops a peer that cannot hear it.
     */
    public Connectivity withoutLink(int host, int other) {
        if (checked(host) == checked(other)) {
            throw new IllegalArgumentException("host " + host + " always hears itself; name two different hosts");
        }
        long[] left = heard.clone();
        left[host] = HostSet.without(left[host], other);
        left[other] = HostSet.without(left[other], host);
        return new Connectivity(left, withCarrier, withStatefile);
    }

    /** Returns a copy in which the host can neither read nor write the statefile. */
    public Connectivity withoutStatefile(int host) {
        return new Connectivity(heard, withCarrier, HostSet.without(withStatefile, checked(host)));
    }

    /** Returns the number of hosts. */
    public int hostCount() {
        return heard.length;
    }

    long hbdomain(int host) {
        return heard[host];
    }

    long sfdomain(int host) {
        return HostSet.contains(withStatefile, host) ? withStatefile : HostSet.EMPTY;
    }

    boolean hasCarrier(int host) {
        return HostSet.contains(withCarrier, host);
    }

    int checked(int host) {
        if (host < 0 || host >= heard.length) {
            throw new IllegalArgumentException("this pool has the hosts 0 to " + (heard.length - 1) + ", not " + host);
        }
        return host;
    }
}
