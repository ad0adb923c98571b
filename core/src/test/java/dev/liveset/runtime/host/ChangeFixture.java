package dev.liveset.runtime.host;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.agent.ChangePart;
import dev.liveset.agent.step.ChangeAction;
import dev.liveset.agent.step.ChangeInput;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.ResumeRecord;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.formats.PoolCodec;
import dev.liveset.codec.formats.PoolEditions;
import dev.liveset.codec.formats.StatefileRoom;
import dev.liveset.codec.formats.StatefileStore;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.recovery.CommandResult;
import dev.liveset.runtime.changes.ChangeContext;
import dev.liveset.runtime.changes.ChangeRunner;
import dev.liveset.runtime.changes.DiskMessages;
import dev.liveset.runtime.disk.HostDisks;
import dev.liveset.runtime.disk.InlineMachine;
import dev.liveset.runtime.state.ResumeNotes;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.runtime.support.HostPorts;
import dev.liveset.sim.parts.SimFiles;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The members of a pool as far as changes concern them: their statefile cycles and datagrams, with disks in memory and a
 * clock of its own. The liveset is given and does not change.
 */
final class ChangeFixture implements AutoCloseable {
    static final PoolKeys KEYS = PoolKeys.none();
    static final long PATIENCE_NANOS = 20_000_000_000L;
    static final int ROOM = 10;

    private static final long CYCLE_NANOS = 100_000_000L;

    static final class Disk implements StatefileVdi {
        final byte[] bytes = new byte[4 << 20];
        boolean fails;

        @Override
        public long sizeBytes() {
            return bytes.length;
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            requireWorking();
            into.put(bytes, (int) offset, into.remaining());
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            requireWorking();
            from.get(bytes, (int) offset, from.remaining());
        }

        private void requireWorking() throws IOException {
            if (fails) {
                throw new IOException("the array is dead");
            }
        }

        @Override
        public void close() {}
    }

    private record Datagram(int from, ByteBuffer bytes) {}

    /** One host, over all its agents. */
    final class Member implements HeartbeatChannel {
        final int index;
        final SimFiles files = new SimFiles();
        /** Names of the disks that this host cannot open. */
        final Set<String> lacks = new HashSet<>();

        Consumer<PoolConfig> dryRun = next -> {};
        Consumer<Runnable> threads = Runnable::run;
        /** Whether the datagrams to this host are lost. */
        boolean deaf;
        /** Whether its section shows an armed watchdog. */
        boolean showsArmed;

        PoolConfig running;
        /** What its agent has ended for; null while it runs. */
        PoolConfig handedOver;

        StatefileStore store;
        ChangeRunner changes;
        private ChangePart agent;
        private final List<CompletableFuture<CommandResult>> answers = new ArrayList<>();
        boolean readable;

        private final ArrayDeque<Datagram> inbox = new ArrayDeque<>();
        final HostSection section = new HostSection();
        private StatefileSnapshot snapshot;
        private ResumeNotes resumeNotes;
        private DiskMessages messages;

        private Member(int index) {
            this.index = index;
        }

        /** Starts an agent with this configuration, which goes on with the life of the former one if there was one. */
        void start(PoolConfig config) {
            ResumeRecord former = store == null ? null : new ResumeRecord();
            if (store != null) {
                store.close();
            }
            running = config;
            handedOver = null;
            readable = false;
            snapshot = new StatefileSnapshot(config.hostCount());
            resumeNotes = new ResumeNotes();
            resumeNotes.begin(files, config, new UUID(0, index), 7, former);
            HostBuilder given = new HostBuilder()
                    .pool(config, config.idOf(index))
                    .clock(() -> nowNanos)
                    .heartbeat(this)
                    .statefiles(this::open)
                    .dryRun(next -> dryRun.accept(next))
                    .changes(next -> handedOver = next);
            customize.accept(index, given);
            HostPorts ports = given.spec().ports();
            HostDisks opened = new HostDisks(ports, new InlineMachine(), false);
            store = new StatefileStore(new PoolCodec(config, index), 7, opened.statefile());
            ChangeContext context = new ChangeContext(
                    () -> nowNanos / 1_000_000, BoundedLog.unread((text, trouble) -> {}), resumeNotes);
            agent = new ChangePart(config, index, former, ports.clock(), this::carryOut);
            messages = new DiskMessages(config, index, KEYS, this);
            changes = new ChangeRunner(
                    ports,
                    store,
                    opened,
                    files,
                    context,
                    messages,
                    (why, later) -> {},
                    () -> {},
                    task -> threads.accept(task),
                    agent::queue,
                    true,
                    false);
            store.talkOfPool(changes);
        }

        private StatefileVdi open(String name) {
            if (lacks.contains(name)) {
                throw new LivesetException(LivesetException.Code.CANNOT_ACCESS_STATEFILE, name + " does not exist.");
            }
            return disks.get(name);
        }

        private void carryOut(Effect output) {
            if (output instanceof Effect.AnswerCommand effect) {
                answers.get((int) effect.commandId()).complete(effect.result());
            } else {
                changes.carryOut((ChangeAction) output);
            }
        }

        CompletableFuture<CommandResult> ask(PoolConfig wanted) {
            return request(id -> changes.ask(wanted, PATIENCE_NANOS, id));
        }

