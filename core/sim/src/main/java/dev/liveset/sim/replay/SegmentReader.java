package dev.liveset.sim.replay;

import dev.liveset.VmId;
import dev.liveset.agent.step.Event;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.replay.DecisionDigest;
import dev.liveset.replay.FieldCodec;
import dev.liveset.replay.InputFields;
import dev.liveset.replay.Segment;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Set;

/** Reads the steps of a {@link Segment} in order. Invalid data causes a {@link RuntimeException}. */
public final class SegmentReader implements FieldCodec {
    private static final int KIND_MASK = (1 << Segment.KIND_BITS) - 1;

    private final int hosts;
    private final ByteBuffer bytes;
    private final LastVms lastVms;
    private final HeartbeatMessage message = new HeartbeatMessage();
    private final Event.PacketReceived packet = new Event.PacketReceived(message);
    private final Event.SectionWritten written = new Event.SectionWritten();
    private int decisions;
    private long beganNanos;
    private long nowNanos;

    /** @param lastVms is shared by the readers of one file's segments, which must be read in order */
    public SegmentReader(int hosts, ByteBuffer bytes, LastVms lastVms) {
        this.lastVms = lastVms;
        this.hosts = hosts;
        this.bytes = bytes;
    }

    /** Returns the next event, valid until the next call, or null at the end. */
    public Event next() {
        if (!bytes.hasRemaining()) {
            return null;
        }
        if (bytes.position() == 0) {
            beganNanos = bytes.getLong();
        }
        long head = bytes.getLong();
        nowNanos = beganNanos + (head >> Segment.KIND_BITS);
        Event event = event((int) head & KIND_MASK);
        decisions = DecisionDigest.NOTHING;
        if (bytes.remaining() >= Long.BYTES) {
            long following = bytes.getLong(bytes.position());
            if (((int) following & KIND_MASK) == Segment.DECIDED) {
                bytes.getLong();
                decisions = (int) (following >> Segment.KIND_BITS);
            }
        }
        return event;
    }

    private Event event(int kind) {
        switch (kind) {
            case Segment.TICK -> {
                return Event.Tick.INSTANCE;
            }
            case Segment.BEAT -> {
                InputFields.beat(this, message, hosts);
                return packet;
            }
            case Segment.DISK_READ -> {
                StatefileSnapshot disk = new StatefileSnapshot(hosts);
                InputFields.snapshot(this, disk, hosts);
                return new Event.StatefileRead(disk);
            }
            case Segment.SECTION_WRITTEN -> {
                return written.with(next(false), next(0L));
            }
            case Segment.OTHER -> {
                return (Event) new ImageReader(ByteBuffer.wrap(some()), lastVms).read(null);
            }
            case Segment.VMS -> {
                Set<VmId> vms = new LinkedHashSet<>();
                for (int left = bytes.getInt(); left > 0; left--) {
                    vms.add(new VmId(bytes.getLong(), bytes.getLong()));
                }
                return new Event.VmsListed(vms);
            }
            default -> throw new IllegalStateException("there is no event of kind " + kind);
        }
    }

    /** Returns the time of the step that handled the last event, on the host's clock. */
    public long nowNanos() {
        return nowNanos;
    }

    /** Returns the {@link DecisionDigest} of that step's effects. */
    public int decisions() {
        return decisions;
    }

    /** Returns whether the segment has no more events. */
    public boolean isOver() {
        return !bytes.hasRemaining();
    }

    private byte[] some() {
        int length = bytes.getInt();
        if (length < 0 || length > bytes.remaining()) {
            throw new IllegalStateException("a length of " + length);
        }
        byte[] some = new byte[length];
        bytes.get(some);
        bytes.position(bytes.position() + 3 & -4);
        return some;
    }

    @Override
    public int next(int now) {
        return bytes.getInt();
    }

    @Override
    public long next(long now) {
        return bytes.getLong();
    }

    @Override
    public boolean next(boolean now) {
        return bytes.getInt() != 0;
    }

    @Override
    public String next(String now) {
        return new String(some(), StandardCharsets.UTF_8);
    }

    @Override
    public void next(int[] numbers, int count) {
        for (int i = 0; i < count; i++) {
            numbers[i] = bytes.getInt();
        }
    }
}
