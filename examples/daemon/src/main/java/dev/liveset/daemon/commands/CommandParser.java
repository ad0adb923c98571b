package dev.liveset.daemon.commands;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.NearestWord;
import dev.liveset.PoolConfig;
import dev.liveset.ShellWords;
import dev.liveset.VmId;
import dev.liveset.agent.Command;
import dev.liveset.daemon.support.Amounts;
import dev.liveset.daemon.support.Names;
import dev.liveset.daemon.support.NumberParser;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.PoolCommand;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmRecord;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Parses a typed command, which refers to hosts and VMs by name, into a command for the agent. */
public final class CommandParser {
    static final List<String> HELP = List.of(
            "status                  show the state of this host and of every VM",
            "why HOST|VM             recent events of a host or a VM, newest first",
            "vm add NAME MEMORY      add a VM to the pool, for example: vm add web 512 MiB",
            "vm set NAME SETTING     change it, for example: vm set web protection=best-effort order=2",
            "vm remove NAME          remove a stopped VM from the pool",
            "vm start NAME [HOST]    start it, on HOST if there is room",
            "vm stop NAME            shut it down",
            "vm migrate NAME HOST    migrate it to another host; 'vm move' does the same",
            "host set HOST rack=NAME name the rack or room of a host",
            "confirm-dead HOST       confirm that a host is powered off, so that its VMs can start elsewhere",
            "ha on|off               turn automatic VM restarts on or off",
            "ha tolerate N           warn when the pool can tolerate fewer than N host failures",
            "ha tolerate-rack yes|no warn when the pool cannot tolerate the loss of a rack",
            "leave [with-vms]        leave the pool and exit; with-vms restarts its VMs on other hosts",
            "help                    print this list");

    private final PoolConfig pool;
    private final Function<String, VmId> ids;
    private final ToLongFunction<VmId> sizes;

    /**
     * @param ids the id of a VM that is added by its name; throws {@link LivesetException} when there is none
     * @param sizes the memory in a VM's definition, in MiB; 0 if VMs have no definitions
     */
    public CommandParser(PoolConfig pool, Function<String, VmId> ids, ToLongFunction<VmId> sizes) {
        this.sizes = sizes;
        this.pool = pool;
        this.ids = ids;
    }

    /** Throws {@link LivesetException} with a sentence for the operator. */
    Command parse(String[] words, PoolTable table) {
        String verb =
                List.of("vm", "host").contains(words[0]) && words.length > 1 ? words[0] + " " + words[1] : words[0];
        return switch (verb) {
            case "vm add" -> {
                require(words, 3, Integer.MAX_VALUE, "vm add NAME MEMORY");
                yield pool(PoolCommand.add(added(words, table)));
            }
            case "vm set" -> {
                require(words, 4, Integer.MAX_VALUE, "vm set NAME SETTING=VALUE");
                // Without its present attributes, so that the edit names only those that it changes.
                VmRecord values = set(known(words[2], table).withAttributes(Attributes.NONE), words);
                requireFreeName(values, table);
                yield pool(PoolCommand.edit(
                        values,
                        Arrays.stream(words).skip(3).map(VmSettings::named).collect(Collectors.toSet())));
            }
            case "host set" -> {
                require(words, 4, Integer.MAX_VALUE, "host set HOST SETTING=VALUE");
                yield pool(PoolCommand.editHost(
                        host(words[2]),
                        Attributes.parse(Attribute.Scope.HOST, List.of(words).subList(3, words.length), this::host)));
            }
            case "vm remove" -> {
                require(words, 3, 3, "vm remove NAME");
                yield pool(new PoolCommand.RemoveVm(vm(words[2], table)));
            }
            case "vm start" -> {
                require(words, 3, 4, "vm start NAME [HOST]");
                int preferred = words.length == 4 ? host(words[3]) : -1;
                yield pool(new PoolCommand.StartVm(vm(words[2], table), preferred));
            }
            case "vm stop" -> {
                require(words, 3, 3, "vm stop NAME");
                yield pool(new PoolCommand.ShutdownVm(vm(words[2], table)));
            }
            case "vm move", "vm migrate" -> {
                require(words, 4, 4, verb + " NAME HOST");
                yield pool(new PoolCommand.MoveVm(vm(words[2], table), host(words[3])));
            }
            case "confirm-off", "confirm-dead" -> {
                require(words, 2, 3, verb + " HOST");
                long incarnation = words.length > 2
                        ? NumberParser.whole(words[2], 1, Long.MAX_VALUE)
                        : PoolCommand.ConfirmHostDead.NOT_SAID;
                yield pool(new PoolCommand.ConfirmHostDead(host(words[1]), incarnation));
            }
            case "ha" -> {
                if (words.length > 1 && words[1].equals(Attribute.TOLERATE_RACK.key())) {
                    require(words, 3, 3, "ha tolerate-rack yes|no");
                    yield pool(PoolCommand.editPool(
                            Attributes.parse(Attribute.Scope.POOL, List.of(words[1] + "=" + words[2]), this::host)));
                }
                if (words.length == 3 && words[1].equals("tolerate") && words[2].matches("[0-9]{1,2}")) {
                    yield pool(new PoolCommand.SetHostFailuresToTolerate(Integer.parseInt(words[2])));
                }
                require(words, 2, 2, "ha on|off, or ha tolerate NUMBER");
                if (!words[1].equals("on") && !words[1].equals("off")) {
                    throw invalid("Usage: ha on|off");
                }
                yield pool(new PoolCommand.EnableHa(words[1].equals("on")));
            }
            case "leave" -> {
                require(words, 1, 2, "leave [with-vms]");
                if (words.length == 2 && !words[1].equals("with-vms")) {
                    throw invalid("Usage: leave [with-vms]");
                }
                yield new Command.Leave(false, words.length == 2);
            }
            default -> throw invalid("There is no command '" + verb + "'; 'help' lists the commands.");
        };
    }

