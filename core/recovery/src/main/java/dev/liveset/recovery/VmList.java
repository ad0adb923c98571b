package dev.liveset.recovery;

import dev.liveset.HostConfig;
import dev.liveset.Internal;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.recovery.settings.ExportLines;
import dev.liveset.recovery.settings.FirstTable;
import dev.liveset.recovery.settings.HostWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Exports and imports a pool's VM definitions as text, so that they can be restored if the statefile is lost.
 *
 * <p>Each line describes one VM: its id, followed by {@code key=value} pairs, with the VM's name last. Hosts are given
 * by name. Blank lines and lines that start with {@code #} are ignored. A line that starts with {@code host NAME} or
 * {@code pool} holds the {@link Attributes} of that host or of the pool.
 *
 * @deprecated Use {@code export} and {@code restore} of {@code Member.operations()}, which cover every setting of the
 *     pool, and also read these lists.
 */
@Deprecated(since = "0.3.0")
@NullMarked
public final class VmList {
    /**
     * The first line of a list.
     *
     * @hidden
     */
    @Internal
    public static final String HEADING = ExportLines.HEADING;

    /**
     * One VM in an exported list.
     *
     * @param vm the VM's settings
     * @param toRun whether the VM should be running
     */
    public record Entry(VmSpec vm, boolean toRun) {}

    private VmList() {}

    /** Returns all VMs in the table as text, one line each. */
    public static String write(PoolTable table, PoolConfig pool) {
        StringBuilder text = new StringBuilder(HEADING);
        for (int host = 0; host < pool.hostCount(); host++) {
            if (!pool.host(host).isVacant() && !table.hostAttributes(host).isEmpty()) {
                text.append("host ")
                        .append(word(pool.host(host), pool))
                        .append(ExportLines.text(values(table.hostAttributes(host), pool)))
                        .append('\n');
            }
        }
        for (VmRecord record : table.vms()) {
            text.append(write(record, pool)).append('\n');
        }
        // Last, because the master checks the pool's targets against the VMs that it has.
        Attributes ofPool = FirstTable.withoutNote(table.poolAttributes());
        if (!ofPool.isEmpty()) {
            text.append("pool").append(ExportLines.text(values(ofPool, pool))).append('\n');
        }
        return text.toString();
    }

    /**
     * Returns the line of one VM.
     *
     * @hidden
     */
    @Internal
    public static String write(VmRecord record, PoolConfig pool) {
        return ExportLines.write(record, pool);
    }

    /**
     * Returns the settings among these attributes.
     *
     * @hidden
     */
    @Internal
    public static Map<String, String> values(Attributes attributes, PoolConfig pool) {
        return ExportLines.values(attributes, pool);
    }

    /**
     * Returns the values on a VM's line.
     *
     * @hidden
     */
    @Internal
    public static Map<String, String> values(VmRecord vm, PoolConfig pool) {
        return ExportLines.values(vm, pool);
    }

    /**
     * Returns the host's name, or its id if the name is ambiguous or could not be parsed back.
     *
     * @hidden
     */
    @Internal
    public static String word(HostConfig host, PoolConfig pool) {
        return HostWords.word(host, pool);
    }

    /**
     * Parses the VMs in the text that {@link #write} produces. Use {@link #readSettings} for the other lines.
     *
     * @throws LivesetException if a line is invalid; the message gives the line number
     */
    public static List<Entry> read(List<String> lines, PoolConfig pool) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (!line.isEmpty() && !line.startsWith("#") && !ExportLines.isSettings(line)) {
                try {
                    entries.add(readLine(line, pool));
                } catch (LivesetException e) {
                    throw new LivesetException(
                            e.code(), "Line " + (i + 1) + " of the list of VMs: " + e.getMessage(), e);
                }
            }
        }
        return entries;
    }

    /**
     * Parses a line that holds the attributes of a host or of the pool, and returns the command that restores them.
     * Returns nothing for any other line.
     *
     * @throws LivesetException if the line is invalid; the message says what is wrong
     */
    public static Optional<PoolCommand> readSettings(String line, PoolConfig pool) {
        if (!ExportLines.isSettings(line.strip()) || line.matches("pool (ha|tolerate|policy|timings)=\\S*")) {
            return Optional.empty();
        }
        List<String> words = List.of(line.strip().split("\\s+", -1));
        boolean ofHost = words.get(0).equals("host");
        Attributes attributes = Attributes.parse(
                ofHost ? Attribute.Scope.HOST : Attribute.Scope.POOL,
                words.subList(ofHost ? 2 : 1, words.size()),
                name -> indexOf(name, pool));
        return Optional.of(
                ofHost
                        ? PoolCommand.editHost(indexOf(words.get(1), pool), attributes)
                        : PoolCommand.editPool(attributes));
    }

    /**
     * Parses the line that describes one VM.
     *
     * @throws LivesetException if the line is invalid; the message says what is wrong
     */
    public static Entry readLine(String line, PoolConfig pool) {
        return entry(ExportLines.readLine(line, pool));
    }

    /**
     * Splits words of the form {@code key=value}.
     *
     * @hidden
     */
    @Internal
    public static Map<String, String> pairs(List<String> words) {
        return ExportLines.pairs(words);
    }

    /**
     * Parses the values on a VM's line.
     *
     * @hidden
     */
    @Internal
    public static Entry parse(VmId id, Map<String, String> values, PoolConfig pool) {
        return entry(ExportLines.parse(id, values, pool));
    }

    /**
     * Returns the index of the host with the given name or id.
     *
     * @hidden
     */
    @Internal
    public static int indexOf(String name, PoolConfig pool) {
        return HostWords.indexOf(name, pool);
    }

    private static Entry entry(ExportLines.Entry read) {
        return new Entry(read.vm(), read.toRun());
    }
}
