package dev.liveset.member.view;

import dev.liveset.member.Problem;
import dev.liveset.member.Problem.Code;
import java.util.List;
import java.util.Map;

/** Finds the problems that only follow from another one, and need nothing done of their own. */
public final class Causes {
    /** A cause explains an effect about the same host or VM, or any effect if it is about the whole pool. */
    private static final Map<Code, Code> OF_EFFECT = Map.of(
            Code.VM_ON_UNFENCED_HOST, Code.HOST_NOT_FENCED,
            Code.VM_STATE_UNKNOWN, Code.HOST_HYPERVISOR_SILENT,
            Code.OWN_HYPERVISOR_SILENT, Code.HOST_HYPERVISOR_SILENT,
            Code.VM_ENDED_OFTEN, Code.VM_KEEPS_ENDING,
            Code.HEARTBEATS_LATE, Code.HOST_FAILED,
            Code.HOST_NOT_RESPONDING, Code.POOL_LOST_NETWORK);

    private Causes() {}

    /** Returns the problems that none of the others explains. */
    public static List<Problem> alone(List<Problem> problems, List<Problem> others) {
        List<Problem> causes = others.stream()
                .filter(other -> OF_EFFECT.containsValue(other.code()))
                .toList();
        return problems.stream().filter(one -> !isExplained(one, causes)).toList();
    }

    public static boolean isExplained(Problem effect, List<Problem> others) {
        Code cause = OF_EFFECT.get(effect.code());
        return cause != null && others.stream().anyMatch(other -> other.code() == cause && covers(other, effect));
    }

    private static boolean covers(Problem cause, Problem effect) {
        return cause.vm().isPresent()
                ? cause.vm().equals(effect.vm())
                : cause.host().isEmpty() || cause.host().equals(effect.host());
    }
}
