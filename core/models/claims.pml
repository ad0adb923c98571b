/* Claims, permits and moves (RECOVERY.md, E1 to E8): a VM has at most one running instance, and it is restarted.
 *
 * The model has one VM, because the rules treat each VM separately. The master lock and the silence rule are assumed:
 * there is one master at a time, and a host whose watchdog runs is removed only after a reset. The master is a process
 * of its own, which knows the hosts only from their manifests.
 *
 *   -DLATE_ARMED  a write that says "armed" may fail, and land within the next ten minutes
 */
#include "common.pml"

mtype = { PROMISE_IS_KEPT, ALL_PROMISED, CLAIM_BEFORE_START, NO_OTHER_CLAIM, CALL_IS_AWAITED, DISARM_IS_DURABLE,
          DISARM_IS_ANNOUNCED, UNARMED_IS_NOT_FENCED, CLAIMS_ARE_TAKEN_OVER, PERMIT_INCARNATION, ANSWER_IS_FINAL,
          ANSWER_IS_AWAITED, READ_AFTER_LEAVING, OLD_MANIFEST_IS_IGNORED, CONFIRMATION_EXPIRES, WATCHDOG_BEFORE_ARMED,
          PERMIT_NEVER_EXPIRES, STOP_BEFORE_RELEASE, READ_AFTER_CLAIM, LEAVE_IS_KEPT, READ_BEGINS_AFTER_CLAIM,
          READ_AFTER_WRITTEN_REMOVAL, LATE_ARMED_IS_AWAITED, DISARM_AFTER_THE_WAIT };

#ifndef TRACE
#define PERMITS (2 * FAULTS + 3)
#define SMALL byte
#ifndef HA_OFF
#define HA_OFF false
#endif
#ifdef DISARMING_ONLY                /* allows only the faults around E7, so that more of them fit into a run */
#define OTHER_FAULT(condition) FAULT(false)
#else
#define OTHER_FAULT(condition) FAULT(condition)
#endif
#endif

/* Permits are numbered in the order of their issue, and 0 stands for none. */
typedef Permit { SMALL epoch, host, incarnation };
Permit permit[PERMITS];

typedef Manifest { SMALL incarnation, promise, claim, answer; bool armed, incoming, leaving };
typedef Table { SMALL epoch, assignment, move };

/* ---- Rules of host h (PermitCheck, PermitIntake, ClaimLedger, OwnManifest, AgentStart) ---- */

Manifest own[N], durable[N];         /* the manifest in memory, and on the disk */
Table followed[N];
bool calling[N], runs[N];            /* a call to start the VM is under way; the VM is running */

#define HAS_TURNED(t) (t.move != 0 && t.move == t.assignment)
#define GIVEN(h) (HAS_TURNED(followed[h]) -> 0 : followed[h].assignment)

#define IS_NEW(h, p) (p > own[h].claim && permit[p].host == h)
#define ACCEPTS(h, p, haOff) (IS_NEW(h, p) \
    && (own[h].armed && durable[h].armed || haOff && (!own[h].leaving || OFF(LEAVE_IS_KEPT))) \
    && (permit[p].incarnation == own[h].incarnation || OFF(PERMIT_INCARNATION)) \
    && (permit[p].epoch == own[h].promise || OFF(PROMISE_IS_KEPT)) \
    && (p > own[h].answer || OFF(ANSWER_IS_FINAL)))
#define MAY_CLAIM(h, p, haOff) (ACCEPTS(h, p, haOff) && (p == GIVEN(h) || p == followed[h].move && own[h].claim == 0))

#define MAY_FOLLOW(h, t) (t.epoch >= own[h].promise || OFF(PROMISE_IS_KEPT))
#define MAY_START(h, p) (p != 0 && p == own[h].claim && p == GIVEN(h) && !calling[h] \
    && (p == durable[h].claim || OFF(CLAIM_BEFORE_START)))
#define MAY_RELEASE(h) ((!runs[h] || OFF(STOP_BEFORE_RELEASE)) && (!calling[h] || OFF(CALL_IS_AWAITED)))
#define MAY_STOP_WATCHDOG(h) (!durable[h].armed || OFF(DISARM_IS_DURABLE))
#define INHERITED(h) (OFF(CLAIMS_ARE_TAKEN_OVER) -> 0 : durable[h].claim)

/* ---- Rules of the master (AssignmentRule, AssignmentFacts, MoveDriver) ---- */

Table table;
Manifest known[N];                   /* the manifests as last read */
SMALL counted[N];                    /* the incarnation that each host's section shows */
bool member[N], confirmed[N], readSinceLeft[N];

#define HAS_PROMISED(h) (known[h].incarnation == counted[h] && known[h].promise == table.epoch)
#define IS_READ(h) (!member[h] && (readSinceLeft[h] || OFF(READ_AFTER_LEAVING) && known[h].incarnation != 0))

