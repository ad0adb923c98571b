/* Configuration changes (EDITIONS.md): every edition has at most one successor that any host runs, members are at most
 * one edition apart, and all members end up with the same edition.
 *
 * The silence rule is assumed. An edition is only a number here, so the model does not show that two consecutive
 * editions can coexist.
 */
#include "common.pml"

mtype = { EVERY_MEMBER_PROMISES, LOWER_INDEX_PROPOSES, DECISION_IS_READ_TWICE, EVERY_MEMBER_HOLDS,
          START_SKIPS_OLDER_SECTION, START_NEEDS_ALL_HOLDERS };

#ifndef CHANGES
#define CHANGES 2                    /* how many changes operators ask for */
#endif
#ifndef RESTARTS
#define RESTARTS 1                   /* how many of the faults may replace an agent */
#endif
#ifndef PROPOSERS
#define PROPOSERS N                  /* on how many hosts the changes are requested */
#endif
#define EDITIONS (2 * CHANGES + FAULTS + 3)

byte editions;
byte after[EDITIONS], proposer[EDITIONS];

/* ---- Rules of a host (EditionVote) ---- */

typedef Record { byte running, held, next, liveset };  /* the configuration record; "next" is 0 if there is none */
Record own[N], disk[N];
bool wish[N];
byte seenHeld[N * N];                /* the edition that each host held in the last section that it read */
byte moved[N];                       /* the sections that have changed since then */
byte current[N];                     /* the sections that hold the same edition as the one before */
byte holders[N];                     /* the members that it has seen holding its decision */

#define PEER(p) (p != me && IN(own[me].liveset, p))
#define IS_AFTER(e) (e != 0 && own[me].held == own[me].running && after[e] == own[me].held)
#define IS_CURRENT(p) IN(current[me], p)
#define AGREES_ON_LIVESET(p) (!PEER(p) || IS_CURRENT(p) && disk[p].liveset == own[me].liveset)
#define RUNS_SAME(p) (!PEER(p) || disk[p].running == own[me].held && disk[p].held == own[me].held)
#define PROPOSES(p) (PEER(p) && disk[p].next != 0 && proposer[disk[p].next] == p && IS_AFTER(disk[p].next))
#define HAS_PROMISED(p) (!PEER(p) || disk[p].next == own[me].next)
#define ONE_HAS_PROMISED(p) (PEER(p) && disk[p].next == own[me].next)
#define HOLDS(p) (!PEER(p) || IN(holders[me], p) || OFF(EVERY_MEMBER_HOLDS))
#define IS_PROPOSER (own[me].next != 0 && proposer[own[me].next] == me)
#define MAY_SWITCH (own[me].held != own[me].running && disk[me].held == own[me].held && ALL(HOLDS))

inline readSections() {
    for (i : 0 .. N - 1) {
        if
        :: IN(moved[me], i) ->
            PUT(current[me], i, seenHeld[me * N + i] == disk[i].held || OFF(DECISION_IS_READ_TWICE));
            seenHeld[me * N + i] = disk[i].held
        :: else
        fi
    }
    moved[me] = 0
}

/* Step 3 on a member. */
inline follow() {
    for (i : 0 .. N - 1) {
        if
        :: PEER(i) && IS_CURRENT(i) && IS_AFTER(disk[i].held) -> own[me].held = disk[i].held; own[me].next = 0
        :: else
        fi
    }
}

inline countHolders() {
    for (i : 0 .. N - 1) {
        if
        :: PEER(i) && own[me].held != own[me].running && disk[i].held == own[me].held -> PUT(holders[me], i, true)
        :: else
        fi
    }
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
Record late;                         /* a write of an agent that has ended */
byte lateHost = N;
byte outdated;                       /* the late writes on the disk that replaced a newer section */
bool isOvertaken;                    /* the next agent has written since */
byte successor[EDITIONS];            /* for the check only: the edition that hosts have switched to from each one... */
bool missed[EDITIONS];               /* ...which may die with them if another host failed to switch to it */

#define COPY(a, b) a.running = b.running; a.held = b.held; a.next = b.next; a.liveset = b.liveset
#define UP IN(up, me)
/* A section that would teach a reader nothing counts as unchanged, which saves states. */
#define IS_NEWS(h, p) (h != p && IN(up, h) && !(IN(current[h], p) && seenHeld[h * N + p] == disk[p].held))
#define IS_NEIGHBOR(p) (!IN(up, p) || own[p].running == own[me].running \
    || own[p].running == after[own[me].running] || own[me].running == after[own[p].running])
#define HOLDS_NO_RIVAL(p) (!IN(up, p) || own[p].held == own[me].held || after[own[p].held] != after[own[me].held] \
    || own[p].held == 0 || own[me].held == 0)
#define REMOVABLE (own[me].liveset & ~up)

/* A host may delay a switch or a removal for any time. Fairness means that it does not. */
#ifdef LIVE
#define CYCLES (UP && !MAY_SWITCH && REMOVABLE == 0)
#else
#define CYCLES UP
#endif

