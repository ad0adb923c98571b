package dev.liveset.daemon.compat;

import dev.liveset.daemon.control.Redirect;
import dev.liveset.member.PoolPicture;
import dev.liveset.recovery.Capabilities;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.PoolCommand;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.PoolOrders;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Does by other means what a host of release 0.1.0 cannot be asked to do. */
public final class OlderHosts {
    private static final Duration MOVE_LIMIT = Duration.ofMinutes(15);

    private OlderHosts() {}

    /** False if the host's manifest is not known. */
    private static boolean lacks(PoolPicture picture, int host, Predicate<Capabilities> capability) {
        Manifest manifest =
                host < 0 || !picture.hasDisk() ? null : picture.manifests().get(host);
        return manifest != null && manifest.incarnation() > 0 && !capability.test(Capabilities.of(manifest));
    }

    /** Returns the sentence that sends a command for this host to its machine, or "" if the pool can carry it out. */
    public static String redirect(PoolPicture picture, int host) {
        boolean isNeeded = lacks(picture, host, Capabilities::followsIntent)
                || lacks(picture, picture.status().master(), Capabilities::followsIntent);
        return isNeeded && host != picture.status().host() ? Redirect.forOlderRelease(picture.name(host)) : "";
    }

    /** Moves this host's VMs one by one, if the master cannot drain a host. */
    public static void moveVmsAway(PoolPicture picture, PoolOrders orders) {
        if (lacks(picture, picture.status().master(), Capabilities::followsIntent)) {
            picture.placesWithout(picture.status().host()).entrySet().stream()
                    .filter(place -> place.getValue() >= 0)
                    .map(place -> orders.move(
                                    place.getKey().vm(), picture.pool().idOf(place.getValue()))
                            .done(MOVE_LIMIT))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** Returns the edit of a VM as a complete record, if the master accepts nothing else. */
    public static PoolCommand edit(PoolPicture picture, PoolCommand.DefineVm edit) {
        VmRecord known = picture.table().find(edit.vm().vm());
        return known != null
                        && !edit.hasAttributes()
                        && lacks(picture, picture.status().master(), Capabilities::editsSettings)
                ? new PoolCommand.DefineVm(known.withSettings(edit.vm(), edit.settings()))
                : edit;
    }
}