/* The three cases of E4. */
#define PROMISED_AND_CLEAR(h) (member[h] && (HAS_PROMISED(h) || OFF(ALL_PROMISED)) \
    && (known[h].claim == 0 || OFF(NO_OTHER_CLAIM)))
#define FENCED(h) (!member[h] && confirmed[h] || IS_READ(h) && (known[h].armed || OFF(UNARMED_IS_NOT_FENCED)))
#define UNARMED_AND_CLEAR(h) (IS_READ(h) && !known[h].armed && known[h].claim == 0)
#define CLEAR(h) (PROMISED_AND_CLEAR(h) || FENCED(h) || UNARMED_AND_CLEAR(h))

#define HOLDER(p) permit[p].host
#define HAS_ENDED(p) (p == 0 || known[HOLDER(p)].answer == p || FENCED(HOLDER(p)) || OFF(ANSWER_IS_AWAITED) \
    || UNARMED_AND_CLEAR(HOLDER(p)) && (known[HOLDER(p)].leaving || known[HOLDER(p)].incarnation > permit[p].incarnation \
        || OFF(PERMIT_NEVER_EXPIRES)))

#define RECEIVES(h, haOff) (member[h] && HAS_PROMISED(h) && (known[h].armed || haOff && !known[h].leaving))
#define CLEAR_FOR(h, other) (other >= N || other == h || CLEAR((other) % N))
#define MAY_ASSIGN(h, haOff) (RECEIVES(h, haOff) && OTHERS_CLEAR(h) \
    && (HAS_ENDED(table.assignment) || HAS_TURNED(table) && HOLDER(table.move) == h))

#ifndef TRACE
/* ---- The world ---- */

#define OTHERS_CLEAR(h) (CLEAR_FOR(h, 0) && CLEAR_FOR(h, 1) && CLEAR_FOR(h, 2))
#define INSTANCES (runs[0] + runs[1] + (N > 2 && runs[N - 1]))

Table published, late;               /* the table on the disk, and a previous master's write that landed late */
byte permits;
bool down[N], watchdog[N];
bool listed[N];                      /* the host was removed, but the master's section does not say so yet */
bool reading[N];                     /* a read of the sections has begun that shows the host as a member */
bool stillMember[N];                 /* such a read has ended since the claim became durable */
bool armedMayLand[N];                /* a write of "armed" has failed less than ten minutes ago */
bool armedHasLanded[N];              /* it has replaced the durable manifest, and a late section hides that */
bool wasArmed[N], unannounced[N];    /* an older manifest says "armed"; the section does not name the newer one yet */

#define SAME_TABLE(a, b) (a.epoch == b.epoch && a.assignment == b.assignment && a.move == b.move)
#define COPY_TABLE(a, b) a.epoch = b.epoch; a.assignment = b.assignment; a.move = b.move
#define CLEAR_TABLE(a) a.epoch = 0; a.assignment = 0; a.move = 0
#define SAME(a, b) (a.incarnation == b.incarnation && a.promise == b.promise && a.claim == b.claim \
    && a.answer == b.answer && a.armed == b.armed && a.incoming == b.incoming && a.leaving == b.leaving)
#define COPY(a, b) a.incarnation = b.incarnation; a.promise = b.promise; a.claim = b.claim; \
    a.answer = b.answer; a.armed = b.armed; a.incoming = b.incoming; a.leaving = b.leaving
#define FORGET(a) a.incarnation = 0; a.promise = 0; a.claim = 0; a.answer = 0; a.armed = 0; a.incoming = 0; a.leaving = 0

/* A host without a watchdog may be removed while it is paused, and carries on until a read shows that. */
#define ONLINE (!down[me] && counted[me] == own[me].incarnation)
#define WOULD_START (ONLINE && MAY_START(me, own[me].claim) && !runs[me])
#define REFUSES(p) (IS_NEW(me, p) && p != own[me].answer && !ACCEPTS(me, p, HA_OFF))
#define MUST_LET_GO (own[me].incoming -> followed[me].epoch != 0 && followed[me].move != own[me].claim \
    : own[me].claim != 0 && followed[me].assignment > own[me].claim && HOLDER(followed[me].assignment) != me)

inline follow(t) { own[me].promise = MAX(own[me].promise, t.epoch); COPY_TABLE(followed[me], t) }
inline claimUnder(p, isIncoming) {
    own[me].claim = p; own[me].incoming = isIncoming; stillMember[me] = false;
    reading[me] = reading[me] && OFF(READ_BEGINS_AFTER_CLAIM)
}
inline release() { own[me].answer = own[me].claim; claimUnder(0, false) }

