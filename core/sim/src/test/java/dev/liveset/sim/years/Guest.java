package dev.liveset.sim.years;

import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A VM as its operator has defined it.
 *
 * @param home the host on which it is first started
 * @param group the number of a group whose VMs should be apart, or 0
 */
record Guest(
        UUID id, String name, int gib, String home, Kind kind, String protection, int order, int delay, int group) {
    private static final int[] SIZES = {2, 2, 4, 4, 6, 8, 8, 12, 16};

    enum Kind {
        PLAIN,
        /** It may run only at home, and has {@code maintenance=stop}. */
        PINNED,
        /** It cannot migrate, and has {@code maintenance=restart}. */
        DEVICE
    }

    static Guest draw(int number, String home, Random random) {
        Kind kind = switch (random.nextInt(20)) {
            case 0 -> Kind.PINNED;
            case 1 -> Kind.DEVICE;
            default -> Kind.PLAIN;
        };
        String protection = switch (random.nextInt(8)) {
            case 0 -> "none";
            case 1 -> "best-effort";
            default -> "restart";
        };
        return new Guest(
                new UUID(7, number),
                "vm" + number,
                SIZES[random.nextInt(SIZES.length)],
                home,
                kind,
                protection,
                random.nextInt(3),
                random.nextInt(8) == 0 ? 30 : 0,
                kind == Kind.PLAIN && random.nextInt(4) == 0 ? 1 + number / 8 : 0);
    }

    boolean isProtected() {
        return protection.equals("restart");
    }

    boolean mayRunOn(String host) {
        return kind != Kind.PINNED || home.equals(host);
    }

    Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>(Map.of("protection", protection, "order", "" + order));
        if (kind == Kind.PINNED) {
            settings.putAll(Map.of("hosts", home, "maintenance", "stop"));
        } else if (kind == Kind.DEVICE) {
            settings.put("maintenance", "restart");
        }
        if (delay > 0) {
            settings.put("delay", delay + "s");
        }
        if (group > 0) {
            settings.put("group", "" + group);
        }
        return settings;
    }
}
