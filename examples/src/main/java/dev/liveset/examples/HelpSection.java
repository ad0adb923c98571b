package dev.liveset.examples;

import dev.liveset.daemon.cli.LineWrapper;
import picocli.CommandLine;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * A section of a command's help that {@link LineWrapper} wraps. Picocli would break the commands in it, even in the middle
 * of an option or a path.
 */
final class HelpSection implements IHelpSectionRenderer {
    /** Wider than any paragraph, so that picocli breaks none. */
    private static final int UNWRAPPED = 4000;

    private final IHelpSectionRenderer original;

    private HelpSection(IHelpSectionRenderer original) {
        this.original = original;
    }

    /** Replaces the sections of this command and all below it. The synopsis is no command to copy, so it stays. */
    static void install(CommandLine command) {
        for (var section : command.getHelpSectionMap().entrySet()) {
            boolean isSynopsis = section.getKey().equals(UsageMessageSpec.SECTION_KEY_SYNOPSIS);
            if (!isSynopsis && !(section.getValue() instanceof HelpSection)) {
                section.setValue(new HelpSection(section.getValue()));
            }
        }
        for (CommandLine below : command.getSubcommands().values()) {
            install(below);
        }
    }

    @Override
    public String render(CommandLine.Help help) {
        UsageMessageSpec usage = help.commandSpec().usageMessage();
        int columns = usage.width();
        usage.width(UNWRAPPED);
        try {
            return LineWrapper.ofHelp(original.render(help), columns);
        } finally {
            usage.width(columns);
        }
    }
}