/* E8. A new agent on the same boot also lists the running VMs, but cannot see a start that is under way. */
inline takeOver() {
    i = (runs[me] -> own[me].claim : INHERITED(me));
    j = own[me].incarnation;
    COPY(own[me], durable[me]);
    own[me].incarnation = j;
    claimUnder(i, own[me].incoming && i != 0);
    CLEAR_TABLE(followed[me])
}

inline newIncarnation() { own[me].incarnation++; own[me].armed = false; own[me].leaving = false }

proctype agent(byte me) {
end:do
    :: d_step { !down[me] && !SAME(own[me], durable[me]) ->
                unannounced[me] = !own[me].armed && (unannounced[me] || durable[me].armed) && watchdog[me];
                COPY(durable[me], own[me]); armedHasLanded[me] = false }

    /* E2 to E6. */
    :: d_step { ONLINE && !SAME_TABLE(followed[me], published) -> follow(published) }
    :: d_step { ONLINE && late.epoch != 0 && MAY_FOLLOW(me, late) -> follow(late); CLEAR_TABLE(late) }
    :: d_step { ONLINE && MAY_CLAIM(me, GIVEN(me), HA_OFF) -> claimUnder(GIVEN(me), false) }
    :: d_step { ONLINE && MAY_CLAIM(me, followed[me].move, HA_OFF) -> claimUnder(followed[me].move, true) }
    :: d_step { ONLINE && REFUSES(GIVEN(me)) -> own[me].answer = GIVEN(me) }
    :: d_step { ONLINE && own[me].claim == 0 && REFUSES(followed[me].move) -> own[me].answer = followed[me].move }
    :: d_step { (WOULD_START || OFF(READ_BEGINS_AFTER_CLAIM)) && !watchdog[me] && (member[me] || listed[me]) &&
                !reading[me] && !stillMember[me] -> reading[me] = true }
    :: d_step { WOULD_START && reading[me] -> reading[me] = false; stillMember[me] = true }
    :: d_step { WOULD_START && (watchdog[me] || stillMember[me] || OFF(READ_AFTER_CLAIM)) -> calling[me] = true }
    :: d_step { calling[me] -> calling[me] = false; runs[me] = true; assert(INSTANCES == 1) }
    :: d_step { ONLINE && MUST_LET_GO && runs[me] -> runs[me] = false }
    :: d_step { ONLINE && MUST_LET_GO && MAY_RELEASE(me) -> release() }

    /* E7. A leave can be called off while the watchdog still runs. The manifest goes on announcing it. */
    :: d_step { ONLINE && own[me].leaving && !own[me].armed && watchdog[me] -> own[me].armed = true; unannounced[me] = false }
    :: d_step { ONLINE && member[me] && !own[me].armed && !own[me].leaving && !watchdog[me] && !HA_OFF ->
                watchdog[me] = !OFF(WATCHDOG_BEFORE_ARMED); own[me].armed = true }
    :: d_step { !down[me] && unannounced[me] -> unannounced[me] = false }
    :: d_step { watchdog[me] && !own[me].armed && MAY_STOP_WATCHDOG(me) && (!unannounced[me] || OFF(DISARM_IS_ANNOUNCED)) &&
                (!armedMayLand[me] || own[me].claim == 0 || OFF(LATE_ARMED_IS_AWAITED)) ->
                watchdog[me] = false; wasArmed[me] = true }
#ifdef LATE_ARMED
    :: d_step { FAULT(own[me].armed && !armedMayLand[me]); armedMayLand[me] = true }
    :: d_step { armedMayLand[me] && !armedHasLanded[me] -> armedHasLanded[me] = true }
    :: d_step { armedMayLand[me] -> armedMayLand[me] = false;
                armedHasLanded[me] = armedHasLanded[me] && OFF(DISARM_AFTER_THE_WAIT) }
#endif

    /* E8: the machine boots, or an agent that has left or was removed is started again. */
    :: d_step { down[me] -> down[me] = false; newIncarnation() }
    :: d_step { ONLINE && !member[me] && !watchdog[me] -> takeOver(); newIncarnation() }

    /* The machine is reset, the agent is replaced, the VM fails, or an operator disarms the host or makes it leave. */
    :: d_step { OTHER_FAULT(!down[me]); down[me] = true; watchdog[me] = false; runs[me] = false; calling[me] = false;
                unannounced[me] = false; takeOver(); claimUnder(0, false); own[me].answer = 0 }
    :: d_step { OTHER_FAULT(ONLINE && watchdog[me] && durable[me].armed); takeOver() }
    :: d_step { OTHER_FAULT(ONLINE && !watchdog[me] && !durable[me].armed); takeOver(); newIncarnation() }
    :: d_step { OTHER_FAULT(ONLINE && own[me].claim != 0 && (runs[me] || MAY_RELEASE(me))); runs[me] = false; release() }
    :: d_step { FAULT(ONLINE && own[me].armed); own[me].armed = false }
    :: d_step { OTHER_FAULT(ONLINE && own[me].claim == 0 && !own[me].leaving); own[me].leaving = true; own[me].armed = false }
    od
}

