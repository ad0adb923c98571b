package dev.liveset.recovery.moves;

import dev.liveset.recovery.Attributes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What one host reports about the uplinks of its guests' networks (FORMATS.md, "Attributes"). A trunk can carry dozens
 * of networks, so each goes by a short {@link #id}.
 *
 * @param states by the networks' ids
 * @param names the names of the networks that are not up, for operators
 */
public record UplinkNote(Map<String, State> states, String names) {
    /** The key among a host's attributes. */
    public static final String KEY = "uplinks";

    /** The key of the note with the ids of a VM's networks. */
    public static final String NETWORKS_KEY = "networks";

    public static final UplinkNote NONE = new UplinkNote(Map.of(), "");

    private static final int ID_LENGTH = 4;
    private static final int RADIX = 36;
    private static final int IDS = RADIX * RADIX * RADIX * RADIX;

    // With these limits, the note fits beside all other attributes that a host can have.
    private static final int MOST_NETWORKS = 48;
    private static final int NAMES_BYTES = 52;

    /** The state of one uplink, in the order of the note. */
    public enum State {
        DOWN,
        /** It works, but has been down within the last minute. */
        UNSTEADY,
        /** It has worked for a minute. */
        UP
    }

    public static UplinkNote of(Attributes ofHost) {
        String note = ofHost.get(KEY);
        if (note.isEmpty()) {
            return NONE;
        }
        String[] fields = note.split(",", -1);
        State[] all = State.values();
        if (fields.length <= all.length) {
            return NONE;
        }
        Map<String, State> states = new TreeMap<>();
        for (int field = 0; field < all.length; field++) {
            for (String id : ids(fields[field])) {
                states.put(id, all[field]);
            }
        }
        return new UplinkNote(states, fields[all.length].replace("+", ", "));
    }

    /** Returns the text of the note. It is never empty, and so shows that the host watches uplinks. Of too many
     * networks, those that are up are left out first. */
    public String format() {
        StringJoiner note = new StringJoiner(",");
        int room = MOST_NETWORKS;
        for (State state : State.values()) {
            List<String> ids = states.keySet().stream()
                    .filter(id -> states.get(id) == state)
                    .sorted()
                    .limit(room)
                    .toList();
            room -= ids.size();
            note.add(join(ids));
        }
        String plain = names.replaceAll("[^\\w.:, -]", "?").replace(", ", "+").replaceAll("[, ]", "?");
        return note.add(plain.length() > NAMES_BYTES ? plain.substring(0, NAMES_BYTES) + "..." : plain)
                .toString();
    }

    public boolean hasTrouble() {
        return isDown() || states.containsValue(State.UNSTEADY);
    }

    public boolean isDown() {
        return states.containsValue(State.DOWN);
    }

    /** Says what is wrong with the uplinks of the host with this name, to follow a colon. */
    public String words(String host) {
        return "the uplink of " + names + " on " + host
                + (isDown() ? " is down" : " has been down within the last minute");
    }

    /** Returns the id of the network with this name. */
    public static String id(String network) {
        return Integer.toString(IDS + Math.floorMod(network.hashCode(), IDS), RADIX)
                .substring(1);
    }

    /** Returns the ids that {@link #join} has joined. */
    public static List<String> ids(String joined) {
        List<String> ids = new ArrayList<>();
        for (int at = 0; at + ID_LENGTH <= joined.length(); at += ID_LENGTH) {
            ids.add(joined.substring(at, at + ID_LENGTH));
        }
        return ids;
    }

    public static String join(Collection<String> ids) {
        return ids.stream().sorted().limit(MOST_NETWORKS).collect(Collectors.joining());
    }
}
