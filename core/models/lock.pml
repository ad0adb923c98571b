/* The master lock (PROTOCOL.md §5): at most one host is master, and a master is elected.
 *
 * The silence rule is assumed, so a host is removed only when it is down. All members admit a joining host at once.
 */
#include "common.pml"

mtype = { GRANT_OF_EVERY_MEMBER, LOWER_INDEX_WINS, NO_REQUEST_WHILE_GRANTING, OLD_GRANTS_WITHDRAWN, LATE_GRANTS_AWAITED,
          GRANTS_ARE_WITHDRAWN, READ_BEFORE_REVOKING, REMOVAL_IS_WRITTEN };

#define WRITES_TO_KNOW 3

/* ---- Rules of host h (MasterLock, LateGrants) ---- */

typedef Lock {
    byte peers;                      /* the other members of its liveset */
    bool request;
    byte grants;                     /* the hosts to which it grants the lock */
    byte asking, granting;           /* as last read: the hosts that request the lock, and those that grant it to h */
    byte awaited;                    /* the members that may still grant a request that h has withdrawn */
    bool withdrawalRead;             /* h has read that withdrawal back... */
    byte writesSince[N]              /* ...and has seen each awaited member write this often since */
};
Lock lock[N];

#define REQUESTS(h, p) IN(lock[h].peers & lock[h].asking, p)
#define HIGHER(h) (~(BIT((h) + 1) - 1))

#define MAY_GRANT(h, p) (REQUESTS(h, p) && !IN(lock[h].grants, p) && (!lock[h].request || p < h || OFF(LOWER_INDEX_WINS)))
#define MAY_REVOKE(h, p) (!REQUESTS(h, p) && IN(lock[h].grants, p) && !OFF(GRANTS_ARE_WITHDRAWN))
/* A host answers the requests that it has read before it makes its own. */
#define MAY_REQUEST(h) (!lock[h].request \
    && ((lock[h].peers & lock[h].granting) == 0 || OFF(OLD_GRANTS_WITHDRAWN)) \
    && (((lock[h].grants | lock[h].peers & lock[h].asking) & HIGHER(h)) == 0 || OFF(NO_REQUEST_WHILE_GRANTING)) \
    && (lock[h].awaited == 0 || OFF(LATE_GRANTS_AWAITED)))
#define IS_MASTER(h) (lock[h].request && ((lock[h].peers & ~lock[h].granting) == 0 \
    || OFF(GRANT_OF_EVERY_MEMBER) && (lock[h].peers & lock[h].granting) != 0))

#define AWAIT(h, hosts) \
    lock[h].awaited = hosts; \
    lock[h].withdrawalRead = lock[h].withdrawalRead && lock[h].awaited != 0; \
    for (j : 0 .. N - 1) { \
        lock[h].writesSince[j] = (lock[h].withdrawalRead && IN(lock[h].awaited, j) -> lock[h].writesSince[j] : 0) \
    }; \
    skip

/* A new incarnation grants the lock to every host. An agent that resumes one keeps the previous agent's grants. It takes
 * none of them back before it has read that host's section. */
inline startAgent(h, given) {
    lock[h].request = false; lock[h].grants = (given) & ~BIT(h); lock[h].asking = (OFF(READ_BEFORE_REVOKING) -> 0 : lock[h].grants);
    lock[h].granting = 0;
    AWAIT(h, 0)
}

inline setPeers(h, hosts) {
    lock[h].peers = (hosts) & ~BIT(h);
    AWAIT(h, lock[h].awaited & lock[h].peers)
}

inline withdraw(h) {
    lock[h].request = false;
    lock[h].withdrawalRead = false;
    AWAIT(h, lock[h].peers & ~lock[h].granting)
}

inline readPeer(h, p, itsRequest, itsGrants, isNew) {
    PUT(lock[h].asking, p, itsRequest);
    PUT(lock[h].granting, p, IN(itsGrants, h));
    lock[h].writesSince[p] = lock[h].writesSince[p] + (lock[h].withdrawalRead && isNew);
    AWAIT(h, (IN(itsGrants, h) || lock[h].writesSince[p] >= WRITES_TO_KNOW -> lock[h].awaited & ~BIT(p) : lock[h].awaited))
}

/* Follows readPeer for all peers, because their sections in the same read do not count. */
inline readOwn(h, ownRequest) {
    lock[h].withdrawalRead = lock[h].awaited != 0 && (lock[h].withdrawalRead || !(ownRequest))
}

#ifndef TRACE
/* ---- The world ---- */

