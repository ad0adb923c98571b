package dev.liveset.examples;

import dev.liveset.daemon.admin.InstallCommand;
import dev.liveset.daemon.admin.WatchdogCommand;
import dev.liveset.daemon.admin.storage.StorageCommand;
import dev.liveset.daemon.cli.DoctorCommand;
import dev.liveset.daemon.cli.EventsCommand;
import dev.liveset.daemon.cli.PoolSwitchCommand;
import dev.liveset.daemon.cli.UpgradeCommand;
import dev.liveset.daemon.cli.VerbCommand;
import dev.liveset.daemon.cli.VmCommand;
import dev.liveset.daemon.cli.XeCommand;
import dev.liveset.daemon.config.HostFileParser;
import dev.liveset.daemon.control.Verb;
import dev.liveset.daemon.fence.FenceAgentCommand;
import dev.liveset.daemon.process.HostCommand;
import dev.liveset.daemon.setup.PowerDrillCommand;
import dev.liveset.tools.lab.LabCommand;
import dev.liveset.tools.poolhost.PoolHostCommand;
import dev.liveset.tools.replay.ReplayCommand;
import dev.liveset.tools.simulate.SimulateCommand;
import dev.liveset.tools.statefile.FormatCommand;
import dev.liveset.tools.statefile.StatefileCommand;
import dev.liveset.tools.timeline.TimelineCommand;
import dev.liveset.tools.timings.TimingsCommand;
import dev.liveset.tools.whatif.WhatIfCommand;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Lists the subcommands of {@code liveset}, and builds the parser for a command line. The parser gets only the
 * subcommand that was typed, because inspecting all of them takes longer than most commands run.
 */
final class Commands {
    private record Entry(String name, Class<?> type, String summary) {
        /** A command that the table of verbs describes. */
        Entry(String name, String summary) {
            this(name, VerbCommand.class, summary);
        }
    }

    private record Group(String heading, List<Entry> entries) {}

    private static final int NAME_COLUMNS = 14;

    private static final List<Group> GROUPS = List.of(
            new Group(
                    "Set up a pool",
                    List.of(
                            new Entry("watchdog", WatchdogCommand.class, "Test this machine's watchdog."),
                            new Entry("power-drill", PowerDrillCommand.class, "Test another host's fence agent."),
                            new Entry(
                                    "pool",
                                    PoolSwitchCommand.class,
                                    "Create, join or update a pool, or switch its VMs off or on."),
                            new Entry("doctor", DoctorCommand.class, "Check that every host is ready for a failover."),
                            new Entry("alert", "Test the delivery of alerts."),
                            new Entry("install", InstallCommand.class, "Install Liveset without the Debian package."))),
            new Group(
                    "Operate a pool",
                    List.of(
                            new Entry("status", "Show the state of the pool, its problems and what to do."),
                            new Entry("why", "Show what happened to a host or a VM."),
                            new Entry("vm", VmCommand.class, "List, protect, start, stop and migrate VMs."),
                            new Entry(
                                    "host",
                                    HostCommand.class,
                                    "List, add and remove hosts, set maintenance, or run the daemon."),
                            new Entry("ha", "Turn HA on or off, and change its settings."),
                            new Entry("rebalance", "Restore placement rules and even out memory use."),
                            new Entry("confirm-dead", "Confirm that a host is off, so that its VMs can restart."),
                            new Entry(
                                    "upgrade",
                                    UpgradeCommand.class,
                                    "Install this version on all hosts while the VMs keep running."),
                            new Entry("xe", XeCommand.class, "Run a command in the syntax of XenServer's xe."))),
            new Group(
                    "Storage and investigation",
                    List.of(
                            new Entry("storage", StorageCommand.class, "Test shared storage."),
                            new Entry("format", FormatCommand.class, "Format a statefile by hand."),
                            new Entry("statefile", StatefileCommand.class, "Inspect or change a statefile."),
                            new Entry(
                                    "timeline",
                                    TimelineCommand.class,
                                    "Draw the logs of several hosts as an HTML page."),
                            new Entry(
                                    "replay",
                                    ReplayCommand.class,
                                    "Replay a host's recording to see why it acted as it did."))),
            new Group(
                    "Plan and try out",
                    List.of(
                            new Entry(
                                    "whatif",
                                    WhatIfCommand.class,
                                    "Calculate how many host failures an inventory can tolerate."),
                            new Entry(
                                    "timings",
                                    TimingsCommand.class,
                                    "Check timings, and show the longest failover time."),
                            new Entry("lab", LabCommand.class, "Run a trial pool on this machine, and inject faults."),
                            new Entry("simulate", SimulateCommand.class, "Simulate a pool under random faults."))),
            new Group(
                    "For other programs",
                    List.of(
                            new Entry("fate", "Show whether a host is proven to be fenced."),
                            new Entry(
                                    "events", EventsCommand.class, "Print changes of hosts and of the master as JSON."),
                            new Entry(
                                    "fence-agent",
                                    FenceAgentCommand.class,
                                    "Act as a fence agent for Pacemaker and oVirt."),
                            new Entry(
                                    "pool-host",
                                    PoolHostCommand.class,
                                    "Run a host without VMs from XenServer's xhad.conf."),
                            new Entry(
                                    "completion",
                                    CompletionCommand.class,
                                    "Print a completion script for bash and zsh."),
                            new Entry("manual", ManualCommand.class, "Print the man page."))));

