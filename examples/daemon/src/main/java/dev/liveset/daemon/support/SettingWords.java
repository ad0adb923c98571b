package dev.liveset.daemon.support;

import dev.liveset.LivesetException;
import dev.liveset.spelling.Spellings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Parses the {@code key=value} words of a command. */
public final class SettingWords {
    private static final Pattern NUMBER = Pattern.compile("[0-9.,]+");
    private static final Pattern LETTERS = Pattern.compile("[A-Za-z]+");

    private SettingWords() {}

    /** Refuses two values for one key, because only one of them could take effect. */
    public static Map<String, String> pairs(List<String> words) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String word : withUnitsJoined(words)) {
            String[] pair = word.split("=", 2);
            if (pair.length < 2) {
                throw LivesetException.invalid("'" + word + "' has no value; write " + word + "=VALUE.");
            }
            String earlier = pairs.put(pair[0], pair[1]);
            if (earlier != null && !earlier.equals(pair[1])) {
                throw LivesetException.invalid(
                        "'" + pair[0] + "' is set twice. Write it once, with commas between the items of a list.");
            }
        }
        return pairs;
    }

    /** Rejoins the settings that the shell has split before their unit, such as {@code memory=4 GiB}. */
    private static List<String> withUnitsJoined(List<String> words) {
        List<String> joined = new ArrayList<>();
        for (String word : words) {
            int last = joined.size() - 1;
            if (last >= 0 && isUnitOf(joined.get(last), word)) {
                joined.set(last, joined.get(last) + " " + word);
            } else {
                joined.add(word);
            }
        }
        return joined;
    }

    private static boolean isUnitOf(String setting, String word) {
        String[] pair = setting.split("=", 2);
        if (pair.length < 2
                || !NUMBER.matcher(pair[1]).matches()
                || !LETTERS.matcher(word).matches()) {
            return false;
        }
        String amount = pair[1] + " " + word;
        return Spellings.mib(amount).isPresent() || Spellings.millis(amount).isPresent();
    }

    /** Returns a VM's settings as the library takes them. */
    public static Map<String, String> ofVm(List<String> words) {
        return inMib(pairs(words));
    }

    /** Like {@link #ofVm}, but the words that are no setting give the memory. */
    public static Map<String, String> ofNewVm(List<String> words) {
        Map<Boolean, List<String>> isSetting =
                withUnitsJoined(words).stream().collect(Collectors.partitioningBy(word -> word.indexOf('=') > 0));
        List<String> settings = new ArrayList<>(isSetting.get(true));
        if (!isSetting.get(false).isEmpty()) {
            settings.add("memory=" + String.join(" ", isSetting.get(false)));
        }
        return ofVm(settings);
    }

    /** The command line also reads amounts such as 1,5 GB. */
    public static Map<String, String> inMib(Map<String, String> settings) {
        settings.computeIfPresent("memory", (key, value) -> Amounts.memoryMib(value) + " MiB");
        return settings;
    }
}
