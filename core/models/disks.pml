/* Reopening and moving the statefile (PROTOCOL.md §1, EDITIONS.md): no member writes to a copy of a disk that any member
 * reads.
 *
 * Each name leads to an original or to its copy. The storage copies any section at any time, or never, so the copy stands
 * for a snapshot, a replica that has stopped and one that still follows.
 *
 *   -DSTILL=1   nothing is copied and no write is late, which allows more faults
 *   -DSTILL=2   also, a host writes in the step in which it has read
 *   -DFOLLOW=1  with STILL, every write to an original reaches its copy at once
 *   -DDEATH=1   the last host may die, and be confirmed off
 *   -DMOVE=1    the hosts write to a second disk, vote, and switch to reading it; the first host proposes that
 *   -DMOVE=2    also, they have yet to open the second disk
 *   -DJOIN=1    with MOVE=1, the last host is outside the liveset, and asks to join
 *   -DREOPEN=1  with MOVE, a host may open the same disks again at a switch, as releases before 0.7.0 do
 *
 * During a move, a section is copied only while some host has that copy open.
 */
#include "common.pml"

#ifndef STILL
#define STILL 0
#endif
#ifndef FOLLOW
#define FOLLOW 0
#endif
#ifndef DEATH
#define DEATH 0
#endif
#ifndef MOVE
#define MOVE 0
#endif
#ifndef JOIN
#define JOIN 0
#endif
#ifndef REOPEN
#define REOPEN 0
#endif

/* The last two are assumptions about the storage (FAULTS.md). */
mtype = { ECHO_OF_EVERY_MEMBER, MARK_IS_ECHOED, MARK_IS_NEW, OLD_HANDLE_IS_CLOSED, DOUBT_IS_INHERITED, ECHOES_OF_ONE_SUM,
          CONFIRMATION_RENEWS_MARK, MORE_THAN_SILENCE,
          MEMBER_CHECKS_NEW_DISK, PROPOSER_CHECKS_NEW_DISK, NEW_MARK_IS_A_NEW_SECTION, BOTH_DISKS_SHOW_MARK,
          COMPARED_FROM_THE_PROPOSAL, COMPARED_UNTIL_LAST_SWITCH, MARK_TELLS_OF_BOTH_DISKS, NO_JOIN_AFTER_DECISION,
          PROPOSER_ACCEPTS_FIRST, NEXT_AGENT_GETS_HANDLES,
          REPLACED_ORIGINAL_IS_CUT_OFF, JOINER_IN_VOTE_HAS_SAME_DISK };

/* The names of the disks, and the steps of a move. A proposal is the proposer's promise. */
#define OLD 0
#define NEW 1
#define NAMES (1 + (MOVE + 1) / 2)
#define ONE_DISK 0
#define BOTH_DISKS 1
#define PROMISED 2
#define DECIDED 3
#define SWITCHED 4

#define JOINER (N - 1)
#define SECTIONS (2 * NAMES * N)
#define AT(name, copy, h) ((2 * (name) + (copy)) * N + (h))
#define HANDLE(h, name) handle[(h) * NAMES + (name)]
#define READS(h) (step[h] == SWITCHED)
#define READ(h) AT(READS(me), HANDLE(me, READS(me)), h)
#define MIRRORED(h) AT(!READS(me), HANDLE(me, !READS(me)), h)

byte mark[SECTIONS], echo[SECTIONS];
bool says[SECTIONS];                 /* whether the writer's mark had been echoed */
byte vote[SECTIONS] = MOVE % 2;      /* the writer's step */
bool handle[NAMES * N], before[N];   /* whether a handle leads to the copy, and whether the previous one did */
bool uses[N] = true;
bool presumes[N];                    /* whether an agent that has opened its disks again uses them without an echo */
byte ownMark[N], ownEcho[N];
byte agreed[N];                      /* the hosts that have echoed this host's mark */
byte step[N] = MOVE % 2; 
byte ownVote[N] = MOVE % 2;          /* a trial repeats the last section */
byte lateAt = SECTIONS, lateMark, lateEcho, lateVote;
bool lateSays;
bool dead[N];
byte confirmed[N];                   /* the hosts that an operator has confirmed off on this host */
byte members = EVERYONE - JOIN * BIT(JOINER);
bool asks;                           /* whether the joining host has started */
byte accepted;                       /* the members that have accepted it */
bool isReplaced[NAMES];              /* whether all members have had the copy open */
hidden byte sum, isMarked;

/* ---- Agreeing on a handle (DiskAgreement) ---- */

