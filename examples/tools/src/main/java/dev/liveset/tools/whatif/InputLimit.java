package dev.liveset.tools.whatif;

import java.util.Locale;

/** The limits of an inventory. Those that depend on memory are lower in a small heap, so that they come first. */
enum InputLimit {
    FILE_MIB("MiB", 160, 2 << 20),
    UNPACKED_MIB("MiB in one unpacked part", 160, 3 << 20),
    WORKBOOK_MIB("MiB when unpacked", 1_024, 1),
    JSON_VALUES("JSON values", 10_000_000, 200),
    DEPTH("levels of nesting", 64, 1),
    FIELDS("fields in one entry", 20_000, 1),
    FIELD_NAME("characters in the full name of a field", 1_000, 1),
    HOSTS("hosts", 10_000, 1),
    NAMES("VMs or groups", 500_000, 1_000),
    SKIPPED("rows with only one cell", 100_000, 1);

    private final String unit;
    private final long stated;
    private final long most;

    InputLimit(String unit, long stated, long heapBytesEach) {
        this.unit = unit;
        this.stated = stated;
        most = Math.min(stated, Runtime.getRuntime().maxMemory() / heapBytesEach);
    }

    /** The message continues a sentence that begins with the name of the file. */
    static final class ExceededException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        ExceededException(String message) {
            super(message);
        }
    }

    long most() {
        return most;
    }

    void check(long count) {
        if (count > most) {
            String advice = most < stated
                    ? " in this Java heap; with a larger one (-Xmx), it is up to %3$,d."
                    : "; check that this is the right file, or export less.";
            throw new ExceededException(String.format(
                    Locale.ROOT, "it has more than %,d %s, which is the limit" + advice, most, unit, stated));
        }
    }

    /** Checks a limit that is given in MiB. */
    void checkBytes(long bytes) {
        check(-Math.floorDiv(-bytes, 1 << 20));
    }
}
