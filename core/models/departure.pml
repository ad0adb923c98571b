/* Hosts that are out (PROTOCOL.md §6): a member removes a host on its goodbye, and outlives a storage outage without
 * it. That host is never in a liveset that does not include the member.
 *
 * The world has one member, and one host that leaves, dies and returns. The silence rule is assumed.
 */
#include "common.pml"

mtype = { GOODBYE_IS_FINAL, GOODBYE_OF_THE_MEMBER, INCARNATION_HAS_ECHOED, OUTAGE_IS_LIMITED, LIST_IS_READ_BACK,
          DAMAGED_LIST_KEEPS_OUT };

/* ---- Rules of the member (Goodbyes) ---- */

typedef Peer {
    NUMBER counted;                  /* the newest incarnation that this agent has seen as a member */
    NUMBER echoing;                  /* the newest that has echoed a heartbeat which this agent sent as a member */
    NUMBER goodbye                   /* the newest that has said goodbye */
};
Peer peer[N];

#define HAS_LEFT(p) (peer[p].goodbye > 0 && (OFF(GOODBYE_OF_THE_MEMBER) \
    || peer[p].goodbye == peer[p].counted && (peer[p].goodbye == peer[p].echoing || OFF(INCARNATION_HAS_ECHOED))))

inline seeMember(p, number) { peer[p].counted = MAX(peer[p].counted, number) }
inline seeEcho(p, number) { peer[p].echoing = MAX(peer[p].echoing, number) }
inline seeGoodbye(p, number) { seeMember(p, number); peer[p].goodbye = MAX(peer[p].goodbye, number) }

#ifndef TRACE
/* ---- The world ---- */

#define W 1                          /* the watchdog timeout, in ticks */
#define OUTAGE 3
#define OLD (OUTAGE + 1)
#define INCARNATIONS 3

mtype:stage = { MEMBER, DISARMING, OUT, STARTING, ALONE };
mtype:stage stage = MEMBER;
byte incarnation = 1;
byte goodbyes, echoes;               /* the incarnations whose packets or writes may arrive, at any time and repeatedly */
byte waited;                         /* how long the starting host has seen no write of the member */

bool alive = true, counts = true;
bool lists, listOnDisk, listReadBack, damaged;
byte watchdog = W, sinceWrite;

#define KEPT_OUT (lists && (listReadBack || OFF(LIST_IS_READ_BACK)))
#define IS_BLOCKED (damaged -> !OFF(DAMAGED_LIST_KEEPS_OUT) : listOnDisk)
#define ACTS (stage == MEMBER || stage == DISARMING)
#define NEWS_OF(number) \
    :: d_step { IN(goodbyes, number) -> seeGoodbye(0, number) } \
    :: d_step { IN(echoes, number) -> seeMember(0, number); seeEcho(0, number) }

active proctype world() {
end:do
    /* The host. It may call its departure off until the watchdog is disarmed. */
    :: d_step { ACTS -> PUT(echoes, incarnation, true) }
    :: d_step { stage == MEMBER -> stage = DISARMING; PUT(goodbyes, incarnation, OFF(GOODBYE_IS_FINAL)) }
    :: d_step { stage == DISARMING -> stage = MEMBER }
    :: d_step { stage == DISARMING -> stage = OUT; PUT(goodbyes, incarnation, true) }
    :: d_step { stage != OUT -> stage = OUT; waited = 0 }
    :: d_step { stage == OUT && incarnation < INCARNATIONS -> stage = STARTING; incarnation++ }
    :: d_step { stage == STARTING && waited > OUTAGE && !IS_BLOCKED -> stage = ALONE; assert(!alive) }

    /* The member. It lists a host that has left or is confirmed off; the reason does not matter for safety. */
    NEWS_OF(1)
    NEWS_OF(2)
    NEWS_OF(3)
    :: d_step { alive && counts && (HAS_LEFT(0) || !ACTS) -> counts = false; assert(!ACTS) }
    :: d_step { alive && !counts -> lists = true }
    :: d_step { alive && !counts && stage == STARTING ->
                stage = MEMBER; waited = 0; counts = true; lists = false; seeMember(0, incarnation) }
    :: d_step { alive -> listOnDisk = lists; listReadBack = lists; damaged = false; sinceWrite = 0; waited = 0; watchdog = W }
    :: d_step { alive && (counts -> ACTS : KEPT_OUT || sinceWrite + W <= OUTAGE || OFF(OUTAGE_IS_LIMITED)) ->
                watchdog = W }       /* survival rule 2 */

    /* A write is torn, or a new agent resumes the member's incarnation. */
    :: d_step { FAULT(alive); damaged = true; waited = 0 }
    :: d_step { FAULT(alive); peer[0].counted = 0; peer[0].echoing = 0; peer[0].goodbye = 0; echoes = 0 }

    :: d_step { alive = watchdog > 0; watchdog = watchdog - alive; sinceWrite = MIN(sinceWrite + 1, OLD);
                waited = MIN(waited + (stage == STARTING), OLD) }
    od
}
#endif
