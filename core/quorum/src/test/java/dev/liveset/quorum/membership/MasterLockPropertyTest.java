package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;

/**
 * The master lock under every order of writing, reading and wishing: hosts see each other's request and grants only
 * through what was last written, as old as it may be, and never two of them hold the lock.
 */
class MasterLockPropertyTest {
    @Property(tries = 2_000)
    @Tag("slow")
    void shouldNeverHaveTwoMasters(@ForAll @IntRange(min = 2, max = 5) int hosts, @ForAll long seed) {
        Hosts pool = new Hosts(hosts);
        long random = seed;
        for (int turn = 0; turn < 400; turn++) {
            random = random * 6364136223846793005L + 1442695040888963407L;
            int host = (int) ((random >>> 33) % hosts);
            int what = (int) ((random >>> 50) % 8);
            if (what < 3) {
                pool.read(host);
            } else if (what < 6) {
                pool.write(host);
            } else {
                pool.lock[host].want((random >>> 60 & 1) == 0);
            }
            pool.lock[host].advance();
            pool.assertAtMostOneMaster();
        }
    }

    /** Each of two hosts asks, is granted the lock too late, and asks again before it has read that grant. */
    @Example
    void shouldNotTakeTheGrantOfAFormerRequestForThatOfTheNextOne() {
        Hosts pool = new Hosts(3);
        pool.play("0- 1- 2- 0w 1w 2w 0r 1r");
        pool.play("0+ 1+ 1w 1r 0w 0r 2r"); // Both ask, and host 1 has not read the other's request yet.
        pool.play("0- 1- 1w 1r 1+ 0w 0r 0+");
        pool.play("2w 1w 1r 0w 0r");
        pool.play("0w 0r 1w 1r 2w 2r ".repeat(10).strip());
        assertEquals(1, pool.assertAtMostOneMaster());
    }

    @Property(tries = 200)
    void shouldElectSomebodyWhenAllAsk(@ForAll @IntRange(min = 1, max = 5) int hosts, @ForAll long seed) {
        Hosts pool = new Hosts(hosts);
        long random = seed;
        for (int turn = 0; turn < 60 * hosts; turn++) {
            random = random * 6364136223846793005L + 1442695040888963407L;
            int host = (int) ((random >>> 33) % hosts);
            pool.read(host);
            pool.lock[host].advance();
            pool.write(host);
        }
        for (int host = 0; host < hosts; host++) {
            pool.read(host);
        }
        assertTrue(pool.assertAtMostOneMaster() == 1, "somebody is master");
        for (int host = 0; host < hosts; host++) {
            assertTrue(pool.lock[host].holder() >= 0, "everybody knows a master");
        }
    }

    /** Hosts in one liveset that see each other's lock fields through a disk. */
    private static final class Hosts {
        final LivesetState[] state;
        final MasterLock[] lock;
        private final boolean[] diskRequest;
        private final long[] diskGrants;
        private final int[] writes;
        private final int[][] writesSeen;
        /** A host reads between any two of its writes. */
        private final boolean[] hasRead;

        Hosts(int hosts) {
            state = new LivesetState[hosts];
            lock = new MasterLock[hosts];
            diskRequest = new boolean[hosts];
            diskGrants = new long[hosts];
            writes = new int[hosts];
            writesSeen = new int[hosts][hosts];
            hasRead = new boolean[hosts];
            for (int host = 0; host < hosts; host++) {
                state[host] = new LivesetState(QuorumPools.pool(hosts), host, QuorumRules.OURS);
                state[host].current = HostSet.firstHosts(hosts);
                state[host].starting = false;
                state[host].statefileAccess = true;
                lock[host] = new MasterLock(state[host], true);
                diskGrants[host] = -1L;
            }
            for (int host = 0; host < hosts; host++) {
                read(host);
            }
        }

        /** Each step is a host and what it does: it reads, writes, or wants the lock (+) or not (-). */
        void play(String steps) {
            for (String step : steps.split(" ", -1)) {
                int host = step.charAt(0) - '0';
                switch (step.charAt(1)) {
                    case 'r' -> read(host);
                    case 'w' -> write(host);
                    default -> lock[host].want(step.charAt(1) == '+');
                }
                lock[host].advance();
                lock[host].advance(); // Grants follow a change of the own request one step later.
                assertAtMostOneMaster();
            }
        }

        void write(int host) {
            if (!hasRead[host]) {
                return;
            }
            hasRead[host] = false;
            writes[host]++;
            diskRequest[host] = lock[host].request();
            diskGrants[host] = lock[host].grants();
        }

        void read(int reader) {
            for (int host = 0; host < lock.length; host++) {
                state[reader].seen.readLock(host, diskRequest[host], diskGrants[host]);
                state[reader].seen.moves[host] += writesSeen[reader][host] == writes[host] ? 0 : 1;
                writesSeen[reader][host] = writes[host];
            }
            hasRead[reader] = true;
        }

        int assertAtMostOneMaster() {
            int masters = 0;
            for (int host = 0; host < lock.length; host++) {
                if (lock[host].holder() == host) {
                    masters++;
                }
            }
            assertTrue(masters <= 1, masters + " hosts hold the master lock");
            return masters;
        }
    }
}
