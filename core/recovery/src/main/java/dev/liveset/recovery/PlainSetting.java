package dev.liveset.recovery;

import dev.liveset.LivesetException;
import dev.liveset.recovery.Attribute.Scope;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings that are stored like an {@link Attribute}, but came after that enum, over which programs may switch. */
enum PlainSetting {
    MOVES_AT_ONCE(Scope.POOL, Attributes.MOVES_AT_ONCE, "[1-8]", "2"),
    RETURN_VMS(Scope.POOL, Attributes.RETURN_VMS, "yes|no", "no"),
    MAINTENANCE(Scope.VM, Attributes.MAINTENANCE, "migrate|restart|stop", "migrate"),
    REBALANCE(Scope.POOL, "rebalance", "auto|off", "off"),
    STAYS_PUT(Scope.VM, "stays-put", "yes|no", "no");

    private final Scope scope;
    private final String key;
    private final String form;
    private final String defaultValue;

    PlainSetting(Scope scope, String key, String form, String defaultValue) {
        this.scope = scope;
        this.key = key;
        this.form = form;
        this.defaultValue = defaultValue;
    }

    static List<PlainSetting> of(Scope scope) {
        return Stream.of(values()).filter(setting -> setting.scope == scope).toList();
    }

    static Optional<PlainSetting> named(Scope scope, String key) {
        return of(scope).stream().filter(setting -> setting.key.equals(key)).findFirst();
    }

    String key() {
        return key;
    }

    /** Returns the stored value for what an operator wrote. It is empty for the default. */
    String parse(String written) {
        String value = written.strip().toLowerCase(Locale.ROOT);
        if (form.equals("yes|no")) {
            value = Attribute.flag(value);
        } else if (this == REBALANCE) {
            value = Attribute.flag(value).equals("yes") ? "auto" : Attribute.flag(value);
        }
        if (value.isEmpty() || value.equals("none") || value.equals(defaultValue)) {
            return "";
        }
        if (!value.matches(form)) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "'" + key + "=" + written.strip() + "' is invalid; write "
                            + (this == MOVES_AT_ONCE ? "a number from 1 to 8" : form.replace("|", " or ")) + ".");
        }
        return value;
    }

    /** Whether the setting differs from its default. */
    boolean isSetIn(Attributes attributes) {
        return !attributes.get(key).isEmpty();
    }

    String valueIn(Attributes attributes) {
        return isSetIn(attributes) ? attributes.get(key) : defaultValue;
    }
}
