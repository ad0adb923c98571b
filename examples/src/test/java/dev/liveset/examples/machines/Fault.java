package dev.liveset.examples.machines;

import dev.liveset.fencing.VerdictCode;

/** The faults that can hit one machine. None of them needs the daemon's cooperation. */
enum Fault {
    /** Nothing of the machine is left, so there is nothing to reset. */
    POWER_CUT(12, false, VerdictCode.HOST_REMOVED) {
        @Override
        void strike(Machine machine) {
            machine.powerOff();
        }

        @Override
        void clear(Machine machine) {
            machine.powerOn();
        }
    },
    NETWORK_CABLE_PULLED(15, true, VerdictCode.NETWORK_LOST) {
        @Override
        void strike(Machine machine) {
            machine.network(false);
        }

        @Override
        void clear(Machine machine) {
            machine.network(true);
        }
    },
    /** Every read and write of the statefile fails immediately with an I/O error. */
    STORAGE_FAILS(36, true, VerdictCode.STATEFILE_LOST) {
        @Override
        void strike(Machine machine) {
            machine.storageFails(true);
        }

        @Override
        void clear(Machine machine) {
            machine.storageFails(false);
        }
    },
    /** Reads and writes of the statefile hang. They complete when the fault ends. */
    STORAGE_HANGS(36, true, VerdictCode.STATEFILE_LOST) {
        @Override
        void strike(Machine machine) {
            machine.storageHangs(true);
        }

        @Override
        void clear(Machine machine) {
            machine.storageHangs(false);
        }
    },
    /** The statefile's disk, or the cable to its NFS server, is unplugged. Releasing a disk takes a few seconds. */
    STORAGE_PULLED(41, true, VerdictCode.STATEFILE_LOST) {
        @Override
        void strike(Machine machine) {
            machine.storage(false);
        }

        @Override
        void clear(Machine machine) {
            machine.storage(true);
        }
    },
    /** The daemon is not restarted, so the watchdog must stop the VMs that it left running. */
    HOST_PROGRAM_KILLED(20, true, VerdictCode.NO_LAST_WORDS) {
        @Override
        void strike(Machine machine) {
            machine.signalHost("KILL");
        }
    },
    /** The worst case: the peers stop hearing the host, but its VMs run until the watchdog fires. */
    HOST_PROGRAM_STOPPED_AND_KILLED_LATE(20, true, VerdictCode.NO_LAST_WORDS) {
        @Override
        void strike(Machine machine) {
            // The kill must come 1.5 s before the watchdog fires.
            String seconds = "$(grep -q responsive /pool.conf && echo 4.5 || echo 6.5)";
            machine.run("kill -STOP $(pidof java); sleep " + seconds + "; kill -KILL $(pidof java)");
        }
    },
    KERNEL_CRASH(20, true, VerdictCode.NO_LAST_WORDS) {
        @Override
        void strike(Machine machine) {
            machine.crash();
        }
    },
    /** The emulated watchdog freezes too, so the host itself must notice that its clock has jumped. */
    MACHINE_FROZEN(20, false, VerdictCode.TIME_JUMPED) {
        @Override
        void strike(Machine machine) {
            machine.freeze(true);
        }

        @Override
        void clear(Machine machine) {
            machine.freeze(false);
        }
    };

    private final int restartSeconds;
    private final boolean resets;
    private final VerdictCode why;

    Fault(int restartSeconds, boolean resets, VerdictCode why) {
        this.restartSeconds = restartSeconds;
        this.resets = resets;
        this.why = why;
    }

    abstract void strike(Machine machine);

    /** Ends the fault, unless the machine's reset has already ended it. */
    void clear(Machine machine) {}

    /** The deadline for restarting the machine's VM elsewhere, with the short timings. */
    int restartSeconds() {
        return restartSeconds;
    }

    /** Whether the machine is reset while the fault lasts. */
    boolean resets() {
        return resets;
    }

    /** The cause that the pool reports for the host afterwards. */
    VerdictCode why() {
        return why;
    }
}
