package dev.liveset.sim.pairs;

import dev.liveset.LivesetException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/** Selects pairs by name. A star stands for any text, and {@code {a,b}} for either word. */
public final class NamePattern implements Predicate<Pair> {
    private final String text;
    private final Pattern regex;

    /** Throws {@link LivesetException} if the braces do not match. */
    public NamePattern(String text) {
        this.text = text;
        String translated = text.chars()
                .mapToObj(letter -> switch (letter) {
                    case '*' -> ".*";
                    case '{' -> "(?:";
                    case ',' -> "|";
                    case '}' -> ")";
                    default -> Pattern.quote(Character.toString(letter));
                })
                .collect(Collectors.joining());
        try {
            regex = Pattern.compile(translated);
        } catch (PatternSyntaxException e) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG, "The braces in '" + text + "' do not match.", e);
        }
    }

    @Override
    public boolean test(Pair pair) {
        return matches(pair.toString());
    }

    public boolean matches(String name) {
        return regex.matcher(name).matches();
    }

    @Override
    public String toString() {
        return text;
    }
}
