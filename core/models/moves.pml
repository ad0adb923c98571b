/* The end of a live migration (RECOVERY.md, E6): the VM is restarted whichever end dies, and never runs twice.
 *
 * The model begins when the move has turned. The claims model covers the permits before and after that. There is no
 * operator, and a dead host need not come back. The rules are those of MoveProgress, DepartedVms and VmLocator.
 */
#include "common.pml"

mtype = { CALL_IS_AWAITED, DESTINATION_IS_AWAITED, DEPARTURE_IS_TIMED, ARRIVAL_IS_READ, BEGINNING_IS_SEEN,
          OWN_MOVE_IS_BELIEVED };

mtype = { ON_SOURCE, ON_DESTINATION, OUTSIDE, NOWHERE, RESTARTED };
mtype vm = ON_SOURCE;

mtype = { NOT_CALLED, MIGRATING, HANDED_OVER, SUCCEEDED, UNCERTAIN };
mtype call = NOT_CALLED;

/* A destination that has rebooted can receive the VM before it has an agent. The master counts it as fenced. */
mtype = { EXPECTING, JUST_DIED, LONG_DEAD, REBOOTED, REJOINED };
mtype destination = EXPECTING;
bool arrived;                        /* the destination's manifest shows the VM */

mtype = { CLAIMING, RELEASED, REFUSED, REPORTED_GONE, DEAD };
mtype source = CLAIMING;
bool sawBeginning;                   /* a listing during the call showed the VM on the source */
bool sawDeparture, departedInTime;   /* a listing lacked it; the destination cannot have rebooted by then */
bool blind;                          /* the source's listings fail during the call */

/* ---- Rules of the source ---- */

#define HAS_RETURNED (call == SUCCEEDED || call == UNCERTAIN)
#define HAS_AGENT (destination == EXPECTING || destination == REJOINED)
#define IS_LOST (destination != EXPECTING && destination != JUST_DIED)

#define LISTS (source == CLAIMING && (HAS_RETURNED || call != NOT_CALLED && !blind))
#define SEES_DEPARTURE (LISTS && vm != ON_SOURCE && !sawDeparture && (HAS_RETURNED || !OFF(DEPARTURE_IS_TIMED)))
#define HAS_LEFT (source == CLAIMING && HAS_RETURNED && sawDeparture)
#define IS_OWN_MOVE (call == SUCCEEDED || arrived \
    || IS_LOST && (sawBeginning || OFF(BEGINNING_IS_SEEN)) && !OFF(OWN_MOVE_IS_BELIEVED))
#define IS_ACCOUNTED_FOR (departedInTime || arrived && !OFF(ARRIVAL_IS_READ) || destination == REJOINED \
    || OFF(DESTINATION_IS_AWAITED))

/* ---- The world ---- */

bool idle;

#ifdef LIVE
#define MAY_GO_BLIND arrived         /* if neither end has seen the handover, an operator is needed */
#else
#define MAY_GO_BLIND true
#endif

active proctype world() {
end:do
    :: d_step { source == CLAIMING && call == NOT_CALLED -> call = MIGRATING }
    :: d_step { LISTS && call == MIGRATING && vm == ON_SOURCE && !sawBeginning -> sawBeginning = true }
    :: d_step { SEES_DEPARTURE -> sawDeparture = true; departedInTime = !IS_LOST }
    :: d_step { HAS_LEFT && IS_OWN_MOVE && IS_ACCOUNTED_FOR -> source = RELEASED }
    :: d_step { HAS_LEFT && !IS_OWN_MOVE && (IS_LOST || destination == EXPECTING && vm != ON_DESTINATION) ->
                source = REPORTED_GONE }
    :: d_step { source == CLAIMING && HAS_RETURNED && vm == ON_SOURCE -> source = REFUSED }
    :: d_step { source == CLAIMING && call == MIGRATING && IS_LOST && OFF(CALL_IS_AWAITED) -> source = RELEASED }

    /* The hypervisors. A migration takes longer than a listing. Any call may throw or miss its deadline. */
    :: d_step { call == MIGRATING && vm == ON_SOURCE && sawBeginning && (HAS_AGENT || destination == REBOOTED) ->
                vm = ON_DESTINATION; call = HANDED_OVER }
    :: d_step { call == HANDED_OVER -> call = SUCCEEDED }
    :: d_step { call == MIGRATING || call == HANDED_OVER -> call = UNCERTAIN }

    /* The destination. A boot takes longer than a listing on the source. */
    :: d_step { HAS_AGENT && vm == ON_DESTINATION && !arrived -> arrived = true }
    :: d_step { destination == JUST_DIED && !SEES_DEPARTURE -> destination = LONG_DEAD }
    :: d_step { FAULT(destination == LONG_DEAD); destination = REBOOTED }
    :: d_step { destination == REBOOTED -> destination = REJOINED }

    /* The master (E4). */
    :: d_step { (source == RELEASED || source == DEAD) && vm != RESTARTED && destination != JUST_DIED &&
                !(HAS_AGENT && vm == ON_DESTINATION) -> assert(vm == NOWHERE); vm = RESTARTED }

    /* Faults. As E6 assumes, the source does not die while it alone knows that the VM may run unclaimed. */
    :: d_step { FAULT(destination == EXPECTING); destination = JUST_DIED; vm = (vm == ON_DESTINATION -> NOWHERE : vm) }
    :: d_step { FAULT(source != DEAD && vm != OUTSIDE && !(destination == REBOOTED && vm == ON_DESTINATION));
                source = DEAD; vm = (vm == ON_SOURCE -> NOWHERE : vm) }
    :: d_step { FAULT(call == NOT_CALLED && vm == ON_SOURCE); vm = OUTSIDE }
    :: d_step { FAULT(call == HANDED_OVER && !blind && MAY_GO_BLIND); blind = true }

    /* The faults may end early. A world in which nothing can happen must still have a cycle for Spin to find. */
    :: d_step { faults < FAULTS -> faults = FAULTS }
    :: timeout -> idle = !idle
    od
}

#ifdef LIVE
ltl vmRuns { <> [] (vm != NOWHERE) }
#endif
