package dev.liveset.recovery;

import dev.liveset.Internal;

/**
 * The commands that the library's messages suggest.
 *
 * @hidden
 */
@Internal
public final class SuggestedCommands {
    private SuggestedCommands() {}

    /** The command that starts a VM, in quotes. A name that a shell would split or expand is replaced by the VM's id. */
    public static String start(VmRecord vm) {
        return "'liveset vm start " + (vm.name().matches("\\w[\\w.-]*") ? vm.name() : vm.vm()) + "'";
    }
}
