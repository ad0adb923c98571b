/* Rebuilding a restored statefile (RECOVERY.md): a VM is started twice only if no member could have known.
 *
 * The snapshot is the initial state, in which the last host, the owner, is armed and runs the VM. A host's version
 * stands for the incarnation and sequence number of its manifest. The rules are those of Rebuild and PreviousMachine.
 *
 *   -DNO_TRACE   looks for a running VM that disk and memories cannot tell from one that died in a power failure
 */
#include "common.pml"

mtype = { MARK_IS_KEPT, ALL_ARE_AWAITED, LIST_IS_INHERITED, EVERY_LIST_COUNTS, CLONE_READS_LISTS, GONE_IS_CLAIMED,
          TABLE_IS_WRITTEN_BACK, MANIFEST_IS_COMPARED, RETURN_ENDS_WAIT };

/* ---- Rules ---- */

byte awaited[N];                     /* the hosts that each host lists in its manifest */

/* One late write can set a section back, and must not make the pool wait for an operator. */
#define IS_ROLLED_BACK(section, manifest, seen) (section < seen && (manifest < seen || OFF(MANIFEST_IS_COMPARED)))
#define MAY_LIST(h, hosts) ((awaited[h] & ~(hosts)) == 0)

/* A host that was away does not know who else wrote after the snapshot. */
inline compareAtStart(h, other, section, manifest, seen, hosts) {
    if
    :: IS_ROLLED_BACK(section, manifest, seen) ->
       awaited[h] = (awaited[h] | (OFF(ALL_ARE_AWAITED) -> BIT(other) : hosts)) & ~BIT(h)
    :: else
    fi
}

inline seePresent(h, hosts) {
    awaited[h] = awaited[h] & ~(OFF(RETURN_ENDS_WAIT) -> 0 : hosts)
}

/* ---- The world ---- */
#ifndef TRACE

#define OWNER (N - 1)
#define MARK(h, other) mark[(h) * N + (other)]

mtype = { ON_OWNER, OUTSIDE, NOWHERE, RESTARTED };
mtype vm = ON_OWNER;
byte up = EVERYONE;
bool armed = true, copied = true, restored, cloned, idle;

bit sectionOf[N], manifestOf[N];     /* the statefile */
bool saysArmed = true, saysGone;

bit mark[N * N];                     /* the state directories */
byte remembersGone;

byte couldKnow;                      /* for the assertion only: hosts that have read less than they once saw */
bool toldInTime;                     /* a host that remembers the migration ran before the table was copied */

#define LISTS_NONE(h) (!IN(up, h) || awaited[h] == 0)
#define TRUSTS_OWNER(h) (!IN(up, h) || !IN(awaited[h], OWNER))
#define SAW_NOTHING(h) (!IN(up, h) || MARK(h, 0) + MARK(h, 1) + MARK(h, OWNER) + awaited[h] == 0)
#define IS_AS_SNAPSHOT(h) (sectionOf[h] + manifestOf[h] == 0)

inline write(h) {
    sectionOf[h] = 1; manifestOf[h] = 1;
    for (i : 0 .. N - 1) { MARK(i, h) = MARK(i, h) || IN(up, i) }
    skip
}

/* A table that returns after a new master has copied an older one is ignored. */
inline writeTables() {
    toldInTime = toldInTime || !copied && (remembersGone & up) != 0;
    saysGone = saysGone || toldInTime && !OFF(TABLE_IS_WRITTEN_BACK)
}

inline start(h) {
    awaited[h] = (OFF(LIST_IS_INHERITED) -> 0 : awaited[h]);
    for (j : 0 .. N - 1) {
        PUT(couldKnow, h, IN(couldKnow, h) || manifestOf[j] < MARK(h, j));
        compareAtStart(h, j, sectionOf[j], manifestOf[j], (OFF(MARK_IS_KEPT) -> 0 : MARK(h, j)), EVERYONE);
        MARK(h, j) = MAX(MARK(h, j), manifestOf[j])
    }
    PUT(up, h, true);
    if :: MARK(h, h) -> write(h) :: else fi;
    for (j : 0 .. N - 1) { if :: IN(up, j) -> seePresent(j, up) :: else fi }
    writeTables()
}

