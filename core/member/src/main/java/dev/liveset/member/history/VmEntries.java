package dev.liveset.member.history;

import dev.liveset.HostConfig;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalEntry.Field;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.AutoMoves;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.words.Words;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes the entries about one VM's runs, so that its host and the master say the same. Pure. */
record VmEntries(VmRecord vm, PoolTable table, long millis) {
    /** The detail of a stop by {@code pool off}. */
    static final String WITH_THE_POOL = "pool-off";

    /** The detail of an addition that the master follows with the VM's start. */
    static final String FOUND_RUNNING = "running";

    private static final Pattern PERMIT = Pattern.compile("(\\d{1,18})\\.(\\d{1,18})");

    /** Where and under which permit a VM runs. */
    record Run(HostConfig host, String boot, Permit permit) {
        boolean isOnHostOf(JournalEntry entry) {
            return entry.get(Field.HOST).equals(host.id().uuid().toString());
        }

        /** Whether the entry is about this host in this boot. */
        boolean isPlaceOf(JournalEntry entry) {
            return isOnHostOf(entry) && entry.get(Field.RUN).equals(boot);
        }

        boolean hasPermitOf(JournalEntry entry) {
            return permitText() != null && permitText().equals(entry.get(Field.PERMIT));
        }

        /** Terms of office are not compared, because a pool that was created again begins with the first. */
        boolean isBefore(JournalEntry entry) {
            return permitIn(entry)
                    .filter(other -> other.epoch() == permit.epoch() && other.sequence() > permit.sequence())
                    .isPresent();
        }

        boolean isAfter(JournalEntry entry) {
            return permitIn(entry).filter(other -> !other.notOlderThan(permit)).isPresent();
        }

        Run later(Run other) {
            return permit.notOlderThan(other.permit) ? this : other;
        }

        /** The result has only its epoch and sequence. */
        private static Optional<Permit> permitIn(JournalEntry entry) {
            Matcher text = PERMIT.matcher(entry.get(Field.PERMIT));
            return text.matches()
                    ? Optional.of(new Permit(Long.parseLong(text.group(1)), Long.parseLong(text.group(2)), 0, 0))
                    : Optional.empty();
        }

        /** Null for a VM that was found without a permit. */
        String permitText() {
            return permit.epoch() == 0 ? null : permit.epoch() + "." + permit.sequence();
        }
    }

    JournalEntry of(JournalEvent.Type type, String what) {
        return JournalEntry.of(type, millis, vm.name() + " " + what).about(vm.vm(), vm.name());
    }

    JournalEntry running(JournalEvent.Type type, JournalEntry last, Run run, String what) {
        return of(type, what)
                .about(run.host())
                .with(Field.RUN, run.boot())
                .with(Field.PERMIT, run.permitText())
                .with(Field.FROM, type == JournalEvent.Type.VM_STARTED ? null : last.get(Field.HOST));
    }

    /** Returns the entry for a start, which is a restart if the pool has made it after a host's failure. */
    JournalEntry started(JournalEntry last, Run run) {
        String host = run.host().name();
        boolean isProtected = table.haEnabled() && vm.protection() != VmRecord.Protection.UNPROTECTED;
        if (last.type() != JournalEvent.Type.VM_LOST || run.isPlaceOf(last) || !isProtected) {
            return running(JournalEvent.Type.VM_STARTED, last, run, "started on " + host + ".");
        }
        String delay = Words.duration(Math.max(0, millis - last.millis()));
        String what = "restarted on " + host + ", " + delay + " after " + last.get(Field.HOST_NAME) + " failed.";
        return running(JournalEvent.Type.VM_RESTARTED, last, run, what);
    }

    JournalEntry migrated(JournalEntry last, Run run) {
        String what = "migrated from " + last.get(Field.HOST_NAME) + " to "
                + run.host().name() + purposeOf(run) + ".";
        return running(JournalEvent.Type.VM_MIGRATED, last, run, what);
    }

    /** Returns why the pool has moved the VM of its own accord, or nothing. */
    private String purposeOf(Run run) {
        return Optional.ofNullable(run.permit())
                .flatMap(permit -> AutoMoves.goalOf(vm, permit))
                .map(goal -> switch (goal) {
                    case ROOM -> " to make room for a VM that is down";
                    case TARGET -> " to restore the failure target";
                    case RULE -> " for a placement rule";
                    case BALANCE -> " to even out the use of memory";
                })
                .orElse("");
    }

    /** Returns the entry that ends the run which {@code last} has begun. */
    JournalEntry ended(JournalEvent.Type type, JournalEntry last, String what) {
        return last.followedBy(type, millis, vm.name() + " " + what)
                .about(vm.vm(), vm.name())
                .with(Field.FROM, null);
    }

    JournalEntry down(JournalEntry last) {
        return ended(JournalEvent.Type.VM_DOWN, last, "went down on " + last.get(Field.HOST_NAME) + ".");
    }

    JournalEntry stopped(JournalEntry last) {
        if (vm.gone()) {
            return ended(JournalEvent.Type.VM_STOPPED, last, "was migrated out of the pool by another tool.");
        } else if (table.waitsForItsHost(vm)) {
            return ended(JournalEvent.Type.VM_STOPPED, last, "was stopped until its host is back.");
        } else if (vm.hold().isOff()) {
            return ended(JournalEvent.Type.VM_STOPPED, last, "was stopped with the pool.")
                    .with(Field.DETAIL, WITH_THE_POOL);
        }
        return ended(JournalEvent.Type.VM_STOPPED, last, "was stopped.");
    }
}
