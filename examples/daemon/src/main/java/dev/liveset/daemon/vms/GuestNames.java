package dev.liveset.daemon.vms;

import dev.liveset.runtime.threads.DaemonThreads;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The names of guests for {@code status}. The pool knows only the ids of those that are not its own. */
public final class GuestNames {
    private static final long PATIENCE_SECONDS = 2;
    private static final Pattern LINE = Pattern.compile("(?m)^([0-9a-f-]{36}) (.+)$");

    private GuestNames() {}

    /**
     * Returns no names if libvirt or the storage is slow, because the status is needed most just then.
     *
     * @param libvirt null if libvirt is not used
     */
    public static Map<UUID, String> of(LibvirtOptions libvirt) {
        if (libvirt == null) {
            return Map.of();
        }
        FutureTask<Map<UUID, String>> lookup = new FutureTask<>(libvirt::guestNames);
        DaemonThreads.startOnce("guest-names", lookup, null);
        try {
            return lookup.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return Map.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Map.of();
        }
    }

    /** Returns a line for each guest, with its id and its name. */
    public static String text(Map<UUID, String> names) {
        return names.entrySet().stream()
                .map(guest -> guest.getKey() + " " + guest.getValue())
                .collect(Collectors.joining("\n"));
    }

    /** Reads {@link #text}. The refusal of a host that does not know the request has no such lines. */
    public static Map<UUID, String> parse(String text) {
        return LINE.matcher(text)
                .results()
                .collect(Collectors.toMap(
                        line -> UUID.fromString(line.group(1)), line -> line.group(2), (one, other) -> one));
    }
}