inline issue(to) {
    permits++;
    permit[permits].epoch = table.epoch; permit[permits].host = to; permit[permits].incarnation = counted[to]
}

#define IS_OUT(h) (!member[h] && (!listed[h] || OFF(READ_AFTER_WRITTEN_REMOVAL)))
#define SAYS_ARMED(h) (durable[h].armed || armedHasLanded[h])
inline readManifest(x) { COPY(known[x], durable[x]); readSinceLeft[x] = IS_OUT(x); known[x].armed = SAYS_ARMED(x) }

#define IS_GONE(h) (down[h] || own[h].incarnation > counted[h] || durable[h].leaving && !watchdog[h])
#define IS_UNREAD(h) (!SAME(known[h], durable[h]) || IS_OUT(h) && !readSinceLeft[h])

/* The faults: an operator orders a move, an unarmed host is removed while it is paused, or a read is stale. */
#define DECISIONS_ABOUT(h) \
    :: d_step { IS_UNREAD(h) -> readManifest(h) } \
    :: d_step { member[h] && IS_GONE(h) -> member[h] = false } \
    :: d_step { IS_OUT(h) && !down[h] && durable[h].incarnation == own[h].incarnation && own[h].incarnation > counted[h] -> \
                member[h] = true; counted[h] = own[h].incarnation; readSinceLeft[h] = false; \
                confirmed[h] = confirmed[h] && OFF(CONFIRMATION_EXPIRES) } \
    :: d_step { !member[h] && down[h] && !durable[h].armed && !confirmed[h] -> confirmed[h] = true } \
    :: d_step { MAY_ASSIGN(h, HA_OFF) && permits < PERMITS - 1 && (table.move == 0 \
                || (HAS_ENDED(table.move) -> HAS_TURNED(table) : HOLDER(table.move) == h)) -> \
                issue(h); table.assignment = permits; table.move = 0 } \
    :: d_step { OTHER_FAULT(RECEIVES(h, HA_OFF) && permits < PERMITS - 1 && table.assignment != 0 \
                && HOLDER(table.assignment) != h && table.move == 0); \
                issue(h); table.move = permits } \
    :: d_step { FAULT(member[h] && !watchdog[h] && !IS_GONE(h)); member[h] = false; listed[h] = true } \
    :: d_step { listed[h] -> listed[h] = false } \
    :: d_step { FAULT(wasArmed[h] && !durable[h].armed && (unannounced[h] || OFF(OLD_MANIFEST_IS_IGNORED))); \
                readManifest(h); known[h].armed = true }

proctype master() {
end:do
    DECISIONS_ABOUT(0)
    DECISIONS_ABOUT(1)
#if N > 2
    DECISIONS_ABOUT(2)
#endif
    :: d_step { !SAME_TABLE(published, table) -> COPY_TABLE(published, table) }

    /* E6: a move turns when both hosts claim the VM. It is called off if its destination refuses or is lost. */
    :: d_step { table.move != 0 && !HAS_TURNED(table) && known[HOLDER(table.move)].claim == table.move &&
                member[HOLDER(table.assignment)] && known[HOLDER(table.assignment)].claim == table.assignment ->
                table.assignment = table.move }
    :: d_step { table.move != 0 && !HAS_TURNED(table) &&
                (known[HOLDER(table.move)].answer == table.move || !member[HOLDER(table.move)]) -> table.move = 0 }

    /* E1: a new master continues from the table on the disk. Its predecessor's last write may still land. */
    :: d_step { OTHER_FAULT(true);
                if :: !SAME_TABLE(published, table) -> COPY_TABLE(late, table) :: else fi;
                published.epoch++; COPY_TABLE(table, published);
                for (i : 0 .. N - 1) { readManifest(i) }
                skip }
    od
}

init {
    atomic {
        table.epoch = 1; published.epoch = 1;
        for (i : 0 .. N - 1) {
            own[i].incarnation = 1; own[i].promise = 1; own[i].armed = !HA_OFF; watchdog[i] = !HA_OFF;
            COPY(durable[i], own[i]); COPY(known[i], own[i]); followed[i].epoch = 1; counted[i] = 1; member[i] = true;
            run agent(i)
        }
        run master()
    }
}

#ifdef LIVE
#define IS_MEMBER(h) member[h]
ltl poolFormsAndVmRuns { <> [] (ALL(IS_MEMBER) && INSTANCES == 1) }
#endif
#endif