typedef Section { bool request; byte grants };
Section filled[N], disk[N];
mtype:step = { FILL, LAND, READ };   /* the steps of a cycle */
mtype:step next[N] = FILL;
byte up = EVERYONE;
byte outdated;                       /* the hosts whose write in progress still counts a host that they have removed */
byte unread[N];                      /* the sections that have changed, for a host that counts writes */

#define MASTERS (IS_MASTER(0) + IS_MASTER(1) + (N > 2 && IS_MASTER(N - 1)))
#define UP IN(up, me)
#define GRANTS(p) MAY_GRANT(me, p)
#define REVOKES(p) MAY_REVOKE(me, p)
#define REMOVES(p) IN(lock[me].peers & ~up, p)  /* at any point of a cycle, because a packet can bring a goodbye */
#define HAS_REMOVED_ALL(h) ((lock[h].peers & ~up) == 0)

/* A host may delay a decision for any time. Fairness means that it decides before it continues its cycle. */
#if defined(LIVE) || defined(PROMPT)
#define CYCLES (UP && !ANY(GRANTS) && !ANY(REVOKES) && !ANY(REMOVES) && !MAY_REQUEST(me))
#else
#define CYCLES UP
#endif

inline readAll(reader) {
    for (i : 0 .. N - 1) {
        if
        :: IN(lock[reader].peers, i) -> readPeer(reader, i, disk[i].request, disk[i].grants, IN(unread[reader], i))
        :: else
        fi
    }
    readOwn(reader, disk[reader].request);
    unread[reader] = 0
}

inline endCycle(x) { filled[x].request = false; filled[x].grants = 0; next[x] = FILL; PUT(outdated, x, false) }

#define DECISIONS_ABOUT(p) \
    :: d_step { UP && GRANTS(p) -> PUT(lock[me].grants, p, true) } \
    :: d_step { UP && REVOKES(p) -> PUT(lock[me].grants, p, false) } \
    :: d_step { UP && REMOVES(p) -> setPeers(me, lock[me].peers & ~BIT(p)); PUT(lock[me].grants, p, false); \
                PUT(outdated, me, next[me] == LAND && !OFF(REMOVAL_IS_WRITTEN)); \
                assert(MASTERS <= 1) }

proctype agent(byte me) {
end:do
    DECISIONS_ABOUT(0)
    DECISIONS_ABOUT(1)
#if N > 2
    DECISIONS_ABOUT(2)
#endif
    :: d_step { UP && MAY_REQUEST(me) -> lock[me].request = true; assert(MASTERS <= 1) }

    :: d_step { CYCLES && next[me] == FILL ->
                filled[me].request = lock[me].request; filled[me].grants = lock[me].grants; next[me] = LAND }
    :: d_step { CYCLES && next[me] == LAND ->
                disk[me].request = filled[me].request; disk[me].grants = filled[me].grants;
                for (i : 0 .. N - 1) { PUT(unread[i], me, lock[i].withdrawalRead && IN(lock[i].awaited, me)) }
                endCycle(me); next[me] = READ }
    :: d_step { CYCLES && next[me] == READ -> readAll(me); next[me] = FILL; assert(MASTERS <= 1) }

    /* The host yields or loses the election, its agent is replaced, or it leaves or is reset. */
    :: d_step { FAULT(lock[me].request); withdraw(me) }
    :: d_step { FAULT(UP && next[me] != LAND); startAgent(me, disk[me].grants); withdraw(me); next[me] = READ }
    :: d_step { FAULT(UP && up != BIT(me)); PUT(up, me, false); startAgent(me, 0); setPeers(me, 0); endCycle(me) }

    /* It joins when no section counts its previous incarnation, and all members have read its new section. */
    :: d_step { !UP && ALL(HAS_REMOVED_ALL) && outdated == 0 ->
                PUT(up, me, true); startAgent(me, EVERYONE); setPeers(me, up);
                disk[me].request = false; disk[me].grants = lock[me].grants;
                readAll(me);
                for (i : 0 .. N - 1) {
                    if
                    :: IN(lock[me].peers, i) -> setPeers(i, up); readPeer(i, me, false, EVERYONE, false)
                    :: else
                    fi
                }
                assert(MASTERS <= 1) }
    od
}

init {
    byte first;
    atomic {
        for (first : 0 .. N - 1) {
            d_step { startAgent(first, EVERYONE); setPeers(first, EVERYONE); disk[first].grants = lock[first].grants;
                     lock[first].granting = lock[first].peers }
            run agent(first)
        }
    }
}

#ifdef LIVE
ltl oneMasterStays { <> [] (MASTERS == 1) }
#endif
#endif
