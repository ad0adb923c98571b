package dev.liveset.member.history;

import dev.liveset.HostConfig;
import dev.liveset.HostSet;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalEntry.Field;
import dev.liveset.member.journal.JournalLog.Positioned;
import dev.liveset.member.view.Finding;
import dev.liveset.member.view.PoolPicture;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.words.Words;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/**
 * An unplanned time in which no host was in the pool, so that none could record a failure. The next master finds it. Pure.
 *
 * @param fromMillis when a host was last known to be in the pool; {@link #untilMillis} if the clocks do not tell
 * @param stay this host's present stay in the pool, which has ended the outage
 */
record PoolOutage(long fromMillis, Attendance.Stay stay) {

    private static final long MINUTE_MILLIS = 60_000;
    private static final long DAY_MILLIS = 86_400_000;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    /**
     * Whether the liveset was formed again since the journal was last written, for whatever reason.
     *
     * @param incarnations the newest one of each host that the agent knows, since a manifest may follow a join late
     */
    static boolean hasFormedAnew(
            Function<String, JournalEntry> states,
            PoolPicture picture,
            Attendance.Stay stay,
            IntToLongFunction incarnations) {
        return states.apply(JournalEntry.MASTER) != null
                && picture.hosts().stream().noneMatch(host -> {
                    Manifest manifest = picture.manifest(host);
                    return HostSet.contains(stay.met(), host)
                            && join(states, picture, host)
                                    .filter(joined -> manifest == null
                                            || joined.get(Field.RUN).isEmpty()
                                            || joined.get(Field.RUN)
                                                    .equals(Long.toString(Math.max(
                                                            manifest.incarnation(), incarnations.applyAsLong(host)))))
                                    .isPresent();
                });
    }

    /** Returns the host's last event, if the journal takes it for a member. */
    static Optional<JournalEntry> join(Function<String, JournalEntry> states, PoolPicture picture, int host) {
        return Optional.ofNullable(
                        states.apply("host " + picture.pool().idOf(host).uuid()))
                .filter(state -> state.type() == JournalEvent.Type.HOST_JOINED);
    }

    /**
     * Returns the outage before a liveset that {@link #hasFormedAnew}, unless its former members have all left cleanly.
     *
     * @param history has what the members say of their own failures
     */
    static Optional<PoolOutage> find(
            Map<String, JournalEntry> states, List<Positioned> history, PoolPicture picture, Attendance.Stay stay) {
        List<JournalEntry> ownWords = picture.hosts().stream()
                .flatMap(host -> join(states::get, picture, host).stream())
                .flatMap(joined ->
                        history.stream().map(Positioned::entry).filter(entry -> isFailureAfter(entry, joined)))
                .toList();
        boolean isAnyLost = picture.hosts().stream()
                .anyMatch(host -> join(states::get, picture, host).isPresent()
                        && !picture.isIn(host)
                        && !picture.isOff(host)
                        && !picture.isSuspended(host));
        if (!isAnyLost && (ownWords.isEmpty() || haveVmsRunOn(states, picture))) {
            return Optional.empty();
        }
        long from = Stream.concat(
                        ownWords.stream().map(entry -> Long.parseLong(entry.get(Field.SINCE))),
                        states.values().stream()
                                .filter(state -> state.get(Field.OWNER).isEmpty())
                                .map(JournalEntry::millis))
                .filter(millis -> millis <= stay.begunMillis()) // Another host's clock may be ahead.
                .reduce(Math.max(stay.formerMillis(), stay.farewellMillis()), Math::max);
        return Optional.of(new PoolOutage(from == 0 ? stay.begunMillis() : Math.min(from, stay.begunMillis()), stay));
    }

    long untilMillis() {
        return stay.begunMillis();
    }

    /** Returns the entry for a member whose end nobody has recorded. */
    JournalEntry endOf(HostConfig host, boolean isThisHost) {
        // This host has booted again before the last member's end, so it knows that it did not go down with that one.
        boolean wasEarlier = isThisHost && stay.formerMillis() != 0 && stay.farewellMillis() > stay.formerMillis();
        return JournalEntry.of(
                        JournalEvent.Type.HOST_FAILED,
                        wasEarlier ? stay.formerMillis() : fromMillis,
                        host.name() + (wasEarlier ? " went down." : " went down with the whole pool."))
                .about(host);
    }

    /** Without watchdogs, all processes can restart while their machines keep running. */
    private static boolean haveVmsRunOn(Map<String, JournalEntry> states, PoolPicture picture) {
        List<String> boots = picture.hosts().stream()
                .filter(picture::isIn)
                .map(picture::boot)
                .toList();
        List<String> runs = states.values().stream()
                .filter(JournalEntry::isRunning)
                .map(state -> state.get(Field.RUN))
                .toList();
        return !picture.table().haEnabled() && !runs.isEmpty() && boots.containsAll(runs);
    }

    private static boolean isFailureAfter(JournalEntry entry, JournalEntry joined) {
        return entry.type() == JournalEvent.Type.HOST_NOTICE
                && entry.stamp() > joined.stamp()
                && entry.millis() > joined.millis()
                && entry.get(Field.HOST).equals(joined.get(Field.HOST))
                && !entry.get(Field.SINCE).isEmpty();
    }

    /** @param lastJoin tells outages apart, and is the same for two masters that find one in turn */
    Problem problem(long lastJoin) {
        String span = fromMillis == untilMillis()
                ? "until "
                : "for up to " + roundedUp(untilMillis() - fromMillis) + ", between "
                        + TIME.format(Instant.ofEpochMilli(fromMillis)) + " and ";
        return Finding.of(
                        Problem.Code.POOL_WAS_DOWN,
                        "The whole pool was down " + span + TIME.format(Instant.ofEpochMilli(untilMillis()))
                                + " UTC by the hosts' clocks.",
                        "Check the power, the network and the storage that the hosts share. A watchdog also resets a host that stalls.")
                .about("down " + lastJoin, "", null, null)
                .withSince(fromMillis);
    }

    /** {@link Words#duration} rounds down, which would make an upper limit false. */
    private static String roundedUp(long millis) {
        long unit = millis <= 2 * MINUTE_MILLIS ? 1_000 : millis <= 2 * DAY_MILLIS ? MINUTE_MILLIS : DAY_MILLIS;
        return Words.duration(millis + unit - 1);
    }
}