    /** Throws if adding this VM would change an existing one. Adding an identical VM again is allowed. */
    static void requireNew(VmRecord added, PoolTable table) {
        VmRecord known = table.find(added.vm());
        if (known != null
                && !added.equals(known.withDesired(false).withAssignment(null).withMove(null))) {
            throw invalid(known.name() + " already exists with different settings. To change them: "
                    + ShellWords.command("vm", "set", known.name(), "SETTING=VALUE"));
        }
    }

    /** The host's index, by its name or id. */
    public int host(String name) {
        List<String> names = pool.names(pool.allHosts());
        for (int host = 0; host < pool.hostCount(); host++) {
            if (!pool.host(host).isVacant() && Names.isNamed(pool.host(host), name)) {
                return host;
            }
        }
        throw invalid("There is no host '" + name + "'; this pool has " + String.join(", ", names) + ".");
    }

    private VmRecord added(String[] words, PoolTable table) {
        String name = words[2];
        String given = Arrays.stream(words)
                .skip(3)
                .filter(word -> !VmSettings.isSetting(word))
                .collect(Collectors.joining(" "));
        long givenMib = given.isEmpty() ? 0 : Amounts.memoryMib(given);
        VmRecord known = Names.findVm(name, table);
        VmId id = known == null ? ids.apply(name) : known.vm();
        // A larger amount is kept, because it may allow for the hypervisor's overhead.
        long memoryMib = Math.max(givenMib, sizes.applyAsLong(id));
        if (memoryMib == 0 && given.isEmpty()) {
            throw invalid("Usage: vm add NAME MEMORY");
        }
        VmRecord vm = set(VmRecord.agile(id, name, memoryMib, VmRecord.Protection.RESTART), words);
        requireFreeName(vm, table);
        return vm.withAttributes(Attributes.NONE.merge(vm.attributes()));
    }

    /** Throws if the VM would get the name of another one. A VM may keep a name that it already shares. */
    private static void requireFreeName(VmRecord vm, PoolTable table) {
        List<VmId> named = table.vms().stream()
                .filter(other -> other.name().equals(vm.name()))
                .map(VmRecord::vm)
                .toList();
        if (!named.isEmpty() && !named.contains(vm.vm())) {
            throw invalid("Another VM is already named '" + vm.name() + "'. Choose a different name.");
        }
    }

    /** Applies the settings that follow the VM's name in the command. */
    private VmRecord set(VmRecord vm, String... words) {
        VmSettings settings = new VmSettings(this::host);
        VmRecord changed = vm;
        for (String word : Arrays.asList(words).subList(3, words.length)) {
            if (VmSettings.isSetting(word) || words[1].equals("set")) {
                changed = settings.apply(changed, word);
            }
        }
        return changed;
    }

    private static VmId vm(String name, PoolTable table) {
        return known(name, table).vm();
    }

    /** The VM with this name or id. */
    static VmRecord known(String name, PoolTable table) {
        VmRecord known = Names.findVm(name, table);
        if (known == null) {
            List<String> names = table.vms().stream().map(VmRecord::name).toList();
            throw invalid("There is no VM '" + name + "'; "
                    + (names.isEmpty()
                            ? "the pool has none yet."
                            : NearestWord.of(name, names)
                                            .map(near -> "write " + near)
                                            .orElse("this pool has " + TextTable.few(names))
                                    + "."));
        }
        return known;
    }

    private static void require(String[] words, int least, int most, String form) {
        if (words.length < least || words.length > most) {
            throw invalid("Usage: " + form);
        }
    }

    private static Command pool(PoolCommand command) {
        return new Command.ForPool(command);
    }

    private static LivesetException invalid(String sentence) {
        return new LivesetException(Code.INVALID_CONFIG, sentence);
    }
}
