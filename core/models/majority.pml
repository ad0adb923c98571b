/* The majority policy (PROTOCOL.md §5): a host that may run without the statefile has been reset when it is removed.
 *
 * Host 0 holds the lease, host 1 removes it, and the others report to host 1. Every host sends a heartbeat in every
 * tick. Any packet may be lost, or delayed for any time. silence.pml covers the faults of the disk.
 *
 * A host that reboots is joining until it becomes a member, which it may do at any time and without telling host 1.
 * Host 1 survives every round, so safety does not depend on whom its verdict counts.
 */
#include "common.pml"

mtype = { MAJORITY_RENEWS, RENEWAL_FROM_SENDING, HALF_REPORTS, REPORT_ENDS_AT_ECHO, PERIOD_IS_COMMON,
          PERIOD_ON_STATEFILE, NEW_BOOT_KNOWS_NO_PAST, JOINER_RENEWS_NOTHING };

#ifndef TICKS
#define TICKS 6                      /* the length of a run */
#endif
#define W 1                          /* the watchdog timeout, including its lateness */
#define PERIOD (W + 1)

byte time;
byte evidence;                       /* the holder's deadline counts from here */
byte written, seenWritten;           /* the time of its last write, and of the last one that host 1 has read */
byte sign, readAt;                   /* when host 1 found that write, and when it last read */
byte echo[4];                        /* when the newest packet that a host has acknowledged was sent */
byte heard[4];                       /* when that host last heard the holder, as far as it knows */
byte silence[4], sentAt[4];          /* its report on the network; at best it echoes a packet of the same tick */
byte from[4], upTo[4];              /* when it heard nothing, as host 1 concludes */
bool joining[4];                     /* such a host reports that it has heard nothing since its boot */

#define ALIVE (time <= evidence + W)
#define PEERS(test, x) (test(1, x) + (N > 2 && test(2, x)) + (N > 3 && test(3, x)))

/* ---- The rule of the holder (HeardByPeers) ---- */

#define HAS_ECHOED(h, sent) (echo[h] >= sent)
#define RENEWS(sent) (2 * (1 + PEERS(HAS_ECHOED, sent) + OFF(MAJORITY_RENEWS)) > N)

/* ---- The rule of the host that removes it (MajoritySilence) ---- */

#define FROM(h) (h == 1 -> heard[1] : from[h])
#define UNTIL(h) (h == 1 -> time : upTo[h])
#define COVERS(h, start) (OFF(PERIOD_IS_COMMON) -> FROM(h) + PERIOD <= UNTIL(h) : FROM(h) <= start && start + PERIOD <= UNTIL(h))
#define ON_STATEFILE(start) (OFF(PERIOD_ON_STATEFILE) -> sign + PERIOD <= readAt : sign <= start && start + PERIOD <= readAt)
#define PROVES(start) (ON_STATEFILE(start) && 2 * (PEERS(COVERS, start) + OFF(HALF_REPORTS)) >= N)

/* ---- The world. It stops when the holder is dead, because any removal is safe from then on. ---- */

#define HEARS(h) \
    :: d_step { echo[h] < time && (!joining[h] || OFF(JOINER_RENEWS_NOTHING)) -> echo[h]++; \
                heard[h] = (joining[h] -> heard[h] : time) }
#define REPORTS(h) \
    :: d_step { time - heard[h] >= PERIOD -> silence[h] = time - heard[h]; sentAt[h] = time } \
    :: d_step { sentAt[h] > 0 -> from[h] = time - silence[h]; upTo[h] = (OFF(REPORT_ENDS_AT_ECHO) -> time : sentAt[h]); \
                silence[h] = 0; sentAt[h] = 0 } \
    :: d_step { FAULT(true); heard[h] = (OFF(NEW_BOOT_KNOWS_NO_PAST) -> 0 : time); joining[h] = true } \
    :: d_step { joining[h] -> joining[h] = false }

active proctype world() {
end:do
    :: d_step { time < TICKS && time < evidence + W -> time++ }
    :: d_step { written = time; evidence = time }
    :: d_step { evidence < time && RENEWS(evidence + 1) -> evidence++ }
    :: d_step { OFF(RENEWAL_FROM_SENDING) && RENEWS(1) -> evidence = time }
    :: d_step { sign = (written != seenWritten -> time : sign); seenWritten = written; readAt = time }
    :: d_step { for (i : 0 .. TICKS) { assert(!(PROVES(i) && ALIVE)) }; skip }
    HEARS(1)
#if N > 2
    HEARS(2)
    REPORTS(2)
#endif
#if N > 3
    HEARS(3)
    REPORTS(3)
#endif
    od
}
