package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.TimingPresets;
import dev.liveset.sim.pairs.Limit;
import dev.liveset.sim.pairs.Outcome;
import dev.liveset.sim.pairs.Pair;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays a sample of the matrix. {@code liveset simulate --pairs} plays all of it. */
class PairMatrixTest {
    private static final PairMatrix MATRIX = PairMatrix.of(TimingPresets.balanced());

    @Test
    @Tag("slow")
    void aSampleDoesNoHarmBeyondTheLimits() {
        MATRIX.sample(80).run().check();
    }

    @Test
    @Tag("slow")
    void aSampleDoesNoHarmWithTheTimingsOfPoolCreate() {
        PairMatrix.of(TimingPresets.responsive())
                .only("*/xenserver/*")
                .sample(30)
                .run()
                .check();
    }

    @Test
    @Tag("slow")
    void aHealthyPoolSurvivesEachFaultAndCarriesOutEachOperation() {
        MATRIX.only("3/xenserver/pool/idle/*").run().check();
    }

    @Test
    void noHostJoinsOverALossyLinkThatANewAgentHasHardlyMeasured() {
        MATRIX.play("2/xenserver/outside/change-key/lossy-card:h1/+7").check();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // The packet that shows a link to be lossy also asks to join.
                "3/xenserver/pool/removed:h2/lossy-card:h1/+0",
                // A VM arrives just before the reset of its source, whose daemon hangs. It is not lost.
                "2/xenserver/pool/shut-down:h2/daemon-hang:h2/+20.5",
                // A link that loses nine packets in ten happens to deliver a third of 32.
                "2/xenserver/pool/change-key/lossy-card:h1/+30",
                // A VM that was lost with the whole pool is moved right after its restart. It was lost all the same.
                "2/xenserver/pool/host-on:h2/power-cut:h1/-8",
                "2/xenserver/pool/reboot:h2/blackout/+90",
                // A guest that is paused does not shut down.
                "3/xenserver/pool/stop-vm:h2/vm-disk-lost:h2/-2"
            })
    void aPairDoesNoHarmBeyondTheLimitsWithTheTimingsOfPoolCreate(String pair) {
        PairMatrix.of(TimingPresets.responsive()).play(pair).check();
    }

    @Test
    void aJoiningHostIsNotReset() {
        PairMatrix matrix = PairMatrix.of(TimingPresets.responsive());

        // Its watchdog would fire before the statefile timeout.
        matrix.withSeed(7504).play("2/xenserver/outside/resume:h2/remount/+0.3").check();
        // The last packet of the lossy member still counts its previous incarnation.
        matrix.withSeed(7507)
                .play("3/xenserver/pool/host-on:h2/lossy-card:h1/-4.696")
                .check();
    }

    @Test
    void aHostStaysUntilSlowStorageHasRecordedTheEndOfItsMaintenance() {
        PairMatrix.of(TimingPresets.responsive())
                .withSeed(8141)
                .play("3/xenserver/outside/host-on:h2/slow-storage/+1.19")
                .check();
    }

    /** The new host is let in by chance, and is then the only other member. */
    @Test
    void aLossyCardDoesNotWinAgainstOneHealthyHostAfterAnother() {
        PairMatrix.of(TimingPresets.responsive())
                .only("3/xenserver/outside/add-host:h2/lossy-card:h1/-2")
                .run()
                .check();
    }

    @Test
    @Tag("slow")
    void everyLimitIsNeeded() {
        for (Limit limit : Limit.table()) {
            List<Limit> others = Limit.table().stream()
                    .filter(other -> !other.situation().equals(limit.situation()))
                    .toList();
            List<Outcome> outcome = List.of(MATRIX.play(Pair.parse(limit.example()), log -> {}));

            new PairReport(outcome, Limit.table(), List.of()).check();
            assertEquals(
                    1,
                    new PairReport(outcome, others, List.of()).failures().size(),
                    "nothing needs: " + limit.situation());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "3/xenserver/pool/reboot:h2/storage-stall/+24",
                // A host that is out does not limit an outage.
                "2/majority/pool/in-maintenance:h2/late-outage/+0",
                "3/xenserver/outside/confirmed-off:h2/late-outage/+0",
                // A pool of one has a majority, but no peer that could renew a lease.
                "2/majority/pool/removed:h2/storage-stall/+0",
                // An agent is due to be replaced at the moment when the network returns.
                "3/xenserver/pool/change-timings/switch-hang/-2",
                // The source of a migration is reset after the VM has left, so the journal must not report a restart.
                "3/xenserver/pool/evacuate:h2/daemon-hang:h2/+10",
                // The journal is copied again after a change of the pool that met an outage of the network.
                "3/majority/outside/remove-host:h2/switch-down/+1",
                // A host refuses to suspend, and announces its reset before its manifest says "armed" again.
                "3/xenserver/pool/suspend:h1/slow-path:h1/-2",
                "3/majority/pool/suspend:h1/slow-path:h1/-14",
                // A migration fails, and its source leaves the pool at once.
                "2/xenserver/pool/maintenance:h2/vm-crash:h2/+10",
                "2/xenserver/pool/maintenance:h1/vm-crash:h1/+10",
                "3/majority/pool/maintenance:h1/vm-crash:h1/+10",
                "2/xenserver/pool/shut-down:h2/hypervisor-down:h2/-2",
                // The storage fails between two processes, so one host has stopped writing well before the other.
                "2/xenserver/pool/change-key/storage-outage/+25.8",
                // A member fails when only the other one has accepted a joining host.
                "3/majority/pool/power-on:h2/power-cut:h3/+0.958",
                "3/majority/pool/power-on:h2/cable:h1/+3.424",
                // The network fails between a request to join and the first write that the members see.
                "3/xenserver/pool/power-on:h2/switch-down/+1.3",
                // A VM has arrived on a host that is about to arm.
                "3/xenserver/pool/reboot:h1/ha-on/+20.88",
                // A start waits for a member that has just lost the storage.
                "3/majority/pool/start-vm:h2/storage-path:h2/-2",
                // A released VM is a foreign one, so its host may disarm.
                "3/xenserver/pool/release-vm:h2/reboot:h2/+0.3",
                // HA is turned on when the other hosts have just switched.
                "3/majority/outside/change-timings/ha-on/+4",
                // A change while HA is off forms a new liveset, but is no outage.
                "3/xenserver/outside/ha-off/remove-host:h2/+3",
                // The next process finishes a departure whose answer is lost.
                "2/majority/pool/reboot:h2/daemon-crash:h2/+20.325",
                // The permit that ends a migration is read only after its master has been replaced.
                "2/majority/pool/migrate:h1/slow-path:h1/+10",
                // A master that is leaving cannot write its manifest.
                "3/majority/pool/maintenance:h1/region-writes:h1/+9.4",
                // A round begins just after the host with the lossy card has got a new agent.
                "3/majority/outside/change-policy/lossy-card:h1/+4",
                "3/majority/outside/change-policy/lossy-card:h2/-14",
                // The restart of an agent during a change of timings is no stall, which would lower a host's weight.
                "3/xenserver/pool/change-timings/lossy-card:h1/+77.8",
                // Only the link to a starting host shows which of two members has the lossy card.
                "3/xenserver/pool/power-on:h2/lossy-card:h1/-2",
                "3/majority/outside/reboot:h2/lossy-card:h1/-2",
                // A host has measured its lossy card on two links, and then one of its peers leaves.
                "3/xenserver/pool/reboot:h1/lossy-card:h2/-2",
                // Only the statefile shows to which host another tool has migrated a VM.
                "2/xenserver/pool/migrate-by-hand:h2/cable:h2/-1",
                // A host that has resumed loses the storage before its section says that it has joined.
                "2/xenserver/outside/resume:h2/storage-path:h2/+0.7",
                "2/xenserver/outside/resume:h2/storage-path:h2/+1",
                // The source of a migration is removed before the destination has recorded the arrival.
                "3/xenserver/pool/maintenance:h2/lossy-card:h2/-14",
                // A master that is cut off never sees the host join, but must not take its VMs for down.
                "3/majority/pool/resume:h2/cable:h1/+1",
            })
    @Tag("slow")
    void doesNoHarm(String pair) {
        assertEquals(Map.of(), MATRIX.play(Pair.parse(pair), log -> {}).harms());
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(
            strings = {
                // Nine packets in ten are lost, from before the hosts' journals have met.
                "2/xenserver/outside/idle/lossy-card:h1/+0",
                "2/xenserver/pool/migrate-by-hand:h2/lossy-card:h1/+0.424",
                // The source of a migration is the master, and is reset after the VM has left.
                "2/majority/pool/maintenance:h1/storage-path:h1/+7.78",
                "2/majority/pool/migrate-by-hand:h2/cable:h1/+1.592",
                // One end of a migration cannot record how it ended.
                "2/majority/pool/migrate:h1/storage-path:h2/+15.867",
                "2/majority/pool/migrate:h2/storage-path:h2/+2",
                "2/majority/pool/migrate:h1/storage-path:h2/+20.5",
                // One kind of call keeps throwing.
                "2/xenserver/pool/start-vm:h2/start-throws:h2/-2",
                "2/xenserver/pool/pool-off/stop-throws:h2/-2",
                "2/xenserver/pool/maintenance:h2/migrate-throws:h2/-2",
                // A command has taken effect, although its last step has failed or is late.
                "2/majority/pool/release-vm:h2/switch-down/+0.144",
                "3/xenserver/pool/pool-off/slow-storage/-3.188",
                "3/xenserver/outside/suspend:h1/slow-path:h1/+0.298",
                // A command waits for a suspended host.
                "2/majority/pool/suspended:h2/pool-off/+0",
                "3/xenserver/pool/suspend:h2/evacuate:h2/+0.401",
                "3/majority/pool/evacuate:h2/suspend:h1/+8.63",
                // A host of a liveset-only pool reads the table late.
                "2/majority/outside/host-on:h2/storage-outage/+0.82",
                "2/majority/outside/host-on:h2/slow-path:h1/-3.808",
                "2/majority/outside/ha-on/storage-stall/-23.912",
                // A VM crashes during its migration.
                "2/xenserver/pool/reboot:h1/vm-crash:h1/+10",
                "2/xenserver/pool/shut-down:h2/vm-crash:h2/+20.5",
                // A VM arrives on a host that cannot list it.
                "2/xenserver/pool/host-on:h2/hypervisor-down:h2/+2",
                // The master is reset before its entry about a migration has reached the next master.
                "3/xenserver/pool/migrate-by-hand:h2/lossy-card:h1/-2",
                "3/majority/pool/migrate:h1/daemon-hang:h1/+10",
                "3/majority/pool/host-on:h2/lossy-card:h1/-2",
                // The source of another tool's migration cannot record that the VM has left.
                "3/majority/pool/migrate-by-hand:h2/storage-path:h1/-14",
                // A liveset-only pool learns why a host was removed just after the removal.
                "3/majority/outside/maintenance:h1/power-cut:h2/+10",
                // The scheduler starts VMs only on the master, which is being emptied.
                "2/majority/outside/maintenance:h2/cable:h1/+10",
                // Both ends of a migration go down, and the VM then starts on the destination.
                "2/xenserver/pool/maintenance:h1/blackout/+10",
                "2/xenserver/pool/reboot:h1/shared-switch-down/+90",
                // A host reads the order for a restart late.
                "2/xenserver/pool/restart-vm:h2/storage-path:h2/-2",
                // A host that has just started is still suspending when the call gives up.
                "2/xenserver/pool/add-host:h2/suspend:h2/+4",
                // A VM migrates there and back, or dies just after it has arrived.
                "3/majority/pool/migrate:h1/maintenance:h2/+10",
                "3/majority/pool/migrate:h1/power-cut:h2/+20.5",
                // A VM is stopped during its migration.
                "3/majority/pool/migrate:h2/stop-vm:h2/+10",
                // A VM restarts on the host that another tool had moved it from.
                "3/xenserver/pool/migrate-by-hand:h2/slow-path:h2/-14",
                // The source of another tool's migration is slow to withdraw its claim.
                "2/majority/pool/migrate-by-hand:h2/storage-stall/+0.765",
                "2/xenserver/pool/migrate-by-hand:h2/slow-storage/+1.942",
                // The next master lacks the entries that have added and started a VM.
                "3/majority/pool/start-vm:h2/lossy-card:h1/-16.31",
                // A host boots alone, and lacks what the other has recorded.
                "2/majority/pool/power-on:h2/power-cut:h1/-14",
                // A host leaves before the first master after a blackout has looked.
                "3/majority/pool/maintenance:h1/blackout/+10",
                // A host's last sign of life is long before its end.
                "2/xenserver/pool/ha-is-off/daemon-hang:h2/+0",
                "2/xenserver/pool/reboot:h1/storage-path:h2/+10",
                // Only a host that is still starting hears the last member announce its reset.
                "2/xenserver/pool/power-on:h2/storage-path:h1/-14",
                // Another tool migrates a VM to a host that cannot tell anybody before it is reset.
                "2/xenserver/pool/migrate-by-hand:h2/cable:h2/-2",
                "2/xenserver/pool/migrate-by-hand:h2/switch-hang/-2",
                // A host crashes when the others have heard that it suspends, but its agent has not ended yet.
                "2/xenserver/pool/suspend:h1/crash:h1/+0.3",
                // A host is suspended just before, or just after, it restarts a VM.
                "3/xenserver/pool/suspend:h1/power-cut:h2/-2",
                "3/xenserver/pool/suspend:h1/crash:h2/-14",
                // A host that has just resumed still seems to have left.
                "3/xenserver/pool/resume:h2/maintenance:h2/+1",
                // A VM is released as soon as it has restarted.
                "3/xenserver/pool/release-vm:h2/daemon-hang:h2/-2",
                "2/majority/pool/release-vm:h2/daemon-hang:h2/-2",
                // A source stops a VM that cannot migrate, and cannot tell the destination.
                "2/majority/pool/reboot:h1/switch-down/+24",
                // A handle from the previous agent is replaced.
                "3/xenserver/pool/removed:h2/remount/+0",
            })
    void answersTruthfully(String pair) {
        new PairReport(List.of(MATRIX.play(Pair.parse(pair), log -> {})), Limit.table(), List.of()).check();
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(
            strings = {
                // The storage fails when a host has been added, and before it has started.
                "3/xenserver/outside/add-host:h2/late-outage/+4",
                // A lossy card costs the healthy one of two hosts, which has just received a VM from another tool.
                "2/majority/pool/migrate-by-hand:h2/lossy-card:h1/+2.1",
                // The same host boots, and its first packets happen to arrive. It must not join and be reset again.
                "2/xenserver/pool/migrate-by-hand:h2/lossy-card:h1/+0.33",
                // The host with the lossy card is reset after the healthy one.
                "3/xenserver/pool/reboot:h1/lossy-card:h2/+24",
                // One of only two hosts is reset while HA is being turned off.
                "2/majority/pool/ha-off/lossy-card:h2/-14",
                // A host loses its power as soon as it has recorded that it disarms for a suspension.
                "3/xenserver/pool/suspend:h2/power-cut:h2/+0.143",
            })
    void staysWithinTheLimits(String pair) {
        MATRIX.play(pair).check();
    }

    @Test
    void aRestartedDaemonOutlastsAnOutageThatIsNoticedLaterThanALostNetwork() {
        PairMatrix.of(TimingPresets.patient())
                .play("2/xenserver/pool/restart-daemon:h2/storage-outage/+1")
                .check();
    }

    @Test
    void aJoiningHostDoesNotWaitForAMemberThatTheOthersHaveRemoved() {
        PairMatrix.of(TimingPresets.patient())
                .play("3/xenserver/pool/host-on:h2/cable:h1/+2.466")
                .check();
    }

    @ParameterizedTest
    @CsvSource({
        // The hosts are left on different timings.
        "balanced, 2, storage-outage/+9",
        "patient, 2, storage-path:h2/+26",
        // A new agent has only the write of its predecessor.
        "balanced, 3, storage-outage/+12",
        "patient, 2, storage-outage/+20",
        "fast, 2, storage-stall/+3.5",
        // The switch is due right after a stall that the new timings do not allow.
        "patient, 2, storage-stall/+22.8",
    })
    @Tag("slow")
    void aChangeOfTimingsSurvivesAStorageFault(String timings, int hosts, String fault) {
        PairMatrix.of(TimingPresets.named(timings))
                .play(hosts + "/xenserver/pool/change-timings/" + fault)
                .check();
    }

    @Test
    void theManualShowsTheLimits() throws IOException {
        String rows = Limit.table().stream()
                .map(limit -> "| " + limit.situation() + " | " + limit.result() + " | " + limit.remedy() + " |\n")
                .collect(Collectors.joining());

        assertTrue(
                Files.readString(Path.of("../docs/FAULTS.md")).contains("---|\n" + rows + "\n"),
                "FAULTS.md needs these rows:\n" + rows);
    }

    @Test
    void aPairIsFoundByItsName() {
        for (Pair pair : MATRIX.withSeed(2).sample(200).pairs()) {
            assertEquals(pair.toString(), Pair.parse(pair.toString()).toString());
        }
    }

    @Test
    void aWrongNameGetsTheChoices() {
        assertTrue(refusal(() -> MATRIX.play("reboot")).contains("HOSTS/POLICY"));
        assertTrue(refusal(() -> MATRIX.play("2/majority/pool/reboot:h3/pause:h1/0"))
                .contains("reboot:h1"));
        assertTrue(refusal(() -> MATRIX.only("reboot").run()).contains("No pair matches"));
        assertTrue(refusal(() -> MATRIX.only("{reboot")).contains("braces"));
        assertTrue(refusal(() -> MATRIX.withSetUp(pool -> {}).run()).contains("no VM"));
    }

    private static String refusal(Runnable mistake) {
        return assertThrows(LivesetException.class, mistake::run).getMessage();
    }

    @Test
    void runsAnApplicationsHypervisorWithItsTimings() {
        PairReport report = TestPool.pairs(
                        TimingPresets.from(Duration.ofSeconds(20)), pool -> pool.startVm("db1", "h2"))
                .only("3/xenserver/*/maintenance:h2/crash:h1/-*")
                .run();

        assertTrue(report.toString().contains("pairs=1 failed=0"), report::toString);
    }

    @Test
    void letsAnApplicationsSchedulerEmptyAHostBeforeItShutsDown() {
        PairReport report = MATRIX.withSetUp(pool -> {
                    UUID vm = TestPoolSchedulerTest.correctStack(pool);
                    pool.beforeShutdown(host -> move(vm, host, pool.host("h1")));
                })
                .play("2/xenserver/outside/idle/shut-down:h2/0");

        assertTrue(report.toString().contains("failed=0 limited=0 notCarriedOut=0"), report::toString);
    }

    private static void move(UUID vm, TestHost from, TestHost to) {
        try {
            from.stopVm(vm);
            to.startVm(vm);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void catchesASchedulerThatRestartsNothing() {
        PairReport report = MATRIX.withSetUp(pool -> pool.eachHost((host, member) -> member.livesetOnly(() -> true))
                        .startVm("db1", "h2"))
                .play("2/xenserver/outside/idle/crash:h2/0");

        assertTrue(
                assertThrows(AssertionError.class, report::check).getMessage().contains("vm-down: VM db1"));
    }
}