/* Running hosts rewrite their regions, and list exactly the absent hosts of which they have seen more. */
inline restore() {
    restored = true; saysGone = false; saysArmed = (IN(up, OWNER) -> armed : true);
    for (j : 0 .. N - 1) {
        sectionOf[j] = sectionOf[j] && IN(up, j); manifestOf[j] = manifestOf[j] && IN(up, j);
        for (i : 0 .. N - 1) {
            if
            :: IN(up, i) && manifestOf[j] < MARK(i, j) -> PUT(awaited[i], j, true); PUT(couldKnow, i, true)
            :: else
            fi
        }
    }
    copied = false; toldInTime = false;
    writeTables()
}

#define MAY_RESTART(h) (IN(up, h) && copied && vm != RESTARTED && !saysGone \
    && (IN(up, OWNER) -> cloned || vm != ON_OWNER : saysArmed) \
    && (OFF(EVERY_LIST_COUNTS) -> LISTS_NONE(h) : ALL(LISTS_NONE)) \
    && (!IN(remembersGone & up, OWNER) || OFF(GONE_IS_CLAIMED)))

#ifdef LIVE
#define MAY_MISLEAD false            /* a VM of an unarmed host, or outside the pool, is never restarted */
#else
#define MAY_MISLEAD true
#endif

#define HOST(h) \
    :: d_step { IN(up, h) && !manifestOf[h] && !restored -> write(h) } \
    :: d_step { FAULT(IN(up, h) && h != OWNER); PUT(up, h, false) } \
    :: d_step { !IN(up, h) && h != OWNER -> start(h) } \
    :: d_step { FAULT(!IN(up, h) && sectionOf[h]); sectionOf[h] = 0 } \
    :: d_step { FAULT(!IN(up, h)); MARK(h, 0) = 0; MARK(h, 1) = 0; MARK(h, OWNER) = 0; awaited[h] = 0; \
                PUT(remembersGone, h, false); PUT(couldKnow, h, false) } \
    :: d_step { MAY_RESTART(h) -> assert(vm != ON_OWNER || cloned || (couldKnow & up) == 0); \
                assert(vm != OUTSIDE || !toldInTime && !IN(remembersGone & up, OWNER)); vm = RESTARTED }

active proctype world() {
end:do
    HOST(0)
    HOST(1)
    HOST(OWNER)
    :: d_step { MAY_MISLEAD && IN(up, OWNER) && armed -> armed = false; saysArmed = false; write(OWNER) }
    :: d_step { MAY_MISLEAD && IN(up, OWNER) && vm == ON_OWNER && !cloned ->
                vm = OUTSIDE; saysGone = true; remembersGone = up; write(OWNER) }
    :: d_step { FAULT(IN(up, OWNER)); PUT(up, OWNER, false); vm = (armed && vm == ON_OWNER -> NOWHERE : vm) }
    :: d_step { FAULT(!restored); restore() }
    :: d_step { up != 0 && !copied -> copied = true }

    /* The owner returns only after a restore, because nothing else may make the pool wait for it. */
    :: d_step { restored && !IN(up, OWNER) && !cloned -> vm = (vm == ON_OWNER -> NOWHERE : vm); start(OWNER) }

    /* A clone without memory discards the owner's claims, and with them the evidence. */
    :: d_step { FAULT(!IN(up, OWNER) && !cloned && saysArmed && (ALL(TRUSTS_OWNER) || OFF(CLONE_READS_LISTS)));
                assert(vm != ON_OWNER || (couldKnow & up) == 0); cloned = MAY_MISLEAD; start(OWNER) }
#ifdef NO_TRACE
    :: d_step { up == EVERYONE - BIT(OWNER) && saysArmed && ALL(IS_AS_SNAPSHOT) && ALL(SAW_NOTHING) ->
                assert(vm != ON_OWNER) }
#endif
    :: d_step { faults < FAULTS -> faults = FAULTS }
    :: timeout -> idle = !idle
    od
}

#ifdef LIVE
ltl vmRuns { <> [] (vm != NOWHERE) }
#endif
#endif
