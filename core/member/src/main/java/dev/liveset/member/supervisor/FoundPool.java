package dev.liveset.member.supervisor;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.member.support.MemberSettings;
import dev.liveset.member.support.MemberWorld;
import dev.liveset.member.support.Tasks;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A member's first search for its pool, made before the member starts. The previous process still runs during the search,
 * so slow storage does not lengthen the time in which nothing feeds the watchdog.
 */
public final class FoundPool {
    private final MemberSettings settings;
    /** The configuration that the state directory had before the search; null if it had none. */
    private final byte[] saved;

    private final PoolLocator.Found found;

    private FoundPool(MemberSettings settings, byte[] saved, PoolLocator.Found found) {
        this.settings = settings;
        this.saved = saved;
        this.found = found;
    }

    /** Blocks, and closes the world afterwards. It never creates a pool. */
    public static FoundPool search(MemberSettings settings, MemberWorld world) {
        try {
            PoolLocator locator = new PoolLocator(settings, world);
            byte[] saved = locator.readSaved();
            boolean remembersPool = saved != null && saved.length > 0;
            if (settings.pool() == null && !remembersPool) {
                throw new LivesetException(
                        LivesetException.Code.INVALID_LOCALHOST_STATE,
                        "No member has joined a pool with the directory " + settings.directory()
                                + ". Start the member, and ask it for its configuration.");
            }
            CompletableFuture<PoolLocator.Found> search = locator.findFirst(null);
            return new FoundPool(settings, saved, search.join());
        } catch (CompletionException e) {
            throw Tasks.cause(e) instanceof RuntimeException cause ? cause : e;
        } finally {
            world.close();
        }
    }

    public PoolConfig pool() {
        return found.pool();
    }

    PoolLocator.Found found() {
        return found;
    }

    /** Returns false if the settings name another pool by now, or the previous process has followed a change of it. */
    boolean holdsFor(MemberSettings now, byte[] savedNow) {
        return settings.place().equals(now.place())
                && settings.directory().equals(now.directory())
                && Objects.equals(settings.pool(), now.pool())
                && Arrays.equals(saved, savedNow);
    }
}