    /** The commands with many subcommands, none of which uses its parent. */
    private static final List<Class<?>> LARGE = List.of(HostCommand.class, VmCommand.class, PoolSwitchCommand.class);

    private Commands() {}

    /** Returns a parser that knows every subcommand. */
    static CommandLine all() {
        CommandLine tool = root();
        for (Group group : GROUPS) {
            for (Entry entry : group.entries()) {
                tool.addSubcommand(entry.name(), whole(entry.name(), entry.type()));
            }
        }
        return configured(tool);
    }

    /** Returns a parser that knows enough for these arguments. */
    static CommandLine parserFor(List<String> words) {
        if (words.isEmpty()
                || words.size() == 1
                        && List.of("-h", "--help", "-V", "--version").contains(words.get(0))) {
            return configured(root());
        } else if (words.get(0).equals("help")) {
            return configured(all().addSubcommand(new CommandLine.HelpCommand()));
        }
        Class<?> type = named(words.get(0));
        if (type == null || type == CompletionCommand.class || type == ManualCommand.class) {
            return all();
        }
        CommandLine tool = new CommandLine(CommandSpec.create().name("liveset"), new Factory());
        Object below = words.size() > 1 && LARGE.contains(type) ? subcommand(type, words) : null;
        if (below == null) {
            return configured(tool.addSubcommand(words.get(0), whole(words.get(0), type)));
        }
        // Picocli calls a method on the object of the parent command. Only VmCommand has such methods.
        CommandSpec parent = CommandSpec.wrapWithoutInspection(below instanceof Method ? new VmCommand() : null);
        return configured(
                tool.addSubcommand(words.get(0), new CommandLine(parent, new Factory()).addSubcommand(below)));
    }

    /** Returns a command with all its subcommands. */
    private static CommandLine whole(String name, Class<?> type) {
        Optional<Verb> single = Verb.of(List.of(name)).filter(verb -> type == VerbCommand.class);
        if (single.isPresent()) {
            return new CommandLine(VerbCommand.of(single.get()));
        }
        CommandLine group = new CommandLine(
                type == VerbCommand.class ? CommandSpec.create().name(name).mixinStandardHelpOptions(true) : type,
                new Factory());
        VerbCommand.below(name).forEach(verb -> group.addSubcommand(VerbCommand.of(verb)));
        return group;
    }

    private static Class<?> named(String name) {
        for (Group group : GROUPS) {
            for (Entry entry : group.entries()) {
                if (entry.name().equals(name)) {
                    return entry.type();
                }
            }
        }
        return null;
    }

    /** Returns the model, class or method of the subcommand that was typed, or null. */
    private static Object subcommand(Class<?> parent, List<String> words) {
        Optional<Verb> verb = Verb.of(words).filter(VerbCommand.below(words.get(0))::contains);
        if (verb.isPresent()) {
            // A former name still works, but no help lists it.
            return VerbCommand.of(verb.get()).name(words.get(1));
        }
        String name = words.get(1);
        for (Class<?> type : parent.getAnnotation(Command.class).subcommands()) {
            if (type.getAnnotation(Command.class).name().equals(name)) {
                return type;
            }
        }
        for (Method method : CommandLine.getCommandMethods(parent, null)) {
            if (method.getAnnotation(Command.class).name().equals(name)) {
                return method;
            }
        }
        return null;
    }

    private static CommandLine root() {
        CommandLine tool = new CommandLine(new Liveset(), new Factory());
        tool.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        tool.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, new Overview());
        return tool;
    }

    private static final class Overview implements CommandLine.IHelpSectionRenderer {
        @Override
        public String render(CommandLine.Help help) {
            StringBuilder text = new StringBuilder();
            for (Group group : GROUPS) {
                text.append('\n').append(group.heading()).append(":\n");
                for (Entry entry : group.entries()) {
                    text.append("  ")
                            .append(entry.name())
                            .append(" ".repeat(NAME_COLUMNS - entry.name().length()));
                    text.append(entry.summary()).append('\n');
                }
            }
            return text.append("\nFor the details of a command: liveset COMMAND --help\n\n")
                    .toString();
        }
    }

    /** These settings reach only the subcommands that the parser already has. */
    private static CommandLine configured(CommandLine tool) {
        HelpSection.install(tool);
        ErrorHandler errors = new ErrorHandler();
        return tool.setExpandAtFiles(false) // "@web" is a name, not a file of arguments.
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler(errors)
                .setExecutionExceptionHandler(errors);
    }

    /**
     * Creates the commands for picocli. This is not a lambda, because the class archive cannot hold a lambda for one of
     * picocli's interfaces.
     */
    private static final class Factory implements CommandLine.IFactory {
        @Override
        public <T> T create(Class<T> type) throws Exception {
            if (type == HostFileParser.class) {
                return type.cast((HostFileParser) HostCommand::check);
            }
            return CommandLine.defaultFactory().create(type);
        }
    }
}
