package dev.liveset.sim.models;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.sim.faults.RecoveryTimes;
import dev.liveset.sim.models.Lines.Wide;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The actions of silence.pml and departure.pml: the agent feeds its own watchdog, and removes other hosts. */
final class SilenceMapping implements Mapping {
    private static final long OLD_MICROS = 1_000_000_000;
    /** Times are rounded to microseconds, so a limit is relaxed by this much. */
    private static final long ROUNDING_MICROS = 2;

    /** The flag in a section (FORMATS.md). */
    private static final int GOODBYE = 64;

    private final AgentConfig config;
    private final QuorumView quorum;
    private final Lines lines;
    private final long timeoutMicros;
    private final long waitMicros;
    private final Map<Integer, Long> sentNanos = new HashMap<>();
    private final long[] memberIncarnation = new long[HostSet.MAX_HOSTS];
    private final long[] echoing = new long[HostSet.MAX_HOSTS];
    private long onlineNanos = Long.MAX_VALUE;
    private boolean begun;
    private long nowMicros;
    private long toldMicros;
    private long liveset;
    private Wide writing;

    SilenceMapping(AgentConfig config, QuorumView quorum) {
        this.config = config;
        this.quorum = quorum;
        lines = new Lines(config.self(), "silence");
        PoolConfig pool = config.pool();
        timeoutMicros = micros(pool.timings().statefileWatchdogTimeoutNanos());
        Timings others = Objects.requireNonNullElse(pool.edition().others(), pool.timings());
        long watchdogNanos = Math.max(RecoveryTimes.watchdogNanos(pool.timings()), RecoveryTimes.watchdogNanos(others));
        waitMicros = micros(watchdogNanos + RecoveryTimes.marginNanos(pool.timings(), watchdogNanos));
    }

    @Override
    public void onStep(long nowNanos, Event event, List<Effect> effects) {
        nowMicros = micros(nowNanos);
        if (!begun) {
            begun = true;
            toldMicros = nowMicros;
            boolean resumes = config.resumed() != null;
            add("armed", resumes ? timeoutMicros + age(config.resumed().deadlineNanos) : OLD_MICROS);
            if (resumes) {
                add("inherited", age(config.resumed().facts.readBackNanos));
            }
        }
        if (event instanceof Event.PacketReceived packet) {
            onPacket(nowNanos, packet.message());
        } else if (event instanceof Event.StatefileRead read) {
            onRead(read.snapshot());
        } else if (event instanceof Event.SectionWritten written && written.ok) {
            add("written", writing, age(written.beganNanos));
        } else if (event instanceof Event.WatchdogArmed) {
            add("armed", 0);
        }
        onlineNanos = quorum.online() ? Math.min(onlineNanos, nowNanos) : onlineNanos;
        onLiveset(quorum.online() ? quorum.currentLiveset() : liveset);
        if (isStrict() ? quorum.online() : quorum.sr2()) {
            add("by-echoes", HostSet.without(liveset, config.self()));
        }
        for (Effect effect : effects) {
            if (effect instanceof Effect.WriteSection write) {
                writing = version(write.section);
            } else if (effect instanceof Effect.SendHeartbeat beat) {
                sentNanos.put(HeartbeatMessage.echo(beat.message.incarnation, beat.message.longSequence), nowNanos);
                add("PASS-ON", age(beat.facts.readBackNanos));
            } else if (effect instanceof Effect.FeedWatchdog feed) {
                add("FEED", -age(feed.deadlineNanos), timeoutMicros + ROUNDING_MICROS);
            }
        }
    }

    private boolean isStrict() {
        return config.pool().mode() == PoolConfig.Mode.STRICT;
    }

    private void onPacket(long nowNanos, HeartbeatMessage beat) {
        int host = beat.hostIndex;
        boolean isMember = HostSet.contains(beat.currentLiveset, host);
        if (isMember && quorum.heardNanos(host) == nowNanos) {
            add("packet", host);
            onMember(host, beat.incarnation);
        } else if (!isMember && beat.incarnation > memberIncarnation[host] && beat.machine != 0) {
            add("newer-boot", host);
        }
        onAnnouncement(host, beat.livesAtMostMillis);
        if (beat.goodbye) {
            add("goodbye", host, Wide.of(beat.incarnation));
        }
        if (beat.incarnation > echoing[host]
                && sentNanos.getOrDefault(beat.heardEcho[config.self()], Long.MIN_VALUE) >= onlineNanos) {
            echoing[host] = beat.incarnation;
            add("echoing", host, Wide.of(beat.incarnation));
        }
        if ((isStrict() || beat.sr2) && sentNanos.containsKey(beat.heardEcho[config.self()])) {
            add("echo", host, age(sentNanos.get(beat.heardEcho[config.self()])));
        }
    }

    private void onRead(StatefileSnapshot read) {
        HostSection own = read.section[config.self()];
        boolean isOwn = read.status[config.self()].usable() && own.incarnation == config.incarnation();
        add("own-section", isOwn ? version(own) : Wide.ZERO);
        for (int host = 0; host < config.pool().hostCount(); host++) {
            HostSection section = read.section[host];
            if (host == config.self() || read.status[host] == SectionStatus.UNREADABLE) {
                continue;
            }
            if (!read.status[host].usable()) {
                add("section", host, -1 - (read.fingerprint[host] >>> 2), false, age(read.beganNanos));
            } else if (section.incarnation <= quorum.incarnation(host)) { // A clone's section is not the host's.
                boolean isMember = HostSet.contains(section.currentLiveset, host);
                onMember(host, isMember ? section.incarnation : 0);
                onAnnouncement(host, section.livesAtMostMillis);
                if ((section.networkSigns & GOODBYE) != 0) {
                    add("goodbye", host, Wide.of(section.incarnation));
                }
                add("section", host, version(section), isMember, age(read.beganNanos));
            }
        }
    }

    private void onAnnouncement(int host, int livesAtMostMillis) {
        if (livesAtMostMillis > 0) {
            add("announcement", host, livesAtMostMillis * 1_000L);
        }
    }

    private void onMember(int host, long incarnation) {
        if (incarnation > memberIncarnation[host]) {
            memberIncarnation[host] = incarnation;
            add("newer-member", host);
            add("member", host, Wide.of(incarnation));
        }
    }

    private void onLiveset(long next) {
        for (long rest = HostSet.without(liveset ^ next, config.self()); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (HostSet.contains(next, host)) {
                onMember(host, quorum.incarnation(host));
            } else {
                add("REMOVE", host, waitMicros - ROUNDING_MICROS);
            }
        }
        liveset = next;
    }

    private void add(Object... words) {
        if (nowMicros != toldMicros) {
            lines.add("time", Math.min(nowMicros - toldMicros, OLD_MICROS));
            toldMicros = nowMicros;
        }
        lines.add(words);
    }

    private long age(long nanos) {
        return Math.min(nowMicros - micros(nanos), OLD_MICROS);
    }

    private static long micros(long nanos) {
        return Math.floorDiv(nanos, 1_000L);
    }

    private static Wide version(HostSection section) {
        return new Wide(section.incarnation, section.longSequence);
    }

    @Override
    public void appendTo(StringBuilder trace) {
        lines.appendTo(trace);
    }
}
