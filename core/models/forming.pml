/* Late writes and leases (PROTOCOL.md §3): a host that boots forms no liveset beside members that live on echoes.
 *
 * Two members hear each other, and may stop writing at any time. A third host hears neither, and judges them by their
 * sections. A late write can put an earlier incarnation's goodbye there, or a section without the entries on which a
 * lease rests: the third host as excluded or, under the majority policy, the other member as a member.
 *
 *   -DMAJORITY=1  the majority policy
 *   -DADDED=1     the third host has just been added. Each member switches to that edition at any time, or never
 *   -DREMOVED=1   the third host has just been removed, and starts only if no section shows that
 */
#define N 2
#include "common.pml"

mtype = { LATE_WRITES_ARE_AWAITED, WRITE_AFTER_THE_WAIT, WAIT_FROM_THE_RETURN, GOODBYE_MAY_BE_OLD,
          MAJORITY_IS_BOUNDED, MEMBER_OUTWEIGHS_GOODBYE, ONLY_SETTLED_IS_INHERITED, STRANGER_IS_UNPROVEN,
          REMOVAL_MUST_LAST };

#ifndef MAJORITY
#define MAJORITY 0
#endif
#ifndef ADDED
#define ADDED 0
#endif
#ifndef REMOVED
#define REMOVED 0
#endif
#define W 2
#define OUTAGE 3
#define LANDS 2                      /* the ten minutes */

mtype:content = { CURRENT, WITHOUT_ENTRIES, GOODBYE };
mtype:content section[N] = CURRENT;
bool showsHost[N] = !ADDED && !REMOVED;  /* the section's edition has the third host */
bool countsHost[N] = !ADDED && !REMOVED; /* so has the edition that the member runs */
byte watchdog[N] = W;                /* ticks until the reset */
byte writeAge[N];
bool hangs[N];                       /* the call of an abandoned write has not returned */
byte inFlight[N] = LANDS;            /* for how long an abandoned write may still land after that */

/* ---- Rules of a member (Lease, SectionEntries, VacantEntries) ---- */

byte wait[N] = LANDS;
bool settled[N];

#define IS_VACANT (!countsHost[me] && (!REMOVED || settled[1 - me] || OFF(REMOVAL_MUST_LAST)))
#define IS_UNLIMITED (settled[me] || IS_VACANT || OFF(WRITE_AFTER_THE_WAIT) && wait[me] == 0 \
                      || MAJORITY && OFF(MAJORITY_IS_BOUNDED))
#define BY_ECHO (IS_UNLIMITED -> W : MIN(W, OUTAGE - writeAge[me]))

/* ---- Rules of the booting host (MissingHosts, MajoritySilence) ---- */

byte silence;                        /* since it booted; a member's write makes it start again */
bool isNewcomer = ADDED;             /* the last change has added it */

#define END_OF(h) (section[h] == GOODBYE && OFF(GOODBYE_MAY_BE_OLD) -> 0 : OUTAGE)
#define IS_STRANGER(h) (isNewcomer && !showsHost[h] && !OFF(STRANGER_IS_UNPROVEN))
#define SHOWS_END(h) (section[h] != CURRENT && !IS_STRANGER(h))
#define HAS_ENDED(h) (SHOWS_END(h) || SHOWS_END(1 - h) && silence >= END_OF(1 - h) + W)
#define LACKS_MAJORITY(h) (section[1 - h] == GOODBYE && (section[h] != CURRENT || OFF(MEMBER_OUTWEIGHS_GOODBYE)))
#define MAY_START (!REMOVED || showsHost[0] && showsHost[1])
#define IS_DEAD(h) (MAY_START && silence >= OUTAGE && (MAJORITY -> LACKS_MAJORITY(h) : HAS_ENDED(h)))

/* ---- The world ---- */

#define WRITES_NEW_EDITION(h) (showsHost[h] && writeAge[h] == 0)  /* the pool can then make a further change */

active [N] proctype member() {
    byte me = _pid;
    if :: hangs[me] = true :: skip fi;
end:do
    :: d_step { watchdog[me] > 0 -> section[me] = CURRENT; watchdog[me] = W; writeAge[me] = 0; silence = 0;
                settled[me] = wait[me] == 0 || OFF(LATE_WRITES_ARE_AWAITED); showsHost[me] = countsHost[me] }
    :: d_step { ADDED && !countsHost[me] && watchdog[me] > 0 -> countsHost[me] = true;
                settled[me] = settled[me] || OFF(ONLY_SETTLED_IS_INHERITED);
                wait[me] = (settled[me] -> 0 : LANDS); hangs[me] = false }
    :: d_step { isNewcomer && WRITES_NEW_EDITION(0) && WRITES_NEW_EDITION(1) -> isNewcomer = false }
    :: d_step { watchdog[me] > 0 && watchdog[1 - me] > 0 -> watchdog[me] = MAX(watchdog[me], BY_ECHO) }
    :: d_step { hangs[me] -> hangs[me] = false }
    :: d_step { FAULT(inFlight[me] > 0); section[me] = GOODBYE; showsHost[me] = !ADDED }
    :: d_step { FAULT(inFlight[me] > 0); section[me] = WITHOUT_ENTRIES; showsHost[me] = !ADDED }
    :: d_step { IS_DEAD(me) -> assert(watchdog[me] == 0) }
    od
}

active proctype clock() {
end:do
    :: d_step {
        silence = MIN(silence + 1, OUTAGE + W);
        for (i : 0 .. N - 1) {
            watchdog[i] = MAX(watchdog[i] - 1, 0);
            writeAge[i] = MIN(writeAge[i] + 1, OUTAGE);
            inFlight[i] = MAX(inFlight[i] - !hangs[i], 0);
            wait[i] = MAX(wait[i] - (!hangs[i] || OFF(WAIT_FROM_THE_RETURN)), 0)
        }
        skip
    }
    od
}
