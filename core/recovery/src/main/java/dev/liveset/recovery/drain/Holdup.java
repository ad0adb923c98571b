package dev.liveset.recovery.drain;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Why a VM has not got to where it should be.
 *
 * @param vm the VM's name
 * @param why worded to follow a colon
 * @param advice sentences that do not name the VM, so that several VMs can share them
 */
public record Holdup(String vm, String why, List<String> advice) {
    /** Returns a space and a sentence for each VM that fits into this many bytes. */
    public static String reasons(List<Holdup> all, int bytes) {
        StringBuilder text = new StringBuilder();
        int left = bytes;
        for (Holdup one : all) {
            String sentence = " " + one.vm + ": " + one.why + ".";
            left -= sentence.getBytes(StandardCharsets.UTF_8).length;
            if (left < 0) {
                break;
            }
            text.append(sentence);
        }
        return text.toString();
    }

    /** Returns each piece of advice once, after a space. */
    public static String advice(List<Holdup> all) {
        return all.stream()
                .flatMap(one -> one.advice.stream())
                .distinct()
                .map(sentence -> " " + sentence)
                .collect(Collectors.joining());
    }
}
