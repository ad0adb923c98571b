/* Holds a real agent to the rules of the models. ConformanceTest writes the agent's inputs and decisions as lines of
 * an action and numbers. An input updates what the model's host knows. A decision must be one that the model's rule
 * allows at that point, or the trace is rejected. The rules are those of the included files; none is repeated here.
 */
#define TRACE
#define N 8
#define OLD 1000000000               /* times are in microseconds */
#define SLOWEST_READ OLD
#define RESUMES 1
#define SMALL short
#define PERMITS 1024

#include "silence.pml"
#include "departure.pml"
#include "lock.pml"
#include "claims.pml"
#include "rebuild.pml"
#include "moves.pml"

#define OTHERS_CLEAR(h) (CLEAR_FOR(h, 0) && CLEAR_FOR(h, 1) && CLEAR_FOR(h, 2) && CLEAR_FOR(h, 3) \
    && CLEAR_FOR(h, 4) && CLEAR_FOR(h, 5) && CLEAR_FOR(h, 6) && CLEAR_FOR(h, 7))

c_decl {
    char text[200], action[32];
    long number;
    void *initial;
}

int a[8];                            /* the numbers of the current line */
byte me, assignable, target;
bool counts, haOff, more;

#define IS(name) c_expr { !(strcmp)(action, name) }  /* Spin would take a plain call for a side effect. */
#define REQUIRE(rule) if :: rule :: else -> c_code { printf("rejected at line %ld: %s", number, text); exit(1); } fi
#define SET_MANIFEST(m) m.incarnation = a[1]; m.promise = a[2]; m.claim = a[3]; m.answer = a[4]; m.armed = a[5]; m.leaving = a[6]
#define SET_TABLE(t) t.epoch = a[0]; t.assignment = a[1]; t.move = a[2]

inline silenceAction() {
    if
    :: IS("time") -> ageLease(a[0]); for (j : 0 .. N - 1) { ageWatch(j, a[0]) }
    :: IS("armed") -> lease.evidenceAge = a[0]
    :: IS("inherited") -> inherit(a[0])
    :: IS("written") -> written(a[0], a[1])
    :: IS("own-section") -> counts = SHOWS_OWN_WRITE(a[0]); readOwnSection(a[0])
    :: IS("echo") -> echoed(a[0], a[1])
    :: IS("by-echoes") -> useEchoes(a[0])
    :: IS("packet") -> signOfLife(a[0])
    :: IS("section") -> readSection(a[0], a[1], a[2], counts, a[3])
    :: IS("announcement") -> hearAnnouncement(a[0], a[1])
    :: IS("newer-boot") -> hearNewerBoot(a[0])
    :: IS("newer-member") -> watch[a[0]].announced = false; watch[a[0]].ended = false
    :: IS("member") -> seeMember(a[0], a[1])
    :: IS("echoing") -> seeEcho(a[0], a[1])
    :: IS("goodbye") -> seeGoodbye(a[0], a[1])
    :: IS("FEED") -> REQUIRE(MAY_FEED(a[0], a[1]))
    :: IS("PASS-ON") -> REQUIRE(MAY_PASS_ON(a[0]))
    :: IS("REMOVE") -> REQUIRE((MAY_REMOVE(a[0], a[1]) || HAS_LEFT(a[0])))
    :: else -> lockAction()
    fi
}

inline lockAction() {
    if
    :: IS("grants") -> startAgent(me, a[0])
    :: IS("liveset") -> setPeers(me, a[0])
    :: IS("peer-lock") -> readPeer(me, a[0], a[1], a[2], a[3])
    :: IS("own-lock") -> readOwn(me, a[0])
    :: IS("withdraw") -> withdraw(me)
    :: IS("GRANT") -> REQUIRE(MAY_GRANT(me, a[0])); PUT(lock[me].grants, a[0], true)
    :: IS("REVOKE") -> REQUIRE(MAY_REVOKE(me, a[0])); PUT(lock[me].grants, a[0], false)
    :: IS("REQUEST") -> REQUIRE(MAY_REQUEST(me)); lock[me].request = true
    :: IS("MASTER") -> REQUIRE(IS_MASTER(me))
    :: else -> movesAction()
    fi
}