#define PEERS (members | (IN(accepted, me) -> BIT(JOINER) : 0))
#define HAS_AGREED(h) (uses[h] && !presumes[h])
#define ECHOES(h) (isMarked && (echo[READ(h)] == sum || OFF(MARK_IS_ECHOED)))
#define VOUCHES(h) (h != me && ECHOES(h) && says[READ(h)])
#define IS_AGREED (OFF(ECHO_OF_EVERY_MEMBER) -> (agreed[me] & ~BIT(me)) != 0 : (PEERS & ~(agreed[me] | confirmed[me] | BIT(me))) == 0)

/* ---- The marks that count during a move (DiskMarks) ---- */

#define ASKS(h) (IN(PEERS, h) && !says[READ(h)] && mark[READ(h)] != 0)
#define IS_TURNING(h) (IN(PEERS, h) && !READS(me) && vote[READ(h)] >= (OFF(COMPARED_FROM_THE_PROPOSAL) -> DECIDED : PROMISED))
#define IS_BEHIND(h) (IN(PEERS, h) && vote[READ(h)] < (READS(me) -> SWITCHED : BOTH_DISKS))
#define HAS_ONE_DISK(h) (IS_BEHIND(h) && (vote[READ(h)] == ONE_DISK && !OFF(MARK_TELLS_OF_BOTH_DISKS) || OFF(COMPARED_UNTIL_LAST_SWITCH)))
#define MAY_READ_MIRROR(h) (IS_TURNING(h) || IS_BEHIND(h) && !HAS_ONE_DISK(h))
#define COMPARES (step[me] != ONE_DISK && ANY(MAY_READ_MIRROR) && !OFF(BOTH_DISKS_SHOW_MARK))
#define COUNTS(h) !(COMPARES && ASKS(h) && !HAS_ONE_DISK(h) && mark[MIRRORED(h)] != mark[READ(h)])

/* ---- The vote and the join (EditionVote, HostDisks, JoinHandler) ---- */

#define IS_SETTLED (IN(members, me) && uses[me] && !IN(accepted, me))
#define HAS_BOTH(h) (!IN(members, h) || vote[READ(h)] >= BOTH_DISKS)
#define HAS_PROMISED(h) (!IN(members, h) || vote[READ(h)] == PROMISED)
#define HOLDS(h) (!IN(members, h) || vote[READ(h)] >= DECIDED)
#define HAS_DECIDED(h) (IN(members, h) && HOLDS(h))
#define HAS_SAME_MARK(h) (mark[MIRRORED(h)] == mark[READ(h)] || OFF(NEW_MARK_IS_A_NEW_SECTION))
#define IS_ON_MIRROR(h) (!IN(members, h) || vote[MIRRORED(h)] >= vote[READ(h)] && HAS_SAME_MARK(h))
#define CHECKS (ALL(IS_ON_MIRROR) || (me == 0 -> OFF(PROPOSER_CHECKS_NEW_DISK) : OFF(MEMBER_CHECKS_NEW_DISK)))

#define MAY_PROMISE (step[me] == BOTH_DISKS && IS_SETTLED && (me == 0 -> ALL(HAS_BOTH) : vote[READ(0)] == PROMISED) && CHECKS)
#define MAY_DECIDE (step[me] == PROMISED && IS_SETTLED && me == 0 && ALL(HAS_PROMISED) && CHECKS)
#define MAY_FOLLOW (step[me] < DECIDED && IN(members, me) && uses[me] && MOVE && ANY(HAS_DECIDED))
#define MAY_OPEN_NEW (step[me] == ONE_DISK && uses[me] && MOVE)
#ifdef LIVE
#define MAY_SWITCH (step[me] == DECIDED && IS_SETTLED && ALL(HOLDS))
#else
#define MAY_SWITCH (step[me] == DECIDED && uses[me] && HOLDS(me)) /* After Tboot, a host waits for nothing else. */
#endif

#define SEES_JOINER (READS(JOINER) == READS(me) && HANDLE(JOINER, READS(me)) == HANDLE(me, READS(me)))
#define IS_WELCOME (step[me] != DECIDED || OFF(NO_JOIN_AFTER_DECISION))
#define DEFERS (step[me] == PROMISED && me != 0 && accepted == 0 && !OFF(PROPOSER_ACCEPTS_FIRST))
#define MAY_ACCEPT (asks && IS_SETTLED && SEES_JOINER && IS_WELCOME && !DEFERS)
#define MAY_ENTER (asks && me == JOINER && accepted == members)

#define HAS_COPY(h, name) (!IN(members, h) || HANDLE(h, name))

