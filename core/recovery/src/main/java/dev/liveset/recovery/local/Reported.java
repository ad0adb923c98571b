package dev.liveset.recovery.local;

/** What the operator has been told about one claim. */
final class Reported {
    boolean paused;
    boolean missing;
    boolean bootCopy;

    void onBack() {
        missing = false;
    }
}