/* A VM that has ended without a migration was not taken by another tool, which is all that a successful call proves. */
inline movesAction() {
    if
    :: IS("migration-returned") -> migration.returned = true; migration.succeeded = a[0];
                                   migration.sawDeparture = migration.sawDeparture || a[0]
    :: IS("listed") -> migration.sawBeginning = migration.sawBeginning || a[0] && !migration.returned;
                       migration.sawDeparture = migration.sawDeparture || !a[0];
                       migration.succeeded = migration.succeeded || migration.returned && !a[0] && !a[1]
    :: IS("arrived") -> migration.arrived = true
    :: IS("LET-GO") -> migration.departedInTime = a[0]; REQUIRE(MAY_LET_GO(a[1], a[2]))
    :: else -> claimsAction()
    fi
}

inline claimsAction() {
    if
    :: IS("permit") -> permit[a[0]].epoch = a[1]; permit[a[0]].host = a[2]; permit[a[0]].incarnation = a[3]
    :: IS("own") -> SET_MANIFEST(own[me])
    :: IS("durable") -> SET_MANIFEST(durable[me])
    :: IS("returned") -> calling[me] = false; runs[me] = runs[me] || a[0]
    :: IS("stopped") -> runs[me] = false
    :: IS("TAKE-OVER") -> REQUIRE(a[0] == INHERITED(me))
    :: IS("FOLLOW") -> SET_TABLE(followed[me]); haOff = a[3]; REQUIRE(MAY_FOLLOW(me, followed[me]))
    :: IS("CLAIM") -> REQUIRE(MAY_CLAIM(me, a[0], haOff))
    :: IS("START") -> REQUIRE(MAY_START(me, a[0])); calling[me] = true
    :: IS("RELEASE") -> REQUIRE(MAY_RELEASE(me))
    :: IS("DISARM") -> REQUIRE(MAY_STOP_WATCHDOG(me))

    :: IS("manifest") -> SET_MANIFEST(known[a[0]])
    :: IS("host") -> counted[a[0]] = a[1]; member[a[0]] = a[2]; readSinceLeft[a[0]] = a[3]; confirmed[a[0]] = a[4]
    :: IS("table") -> assignable = (a[1] == table.assignment -> assignable : 0); SET_TABLE(table)
    /* A permit is seen only when the table is written, so it may have been issued in any step since the last one. */
    :: IS("may-assign") -> for (target : 0 .. N - 1) { assignable = assignable | (MAY_ASSIGN(target, a[0]) -> BIT(target) : 0) }
    :: IS("ASSIGN") -> REQUIRE(IN(assignable, HOLDER(a[0])))

    :: IS("compare") -> compareAtStart(me, me, a[0], a[1], a[2], a[3])
    :: IS("present") -> seePresent(me, a[0])
    :: IS("LIST") -> REQUIRE(MAY_LIST(me, a[0]))

    /* The rest of the trace is about another agent, model or VM. */
    :: IS("agent") -> c_code { int self = now.a[0]; memcpy(&now, initial, sizeof now); now.me = self; now.more = 1; }
    :: else -> REQUIRE(false)
    fi
}

init {
    d_step {
        c_code { initial = memcpy(malloc(sizeof now), &now, sizeof now); };
        do
        :: c_code {
               int *n = now.a;
               now.more = fgets(text, sizeof text, stdin) != 0;
               number += now.more;
               sscanf(text, "%31s %d %d %d %d %d %d %d", action, n, n + 1, n + 2, n + 3, n + 4, n + 5, n + 6);
           };
           if
           :: more -> silenceAction()
           :: else -> break
           fi
        od;
        c_code { printf("accepted %ld lines\n", number); exit(0); }
    }
}
