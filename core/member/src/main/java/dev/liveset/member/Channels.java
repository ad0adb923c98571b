package dev.liveset.member;

import dev.liveset.LivesetException;
import dev.liveset.member.control.Line;
import dev.liveset.member.control.SocketClient;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;

/** Chooses the host that a client talks to. It stays with one for as long as that answers and is in the pool. */
final class Channels {
    /** Leaves a question for a fate the time to try a second host. */
    private static final long PROBE_NANOS = 3_000_000_000L;

    private static final String PROBE = Requests.call(Line.of("host id"));

    private final List<Channel> all;
    private volatile int current;
    /** One silent host among several does not make the pool unreachable. */
    private volatile ConnectionState stateOfSeveral = ConnectionState.UNTRIED;

    Channels(List<Channel> all) {
        this.all = all;
    }

    List<Channel> all() {
        return all;
    }

    ConnectionState state() {
        Channel first = all.get(0);
        return areSeveral() && !first.isClosed() ? stateOfSeveral : first.state();
    }

    boolean areSeveral() {
        return all.size() > 1;
    }

    /**
     * Returns the host for the next request. It asks first, because a command is never sent twice. A host that is out of
     * the pool will do if no other answers.
     */
    Channel choose(long deadlineNanos) throws SocketClient.NotSent {
        if (!areSeveral()) {
            return all.get(0);
        }
        int first = current;
        int outOfPool = -1;
        String why = "no reply in time";
        for (int tried = 0; tried < all.size(); tried++) {
            int host = (first + tried) % all.size();
            long leftNanos = deadlineNanos - System.nanoTime() - (outOfPool < 0 ? 0 : PROBE_NANOS);
            if (leftNanos <= 0) {
                current = host; // The next request goes on from here.
                break;
            }
            try {
                if (!all.get(host)
                        .ask(
                                PROBE,
                                lines -> lines.get(0).flag("out"),
                                System.nanoTime() + Math.min(PROBE_NANOS, leftNanos))) {
                    current = host;
                    return use(host);
                }
                outOfPool = outOfPool < 0 ? host : outOfPool;
            } catch (IOException | LivesetException e) {
                why = e.getMessage();
            }
        }
        if (outOfPool < 0) {
            stateOfSeveral = ConnectionState.UNREACHABLE;
            throw new SocketClient.NotSent(why, null);
        }
        return use(outOfPool);
    }

    private Channel use(int host) {
        stateOfSeveral = ConnectionState.CONNECTED;
        return all.get(host);
    }

    /** Asks a question, which does no harm if it is repeated on another host. */
    <T> T ask(String request, Function<List<Line>, T> reader, long deadlineNanos) throws IOException {
        for (int tries = 1; ; tries++) {
            Channel chosen = choose(deadlineNanos);
            try {
                return chosen.ask(request, reader, deadlineNanos);
            } catch (IOException e) {
                if (tries == all.size()) {
                    stateOfSeveral = ConnectionState.UNREACHABLE;
                    throw e;
                }
            }
        }
    }
}
