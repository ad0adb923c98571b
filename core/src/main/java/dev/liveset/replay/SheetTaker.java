package dev.liveset.replay;

/** Takes full sheets; never blocks the caller. */
interface SheetTaker {
    /** Whether the next sheet may be handed over. The previous sheet may then be reused. */
    boolean isReady();

    void take(Sheet sheet);

    /** Whether the next sheet is to begin a file, because the last one is full or was lost. */
    boolean wantsFile();
}