inline noteReplaced() {
    for (j : 1 .. NAMES * (MOVE > 0)) {
        isReplaced[j - 1] = isReplaced[j - 1] || HAS_COPY(0, j - 1) && HAS_COPY(1, j - 1) && HAS_COPY(N - 1, j - 1)
    };
    skip
}

inline newMark() {
    noteReplaced();
    agreed[me] = 0;
    ownMark[me] = (OFF(MARK_IS_NEW) -> 1 : ownMark[me] + 1)
}

inline reopen(name, copy) {
    before[me] = (OFF(OLD_HANDLE_IS_CLOSED) -> HANDLE(me, name) : 0);
    HANDLE(me, name) = copy;
    uses[me] = false; presumes[me] = false;
    newMark()
}

/* The next agent takes over the handles, and how far they are agreed. */
inline switchTo(next) {
    step[me] = next;
    if :: presumes[me] -> newMark() :: else -> noteReplaced() fi
}

/* It opens the names again instead, and uses the disks at once. */
inline reopenAndSwitchTo(next) {
    presumes[me] = true;
    switchTo(next)
}

inline read() {
    isMarked = mark[READ(me)] == ownMark[me] && COUNTS(me);
    sum = 0;
    for (i : 0 .. N - 1) { sum = 6 * sum + (COUNTS(i) -> mark[READ(i)] : 0) };
    agreed[me] = (ownEcho[me] == sum || OFF(ECHOES_OF_ONE_SUM) -> agreed[me] : 0);
    ownEcho[me] = sum;
    for (i : 0 .. N - 1) { PUT(agreed[me], i, i != me && (IN(agreed[me], i) || ECHOES(i))) };
    if
    :: HAS_AGREED(me) || IS_AGREED || ANY(VOUCHES) -> uses[me] = true; presumes[me] = false; agreed[me] = 0
    :: else
    fi
}

/* ---- The world ---- */

#define IS_FED(name) (!isReplaced[name] || OFF(REPLACED_ORIGINAL_IS_CUT_OFF))

inline put(at) {
    mark[at] = ownMark[me]; echo[at] = ownEcho[me]; says[at] = HAS_AGREED(me); vote[at] = ownVote[me]
}

inline write() {
    ownVote[me] = (uses[me] -> step[me] : ownVote[me]);
    for (j : OLD .. (step[me] != ONE_DISK)) {
        put(AT(j, HANDLE(me, j), me));
        if :: FOLLOW && IS_FED(j) -> put(AT(j, 1, me)) :: else fi
    };
    skip
}

inline writeLate(name) {
    lateAt = AT(name, HANDLE(me, name), me);
    lateMark = ownMark[me]; lateEcho = ownEcho[me]; lateSays = HAS_AGREED(me); lateVote = ownVote[me]
}

inline replicate(name) {
    mark[AT(name, 1, me)] = mark[AT(name, 0, me)]; echo[AT(name, 1, me)] = echo[AT(name, 0, me)];
    says[AT(name, 1, me)] = says[AT(name, 0, me)]; vote[AT(name, 1, me)] = vote[AT(name, 0, me)]
}

inline start(first, old, new) {
    asks = true; step[me] = first; HANDLE(me, OLD) = old; HANDLE(me, NEW) = new;
    ownMark[me] = 1; /* The model has no sequence numbers, by which the check tells its section from an older one. */
    write()
}

#define RUNS (IN(members, me) && !dead[me])
#define HAS_OLD_COPY(h) HANDLE(h, OLD)
#define HAS_NEW_COPY(h) HANDLE(h, NEW)
#define HAS_NEW (step[me] != ONE_DISK)
#define IS_USER(h) (IN(members, h) && uses[h])
#define SHARES(h) (!IS_USER(h) || HANDLE(h, READS(me)) == HANDLE(me, READS(me)))
#define MAY_START (JOIN && me == JOINER && !IN(members, me) && accepted == 0 && (!asks || READS(me) != READS(0)))
#define BRINGS_COPY_INTO_VOTE (step[0] == PROMISED && HANDLE(me, NEW) != HANDLE(1, NEW) && !OFF(JOINER_IN_VOTE_HAS_SAME_DISK))
#define FIRST_STEP (READS(0) -> SWITCHED : BOTH_DISKS)

/* A host may delay a decision for any time. Fairness means that it does not, and that no name leads to a copy. */
#ifdef LIVE
#define CYCLES (RUNS && !MAY_PROMISE && !MAY_DECIDE && !MAY_FOLLOW && !MAY_OPEN_NEW && !MAY_SWITCH && !MAY_ACCEPT)
#define COPIES false
#else
#define CYCLES RUNS
#define COPIES true
#endif

