package dev.liveset.io.libvirt.binding;

import com.sun.jna.Callback;
import dev.liveset.VmId;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The event for a guest's request that has failed, as libvirt relays it from QEMU. libvirt's own form of that event needs a
 * path. For a disk without one, such as a nameless NBD export, libvirtd 9 drops it, and spends so long on each that it
 * stops answering.
 */
public final class IoErrors {
    private static final Pattern NODE = Pattern.compile("\"node-name\":\\s*\"([^\"]*)\"");
    private static final Pattern PAUSES = Pattern.compile("\"action\":\\s*\"stop\"");
    /** QEMU sends its flag only under an error policy that can pause, and has none for a quota. */
    private static final Pattern FULL = Pattern.compile("\"nospace\":\\s*true|No space left|quota exceeded");

    /** Any other age comes from a clock that was stepped. */
    private static final Duration OLDEST = Duration.ofSeconds(2);

    /** Is called on the event loop's thread, and must not call libvirtd. */
    public interface Receiver {
        /**
         * @param node as {@link DiskCounters#node}, except during a block job
         * @param ageNanos how long ago the request has failed
         */
        void onError(VmId vm, String node, boolean isFull, long ageNanos);
    }

    interface Listener extends Callback {
        void invoke(long connection, long domain, String event, long seconds, int micros, String details, long opaque);
    }

    private IoErrors() {}

    /** Reports the errors that leave the guest running; any other shows in the domain's state. Call it before a listing. */
    public static void listen(LibvirtLinks libvirtd, Receiver receiver) {
        libvirtd.listenForErrors((Listener) (connection, domain, event, seconds, micros, details, opaque) -> {
            Duration age = Duration.between(Instant.ofEpochSecond(seconds, micros * 1000L), Instant.now());
            report(Domains.id(domain), String.valueOf(details), age, receiver);
        });
    }

    static void report(VmId vm, String details, Duration age, Receiver receiver) {
        if (PAUSES.matcher(details).find()) {
            return;
        }
        Matcher node = NODE.matcher(details);
        long ageNanos = age.isNegative() || age.compareTo(OLDEST) > 0 ? 0 : age.toNanos();
        receiver.onError(
                vm, node.find() ? node.group(1) : "", FULL.matcher(details).find(), ageNanos);
    }
}
