/* Reopening the statefile (PROTOCOL.md §1): no two members ever use different disks.
 *
 * Disk 1 is a copy of disk 0. The storage copies any section at any time, or never, so the copy stands for a snapshot,
 * a replica that has stopped and one that still follows. A name may lead to either disk.
 *
 *   -DSTILL=1   nothing is copied and no write is late, which allows more faults
 *   -DSTILL=2   also, a host writes in the step in which it has read
 *   -DDEATH=1   the last host may die, and be confirmed off
 */
#include "common.pml"

#ifndef STILL
#define STILL 0
#endif
#ifndef DEATH
#define DEATH 0
#endif

mtype = { ECHO_OF_EVERY_MEMBER, MARK_IS_ECHOED, MARK_IS_NEW, OLD_HANDLE_IS_CLOSED, DOUBT_IS_INHERITED, ECHOES_OF_ONE_SUM,
          CONFIRMATION_RENEWS_MARK, MORE_THAN_SILENCE };

#define AT(d, h) ((d) * N + (h))
#define MARKS(d) (mark[AT(d, 0)] + 5 * mark[AT(d, 1)] + (N > 2 -> 25 * mark[AT(d, N - 1)] : 0))

byte mark[2 * N], echo[2 * N];       /* the sections of both disks */
bool says[2 * N];                    /* whether the writer was using the disk */
byte disk[N], before[N];             /* where each host's handle leads, and where its previous one did */
bool uses[N] = true;
byte ownMark[N], ownEcho[N];
byte agreed[N];                      /* the hosts that have echoed this host's mark */
byte lateAt = 2 * N, lateMark, lateEcho;
bool lateSays;
bool dead[N];
byte confirmed[N];                   /* the hosts that an operator has confirmed off on this host */

/* ---- The rule (DiskAgreement) ---- */

#define ECHOES(h) (mark[AT(disk[me], me)] == ownMark[me] && (echo[AT(disk[me], h)] == MARKS(disk[me]) || OFF(MARK_IS_ECHOED)))
#define VOUCHES(h) (h != me && ECHOES(h) && says[AT(disk[me], h)])
#define IS_AGREED (OFF(ECHO_OF_EVERY_MEMBER) -> (agreed[me] & ~BIT(me)) != 0 : (agreed[me] | confirmed[me] | BIT(me)) == EVERYONE)

inline reopen(d) {
    before[me] = (OFF(OLD_HANDLE_IS_CLOSED) -> disk[me] : 0);
    disk[me] = d;
    uses[me] = false;
    agreed[me] = 0;
    ownMark[me] = (OFF(MARK_IS_NEW) -> 1 : ownMark[me] + 1)
}

inline write() {
    mark[AT(disk[me], me)] = ownMark[me]; echo[AT(disk[me], me)] = ownEcho[me]; says[AT(disk[me], me)] = uses[me]
}

/* ---- The world ---- */

#define SHARES(h) (!uses[h] || disk[h] == disk[me])

active [N] proctype host() {
    byte me = _pid;
end:do
    :: d_step { !dead[me] ->
                agreed[me] = (ownEcho[me] == MARKS(disk[me]) || OFF(ECHOES_OF_ONE_SUM) -> agreed[me] : 0);
                ownEcho[me] = MARKS(disk[me]);
                for (i : 0 .. N - 1) { PUT(agreed[me], i, i != me && (IN(agreed[me], i) || ECHOES(i))) };
                uses[me] = uses[me] || IS_AGREED || ANY(VOUCHES);
                agreed[me] = (uses[me] -> 0 : agreed[me]);
                if :: STILL == 2 -> write() :: else fi }
    :: d_step { STILL < 2 && !dead[me] -> write() }
    :: d_step { uses[me] -> assert(ALL(SHARES)) }

    /* A new agent whose predecessor had lost the statefile reopens it in the same way. */
    :: d_step { FAULT(!dead[me]); reopen(0) }
    :: d_step { FAULT(!dead[me]); reopen(1) }
    :: d_step { OFF(DOUBT_IS_INHERITED) && !uses[me] -> uses[me] = true }
    :: d_step { OFF(OLD_HANDLE_IS_CLOSED) && !uses[me] -> disk[me] = before[me]; uses[me] = true }

    :: d_step { DEATH && me == N - 1 -> dead[me] = true; uses[me] = false; agreed[me] = 0 }
    :: d_step { FAULT(me != N - 1 && !uses[me] && confirmed[me] == 0 && (dead[N - 1] || OFF(MORE_THAN_SILENCE)));
                confirmed[me] = BIT(N - 1);
                if :: OFF(CONFIRMATION_RENEWS_MARK) :: else -> reopen(disk[me]) fi }

    :: d_step { FAULT(!STILL && lateAt == 2 * N); lateAt = AT(disk[me], me); lateMark = ownMark[me]; lateEcho = ownEcho[me];
                lateSays = uses[me] }
    :: d_step { lateAt < 2 * N -> mark[lateAt] = lateMark; echo[lateAt] = lateEcho; says[lateAt] = lateSays;
                lateAt = 2 * N; lateMark = 0; lateEcho = 0; lateSays = false }
    :: d_step { !STILL -> mark[AT(1, me)] = mark[AT(0, me)]; echo[AT(1, me)] = echo[AT(0, me)]; says[AT(1, me)] = says[AT(0, me)] }
    od
}
