package dev.liveset.daemon.cli;

import java.util.BitSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the shell commands in a line of prose, which an operator must be able to copy in one piece. In doubt, it takes
 * text for a command: that only makes a line longer.
 */
final class CommandFinder {
    /** The apostrophe of "host's" neither opens nor closes a quotation. */
    private static final Pattern QUOTED =
            Pattern.compile("(?<![\\p{L}\\p{N}])(?:'.*?'|\".*?\"|`.*?`)(?![\\p{L}\\p{N}])");

    /** The programs that messages name in the middle of a sentence. With an article, "liveset" is the noun. */
    private static final Pattern PROGRAM = Pattern.compile("(?<![^ (])(?:(?<!\\b(?:[Tt]he|[Aa]|[Nn]o|[Ii]ts) )liveset"
            + "|virsh|systemctl|journalctl|apt-get|modprobe|chmod|qemu-img|ssh-copy-id) (?=\\S)");

    /** The first word of a clause, if it could name any other program or set a variable for it. */
    private static final Pattern CLAUSE = Pattern.compile("(?:^ *|(?<=: ))(?=[a-z/.]\\S* |[A-Z_]+=)");

    private static final Pattern SHELL_SYNTAX = Pattern.compile(" --?[a-zA-Z]|[/=|<>&$]");
    private static final int WORDS_OF_A_PLAIN_COMMAND = 8;

    private final String line;
    private final BitSet quoted = new BitSet();

    private CommandFinder(String line) {
        this.line = line;
        QUOTED.matcher(line).results().forEach(quotation -> quoted.set(quotation.start(), quotation.end()));
    }

    /** Returns the positions of all characters that belong to a command or a quotation. */
    static BitSet in(String line) {
        return new CommandFinder(line).find();
    }

    private BitSet find() {
        BitSet found = (BitSet) quoted.clone();
        for (Matcher program = PROGRAM.matcher(line); program.find(); ) {
            if (!quoted.get(program.start())) {
                found.set(program.start(), endOfClause(program.start()));
            }
        }
        for (Matcher clause = CLAUSE.matcher(line); clause.find(); ) {
            int start = clause.end();
            if (!quoted.get(start) && isCommand(start, endOfClause(start))) {
                found.set(start, endOfClause(start));
            }
        }
        return found;
    }

    /** A message leaves out the full stop after a command, because it would be copied too. */
    private boolean isCommand(int start, int end) {
        String clause = line.substring(start, end);
        if (SHELL_SYNTAX.matcher(clause).find() && !clause.contains(": ")) {
            return end == line.length() || isShort(clause);
        }
        return end == line.length() && (isShort(clause) || quoted.get(end - 1));
    }

    private static boolean isShort(String clause) {
        return clause.split(" ", -1).length <= WORDS_OF_A_PLAIN_COMMAND;
    }

    /** Returns the position of the next comma, full stop or closing parenthesis that is not part of the command. */
    private int endOfClause(int start) {
        int depth = 0;
        for (int at = start; at < line.length(); at++) {
            char next = quoted.get(at) ? 'q' : line.charAt(at);
            if (next == '(') {
                depth++;
            } else if (next == ')' && --depth < 0) {
                return at;
            } else if ((next == '.' || next == ',') && endsWord(at)) {
                return at;
            }
        }
        return line.length();
    }

    /** A dot that stands alone is a directory. */
    private boolean endsWord(int at) {
        boolean isLast = at + 1 == line.length() || line.charAt(at + 1) == ' ';
        return isLast && at > 0 && line.charAt(at - 1) != ' ';
    }
}