inline forget() {
    holders[me] = 0; current[me] = 0; moved[me] = 0;
    for (j : 0 .. N - 1) { seenHeld[me * N + j] = (UP && j != me -> disk[j].held : 0) }
    skip
}

inline startAgent(edition) {
    missed[own[me].held] = missed[own[me].held] || own[me].held > edition;
    own[me].running = edition; own[me].held = edition; own[me].next = 0; wish[me] = false;
    writing[me] = false; forget();
    if
    :: edition != 0 ->
        j = successor[after[edition]];
        assert(j == 0 || j == edition || missed[j]);
        successor[after[edition]] = edition
    :: else
    fi;
    assert(ALL(IS_NEIGHBOR))
}

inline abandonWrite() {
    if :: writing[me] && lateHost == N -> COPY(late, own[me]); lateHost = me :: else fi;
    writing[me] = false
}

/* The edition with which a new agent starts (PoolEditions): the newest that a running member's section holds, or any
 * section if no other host runs. It must be run by one of them, or be held by all. */
#define ALONE (up == BIT(me))
#define COUNTS(p) (PEER(p) && IN(up, p) && !IN(outdated, p))
#define HELD_BY(p) (COUNTS(p) || ALONE -> disk[p].held : 0)
#define NEWEST MAX(MAX(HELD_BY(0), HELD_BY(1)), HELD_BY(N - 1))
#define RUNS_NEWEST(p) (COUNTS(p) && disk[p].running == NEWEST)
#define HOLDS_NEWEST(p) (!PEER(p) || !IN(up, p) || (COUNTS(p) -> disk[p].held : own[p].held) == NEWEST)
#define IS_CERTAIN (ANY(RUNS_NEWEST) || ALL(HOLDS_NEWEST) || OFF(START_NEEDS_ALL_HOLDERS))

proctype agent(byte me) {
end:do
    :: d_step { CYCLES && !writing[me] ->
                readSections(); follow();
                if :: ALL(AGREES_ON_LIVESET) -> choose(); decide() :: else fi;
                countHolders(); assert(ALL(HOLDS_NO_RIVAL));
                writing[me] = true }
    :: d_step { UP && writing[me] -> COPY(disk[me], own[me]); writing[me] = false;
                isOvertaken = isOvertaken || lateHost == me; PUT(outdated, me, false);
                for (i : 0 .. N - 1) { PUT(moved[i], me, IS_NEWS(i, me)) }
                skip }
    :: d_step { UP && MAY_SWITCH && !writing[me] -> i = own[me].held; startAgent(i) }
    :: d_step { UP && !writing[me] && REMOVABLE != 0 -> own[me].liveset = own[me].liveset & ~REMOVABLE }

    :: d_step { UP && me < PROPOSERS && changes < CHANGES && !wish[me] && own[me].held == own[me].running ->
                changes++; wish[me] = true }

    /* A request times out, the agent is replaced without a reboot, or the machine dies. */
    :: d_step { FAULT(UP && wish[me] && !writing[me]); wish[me] = false; own[me].next = (IS_PROPOSER -> 0 : own[me].next) }
    :: d_step { FAULT(UP && restarts < RESTARTS && (!ALONE || NEWEST <= own[me].running));
                restarts++; abandonWrite(); i = own[me].running; startAgent(i) }
    :: d_step { FAULT(UP && restarts < RESTARTS && NEWEST != 0 && after[NEWEST] == own[me].running && IS_CERTAIN);
                restarts++; abandonWrite(); i = NEWEST; startAgent(i) }
    :: d_step { FAULT(UP && up != BIT(me)); abandonWrite(); PUT(up, me, false);
                wish[me] = false; own[me].next = 0; forget() }
    od
}

proctype storage() {
end:do
    :: d_step { lateHost < N -> COPY(disk[lateHost], late);
                for (i : 0 .. N - 1) { PUT(moved[i], lateHost, IS_NEWS(i, lateHost)) }
                PUT(outdated, lateHost, isOvertaken && !OFF(START_SKIPS_OLDER_SECTION)); isOvertaken = false;
                late.running = 0; late.held = 0; late.next = 0; late.liveset = 0; lateHost = N }
    od
}

init {
    atomic {
        for (i : 0 .. N - 1) {
            own[i].liveset = EVERYONE; disk[i].liveset = EVERYONE; current[i] = EVERYONE & ~BIT(i); run agent(i)
        }
#ifdef FORGOTTEN
        /* Two faults have happened already. The first and the last host held a decision when their agents were replaced
         * by ones that run the old edition, and the last host's write of that decision is still on its way. */
        editions = 1; missed[1] = true; disk[N - 1].next = 1; lateHost = N - 1; late.held = 1; late.liveset = EVERYONE;
#endif
        run storage()
    }
}

#ifdef LIVE
#define IS_SETTLED(p) (!IN(up, p) || !wish[p] && own[p].held == own[p].running && successor[own[p].running] == 0)
ltl changeEnds { <> [] ALL(IS_SETTLED) }
#endif
