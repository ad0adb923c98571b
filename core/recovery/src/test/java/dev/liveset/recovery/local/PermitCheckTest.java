package dev.liveset.recovery.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.VmId;
import dev.liveset.internal.RuleBranch;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.HighWaterMark;
import dev.liveset.recovery.table.MonitoringSettings;
import dev.liveset.recovery.table.RecoverySettings;
import java.util.List;
import org.junit.jupiter.api.Test;

class PermitCheckTest {
    private static final VmId VM = new VmId(0, 1);
    private final RecoverySettings settings = new RecoverySettings(
            1,
            List.of("a", "b"),
            5,
            0,
            1,
            1024,
            8,
            false,
            false,
            false,
            0,
            0,
            new HighWaterMark(),
            MonitoringSettings.DEFAULTS);

    @Test
    void shouldTakeOnlyAPermitForThisHostThisIncarnationAndThePromisedEpochThatWasNotAnswered() {
        for (int host = 0; host <= 1; host++) {
            for (long incarnation = 4; incarnation <= 6; incarnation++) {
                for (long epoch = 6; epoch <= 8; epoch++) {
                    for (long answered = 0; answered <= 4; answered++) {
                        for (boolean mayClaim : new boolean[] {false, true}) {
                            Permit permit = new Permit(epoch, 3, host, incarnation);
                            Answer answer = answered == 0
                                    ? null
                                    : new Answer(VM, new Permit(epoch, answered, 1, 5), Answer.Kind.STOPPED);
                            boolean expected = host == 1 && incarnation == 5 && epoch == 7 && answered < 3 && mayClaim;
                            RuleBranch reason = PermitCheck.judge(settings, permit, 7, answer, mayClaim);
                            assertEquals(expected, reason == RuleBranch.PERMIT_ACCEPTED, permit + " " + answer);
                        }
                    }
                }
            }
        }
    }
}
