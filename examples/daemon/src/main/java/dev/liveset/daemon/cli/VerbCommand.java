package dev.liveset.daemon.cli;

import dev.liveset.daemon.control.Flag;
import dev.liveset.daemon.control.Verb;
import dev.liveset.member.Setting;
import dev.liveset.recovery.Attribute;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The command line of a {@link Verb}: parses what was typed, and sends it to the running host. */
public final class VerbCommand implements Callable<Integer> {
    private final Verb verb;
    private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this);
    private final RunningHost host = new RunningHost();
    private final RemoteShell remote = new RemoteShell();

    private VerbCommand(Verb verb) {
        this.verb = verb;
    }

    /** Returns the subcommands of {@code liveset GROUP}. */
    public static List<Verb> below(String group) {
        return Stream.of(Verb.values())
                .filter(verb -> !verb.help().isEmpty() && verb.words().get(0).equals(group))
                .toList();
    }

    public static CommandSpec of(Verb verb) {
        return new VerbCommand(verb).describe();
    }

    private CommandSpec describe() {
        spec.name(verb.names().get(0)).mixinStandardHelpOptions(true);
        host.mixInto(spec);
        Stream.of(Flag.values()).filter(verb::has).forEach(this::add);
        spec.usageMessage().description(help().toArray(String[]::new));
        if (!verb.parameters().isEmpty()) {
            spec.addPositional(PositionalParamSpec.builder()
                    .index("0..*")
                    .arity("0..*")
                    .type(String[].class)
                    .paramLabel(String.join(" ", verb.parameters()))
                    .hideParamSyntax(true)
                    .description(
                            verb == Verb.HA_SETTING ? "One of the above." : "Hosts and VMs are given by name or id.")
                    .build());
        }
        return spec;
    }

    private void add(Flag flag) {
        if (flag == Flag.REACH) {
            spec.addMixin("remote", CommandSpec.forAnnotatedObject(remote));
            return;
        }
        OptionSpec.Builder option =
                flag == Flag.VERBOSE ? OptionSpec.builder("-v", flag.option()) : OptionSpec.builder(flag.option());
        option = flag == Flag.ID ? option.type(String.class).paramLabel("UUID") : option.type(boolean.class);
        spec.addOption(option.description(flag.help(verb))
                .hidden(flag.help(verb).isEmpty())
                .build());
    }

    /** All {@code ha} commands share one parser, because the name of a setting is a command too. */
    private List<String> help() {
        List<String> lines = new ArrayList<>(verb.help());
        if (verb == Verb.HA_SETTING) {
            below("ha").stream().filter(other -> other != verb).forEach(other -> {
                lines.add("  liveset " + other.usage());
                other.help().forEach(line -> lines.add("      " + line));
            });
            Setting.of(Attribute.Scope.POOL).stream()
                    .filter(setting -> !setting.key().equals("ha"))
                    .forEach(setting -> lines.add(
                            "  liveset ha " + setting.key() + " [" + setting.form() + "]%n      " + setting.help()));
        } else if (verb.usage().contains("SETTING=")) {
            lines.add("Settings, of which 'none' removes an optional one:");
            Setting.of(verb == Verb.HOST_SET ? Attribute.Scope.HOST : Attribute.Scope.VM)
                    .forEach(setting -> lines.add("  " + setting + "%n      " + setting.help()));
        }
        return lines;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        ParseResult parsed = spec.commandLine().getParseResult();
        List<String> words = new ArrayList<>(verb.words());
        words.addAll(List.of(parsed.matchedPositionalValue(0, new String[0])));
        if (parsed.hasMatchedOption(Flag.DRY_RUN.option())) {
            // A plan takes several hosts, and never has to run on their machines.
            words.set(1, Verb.HOST_PLAN.words().get(1));
            return host.ask(request(
                    words,
                    Stream.of(Flag.ANYWAY, Flag.FORCE)
                            .filter(flag -> parsed.hasMatchedOption(flag.option()))
                            .collect(Collectors.toMap(flag -> flag, Flag::word))));
        }
        Verb typed = Verb.of(words).orElseThrow();
        if (!typed.takes(words.size() - typed.words().size())) {
            throw new ParameterException(spec.commandLine(), "Usage: liveset " + typed.usage());
        }
        Map<Flag, String> flags = new EnumMap<>(Flag.class);
        for (Flag flag : Flag.values()) {
            Object value = flag == Flag.REACH ? false : parsed.<Object>matchedOptionValue(flag.option(), false);
            if (!value.equals(false)) {
                flags.put(flag, flag.word() + (value instanceof String text ? text : ""));
            }
        }
        return send(words, flags, host, remote);
    }

    /** @param flags each flag as the request has it */
    static int send(List<String> words, Map<Flag, String> flags, RunningHost host, RemoteShell remote)
            throws IOException, InterruptedException {
        Verb verb = Verb.of(words).orElseThrow();
        if (!verb.has(Flag.REACH)) {
            return (verb == Verb.VM_EXPORT ? host.exactly() : host).ask(request(words, flags));
        }
        List<String> request = request(verb.words(), flags);
        String name = words.size() > 2 ? words.get(2) : null;
        List<String> typed =
                new ArrayList<>(verb.help().isEmpty() ? List.of("xe", String.join("-", verb.words())) : verb.words());
        flags.keySet().forEach(flag -> typed.add(flag.option()));
        typed.add(name);
        return remote.throughPool(host, name, request, typed.toArray(String[]::new));
    }

    private static List<String> request(List<String> words, Map<Flag, String> flags) {
        List<String> request = new ArrayList<>(words);
        flags.values().forEach(word -> request.add(word.startsWith("--") ? 0 : request.size(), word));
        return request;
    }
}
