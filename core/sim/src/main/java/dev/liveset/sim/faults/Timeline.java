package dev.liveset.sim.faults;

import dev.liveset.LivesetException;
import dev.liveset.words.NearestWord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.regex.Pattern;

/**
 * Parses the scenario language. A line has a time in seconds, a {@link Verb} and its arguments, and {@code #} starts a
 * comment. Durations follow {@code for}, and {@link HostSyntax} describes hosts and host sets.
 *
 * <p>With {@code when h2 has-epoch} between the time and the verb, the action waits until that host next reaches that
 * {@link Moment}. {@code when h2 has-epoch +0.2} adds a delay in seconds.
 */
public final class Timeline {
    private static final Pattern SECONDS = Pattern.compile("\\+?[0-9]{1,9}(\\.[0-9]{1,20})?");

    /** A year, which is longer than any run. */
    private static final long FOREVER_NANOS = 365 * 86_400 * 1_000_000_000L;

    private Timeline() {}

    /** Parses a timeline. Throws a {@link LivesetException} that names the first invalid line. */
    public static List<SimAction> parse(List<String> lines, int hostCount) {
        return parse(lines, hostCount, false);
    }

    /** Like {@link #parse}, but a line without a time has the time 0, and a fault without a duration never ends. */
    public static List<SimAction> parseShort(List<String> lines, int hostCount) {
        return parse(lines, hostCount, true);
    }

    private static List<SimAction> parse(List<String> lines, int hostCount, boolean isShort) {
        List<SimAction> actions = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            String text = line.contains("#") ? line.substring(0, line.indexOf('#')) : line;
            if (!text.isBlank()) {
                try {
                    boolean lacksTime =
                            isShort && Character.isLetter(text.strip().charAt(0));
                    String[] words = (lacksTime ? "0 " + text : text).strip().split("\\s+");
                    actions.add(parseLine(Arrays.asList(words).iterator(), hostCount, isShort));
                } catch (RuntimeException e) {
                    String why = e instanceof NoSuchElementException ? "there are words missing" : e.getMessage();
                    throw new LivesetException(
                            LivesetException.Code.INVALID_CONFIG,
                            "The timeline's line " + (i + 1) + ", '" + line.strip() + "', cannot be understood: " + why
                                    + ".",
                            e);
                }
            }
        }
        return actions;
    }

    public static List<String> format(List<SimAction> actions, int hostCount) {
        return actions.stream().map(action -> action.line(hostCount)).toList();
    }

    private static SimAction parseLine(Iterator<String> words, int hostCount, boolean isShort) {
        long atNanos = nanos(words.next());
        String word = words.next();
        SimAction.Trigger trigger = null;
        if (word.equals("when")) {
            int host = HostSyntax.host(words.next(), hostCount);
            Moment moment = Moment.of(words.next());
            word = words.next();
            boolean later = word.startsWith("+");
            trigger = new SimAction.Trigger(host, moment, later ? nanos(word) : 0);
            word = later ? words.next() : word;
        }
        SimAction action = SimAction.of(atNanos, verb(word)).when(trigger);
        for (char argument : action.verb().shape().arguments.toCharArray()) {
            boolean lasts = isShort && argument == 't' && !words.hasNext();
            action = lasts ? action.lasting(FOREVER_NANOS) : argument(action, argument, words, hostCount);
        }
        require(!words.hasNext(), "there are words left over");
        checkDegree(action.verb(), action.number());
        return action;
    }

    private static void checkDegree(Verb verb, int number) {
        switch (verb) {
            case LOSE_ON_CARD, LOSE_SENT, LOSE_RECEIVED ->
                require(number >= 0 && number <= 100, "a percentage must be from 0 to 100");
            case STORAGE_LATENCY, RANDOM_LATENCY -> require(number >= 0, "a latency must be 0 or more milliseconds");
            default -> {}
        }
    }

    private static SimAction argument(SimAction action, char argument, Iterator<String> words, int hostCount) {
        String word = words.next();
        return switch (argument) {
            case 'h' -> action.on(HostSyntax.host(word, hostCount));
            case 'o' -> action.and(HostSyntax.host(word, hostCount));
            case 's' -> action.among(HostSyntax.set(word, hostCount));
            case 'n' -> action.number(number(word));
            case 'w' -> action.word(word);
            default -> {
                require("for".equals(word), "a duration follows 'for'");
                yield action.lasting(nanos(words.next()));
            }
        };
    }

    private static Verb verb(String word) {
        for (Verb verb : Verb.values()) {
            if (verb.word().equals(word)) {
                return verb;
            }
        }
        List<String> verbs = Arrays.stream(Verb.values()).map(Verb::word).toList();
        throw new IllegalArgumentException("there is no verb '" + word + "'"
                + NearestWord.of(word, verbs).map(near -> "; write " + near).orElse(""));
    }

    private static int number(String word) {
        require(word.matches("-?[0-9]{1,9}"), "'" + word + "' is not a whole number");
        return Integer.parseInt(word);
    }

    private static long nanos(String seconds) {
        require(SECONDS.matcher(seconds).matches(), "'" + seconds + "' is not a time in seconds, such as 20.5");
        return Math.round(Double.parseDouble(seconds) * 1e9);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
