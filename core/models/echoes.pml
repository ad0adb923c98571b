/* The lease by echoes (PROTOCOL.md §3): a host that runs without its writes is never taken for dead.
 *
 * The silence model shows that a write which was read back is a sign of life for every reader. This model takes that for
 * granted, and lets the watched host, number 0, live on echoes at any time. Its two peers crash, restart, leave, boot,
 * join and form livesets of their own. Whatever a peer concludes from silence has one proof: a removal, a new liveset,
 * and the answer "fenced" to an observer or a scheduler.
 *
 *   -DOLDER=1  host 2 runs a release that does not wait out a storage outage before it forms a liveset
 *   -DSLOWER=1 the watched host has resumed with longer timings, and its section does not state its late watchdog
 */
#define N 3
#include "common.pml"

mtype = { ECHO_OF_EVERY_MEMBER, STARTING_ECHO_IS_BOUNDED, OUTAGE_BOUND, JOINER_MUST_ECHO, OLDER_HOST_MUST_ECHO,
          ONLY_PACKETS_OF_A_MEMBER, SILENCE_FROM_THE_START, SILENCE_FROM_THE_JOIN, UNSTATED_LATENESS };

#ifndef OLDER
#define OLDER 0
#endif
#ifndef SLOWER
#define SLOWER 0
#endif
#define W 2                          /* the watchdog timeout; the margin is in the silence model */
#define OUTAGE 3
#define OLD (OUTAGE + 1)             /* ages stop here, because no rule can tell older ones apart */
#define AGE(age) age = MIN(age + 1, OLD)
#define EXPIRE(age) age = (age + 1 < W + SLOWER -> age + 1 : OLD) /* an older packet renews nothing */
#define PEERS (EVERYONE & ~BIT(0))

/* ---- Rules of the watched host (Lease, HeardByPeers) ---- */

byte liveset = PEERS;                /* the other members */
byte accepted;                       /* hosts that may have joined without its knowledge */
byte listed;                         /* hosts that its section lists as excluded */
byte writeAge;                       /* since the start of the last write that was read back */
byte echoAge[N] = OLD;               /* for each peer, since the newest packet that it has echoed was sent */
byte memberEchoAge[N] = OLD;         /* the same for the echoes that it sent as a member */
bool unstated = SLOWER;

#define IS_OUTSIDE(h) !IN(liveset, h)
#define IS_SURELY_OUTSIDE(h) (IS_OUTSIDE(h) && (!IN(accepted, h) || OFF(JOINER_MUST_ECHO)))
#define IS_KEPT_OUT(h) (IS_SURELY_OUTSIDE(h) && IN(listed, h))
#define WAITS(h) (IS_SURELY_OUTSIDE(h) && (h != 2 || !OLDER || IN(listed, h) || OFF(OLDER_HOST_MUST_ECHO)))
#define IGNORED(h) (h == 2 && OFF(ECHO_OF_EVERY_MEMBER))

#define FOR_GOOD(h) (IS_KEPT_OUT(h) || IGNORED(h) -> 0 : (IS_OUTSIDE(h) -> OLD : memberEchoAge[h]))
#define FOR_NOW(h) (WAITS(h) -> 0 : echoAge[h])
#define BOUND (OFF(OUTAGE_BOUND) -> 0 : writeAge - (OUTAGE - W))
#define BY_ECHOES MIN(MAX(FOR_GOOD(1), FOR_GOOD(2)), MAX(MAX(FOR_NOW(1), FOR_NOW(2)), BOUND))
#define EVIDENCE_AGE (MIN(writeAge, BY_ECHOES) + (unstated && !OFF(UNSTATED_LATENESS)))

/* ---- Rules of a peer (SilenceRule, MissingHosts) ---- */

mtype:role = { MEMBER, DOWN, STARTING };
mtype:role role[N] = MEMBER;
byte silence[N];                     /* since the watched host's last sign of life */
byte endedAge[N];                    /* since the host stopped being a member */
byte left;                           /* hosts that have left cleanly, and have not joined since */

