package dev.liveset.daemon.cli;

import dev.liveset.daemon.support.PlainText;
import dev.liveset.io.probe.XenHost;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects the guests that run on a machine from the output of {@link #SCRIPT}. */
final class GuestListing {
    /**
     * libvirt does not list the Xen guests that xl has started. A machine without either tool lists nothing, so the
     * script fails only if one of them hangs.
     */
    static final String SCRIPT = """
            timeout 60 virsh -r -q list --uuid --name 2>/dev/null; [ $? != 124 ] || exit 124
            timeout 60 xl list -v 2>/dev/null; [ $? != 124 ] || exit 124
            """;

    private static final Pattern OF_LIBVIRT =
            Pattern.compile("(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}) +(.+)");
    private static final UUID DOMAIN_0 = new UUID(0, 0);

    private final Map<UUID, String> guests = new LinkedHashMap<>();

    void read(String line) {
        Matcher guest = OF_LIBVIRT.matcher(line.strip());
        if (guest.matches()) {
            add(UUID.fromString(guest.group(1)), guest.group(2));
        } else {
            XenHost.guestsIn(line).forEach(this::add);
        }
    }

    private void add(UUID id, String name) {
        if (!id.equals(DOMAIN_0)) {
            guests.putIfAbsent(id, PlainText.of(name));
        }
    }

    Map<UUID, String> names() {
        return guests;
    }
}
