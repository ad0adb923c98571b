package dev.liveset.daemon.support;

import dev.liveset.LivesetException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses the {@code key=value} words of a command. */
public final class SettingWords {
    private SettingWords() {}

    public static Map<String, String> pairs(List<String> words) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String word : words) {
            String[] pair = word.split("=", 2);
            if (pair.length < 2) {
                throw LivesetException.invalid("'" + word + "' has no value; write " + word + "=VALUE.");
            }
            pairs.put(pair[0], pair[1]);
        }
        return pairs;
    }

    /** Returns a VM's settings as the library takes them. */
    public static Map<String, String> ofVm(List<String> words) {
        return inMib(pairs(words));
    }

    /** The command line also reads amounts such as 1,5 GB. */
    public static Map<String, String> inMib(Map<String, String> settings) {
        settings.computeIfPresent("memory", (key, value) -> Amounts.memoryMib(value) + " MiB");
        return settings;
    }
}
