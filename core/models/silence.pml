/* The silence rule (PROTOCOL.md §3): a host that is removed from the liveset has been reset.
 *
 * The rule concerns one host and one reader at a time, so the world has one watched host, number 0, and N - 1 readers.
 * Time passes in ticks. The model stores ages instead of times, so a run may last for any number of ticks.
 */
#include "common.pml"

mtype = { READ_BACK, FROM_WRITE_START, ECHO_FROM_SENDING, ECHO_BY_ALL, SAFETY_MARGIN, NEW_SECTION_IS_A_SIGN,
          OLD_SECTION_IS_A_SIGN, TORN_SECTION_IS_A_SIGN, PACKET_IS_A_SIGN, FROM_READ_START, STALE_READ_IS_IGNORED,
          NO_FEED_AFTER_ANNOUNCING, INHERIT_ONLY_READ_BACK };

#ifndef TRACE
#ifndef W
#define W 2                          /* the watchdog timeout */
#endif
#ifndef WRITES
#define WRITES 3                     /* how often the watched host writes its section */
#endif
#ifndef PACKETS
#define PACKETS 0                    /* how many heartbeats it sends */
#endif
#ifndef RESUMES
#define RESUMES 0                    /* whether its agent may be replaced */
#endif
#define LATE 1                       /* how late its watchdog may fire, including the drift of its clock */
#define MARGIN (OFF(SAFETY_MARGIN) -> 1 : LATE + 1)
#define SLOWEST_READ 1
#define OLD (W + LATE + 1 + SLOWEST_READ)  /* ages stop here, because no rule can tell older ones apart */
#endif

#define AGE(age, ticks) age = MIN(age + (ticks), OLD)

/* ---- Rules of the watched host: the dead-man switch (Lease, ReadBack) ---- */

typedef Lease {
    NUMBER durable;                  /* the last write that the disk acknowledged */
    NUMBER durableAge = OLD;         /* the time since that write started */
    NUMBER readBackAge = OLD;        /* the same for the last write that was read back */
    NUMBER echoAge[N] = OLD;         /* for each peer, the time since the newest packet that it has echoed was sent */
    NUMBER evidenceAge               /* the deadline counts from here */
};
Lease lease;

#define SHOWS_OWN_WRITE(version) (version >= lease.durable)
#define MAY_FEED(ticks, timeout) (ticks <= timeout - lease.evidenceAge)
#define MAY_PASS_ON(age) (age >= lease.readBackAge)

inline written(version, age) {
    lease.durable = version;
    lease.durableAge = (OFF(FROM_WRITE_START) -> 0 : age)
}

inline readOwnSection(version) {
    if
    :: lease.durable > 0 && (SHOWS_OWN_WRITE(version) || OFF(READ_BACK)) ->
        lease.readBackAge = (RESUMES -> lease.durableAge : OLD);
        lease.evidenceAge = MIN(lease.evidenceAge, lease.durableAge)
    :: else
    fi
}

/* An agent that resumes may rely on its predecessor's last write that was read back. */
inline inherit(age) {
    lease.readBackAge = age;
    lease.evidenceAge = MIN(lease.evidenceAge, age)
}

inline echoed(by, age) {
    lease.echoAge[by] = MIN(lease.echoAge[by], (OFF(ECHO_FROM_SENDING) -> 0 : age))
}

/* A packet that every peer has echoed replaces a write. The echoes model adds the hosts outside the liveset. */
hidden int oldestEcho;
inline useEchoes(peers) {
    oldestEcho = 0;
    for (i : 0 .. N - 1) {
        oldestEcho = (IN(peers, i) && (i == 1 || !OFF(ECHO_BY_ALL)) -> MAX(oldestEcho, lease.echoAge[i]) : oldestEcho)
    }
    lease.evidenceAge = MIN(lease.evidenceAge, oldestEcho)
}

inline ageLease(ticks) {
    for (i : 0 .. N - 1) { AGE(lease.echoAge[i], ticks) }
    AGE(lease.durableAge, ticks);
    AGE(lease.readBackAge, ticks);
    AGE(lease.evidenceAge, ticks)
}

/* ---- Rules of a reader: signs of life and removal (Sightings, SilenceRule, FinalFeedProof) ---- */

typedef Watch {
    NUMBER shown, newest;            /* versions of the section; a negative one stands for damaged bytes */
    NUMBER silence;                  /* the time since the last sign of life */
    NUMBER proven;                   /* the silence at the start of the last read that counts */
    bool announced;                  /* the host has announced its reset... */
    NUMBER resetIn;                  /* ...which will have happened after this time */
    bool ended                       /* there is a proof other than silence */
};
Watch watch[N];

#define MAY_REMOVE(w, wait) (watch[w].proven >= wait || watch[w].ended)

inline signOfLife(w) {
    watch[w].silence = 0;
    watch[w].proven = 0
}

inline hearAnnouncement(w, ticks) {
    watch[w].resetIn = (watch[w].announced -> MIN(watch[w].resetIn, ticks) : ticks);
    watch[w].announced = true
}

inline hearNewerBoot(w) {
    watch[w].ended = true
}

/* A read counts only if it shows the reader's own last write. */
inline readSection(w, version, isMember, counts, readAge) {
    if
    :: version != watch[w].shown && (
           version < 0 && !OFF(TORN_SECTION_IS_A_SIGN)
        || version > watch[w].newest && isMember && !OFF(NEW_SECTION_IS_A_SIGN)
        || version >= 0 && version < watch[w].newest && counts && !OFF(OLD_SECTION_IS_A_SIGN)) -> signOfLife(w)
    :: else
    fi;
    watch[w].newest = MAX(watch[w].newest, version);
    if
    :: counts || OFF(STALE_READ_IS_IGNORED) ->
        watch[w].shown = version;
        watch[w].proven = MAX(watch[w].proven, watch[w].silence - (OFF(FROM_READ_START) -> 0 : readAge));
        watch[w].ended = watch[w].ended || watch[w].announced && watch[w].resetIn + readAge <= 0
    :: else -> watch[w].shown = (version < 0 -> version : watch[w].shown)
    fi
}

