/* Permanent removal of a host (EDITIONS.md). The pool treats a vacant slot as off, and takes no confirmation for it.
 * After any order of commands and faults, a removed host therefore runs no VM, and its fate is settled.
 *
 * The world has one host with one VM. The silence rule and rule E7 are assumed.
 */
#include "common.pml"

mtype = { FATE_IS_SETTLED, CLAIMS_ARE_READ, UNREADABLE_IS_UNKNOWN, CHECKED_AT_DECISION };

mtype = { MEMBER, STARTING, HUNG, NO_AGENT, POWERED_OFF };
mtype host = MEMBER;
bool runs, proposed, removed;

mtype = { OPEN, FENCED, LEFT };
mtype fate = OPEN;                   /* of the last incarnation that was a member */
bool armed, claims, unreadable;      /* the manifest, which a starting agent writes too */
bool confirmed;

/* ---- The rule (RemovalCheck, StopProof) ---- */

#define RUNS_NO_VM (confirmed || (unreadable -> OFF(UNREADABLE_IS_UNKNOWN) : armed || !claims || OFF(CLAIMS_ARE_READ)))
#define MAY_REMOVE (host != MEMBER && (fate != OPEN || OFF(FATE_IS_SETTLED)) && RUNS_NO_VM)

/* ---- The world ---- */

active proctype world() {
end:do
    :: d_step { host == MEMBER -> armed = !armed }
    :: d_step { host == MEMBER -> runs = !runs; claims = runs }
    :: d_step { host == MEMBER -> host = NO_AGENT; armed = false; fate = LEFT }
    :: d_step { (host == NO_AGENT || host == POWERED_OFF) && !removed ->
                host = STARTING; armed = false; claims = runs; unreadable = false; confirmed = false }
    :: d_step { host == STARTING && !removed -> host = MEMBER; fate = OPEN }
    :: d_step { host == STARTING -> host = NO_AGENT }
    :: d_step { host = POWERED_OFF; runs = false }
    :: d_step { host == POWERED_OFF && armed && !unreadable -> fate = FENCED }

    :: d_step { FAULT(host == MEMBER || host == STARTING); host = HUNG }
    :: d_step { FAULT(host != MEMBER); unreadable = true }

    :: d_step { host == POWERED_OFF && !removed -> confirmed = true; fate = FENCED; assert(MAY_REMOVE) }
    :: d_step { MAY_REMOVE -> proposed = true }
    :: d_step { proposed && (MAY_REMOVE || host != MEMBER && OFF(CHECKED_AT_DECISION)) ->
                removed = true; assert(!runs && fate != OPEN) }
    od
}
