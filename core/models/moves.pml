/* The end of a live migration (RECOVERY.md, E6): the VM is restarted whichever end dies, and never runs twice.
 *
 * The model begins when the move has turned. The claims model covers the permits before and after that. There is no
 * operator, and a dead host need not come back.
 */
#include "common.pml"

mtype = { MIGRATION_IS_AWAITED, DESTINATION_IS_AWAITED, BOOT_TAKES_TIME, DEPARTURE_IS_TIMED, ARRIVAL_IS_READ,
          BEGINNING_IS_SEEN, OWN_MOVE_IS_BELIEVED, NOTE_OUTLIVES_HOST };

/* ---- Rules of the source (MoveProgress, DepartedVms, VmLocator) ---- */

typedef Migration {
    bool returned, succeeded;        /* the call */
    bool sawBeginning;               /* a listing during the call showed the VM on the source */
    bool sawDeparture;               /* a listing lacked it, or the call succeeded */
    bool departedInTime;             /* the destination cannot have rebooted by then */
    bool arrived                     /* the destination's manifest shows the VM */
};
Migration migration;

#define HAS_DEPARTED (migration.returned && migration.sawDeparture || OFF(MIGRATION_IS_AWAITED))
#define IS_OWN_MOVE(lost) (migration.succeeded || migration.arrived \
    || (lost) && (migration.sawBeginning || OFF(BEGINNING_IS_SEEN)) && !OFF(OWN_MOVE_IS_BELIEVED))
#define IS_ACCOUNTED_FOR(rejoined) (migration.departedInTime && !OFF(BOOT_TAKES_TIME) \
    || migration.arrived && !OFF(ARRIVAL_IS_READ) || (rejoined) || OFF(DESTINATION_IS_AWAITED))
#define MAY_LET_GO(lost, rejoined) (HAS_DEPARTED && IS_OWN_MOVE(lost) && IS_ACCOUNTED_FOR(rejoined))

#ifndef TRACE
/* ---- The world ---- */

mtype = { ON_SOURCE, ON_DESTINATION, OUTSIDE, NOWHERE, RESTARTED };
mtype vm = ON_SOURCE;

mtype = { NOT_CALLED, MIGRATING, HANDED_OVER, RETURNED };
mtype call = NOT_CALLED;

/* A destination that has rebooted can receive the VM before it has an agent. The master counts it as fenced. */
mtype = { EXPECTING, JUST_DIED, LONG_DEAD, REBOOTED, REJOINED };
mtype destination = EXPECTING;

mtype = { CLAIMING, RELEASED, REFUSED, REPORTED_GONE, DEAD };
mtype source = CLAIMING;
bool noted;                          /* the source's manifest shows a migration that may be another tool's */
bool blind;                          /* the source's listings fail during the call */
bool idle;

#define HAS_AGENT (destination == EXPECTING || destination == REJOINED)
#define IS_LOST (destination != EXPECTING && destination != JUST_DIED)
#define LISTS (source == CLAIMING && (call == RETURNED || call != NOT_CALLED && !blind))
#define SEES_DEPARTURE (LISTS && vm != ON_SOURCE && !migration.sawDeparture \
    && (call == RETURNED || !OFF(DEPARTURE_IS_TIMED)))
#define IS_GONE (source == DEAD && noted && !migration.arrived && !OFF(NOTE_OUTLIVES_HOST))

/* An operator is needed if the call fails, the destination never saw the VM, and the source is blind or dies too. */
#ifdef LIVE
#define MAY_LOSE_WITNESS migration.arrived
#else
#define MAY_LOSE_WITNESS true
#endif

active proctype world() {
end:do
    :: d_step { source == CLAIMING && call == NOT_CALLED -> call = MIGRATING }
    :: d_step { LISTS && call == MIGRATING && vm == ON_SOURCE && !migration.sawBeginning -> migration.sawBeginning = true }
    :: d_step { SEES_DEPARTURE -> migration.sawDeparture = true; migration.departedInTime = !IS_LOST }
    :: d_step { source == CLAIMING && HAS_DEPARTED && !migration.succeeded && !noted -> noted = true }
    :: d_step { source == CLAIMING && MAY_LET_GO(IS_LOST, destination == REJOINED) -> source = RELEASED; noted = false }
    :: d_step { source == CLAIMING && noted && !IS_OWN_MOVE(IS_LOST) &&
                (IS_LOST || destination == EXPECTING && vm != ON_DESTINATION) -> source = REPORTED_GONE }
    :: d_step { source == CLAIMING && call == RETURNED && vm == ON_SOURCE -> source = REFUSED }

    /* The hypervisors. A migration takes longer than a listing. Any call may throw or miss its deadline. */
    :: d_step { call == MIGRATING && vm == ON_SOURCE && migration.sawBeginning && (HAS_AGENT || destination == REBOOTED) ->
                vm = ON_DESTINATION; call = HANDED_OVER }
    :: d_step { call == HANDED_OVER -> call = RETURNED; migration.returned = true; migration.succeeded = true }
    :: d_step { call == MIGRATING || call == HANDED_OVER -> call = RETURNED; migration.returned = true }

    /* The destination. A boot takes longer than a listing on the source. */
    :: d_step { HAS_AGENT && vm == ON_DESTINATION && !migration.arrived -> migration.arrived = true }
    :: d_step { destination == JUST_DIED && !SEES_DEPARTURE -> destination = LONG_DEAD }
    :: d_step { FAULT(destination == LONG_DEAD); destination = REBOOTED }
    :: d_step { destination == REBOOTED -> destination = REJOINED }

    /* The master (E4, MigrationWatch). */
    :: d_step { (source == RELEASED || source == DEAD) && !IS_GONE && vm != RESTARTED && destination != JUST_DIED &&
                !(HAS_AGENT && vm == ON_DESTINATION) -> assert(vm == NOWHERE); vm = RESTARTED }

    /* Faults. As E6 assumes, the source does not die while it alone knows that the VM may run unclaimed. */
    :: d_step { FAULT(destination == EXPECTING); destination = JUST_DIED; vm = (vm == ON_DESTINATION -> NOWHERE : vm) }
    :: d_step { FAULT(source != DEAD && (noted -> MAY_LOSE_WITNESS : vm != OUTSIDE) &&
                      !(destination == REBOOTED && vm == ON_DESTINATION));
                source = DEAD; vm = (vm == ON_SOURCE -> NOWHERE : vm) }
    :: d_step { FAULT(call == NOT_CALLED && vm == ON_SOURCE); vm = OUTSIDE }
    :: d_step { FAULT(call == HANDED_OVER && !blind && MAY_LOSE_WITNESS); blind = true }

    /* The faults may end early. A world in which nothing can happen must still have a cycle for Spin to find. */
    :: d_step { faults < FAULTS -> faults = FAULTS }
    :: timeout -> idle = !idle
    od
}

#ifdef LIVE
ltl vmRuns { <> [] (vm != NOWHERE) }
#endif
#endif