inline ageWatch(w, ticks) {
    AGE(watch[w].silence, ticks);
    watch[w].resetIn = (watch[w].announced -> MAX(watch[w].resetIn - (ticks), -SLOWEST_READ) : 0)
}

#ifndef TRACE
/* ---- The world ---- */

#define READERS (EVERYONE & ~BIT(0))

bool alive = true, fencing;
short watchdog = W;                  /* ticks until the deadline */
short disk, lateWrite;               /* the version on the disk, and one that may still land */
byte writes, writeAge, packets, packetAge, heard, removed;
mtype:io = { IDLE, WRITING, LANDED };
mtype:io io = IDLE;
bool reading[N];
byte sinceRead[N];
short result[N];

inline finishWrite() { io = IDLE; writeAge = 0 }

inline endAgent() {
    lease.durable = 0; lease.durableAge = OLD; lease.readBackAge = OLD; lease.evidenceAge = OLD;
    for (i : 0 .. N - 1) { lease.echoAge[i] = OLD }
    lateWrite = (io == WRITING && lateWrite == 0 -> writes : lateWrite);
    finishWrite()
}

inline reset() { alive = false; watchdog = 0; endAgent() }

/* The watchdog keeps running between the two agents. */
hidden int passedOn;
inline resume() {
    passedOn = (OFF(INHERIT_ONLY_READ_BACK) -> lease.durableAge : lease.readBackAge);
    endAgent();
    lease.evidenceAge = W - watchdog;
    inherit(passedOn)
}

active proctype watched() {
end:do
    :: d_step { alive && io == IDLE && writes < WRITES -> writes++; io = WRITING }
    :: d_step { io == WRITING -> disk = writes; io = LANDED }
    :: d_step { io == LANDED -> written(writes, writeAge); finishWrite() }
    :: d_step { alive && io == IDLE && lease.durableAge < lease.evidenceAge && (SHOWS_OWN_WRITE(disk) || OFF(READ_BACK)) ->
                readOwnSection(disk) }
    :: d_step { alive && (!fencing || OFF(NO_FEED_AFTER_ANNOUNCING)) && MAY_FEED(MAX(watchdog, 0) + 1, W) ->
                do :: MAY_FEED(watchdog + 1, W) -> watchdog++ :: else -> break od; skip }
    :: d_step { alive && packets < PACKETS -> packets++; packetAge = 0; heard = 0 }

    /* A write is acknowledged but lost, or torn, or abandoned and still on its way. */
    :: d_step { FAULT(io == WRITING); io = LANDED }
    :: d_step { FAULT(io == WRITING); disk = -writes; finishWrite() }
    :: d_step { FAULT(io == WRITING && lateWrite == 0); lateWrite = writes; finishWrite() }
    :: d_step { lateWrite != 0 -> disk = lateWrite; lateWrite = 0 }
    :: d_step { FAULT(lateWrite != 0); disk = -lateWrite; lateWrite = 0 }

    :: d_step { FAULT(alive && !fencing); fencing = true }
    :: d_step { alive && RESUMES -> resume() }
    :: d_step { alive -> reset() }
    od
}

inline endRead(counts) {
    readSection(me, result[me], true, counts, sinceRead[me]);
    reading[me] = false; sinceRead[me] = 0; result[me] = 0
}

#ifdef LIVE
#define PROMPT(r) (!MAY_REMOVE(r, W + MARGIN))  /* fairness: a reader that may remove the host does so */
#else
#define PROMPT(r) true
#endif

active [N - 1] proctype reader() {
    byte me = _pid;
    do
    :: d_step { !reading[me] && PROMPT(me) -> reading[me] = true; result[me] = disk }
    :: d_step { reading[me] -> endRead(true) }
    :: d_step { FAULT(!reading[me]); result[me] = watch[me].shown; endRead(false) }

    /* Packets and echoes may be delayed for any time, or lost. */
    :: d_step { packets > 0 && !IN(heard, me) -> PUT(heard, me, true);
                if :: !OFF(PACKET_IS_A_SIGN) -> signOfLife(me) :: else fi }
    :: d_step { alive && IN(heard, me) && lease.echoAge[me] > packetAge -> echoed(me, packetAge); useEchoes(READERS) }
    :: d_step { alive && fencing && !watch[me].announced -> hearAnnouncement(me, watchdog + LATE + 1) }
    :: d_step { !alive && !watch[me].ended -> hearNewerBoot(me) }

    :: d_step { MAY_REMOVE(me, W + MARGIN) -> assert(!alive); PUT(removed, me, true);
                reading[me] = false; sinceRead[me] = 0 }; break
    od
}

#define IN_TIME(r) (sinceRead[r] < SLOWEST_READ)

active proctype clock() {
end:do
    :: d_step { (!alive || watchdog > -LATE) && ALL(IN_TIME) && removed != READERS ->
        watchdog = watchdog - alive;
        ageLease(1);
        lease.durableAge = (lease.durableAge < lease.evidenceAge -> lease.durableAge : OLD);  /* no longer of use */
        AGE(writeAge, io != IDLE);
        AGE(packetAge, packets > 0);
        for (j : 1 .. N - 1) { ageWatch(j, 1); sinceRead[j] = sinceRead[j] + reading[j] }
        skip
    }
    od
}

#ifdef LIVE
ltl deadHostIsRemoved { [] (!alive -> <> (removed == READERS)) }
#endif
#endif
