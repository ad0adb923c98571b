package dev.liveset.recovery.settings;

import dev.liveset.LivesetException;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attribute.Scope;
import dev.liveset.recovery.Attributes;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings that are stored like an {@link Attribute}, but came after that enum, over which programs may switch. */
public enum PlainSetting {
    MOVES_AT_ONCE(
            Scope.POOL,
            Attributes.MOVES_AT_ONCE,
            "N",
            "2",
            "How many live migrations may leave or reach one host at a time, 1 to 8."),
    RETURN_VMS(Scope.POOL, "return-vms", "yes|no", "no", "Whether VMs migrate back after a maintenance or a reboot."),
    MAINTENANCE(
            Scope.VM,
            "maintenance",
            "migrate|restart|stop",
            "migrate",
            "What maintenance may do if the VM cannot migrate.");

    private final Scope scope;
    private final String key;
    private final String form;
    private final String defaultValue;
    private final String help;

    PlainSetting(Scope scope, String key, String form, String defaultValue, String help) {
        this.scope = scope;
        this.key = key;
        this.form = form;
        this.defaultValue = defaultValue;
        this.help = help;
    }

    public static List<PlainSetting> of(Scope scope) {
        return Stream.of(values()).filter(setting -> setting.scope == scope).toList();
    }

    public static Optional<PlainSetting> named(Scope scope, String key) {
        return of(scope).stream().filter(setting -> setting.key.equals(key)).findFirst();
    }

    /** Returns the keys of the attributes, and then those of these settings. */
    public static List<String> allKeys(Scope scope) {
        return Stream.concat(Attribute.keys(scope).stream(), of(scope).stream().map(PlainSetting::key))
                .toList();
    }

    public Scope scope() {
        return scope;
    }

    public String key() {
        return key;
    }

    public String form() {
        return form;
    }

    public String help() {
        return help;
    }

    /** Returns the stored value for what an operator wrote. It is empty for the default. */
    public String parse(String written) {
        String value = written.strip().toLowerCase(Locale.ROOT);
        if (this == RETURN_VMS) {
            value = Spellings.flag(value).map(isSet -> isSet ? "yes" : "no").orElse(value);
        }
        if (value.isEmpty() || value.equals("none") || value.equals(defaultValue)) {
            return "";
        }
        if (!value.matches(this == MOVES_AT_ONCE ? "[1-8]" : form)) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "'" + key + "=" + written.strip() + "' is invalid; write "
                            + (this == MOVES_AT_ONCE ? "a number from 1 to 8" : form.replace("|", " or ")) + ".");
        }
        return value;
    }

    /** Whether the setting differs from its default. */
    public boolean isSetIn(Attributes attributes) {
        return !attributes.get(key).isEmpty();
    }

    public String valueIn(Attributes attributes) {
        return isSetIn(attributes) ? attributes.get(key) : defaultValue;
    }
}
