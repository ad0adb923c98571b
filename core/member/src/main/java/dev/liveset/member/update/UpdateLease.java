package dev.liveset.member.update;

import dev.liveset.LivesetException;
import dev.liveset.member.support.Background;
import dev.liveset.member.view.SeenPool;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.settings.UpdateNote;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Writes the {@link UpdateNote} of one run, and renews it in the background, because a patch may take hours. */
public final class UpdateLease {
    private static final long RENEWAL_NANOS = TimeUnit.MILLISECONDS.toNanos(UpdateNote.LEASE_MILLIS / 5);
    private static final int WRITE_SECONDS = 10;

    final long run = newRun();
    private final UpdateCalls calls;

    /** The note that is being renewed, or null. */
    private UpdateNote renewed;

    private boolean hasWritten;

    UpdateLease(UpdateCalls calls) {
        this.calls = calls;
    }

    private static long newRun() {
        return UUID.randomUUID().getLeastSignificantBits();
    }

    public static void forget(UpdateCalls calls) throws InterruptedException {
        SeenPool view = calls.view();
        if (view.isStale()) {
            throw UpdateCalls.failure("This host is in maintenance, and does not see the pool. Use another host.");
        } else if (view.update().isPresent()) {
            UpdateNote over = new UpdateNote(
                    newRun(),
                    view.updateNote().run(),
                    UpdateNote.State.OVER,
                    0,
                    0,
                    0,
                    0,
                    UpdateNote.Step.UNTOUCHED,
                    0,
                    0,
                    0);
            calls.command(() -> UpdateNotes.of(calls.pool.operations()).noteUpdate(over))
                    .orThrow();
        }
    }

    /**
     * Returns why the pool has not stored the note, or an empty string. A full statefile has no room for it, and the update
     * must work there too.
     *
     * @throws LivesetException if another run has written its own
     */
    String write(UpdateNote note) throws InterruptedException {
        boolean isFirst = !hasWritten;
        hasWritten = true;
        requireHeld(note, calls.view());
        renew(note);
        String why;
        try {
            CommandResult result =
                    calls.command(() -> UpdateNotes.of(calls.pool.operations()).noteUpdate(note));
            why = result.status() == CommandResult.Status.DONE ? "" : result.sentence();
        } catch (LivesetException e) {
            why = e.getMessage();
        }
        if (!why.isEmpty()) {
            // The master refuses the second of two updates before the note of the first is on the statefile.
            requireHeld(note, calls.viewUntil(isFirst ? WRITE_SECONDS : 0, view -> !isHeld(note, view)));
        }
        return why;
    }

    private static boolean isHeld(UpdateNote note, SeenPool view) {
        return view.updateNote().run() == 0 || note.mayReplace(view.updateNote());
    }

    private static void requireHeld(UpdateNote note, SeenPool view) {
        if (!isHeld(note, view)) {
            throw UpdateCalls.failure("Another update has taken over, or the pool was told to forget this one.");
        }
    }

    private synchronized void renew(UpdateNote note) {
        renewed = note;
        renewLater(note, calls.background());
    }

    private void renewLater(UpdateNote note, Background background) {
        background.schedule(RENEWAL_NANOS, () -> onDue(note, background));
    }

    @SuppressWarnings("ReferenceEquality") // Each write has its own renewals, which end with the next write.
    private synchronized void onDue(UpdateNote note, Background background) {
        if (renewed == note && !background.hasEnded()) {
            var unused = send(note);
            renewLater(note, background);
        }
    }

    private CompletableFuture<CommandResult> send(UpdateNote note) {
        try {
            return UpdateNotes.of(calls.pool.operations()).noteUpdate(note);
        } catch (LivesetException e) {
            return CompletableFuture.completedFuture(CommandResult.of(e));
        }
    }

    synchronized void stopRenewing() {
        renewed = null;
    }

    /** Makes one attempt. Without this write, the note runs out. */
    void end(UpdateNote last) throws InterruptedException {
        stopRenewing();
        var unused = calls.within(send(last).exceptionally(failure -> CommandResult.OK), WRITE_SECONDS);
    }
}
