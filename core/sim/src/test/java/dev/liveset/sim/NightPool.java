package dev.liveset.sim;

import dev.liveset.HostSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/** The VMs of one patch night. It decides by its own simple packing, not by the planner, what has room. */
final class NightPool {
    static final int HOST_GIB = 64;
    static final int DOWN = -1;

    private static final int[] SIZES = {2, 3, 4, 4, 6, 8, 8, 12, 16, 24};

    enum Kind {
        PLAIN,
        /** It may run on one host only, and is stopped until that host is back. */
        PINNED,
        /** It cannot migrate, and is restarted elsewhere. */
        DEVICE,
        /** It may be restarted too, but can migrate once its backup has ended. */
        BACKUP
    }

    /** @param apart the number of a group whose VMs never share a host, or 0 */
    record Guest(
            UUID id, String name, int gib, int home, Kind kind, long allowed, int apart, Map<String, String> settings) {
        boolean isProtected() {
            return settings.get("protection").equals("restart");
        }

        boolean migrates() {
            return kind == Kind.PLAIN || kind == Kind.BACKUP;
        }
    }

    private final int hosts;
    private final Map<Guest, Integer> homes = new LinkedHashMap<>();

    /** Fills the hosts, in half of the pools until no further VM leaves room for the loss of a host. */
    NightPool(int hosts, Random random) {
        this.hosts = hosts;
        double share = random.nextBoolean() ? 1 : 0.5 + random.nextDouble() / 2;
        int left = (int) (share * HOST_GIB * (hosts - 1));
        for (int number = 1; number <= 12 * hosts && left > 0; number++) {
            Guest guest = draw(number, random);
            if (fits(guest, guest.home, homes)) {
                homes.put(guest, guest.home);
                if (canEmptyAny(homes)) {
                    left -= guest.gib;
                } else {
                    homes.remove(guest);
                }
            }
        }
    }

    private Guest draw(int number, Random random) {
        int home = number % hosts;
        Kind kind = switch (random.nextInt(50)) {
            case 0, 1, 2 -> Kind.PINNED;
            case 3 -> Kind.DEVICE;
            case 4 -> Kind.BACKUP;
            default -> Kind.PLAIN;
        };
        Map<String, String> settings = new TreeMap<>();
        settings.put(
                "protection",
                List.of("restart", "restart", "restart", "best-effort", "none").get(random.nextInt(5)));
        settings.put("order", Integer.toString(random.nextInt(3)));
        settings.put("maintenance", kind == Kind.PINNED ? "stop" : kind == Kind.PLAIN ? "migrate" : "restart");
        long allowed = HostSet.firstHosts(hosts);
        int apart = 0;
        int rule = random.nextInt(16);
        if (kind == Kind.PINNED || rule == 0) {
            int other = kind == Kind.PINNED ? home : (home + 1) % hosts;
            allowed = HostSet.of(home) | HostSet.of(other);
            settings.put("hosts", "h" + (home + 1) + (other == home ? "" : ",h" + (other + 1)));
        } else if (rule <= 2) {
            apart = 1 + number / 20;
            settings.putAll(Map.of("group", Integer.toString(apart), "apart", "always"));
        } else if (rule == 3) {
            settings.put("prefer", "h" + (home + 1));
        } else if (rule == 4) {
            settings.put("together", Integer.toString(home + 1));
        }
        int gib = kind == Kind.DEVICE ? 2 : SIZES[random.nextInt(SIZES.length)];
        return new Guest(new UUID(7, number), "vm" + number, gib, home, kind, allowed, apart, settings);
    }

    List<Guest> guests() {
        return List.copyOf(homes.keySet());
    }

    static boolean fits(Guest guest, int host, Map<Guest, Integer> layout) {
        int used = guest.gib;
        for (Map.Entry<Guest, Integer> other : layout.entrySet()) {
            if (other.getValue() == host && !other.getKey().id.equals(guest.id)) {
                used += other.getKey().gib;
                if (guest.apart != 0 && guest.apart == other.getKey().apart) {
                    return false;
                }
            }
        }
        return used <= HOST_GIB && HostSet.contains(guest.allowed, host);
    }

    boolean canEmptyAny(Map<Guest, Integer> layout) {
        return IntStream.range(0, hosts).allMatch(host -> canEmpty(host, layout));
    }

    /** Whether each VM of the host, the largest first, finds another host. Pinned VMs need none. */
    boolean canEmpty(int host, Map<Guest, Integer> layout) {
        Map<Guest, Integer> after = new LinkedHashMap<>(layout);
        List<Guest> leaving = layout.keySet().stream()
                .filter(guest -> layout.get(guest) == host && guest.kind != Kind.PINNED)
                .sorted(Comparator.comparingInt(guest -> -guest.gib))
                .toList();
        for (Guest guest : leaving) {
            OptionalInt to = IntStream.range(0, hosts)
                    .filter(other -> other != host && fits(guest, other, after))
                    .findFirst();
            if (to.isEmpty()) {
                return false;
            }
            after.put(guest, to.getAsInt());
        }
        return true;
    }
}
