/* Configuration changes (EDITIONS.md): every edition has at most one successor that any host runs, members are at most
 * one edition apart, and all members end up with the same edition.
 *
 * The silence rule is assumed. An edition is only a number here, so the model does not show that two consecutive
 * editions can coexist.
 */
#include "common.pml"

mtype = { EVERY_MEMBER_PROMISES, DECISION_IS_READ_BACK, PROPOSER_IS_ASKED, READ_BEFORE_REMOVAL,
          LOWER_INDEX_PROPOSES, OLDER_SECTION_SETTLES_NOTHING };

#ifndef CHANGES
#define CHANGES 2                    /* how many changes operators ask for */
#endif
#ifndef RESTARTS
#define RESTARTS 1                   /* how many of the faults may replace an agent */
#endif
#define EDITIONS (2 * CHANGES + FAULTS + 2)

byte editions;
byte after[EDITIONS], proposer[EDITIONS];

/* ---- Rules of a host (EditionVote) ---- */

typedef Record { byte running, held, next, liveset };  /* the configuration record; "next" is 0 if there is none */
Record own[N], disk[N];
byte promised[N];                    /* the last promise, on which its proposer may still count */
bool wish[N];
byte writtenBefore[N];               /* if a section is a late write, the first edition proposed after it; else 0 */

#define PEER(p) (p != me && IN(own[me].liveset, p))
#define IS_AFTER(e) (e != 0 && own[me].held == own[me].running && after[e] == own[me].held)
#define AGREES_ON_LIVESET(p) (!PEER(p) || disk[p].liveset == own[me].liveset)
#define RUNS_SAME(p) (!PEER(p) || disk[p].running == own[me].held && disk[p].held == own[me].held)
#define PROPOSES(p) (PEER(p) && disk[p].next != 0 && proposer[disk[p].next] == p && IS_AFTER(disk[p].next))
#define HAS_PROMISED(p) (!PEER(p) || disk[p].next == own[me].next)
#define ONE_HAS_PROMISED(p) (PEER(p) && disk[p].next == own[me].next)
#define PREDATES(p, e) (writtenBefore[p] != 0 && writtenBefore[p] <= e && !OFF(OLDER_SECTION_SETTLES_NOTHING))
#define IS_PROPOSER (own[me].next != 0 && proposer[own[me].next] == me)
#define MAY_SWITCH (own[me].held != own[me].running && (disk[me].held == own[me].held || OFF(DECISION_IS_READ_BACK)))

inline adopt(from) {
    if
    :: IS_AFTER(disk[from].held) -> own[me].held = disk[from].held; own[me].next = 0
    :: else
    fi
}

/* Step 3 on a member: it copies a decision, but only once the proposer that has its promise no longer proposes. */
inline follow() {
    j = proposer[promised[me]];
    if
    :: promised[me] != 0 && PEER(j) && (disk[j].next == promised[me] || PREDATES(j, promised[me])) && !OFF(PROPOSER_IS_ASKED)
    :: else ->
        if :: promised[me] != 0 && PEER(j) -> adopt(j) :: else fi;
        promised[me] = 0;
        for (i : 0 .. N - 1) {
            if :: PEER(i) -> adopt(i) :: else fi
        }
    fi
}

/* Steps 1 and 2. */
inline choose() {
    j = (PROPOSES(0) -> 0 : (PROPOSES(1) -> 1 : (PROPOSES(N - 1) -> N - 1 : N)));
    if
    :: wish[me] && (me < j || OFF(LOWER_INDEX_PROPOSES)) ->
        if
        :: own[me].held != own[me].running
        :: own[me].held == own[me].running && !ALL(RUNS_SAME) -> own[me].next = 0
        :: else ->
            if
            :: !IS_PROPOSER -> editions++; after[editions] = own[me].held; proposer[editions] = me; own[me].next = editions
            :: else
            fi
        fi
    :: else ->
        own[me].next = (j == N -> 0 : disk[j].next);
        promised[me] = (j == N -> promised[me] : own[me].next);
        wish[me] = false
    fi
}

/* Step 3 on the proposer. */
inline decide() {
    if
    :: IS_PROPOSER && (ALL(HAS_PROMISED) || OFF(EVERY_MEMBER_PROMISES) && ANY(ONE_HAS_PROMISED)) ->
        own[me].held = own[me].next; own[me].next = 0
    :: else
    fi;
    wish[me] = wish[me] && own[me].held == own[me].running
}

/* ---- The world ---- */

