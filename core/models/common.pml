/* Definitions that all models share. MODELS.md in the manual explains what the models prove.
 *
 * Each model has two parts. Its rules say what one host may do, given what that host knows. Its world runs those rules
 * on N hosts, and adds a disk and faults. trace.pml replaces the world with the recorded input of a real agent.
 *
 *   -DN=3           the number of hosts
 *   -DFAULTS=2      how many faults may happen in one run
 *   -DWITHOUT=RULE  switches one rule off
 *   -DLIVE          also checks liveness
 */
#ifndef COMMON
#define COMMON

#ifndef N
#define N 2
#endif
#ifndef FAULTS
#define FAULTS 1
#endif
#ifndef WITHOUT
#define WITHOUT 0
#endif

#ifdef TRACE
#define NUMBER int
#else
#define NUMBER short
#endif

#define OFF(rule) (WITHOUT == rule)
#define MIN(a, b) ((a) < (b) -> (a) : (b))
#define MAX(a, b) ((a) > (b) -> (a) : (b))

/* A set of hosts has one bit for each host. */
#define BIT(h) (1 << (h))
#define IN(set, h) (((set) & BIT(h)) != 0)
#define PUT(set, h, value) set = ((value) -> (set) | BIT(h) : (set) & ~BIT(h))
#define EVERYONE (BIT(N) - 1)

/* Quantifiers for the worlds, which have two or three hosts. */
#define ALL(test) (test(0) && test(1) && test(N - 1))
#define ANY(test) (test(0) || test(1) || test(N - 1))

/* An action is atomic. A fault is an action that counts against the bound. */
#define FAULT(condition) faults < FAULTS && (condition) -> faults++
byte faults;
hidden byte i, j;

#endif
