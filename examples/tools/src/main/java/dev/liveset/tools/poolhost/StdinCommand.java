package dev.liveset.tools.poolhost;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.LivesetException;
import dev.liveset.agent.step.Command;
import dev.liveset.internal.PoolState;
import java.util.Locale;

/** Parses a line of standard input into a command for the agent. */
final class StdinCommand {
    private static final int MOST_WEIGHT = 10_000;

    private StdinCommand() {}

    /** The command; throws {@link LivesetException} that says what can be ordered. */
    static Command parse(String line) {
        String[] words = line.strip().split("\\s+", -1);
        String argument = words.length == 2 ? words[1] : "";
        boolean takesOne = words[0].equals("set-pool-state") || words[0].equals("set-weight");
        if (words.length != (takesOne ? 2 : 1)) {
            throw invalid(
                    "'" + line.strip() + "' has the wrong number of arguments for '" + words[0] + "'; see --help.");
        }
        return switch (words[0]) {
            case "propose-master" -> new Command.RequestMaster(true);
            case "cancel-master" -> new Command.RequestMaster(false);
            case "set-excluded" -> new Command.SetExcluded(true);
            case "clear-excluded" -> new Command.SetExcluded(false);
            case "set-pool-state" -> new Command.SetPoolState(state(argument));
            case "set-weight" -> new Command.SetWeight(weight(argument));
            case "disarm" -> new Command.Disarm();
            case "stop" -> new Command.Leave(false);
            default -> throw invalid("There is no command '" + words[0] + "'; see --help.");
        };
    }

    private static PoolState state(String text) {
        try {
            return PoolState.valueOf(text.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw invalid("'" + text + "' is not a pool state; give NONE, INIT, ACTIVE or INVALID.");
        }
    }

    private static int weight(String text) {
        if (text.matches("[0-9]{1,5}") && Integer.parseInt(text) <= MOST_WEIGHT) {
            return Integer.parseInt(text);
        }
        throw invalid("'" + text + "' is not a weight; give a whole number from 0 to " + MOST_WEIGHT + ".");
    }
}
