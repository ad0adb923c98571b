package dev.liveset.daemon.vms;

import dev.liveset.member.Problem;
import dev.liveset.words.ShellWords;

/** Adds the command to the library's advice for a VM that other tools have deleted. */
public final class DeletedVmAdvice {
    private DeletedVmAdvice() {}

    /** Returns a space and a sentence that ends with the command. */
    public static String commandFor(String vm) {
        String name = (vm.startsWith("-") ? "-- " : "") + ShellWords.quote(vm);
        return " To take it out: liveset vm stop --wait --force " + name + " && liveset vm unprotect " + name;
    }

    static Problem withCommand(Problem deleted) {
        String vm = deleted.subject();
        return Problem.of("deleted-vm", vm, deleted.message(), deleted.advice() + commandFor(vm));
    }
}
