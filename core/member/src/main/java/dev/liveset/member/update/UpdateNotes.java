package dev.liveset.member.update;

import dev.liveset.member.PoolOperations;
import dev.liveset.member.RollingUpdate;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.settings.UpdateNote;
import java.util.concurrent.CompletableFuture;

/** What a {@link RollingUpdate} needs from the {@link PoolOperations} of a member or a client, beyond their API. */
public interface UpdateNotes {
    static UpdateNotes of(PoolOperations operations) {
        return (UpdateNotes) operations;
    }

    /** Whether these are the commands of a client that knows only one host. */
    default boolean isClientOfOneHost() {
        return false;
    }

    /** Stores the note of an update, with the time of the host that takes it. */
    CompletableFuture<CommandResult> noteUpdate(UpdateNote note);
}