        /** Asks for a new disk, and guarantees that the old one never returns. */
        CompletableFuture<CommandResult> replaceForGood(StatefilePlace place) {
            return request(id -> changes.replace(place, true, PATIENCE_NANOS, id));
        }

        private CompletableFuture<CommandResult> request(LongConsumer request) {
            CompletableFuture<CommandResult> answer = new CompletableFuture<>();
            answers.add(answer);
            request.accept(answers.size() - 1L);
            return answer;
        }

        /** The configuration with which it would start after a reboot. */
        PoolConfig afterReboot() {
            return NewDiskNote.follow(first, files, ChangeFixture.this::newestOn);
        }

        private void cycle() {
            section.trailer = true;
            section.incarnation = 7;
            section.longSequence++;
            section.phase = Phase.STARTED.ordinal();
            section.currentLiveset = liveset;
            section.proposedLiveset = liveset;
            section.hbdomain = liveset;
            section.sfdomain = liveset;
            section.excludedHosts = excluded;
            section.watchdogTimeoutMillis = showsArmed ? 4_000 : 0;
            try {
                if (readable) {
                    agent.beforeWrite(section);
                    store.writeSection(section);
                }
                agent.beforeRead();
                store.read(snapshot, nowNanos);
                readable = true;
                agent.onRead(snapshot);
            } catch (IOException e) {
                readable = false;
                agent.onReadFailed();
            }
            Effect.SendHeartbeat beat = new Effect.SendHeartbeat();
            beat.message.phase = section.phase;
            beat.message.currentLiveset = liveset;
            beat.message.proposedLiveset = liveset;
            beat.message.hbdomain = liveset;
            beat.message.sfdomain = readable ? liveset : HostSet.without(liveset, index);
            beat.message.sr2 = !readable;
            resumeNotes.note(beat);
            agent.onBeat(beat.message);
            int unused = poll(this::receive, 0);
        }

        private void receive(int source, ByteBuffer datagram) {
            if (messages.read(source, datagram) instanceof ChangeInput input) {
                agent.queue(input);
            }
        }

        @Override
        public void send(int host, ByteBuffer datagram) {
            if (!members.get(host).deaf) {
                members.get(host).inbox.add(new Datagram(index, datagram.duplicate()));
            }
        }

        @Override
        public int poll(DatagramHandler handler, long timeoutNanos) {
            int count = inbox.size();
            for (Datagram next = inbox.poll(); next != null; next = inbox.poll()) {
                handler.onDatagram(next.from(), next.bytes());
            }
            return count;
        }

        @Override
        public void wakeup() {}

        @Override
        public boolean linkUp() {
            return true;
        }

        @Override
        public void close() {
            store.close();
        }
    }

    final PoolConfig first;
    final Map<String, Disk> disks = new HashMap<>(Map.of("", new Disk()));
    final List<Member> members = new ArrayList<>();
    /** The hosts that the members' sections list as excluded. */
    long excluded;
    /** Changes what the next agents are built of. */
    BiConsumer<Integer, HostBuilder> customize = (host, builder) -> {};

    private final long liveset;
    private long nowNanos;

    /** The first {@code count} hosts of the pool are its members. */
    ChangeFixture(PoolConfig pool, int count) throws IOException {
        this(pool, count, new StatefileRoom(ROOM, false));
    }

    ChangeFixture(PoolConfig pool, int count, StatefileRoom room) throws IOException {
        first = pool;
        liveset = HostSet.firstHosts(count);
        StatefileFormat.format(disks.get(""), pool, room, KEYS);
        StatefileFormat.setPoolState(disks.get(""), PoolState.ACTIVE, KEYS);
        for (int host = 0; host < count; host++) {
            members.add(new Member(host));
            members.get(host).start(pool);
        }
        run(5);
    }

    Member h(int number) {
        return members.get(number - 1);
    }

    /** Formats another disk. */
    StatefilePlace newDisk(String name, int room) throws IOException {
        disks.put(name, new Disk());
        StatefileMove.prepareReplacement(disks.get(name), first, room, KEYS);
        return new StatefilePlace(name, room);
    }

    PoolConfig newestOn(String name) {
        try {
            return PoolEditions.read(disks.get(name), first, KEYS).newest(0);
        } catch (IOException e) {
            return null;
        }
    }

    void run(int cycles) {
        for (int cycle = 0; cycle < cycles; cycle++) {
            nowNanos += CYCLE_NANOS;
            members.forEach(Member::cycle);
        }
    }

    void runUntil(BooleanSupplier done) {
        for (int cycle = 0; !done.getAsBoolean(); cycle++) {
            if (cycle > 2_000) {
                throw new AssertionError("it does not happen");
            }
            run(1);
        }
    }

    CommandResult await(CompletableFuture<CommandResult> answer) {
        runUntil(answer::isDone);
        return answer.join();
    }

    void awaitHandOver() {
        runUntil(() -> members.stream().allMatch(member -> member.handedOver != null));
    }

    /** Has a change decided, and every member go on with it. */
    void change(PoolConfig step) {
        CommandResult result = await(h(1).ask(step));
        if (result.status() != CommandResult.Status.DONE) {
            throw new AssertionError(result.sentence());
        }
        awaitHandOver();
        members.forEach(member -> member.start(member.handedOver));
        run(5);
    }

    @Override
    public void close() {
        members.forEach(Member::close);
    }
}