#define WAIT (W + (SLOWER && !unstated))
#define MAY_REMOVE(h) (role[h] == MEMBER && silence[h] >= WAIT)
#define HAS_ENDED(x) ((role[x] == STARTING || IN(left, x)) && !IN(listed, x) && endedAge[x] >= WAIT)
#define MAY_FORM(h) (role[h] == STARTING && (h == 2 && OLDER \
        -> !IN(listed, h) && silence[h] >= WAIT \
        : silence[h] >= MAX(OUTAGE + (SLOWER && !unstated), WAIT) && (HAS_ENDED(1) || HAS_ENDED(2))))

/* ---- The world ---- */

bool alive = true;
byte watchdog = W;                   /* ticks until the reset */
byte packetAge = OLD;
bool sentAsMember;
byte heard, heardAsMember;           /* who has echoed the last packet; an echo may arrive at any later time */

active proctype watched() {
end:do
    :: d_step { alive && W + SLOWER - EVIDENCE_AGE > watchdog -> watchdog = W + SLOWER - EVIDENCE_AGE }
    :: d_step { alive && (writeAge > 0 || unstated) ->
                writeAge = 0; unstated = false; silence[1] = 0; silence[2] = 0; listed = left & ~liveset }
    :: d_step { alive && writeAge == 0 && !OLDER -> listed = PEERS & ~liveset } /* fenced or confirmed off */
    :: d_step { alive -> packetAge = 0; sentAsMember = true; heard = 0; heardAsMember = 0 }

    /* A packet from before the host joined is no sign of life. */
    :: d_step { alive && !sentAsMember && packetAge == OLD && heard == 0 -> packetAge = 0 }
    od
}

active [N - 1] proctype peer() {
    byte me = _pid;
end:do
    :: d_step { role[me] != DOWN && packetAge < OLD && !IN(heard, me) ->
                PUT(heard, me, true); PUT(heardAsMember, me, role[me] == MEMBER);
                silence[me] = (sentAsMember -> 0 : silence[me]) }
    :: d_step { alive && IN(heard, me) && (sentAsMember || OFF(ONLY_PACKETS_OF_A_MEMBER)) && echoAge[me] > packetAge ->
                echoAge[me] = packetAge;
                memberEchoAge[me] = (IN(heardAsMember, me) || OFF(STARTING_ECHO_IS_BOUNDED) -> packetAge : memberEchoAge[me]) }

    /* A crash, a new agent of the same incarnation, and a clean leave. */
    :: d_step { FAULT(role[me] != DOWN); role[me] = DOWN }
    :: d_step { FAULT(role[me] == MEMBER); silence[me] = (OFF(SILENCE_FROM_THE_START) -> OLD : 0) }
    :: d_step { FAULT(role[me] == MEMBER); role[me] = DOWN; PUT(left, me, true) }
    :: d_step { role[me] == DOWN -> role[me] = STARTING; silence[me] = 0 }

    /* What the watched host does about this peer. Its own proof of a removal is assumed. */
    :: d_step { alive && role[me] != MEMBER && IN(liveset, me) -> PUT(liveset, me, false); PUT(accepted, me, false) }
    :: d_step { alive && role[me] == STARTING && !IN(liveset | accepted, me) -> PUT(accepted, me, true) }
    :: d_step { alive && IN(accepted, me) && !IN(liveset, me) -> PUT(liveset, me, true) }
    :: d_step { role[me] == STARTING && IN(accepted, me) ->
                role[me] = MEMBER; endedAge[me] = 0; PUT(left, me, false);
                silence[me] = (OFF(SILENCE_FROM_THE_JOIN) -> silence[me] : 0) }

    :: d_step { MAY_REMOVE(me) || MAY_FORM(me) -> assert(!alive) }; break
    od
}

active proctype clock() {
end:do
    :: d_step { alive ->
        watchdog--;
        alive = watchdog > 0;
        AGE(writeAge);
        EXPIRE(packetAge);
        for (i : 1 .. N - 1) {
            EXPIRE(echoAge[i]);
            EXPIRE(memberEchoAge[i]);
            silence[i] = (role[i] == DOWN -> 0 : MIN(silence[i] + 1, OLD));
            endedAge[i] = (role[i] == MEMBER -> 0 : MIN(endedAge[i] + 1, W + 1))
        }
        skip
    }
    od
}
