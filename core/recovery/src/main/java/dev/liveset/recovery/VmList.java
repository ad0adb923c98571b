package dev.liveset.recovery;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.Internal;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.NearestWord;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.recovery.VmRecord.Protection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
    public static final String HEADING =
            "# id memory=MiB protection order delay=ms hosts group apart stays-down to-run name\n";

    private static final List<String> KEYS = List.of(
            "memory", "protection", "order", "delay", "hosts", "group", "apart", "stays-down", "to-run", "name");
    private static final List<String> PROTECTIONS = List.of("none", "best-effort", "restart");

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
                        .append(text(values(table.hostAttributes(host), pool)))
                        .append('\n');
            }
        }
        for (VmRecord record : table.vms()) {
            text.append(write(record, pool)).append('\n');
        }
        // Last, because the master checks the pool's targets against the VMs that it has.
        if (!table.poolAttributes().isEmpty()) {
            text.append("pool")
                    .append(text(values(table.poolAttributes(), pool)))
                    .append('\n');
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
        Map<String, String> values = values(record, pool);
        values.put("name", escaped(record.name()));
        return record.vm() + text(values);
    }

    private static String text(Map<String, String> values) {
        return values.entrySet().stream()
                .map(pair -> " " + pair.getKey() + "=" + pair.getValue())
                .collect(Collectors.joining());
    }

    /**
     * Returns the settings among these attributes.
     *
     * @hidden
     */
    @Internal
    public static Map<String, String> values(Attributes attributes, PoolConfig pool) {
        return pairs(attributes.withoutHosts(~pool.countedHosts()).format(host -> word(pool.host(host), pool)));
    }

    /**
     * Returns the values on a VM's line.
     *
     * @hidden
     */
    @Internal
    @SuppressWarnings("EnumOrdinal") // The keywords are in the order of the constants.
    public static Map<String, String> values(VmRecord vm, PoolConfig pool) {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("memory", Long.toString(vm.memoryMib()));
        values.put("protection", PROTECTIONS.get(vm.protection().ordinal()));
        values.put("order", Integer.toString(vm.order()));
        values.put("delay", Integer.toString(vm.startDelayMillis()));
        if (vm.allowedHosts() != -1L) {
            values.put(
                    "hosts",
                    pool.idsOf(vm.allowedHosts() & pool.countedHosts()).stream()
                            .map(host -> word(pool.host(pool.indexOf(host)), pool))
                            .collect(Collectors.joining(",")));
        }
        if (vm.group() != 0 || vm.hardGroup()) {
            values.put("group", Integer.toString(vm.group()));
            values.put("apart", vm.hardGroup() ? "always" : "if-possible");
        }
        values.putAll(values(vm.attributes(), pool));
        values.putAll(vm.haltedStaysDown() ? Map.of("stays-down", "yes") : Map.of());
        values.putAll(vm.desiredRunning() ? Map.of("to-run", "yes") : Map.of());
        values.put("name", vm.name());
        return values;
    }

    /** A space is escaped where it would be trimmed, or where a further setting would seem to follow. */
    private static String escaped(String name) {
        return name.replace("\\", "\\\\")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\t", "\\t")
                .replaceAll(" (?=$|[a-z][a-z-]*=)", "\\\\s");
    }

    /**
     * Returns the host's name, or its id if the name is ambiguous or could not be parsed back.
     *
     * @hidden
     */
    @Internal
    public static String word(HostConfig host, PoolConfig pool) {
        boolean isClear = host.name().matches("(?!(all|none)$)[^\\s,]+")
                && pool.hosts().stream()
                                .filter(other -> other.name().equals(host.name()))
                                .count()
                        == 1;
        return isClear ? host.name() : host.id().value();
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
            if (!line.isEmpty() && !line.startsWith("#") && !isSettings(line)) {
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
        if (!isSettings(line.strip()) || line.matches("pool (ha|tolerate|policy|timings)=\\S*")) {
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

    private static boolean isSettings(String line) {
        return line.matches("(?s)(host|pool)\\s.*");
    }

    /**
     * Parses the line that describes one VM.
     *
     * @throws LivesetException if the line is invalid; the message says what is wrong
     */
    public static Entry readLine(String line, PoolConfig pool) {
        int nameAt = line.indexOf(" name=");
        if (nameAt < 0) {
            throw invalid("It has no 'name=' at its end; write the VM's name there.");
        }
        String name = unescaped(line.substring(nameAt + " name=".length()));
        List<String> words = List.of(line.substring(0, nameAt).split("\\s+", -1));
        Map<String, String> values = pairs(words.subList(1, words.size()));
        values.put("name", name);
        return parse(VmId.parse(words.get(0)), values, pool);
    }

    /**
     * Splits words of the form {@code key=value}.
     *
     * @hidden
     */
    @Internal
    public static Map<String, String> pairs(List<String> words) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String word : words) {
            String[] pair = word.split("=", 2);
            if (pair.length < 2 && !word.isEmpty()) {
                throw invalid("'" + word + "' has no value; write " + word + "=VALUE.");
            } else if (pair.length == 2 && values.put(pair[0], pair[1]) != null) {
                throw invalid("'" + pair[0] + "' is set twice. Remove one of them.");
            }
        }
        return values;
    }

    /**
     * Parses the values on a VM's line.
     *
     * @hidden
     */
    @Internal
    public static Entry parse(VmId id, Map<String, String> values, PoolConfig pool) {
        VmSpec.Builder vm = VmSpec.builder(id, values.get("name"));
        int group = 0;
        boolean apart = false;
        boolean toRun = false;
        for (String key : values.keySet()) {
            String value = values.get(key);
            switch (key) {
                case "name" -> {}
                case "memory" -> vm.memoryMib(number(key, value));
                case "protection" -> vm.protection(protection(value));
                case "order" -> vm.order(number(key, value));
                case "delay" -> vm.startDelay(Duration.ofMillis(number(key, value)));
                case "hosts" -> vm.allowedHosts(hosts(value, pool));
                case "group" -> group = number(key, value);
                case "apart" -> apart = either(key, value, "always", "if-possible");
                case "stays-down" -> vm.haltedStaysDown(either(key, value, "yes", "no"));
                case "to-run" -> toRun = either(key, value, "yes", "no");
                default -> {
                    Attribute attribute = attribute(key);
                    vm.attribute(
                            attribute,
                            attribute.format(
                                    attribute.parse(value, host -> indexOf(host, pool)),
                                    host -> pool.idOf(host).value()));
                }
            }
        }
        return new Entry(vm.apartFrom(group, apart).build(), toRun);
    }

    private static Attribute attribute(String key) {
        List<String> keys = Stream.concat(KEYS.stream(), Attribute.keys(Attribute.Scope.VM).stream())
                .toList();
        return Attribute.named(key)
                .filter(known -> keys.contains(key))
                .orElseThrow(() -> invalid("'" + key + "' is unknown; " + NearestWord.hint(key, keys) + "."));
    }

    /**
     * Returns the index of the host with the given name or id.
     *
     * @hidden
     */
    @Internal
    public static int indexOf(String name, PoolConfig pool) {
        for (int index = 0; index < pool.hostCount(); index++) {
            HostConfig host = pool.host(index);
            if (!host.isVacant()
                    && (host.name().equals(name) || host.id().value().equalsIgnoreCase(name.replace("-", "")))) {
                return index;
            }
        }
        throw invalid("There is no host '" + name + "'; this pool has " + String.join(", ", pool.names(pool.allHosts()))
                + ".");
    }

    private static String unescaped(String name) {
        try {
            return name.translateEscapes();
        } catch (IllegalArgumentException e) {
            throw invalid("The name has a backslash that escapes nothing; write a backslash twice.");
        }
    }

    private static int number(String key, String value) {
        if (!value.matches("-?[0-9]{1,10}") || Long.parseLong(value) != (int) Long.parseLong(value)) {
            throw invalid("'" + key + "=" + value + "' needs a whole number, at most " + Integer.MAX_VALUE + ".");
        }
        return Integer.parseInt(value);
    }

    /** Returns true for the first allowed value and false for the second. */
    private static boolean either(String key, String value, String first, String second) {
        if (!value.equals(first) && !value.equals(second)) {
            throw invalid("'" + key + "=" + value + "' needs " + first + " or " + second + ".");
        }
        return value.equals(first);
    }

    private static Protection protection(String value) {
        int place = PROTECTIONS.indexOf(value.toLowerCase(Locale.ROOT));
        if (place < 0) {
            throw invalid("'" + value + "' is no protection; " + NearestWord.hint(value, PROTECTIONS) + ".");
        }
        return Protection.values()[place];
    }

    /** The list is empty if all of a VM's hosts were removed from the pool. */
    private static Set<HostId> hosts(String names, PoolConfig pool) {
        return names.isEmpty()
                ? VmSpec.NO_HOST
                : Stream.of(names.split(",", -1))
                        .map(name -> pool.idOf(indexOf(name.strip(), pool)))
                        .collect(Collectors.toSet());
    }

    private static LivesetException invalid(String sentence) {
        return new LivesetException(Code.INVALID_CONFIG, sentence);
    }
}
