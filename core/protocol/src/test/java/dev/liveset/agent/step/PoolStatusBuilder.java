package dev.liveset.agent.step;

import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.PoolTable;
import java.util.List;

/** Builds a status for a test. By default it is that of host 0, the armed master of a healthy pool. */
public final class PoolStatusBuilder {
    private final long liveset;
    private int host;
    private Phase phase = Phase.STARTED;
    private long hbdomain;
    private long sfdomain;
    private long excluded;
    private boolean statefileAccess = true;
    private boolean sr2;
    private int master;
    private boolean armed = true;
    private int weight;
    private int planExistsFor;
    private PoolTable table = PoolTable.EMPTY;
    private List<Claim> claims = List.of();
    private boolean online = true;

    private PoolStatusBuilder(long liveset) {
        this.liveset = liveset;
        hbdomain = liveset;
        sfdomain = liveset;
    }

    public static PoolStatusBuilder ofLiveset(long liveset) {
        return new PoolStatusBuilder(liveset);
    }

    public PoolStatusBuilder host(int host) {
        this.host = host;
        return this;
    }

    public PoolStatusBuilder phase(Phase phase) {
        this.phase = phase;
        return this;
    }

    public PoolStatusBuilder hbdomain(long hbdomain) {
        this.hbdomain = hbdomain;
        return this;
    }

    public PoolStatusBuilder sfdomain(long sfdomain) {
        this.sfdomain = sfdomain;
        return this;
    }

    public PoolStatusBuilder excluded(long excluded) {
        this.excluded = excluded;
        return this;
    }

    public PoolStatusBuilder statefileAccess(boolean statefileAccess) {
        this.statefileAccess = statefileAccess;
        return this;
    }

    public PoolStatusBuilder sr2(boolean sr2) {
        this.sr2 = sr2;
        return this;
    }

    public PoolStatusBuilder master(int master) {
        this.master = master;
        return this;
    }

    public PoolStatusBuilder armed(boolean armed) {
        this.armed = armed;
        return this;
    }

    public PoolStatusBuilder weight(int weight) {
        this.weight = weight;
        return this;
    }

    public PoolStatusBuilder planExistsFor(int planExistsFor) {
        this.planExistsFor = planExistsFor;
        return this;
    }

    public PoolStatusBuilder table(PoolTable table) {
        this.table = table;
        return this;
    }

    public PoolStatusBuilder claims(List<Claim> claims) {
        this.claims = claims;
        return this;
    }

    public PoolStatusBuilder online(boolean online) {
        this.online = online;
        return this;
    }

    public PoolStatus build() {
        return new PoolStatus(
                host,
                phase,
                PoolState.ACTIVE,
                liveset,
                liveset,
                hbdomain,
                sfdomain,
                excluded,
                statefileAccess,
                sr2,
                master,
                armed,
                weight,
                planExistsFor,
                table,
                claims,
                online);
    }
}