byte up = EVERYONE, changes, restarts;
bool writing[N];                     /* the record in memory is on its way to the disk */
byte lastRead[N];                    /* the dead hosts whose last sections this host has read */
Record late;                         /* a write of an agent that has ended */
byte lateHost = N, lateBefore;
byte successor[EDITIONS];            /* for the check only: the edition that hosts have switched to from each one */

#define COPY(a, b) a.running = b.running; a.held = b.held; a.next = b.next; a.liveset = b.liveset
#define UP IN(up, me)
#define IS_NEIGHBOR(p) (!IN(up, p) || own[p].running == own[me].running \
    || own[p].running == after[own[me].running] || own[me].running == after[own[p].running])
#define REMOVABLE (own[me].liveset & ~up & (OFF(READ_BEFORE_REMOVAL) -> EVERYONE : lastRead[me]))

/* A host may delay a switch or a removal for any time. Fairness means that it does not. */
#ifdef LIVE
#define CYCLES (UP && !MAY_SWITCH && REMOVABLE == 0)
#else
#define CYCLES UP
#endif

inline startAgent(edition) {
    own[me].running = edition; own[me].held = edition; own[me].next = 0; promised[me] = 0; wish[me] = false;
    writing[me] = false;
    if
    :: edition != 0 ->
        assert(successor[after[edition]] == 0 || successor[after[edition]] == edition);
        successor[after[edition]] = edition
    :: else
    fi;
    assert(ALL(IS_NEIGHBOR))
}

inline abandonWrite() {
    if :: writing[me] && lateHost == N -> COPY(late, own[me]); lateHost = me; lateBefore = editions + 1 :: else fi;
    writing[me] = false
}

/* The newest edition that a running member's section holds, or any section if no other host runs (PoolEditions). */
#define ALONE (up == BIT(me))
#define HELD_BY(p) (PEER(p) && IN(up, p) || ALONE -> disk[p].held : 0)
#define NEWEST MAX(MAX(HELD_BY(0), HELD_BY(1)), HELD_BY(N - 1))

proctype agent(byte me) {
end:do
    :: d_step { CYCLES && !writing[me] ->
                follow();
                if :: ALL(AGREES_ON_LIVESET) -> choose(); decide() :: else fi;
                lastRead[me] = own[me].liveset & ~up; writing[me] = true }
    :: d_step { UP && writing[me] -> COPY(disk[me], own[me]); writtenBefore[me] = 0; writing[me] = false }
    :: d_step { UP && MAY_SWITCH && (!writing[me] || OFF(DECISION_IS_READ_BACK)) -> i = own[me].held; startAgent(i) }
    :: d_step { UP && !writing[me] && REMOVABLE != 0 -> own[me].liveset = own[me].liveset & ~REMOVABLE; lastRead[me] = 0 }

    :: d_step { UP && changes < CHANGES && !wish[me] && own[me].held == own[me].running -> changes++; wish[me] = true }

    /* A request times out, the agent is replaced without a reboot, or the machine dies. */
    :: d_step { FAULT(UP && wish[me] && !writing[me]); wish[me] = false; own[me].next = (IS_PROPOSER -> 0 : own[me].next) }
    :: d_step { FAULT(UP && restarts < RESTARTS && (!ALONE || NEWEST <= own[me].running));
                restarts++; abandonWrite(); i = own[me].running; startAgent(i) }
    :: d_step { FAULT(UP && restarts < RESTARTS && NEWEST != 0 && after[NEWEST] == own[me].running);
                restarts++; abandonWrite(); i = NEWEST; startAgent(i) }
    :: d_step { FAULT(UP && up != BIT(me)); abandonWrite(); PUT(up, me, false); wish[me] = false; promised[me] = 0 }
    od
}

proctype storage() {
end:do
    :: d_step { lateHost < N -> COPY(disk[lateHost], late); writtenBefore[lateHost] = lateBefore; lateBefore = 0;
                for (i : 0 .. N - 1) { PUT(lastRead[i], lateHost, false) }
                late.running = 0; late.held = 0; late.next = 0; late.liveset = 0; lateHost = N }
    od
}

init {
    atomic {
        for (i : 0 .. N - 1) { own[i].liveset = EVERYONE; disk[i].liveset = EVERYONE; run agent(i) }
        run storage()
    }
}

#ifdef LIVE
#define IS_SETTLED(p) (!IN(up, p) || !wish[p] && own[p].held == own[p].running && successor[own[p].running] == 0)
ltl changeEnds { <> [] ALL(IS_SETTLED) }
#endif
