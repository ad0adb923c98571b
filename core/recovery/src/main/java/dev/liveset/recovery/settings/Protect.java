package dev.liveset.recovery.settings;

import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.PoolCommand;
import dev.liveset.recovery.VmRecord;

/**
 * The command that adds and starts a VM unless the pool knows it. {@link PoolCommand} is sealed and released, so it is
 * an add with a mark among the VM's attributes. An older master refuses it as an unknown setting.
 */
public final class Protect {
    private static final String MARK = "add-and-start";

    private Protect() {}

    public static PoolCommand command(VmRecord vm) {
        return PoolCommand.add(vm.withAttributes(vm.attributes().merge(new Attributes(MARK + "=yes"))));
    }

    /** Whether the record of an add has the mark. */
    public static boolean isAsked(VmRecord added) {
        return added.attributes().keys().contains(MARK);
    }

    /** Returns the record without the mark. */
    public static VmRecord settings(VmRecord added) {
        return added.withAttributes(added.attributes().merge(new Attributes(MARK + "=")));
    }
}
