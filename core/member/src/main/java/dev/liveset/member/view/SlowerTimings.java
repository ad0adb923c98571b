package dev.liveset.member.view;

import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.member.FailoverTime;
import dev.liveset.words.Advice;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds the preset that would cure a problem, and words the advice. */
final class SlowerTimings {
    private record Preset(Timings timings, Advice advice) {}

    private static final List<Preset> FASTEST_FIRST = List.of(
            new Preset(TimingPresets.responsive(), Advice.USE_RESPONSIVE),
            new Preset(TimingPresets.balanced(), Advice.USE_BALANCED),
            new Preset(TimingPresets.patient(), Advice.USE_PATIENT));

    private SlowerTimings() {}

    /** Returns a sentence that begins with {@code check} and names the next slower preset that cures. Empty if none does. */
    static Optional<String> advice(String check, PoolConfig pool, Predicate<Timings> cures) {
        return FASTEST_FIRST.stream()
                .filter(preset -> suits(preset.timings, pool) && cures.test(preset.timings))
                .findFirst()
                .map(preset -> check + ", or " + preset.advice.words() + ".");
    }

    private static boolean suits(Timings preset, PoolConfig pool) {
        boolean isSlower = preset.watchdogTimeoutNanos() > pool.timings().watchdogTimeoutNanos();
        boolean suitsPolicy = pool.policy() != PoolConfig.Policy.MAJORITY || FailoverTime.outlastsStalls(preset);
        // Beside xhad, a pool must keep XenServer's timings.
        return isSlower && suitsPolicy && pool.mode() == PoolConfig.Mode.STRICT;
    }
}
