package dev.liveset.member;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.member.support.Tasks;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.PoolCommand;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmList;
import dev.liveset.recovery.VmRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts between the text of each {@link Setting} and what the pool stores. Invalid text is refused by an exception. */
@SuppressWarnings("deprecation") // VmList still defines the lines of an export.
final class SettingValues {
    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,10})[\\s\\p{Z}]*([a-z]+)");
    private static final Map<String, Long> MIB = Map.of("mib", 1L, "gib", 1L << 10, "tib", 1L << 20);
    private static final Map<String, Long> MILLIS = Map.of("ms", 1L, "s", 1_000L, "min", 60_000L);

    private SettingValues() {}

    static Map<String, String> ofVm(VmRecord vm, PoolConfig pool) {
        Map<String, String> values = withDefaults(Attribute.Scope.VM, VmList.values(vm, pool));
        values.put("memory", vm.memoryMib() + " MiB");
        int delay = vm.startDelayMillis();
        values.put("delay", delay % 1_000 == 0 ? delay / 1_000 + " s" : delay + " ms");
        return values;
    }

    static Map<String, String> ofHost(Attributes host, PoolConfig pool) {
        return withDefaults(Attribute.Scope.HOST, VmList.values(host, pool));
    }

    static Map<String, String> ofPool(PoolTable table, PoolConfig pool) {
        Map<String, String> values = withDefaults(Attribute.Scope.POOL, VmList.values(table.poolAttributes(), pool));
        values.put(Setting.HA.key(), table.haEnabled() ? "yes" : "no");
        values.put(Setting.TOLERATE.key(), Integer.toString(table.hostFailuresToTolerate()));
        values.put(Setting.POLICY.key(), pool.policy().name().toLowerCase(Locale.ROOT));
        values.put(Setting.TIMINGS.key(), TimingsText.of(pool.timings()));
        return values;
    }

    /** A setting that is not stored has the last of the values in its form. */
    private static Map<String, String> withDefaults(Attribute.Scope scope, Map<String, String> stored) {
        Map<String, String> values = new LinkedHashMap<>();
        for (Setting setting : Setting.of(scope)) {
            String form = setting.form();
            String unset =
                    form.contains("|") ? form.substring(form.lastIndexOf('|') + 1) : form.equals("N") ? "0" : "none";
            values.put(setting.key(), stored.getOrDefault(setting.key(), unset));
        }
        return values;
    }

    /** Returns a record with these settings, which must include the name and the memory. */
    static VmRecord vm(UUID id, Map<String, String> settings, PoolConfig pool) {
        Map<String, String> listed = new LinkedHashMap<>();
        settings.forEach((key, value) -> {
            switch (Setting.named(Attribute.Scope.VM, key).field()) {
                case MEMORY ->
                    listed.put(
                            key, amount(value, MIB, "an amount of memory; write a whole number and MiB, GiB or TiB"));
                case START_DELAY ->
                    listed.put(key, amount(value, MILLIS, "a duration; write a whole number and ms, s or min"));
                case ALLOWED_HOSTS -> {
                    if (value.isEmpty()) {
                        throw invalid("Name at least one host, or write hosts=all.");
                    } else if (!value.equals("all")) {
                        listed.put(key, value);
                    }
                }
                default -> listed.put(key, value);
            }
        });
        return VmList.parse(VmId.of(id), listed, pool).vm().record(pool);
    }

    private static String amount(String text, Map<String, Long> units, String expected) {
        Matcher amount = AMOUNT.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!amount.matches() || !units.containsKey(amount.group(2))) {
            throw invalid("'" + text + "' is not " + expected + ".");
        }
        return Long.toString(Long.parseLong(amount.group(1)) * units.get(amount.group(2)));
    }

    static Attributes attributes(Attribute.Scope scope, Map<String, String> settings, PoolConfig pool) {
        List<String> pairs = new ArrayList<>();
        settings.forEach((key, value) -> pairs.add(Setting.named(scope, key).key() + "=" + value));
        return Attributes.parse(scope, pairs, host -> VmList.indexOf(host, pool));
    }

    /** Checks the value of a pool setting, and returns the call that applies it. */
    static Supplier<CompletableFuture<CommandResult>> forPool(String key, String value, Member member) {
        Setting setting = Setting.named(Attribute.Scope.POOL, key);
        if (setting.equals(Setting.TIMINGS)) {
            Timings timings = TimingsText.parse(value, member.config().timings());
            return () -> result(member.change(pool -> pool.withTimings(timings)));
        } else if (setting.equals(Setting.POLICY)) {
            PoolConfig.Policy policy = PoolConfig.Policy.valueOf(
                    matching(setting, value, "(?i)" + setting.form()).toUpperCase(Locale.ROOT));
            return () -> result(member.change(pool -> pool.withPolicy(policy)));
        }
        PoolCommand command;
        if (setting.equals(Setting.HA)) {
            command = new PoolCommand.EnableHa(
                    matching(setting, value, setting.form()).equals("yes"));
        } else if (setting.equals(Setting.TOLERATE)) {
            command = new PoolCommand.SetHostFailuresToTolerate(Integer.parseInt(matching(setting, value, "\\d{1,2}")));
        } else {
            command = PoolCommand.editPool(attributes(Attribute.Scope.POOL, Map.of(key, value), member.config()));
        }
        return () -> member.submit(command);
    }

    private static String matching(Setting setting, String value, String pattern) {
        if (!value.matches(pattern)) {
            throw invalid("There is no " + setting.key() + " value '" + value + "'; write "
                    + (setting.form().equals("N")
                            ? "a number from 0 to 63"
                            : setting.form().replace("|", " or ")) + ".");
        }
        return value;
    }

    private static CompletableFuture<CommandResult> result(CompletableFuture<Void> change) {
        return change.thenApply(done -> CommandResult.OK).exceptionally(failure -> {
            if (!(Tasks.cause(failure) instanceof LivesetException e)) {
                throw new CompletionException(Tasks.cause(failure));
            }
            return new CommandResult(
                    e.isOutcomeUnknown() ? CommandResult.Status.UNKNOWN : CommandResult.Status.REFUSED, e.getMessage());
        });
    }

    static LivesetException invalid(String sentence) {
        return new LivesetException(LivesetException.Code.INVALID_CONFIG, sentence);
    }
}