active [N] proctype host() {
    byte me = _pid;
end:do
    :: d_step { CYCLES -> read(); if :: STILL == 2 -> write() :: else fi }
    :: d_step { STILL < 2 && CYCLES -> write() }
    :: d_step { COPIES && IS_USER(me) -> assert(ALL(SHARES)) }

    /* A new agent whose predecessor had lost the statefile reopens it in the same way. */
    :: d_step { FAULT(RUNS); reopen(OLD, 0) }
    :: d_step { FAULT(RUNS && COPIES); reopen(OLD, 1) }
    :: d_step { OFF(DOUBT_IS_INHERITED) && !uses[me] -> uses[me] = true }
    :: d_step { OFF(OLD_HANDLE_IS_CLOSED) && !uses[me] -> HANDLE(me, OLD) = before[me]; uses[me] = true }

    :: d_step { DEATH && me == N - 1 -> dead[me] = true; uses[me] = false; agreed[me] = 0 }
    :: d_step { FAULT(me != N - 1 && !uses[me] && confirmed[me] == 0 && (dead[N - 1] || OFF(MORE_THAN_SILENCE)));
                confirmed[me] = BIT(N - 1);
                if :: OFF(CONFIRMATION_RENEWS_MARK) :: else -> reopen(OLD, HANDLE(me, OLD)) fi }

    :: d_step { FAULT(!STILL && lateAt == SECTIONS && RUNS); writeLate(OLD) }
    :: d_step { lateAt < SECTIONS -> mark[lateAt] = lateMark; echo[lateAt] = lateEcho; says[lateAt] = lateSays;
                vote[lateAt] = lateVote; lateAt = SECTIONS; lateMark = 0; lateEcho = 0; lateSays = false; lateVote = 0 }
    :: d_step { !STILL && IS_FED(OLD) && (!MOVE || ANY(HAS_OLD_COPY)) -> replicate(OLD) }

#if MOVE
    :: d_step { FAULT(RUNS && HAS_NEW); reopen(NEW, 0) }
    :: d_step { FAULT(RUNS && HAS_NEW && COPIES); reopen(NEW, 1) }
    :: d_step { FAULT(!STILL && lateAt == SECTIONS && RUNS && HAS_NEW); writeLate(NEW) }
    :: d_step { !STILL && IS_FED(NEW) && ANY(HAS_NEW_COPY) -> replicate(NEW) }

    :: d_step { MAY_OPEN_NEW -> switchTo(BOTH_DISKS) }
    :: d_step { FAULT(MAY_OPEN_NEW && COPIES); HANDLE(me, NEW) = 1; switchTo(BOTH_DISKS) }
    :: d_step { MAY_PROMISE -> step[me] = PROMISED }
    :: d_step { MAY_DECIDE || MAY_FOLLOW -> step[me] = DECIDED }
    :: d_step { MAY_SWITCH -> switchTo(SWITCHED) }
    :: d_step { FAULT(MAY_SWITCH && OFF(NEXT_AGENT_GETS_HANDLES)); HANDLE(me, OLD) = 1; reopenAndSwitchTo(SWITCHED) }
    :: d_step { REOPEN && MAY_OPEN_NEW -> reopenAndSwitchTo(BOTH_DISKS) }
    :: d_step { FAULT(REOPEN && MAY_OPEN_NEW && COPIES); HANDLE(me, NEW) = 1; reopenAndSwitchTo(BOTH_DISKS) }
    :: d_step { REOPEN && MAY_SWITCH -> reopenAndSwitchTo(SWITCHED) }

    /* A joining host shows that it shares the disk that it reads. Nobody checks its mirror. */
    :: d_step { MAY_START -> start(FIRST_STEP, HANDLE(0, OLD), HANDLE(0, NEW)) }
    :: d_step { FAULT(MAY_START && COPIES); start(FIRST_STEP, 1, 0) }
    :: d_step { FAULT(MAY_START && COPIES); start(FIRST_STEP, 0, 1) }
    :: d_step { MAY_ACCEPT -> accepted = accepted | BIT(me) }
    :: d_step { MAY_ENTER && !BRINGS_COPY_INTO_VOTE -> members = EVERYONE; asks = false; accepted = 0 }
#endif
    od
}

#ifdef LIVE
#define HAS_MOVED(h) (!IN(members, h) || READS(h) && uses[h])
ltl moveEnds { <> [] ALL(HAS_MOVED) }
#endif
