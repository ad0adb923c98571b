package dev.liveset.agent.step;

import dev.liveset.internal.PoolState;
import dev.liveset.recovery.CommandResult;
import dev.liveset.statefile.sections.GlobalSection;
import java.util.List;

/**
 * The changes that this host wants to write to the global section: ACTIVE after forming from INIT, itself as master,
 * and the operator's requests. Each write is repeated until a read shows it, because another host may have overwritten
 * it.
 */
final class PendingGlobalWrites {
    private static final int DAMAGED_READS = 3;

    private final StatefileLoop statefile;
    private PoolState wanted;
    private long commandId = -1;
    private boolean underWay;
    private PoolState lastState;
    private int lastMaster = GlobalSection.NO_MASTER;
    private int damagedReads;

    PendingGlobalWrites(StatefileLoop statefile) {
        this.statefile = statefile;
    }

    /** Records the operator's request. An earlier request that is still pending is answered with UNKNOWN. */
    void want(PoolState state, long id, List<Effect> effects) {
        if (commandId >= 0) {
            CommandResult overtaken =
                    new CommandResult(CommandResult.Status.UNKNOWN, "A later command has set a different pool state.");
            effects.add(new Effect.AnswerCommand(commandId, overtaken));
        }
        wanted = state;
        commandId = id;
    }

    /**
     * Called when a read finds the global section damaged, for example torn by a host that died while writing it. An
     * online host rewrites it, but only after several such reads, because another host may be writing it right now. The
     * pool state is the one last read. An agent that has never read one has resumed an incarnation, so the pool was
     * ACTIVE.
     */
    void onDamaged(boolean online, int knownMaster) {
        damagedReads++;
        if (online && damagedReads >= DAMAGED_READS && !underWay) {
            underWay = true;
            PoolState known = lastState == null ? PoolState.ACTIVE : lastState;
            PoolState state = wanted == null ? known : wanted;
            statefile.request(new Effect.WriteGlobal(state, knownMaster < 0 ? lastMaster : knownMaster));
        }
    }

    /**
     * Called when a starting host finds the global section damaged on a disk that is otherwise its own. There may be no
     * member to repair it. The pool state is lost, so this host writes INIT, in which no liveset forms unless every
     * host is present or confirmed dead.
     */
    void onDamagedAtStart() {
        if (++damagedReads > DAMAGED_READS && !underWay) {
            underWay = true;
            statefile.request(new Effect.WriteGlobal(PoolState.INIT, GlobalSection.NO_MASTER));
        }
    }

    void onWritten() {
        underWay = false;
    }

    /** Called when a usable global section has been read. */
    void onRead(GlobalSection global, boolean online, int self, boolean isMaster, List<Effect> effects) {
        lastState = global.poolState;
        lastMaster = global.master;
        damagedReads = 0;
        if (wanted == global.poolState) {
            if (commandId >= 0) {
                effects.add(new Effect.AnswerCommand(commandId, CommandResult.OK));
            }
            wanted = null;
            commandId = -1;
        }
        if (underWay) {
            return;
        }
        PoolState state = wanted;
        if (state == null && online && global.poolState == PoolState.INIT) {
            state = PoolState.ACTIVE;
        }
        boolean nameMaster = online && isMaster && global.master != self;
        if (state != null || nameMaster) {
            underWay = true;
            statefile.request(new Effect.WriteGlobal(state, nameMaster ? self : Effect.WriteGlobal.KEEP_MASTER));
        }
    }
}
