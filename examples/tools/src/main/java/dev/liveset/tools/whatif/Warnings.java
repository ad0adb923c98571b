package dev.liveset.tools.whatif;

import java.util.ArrayList;
import java.util.List;

/** Collects warnings about an inventory that may have been read differently than its author intended. */
final class Warnings {
    /** At most this many sentences of one kind are shown. */
    static final int SHOWN = 3;

    private final List<String> sentences = new ArrayList<>();
    private int told;
    private boolean incomplete;

    void add(String sentence) {
        sentences.add(sentence);
    }

    /** Adds a warning that VMs seem to be missing, so that the result may be too optimistic. */
    void addIncomplete(String sentence) {
        add(sentence);
        incomplete = true;
    }

    boolean isIncomplete() {
        return incomplete;
    }

    List<String> sentences() {
        return List.copyOf(sentences);
    }

    /** The warnings added since the last call. */
    List<String> news() {
        List<String> news = List.copyOf(sentences.subList(told, sentences.size()));
        told = sentences.size();
        return news;
    }
}
