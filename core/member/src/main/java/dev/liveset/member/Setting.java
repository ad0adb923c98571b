package dev.liveset.member;

import dev.liveset.LivesetException;
import dev.liveset.NearestWord;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.VmSetting;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A setting of a VM, a host or the pool, with its value as text. {@link #of} lists them, so that a command line or a form
 * needs no list of its own, and {@link PoolOperations} changes them.
 */
@NullMarked
public final class Setting {
    static final Setting HA = pool("ha", "yes|no", "Whether the VMs of a failed host are restarted.");
    static final Setting TOLERATE = pool("tolerate", "N", "How many host failures the pool should tolerate.");
    static final Setting POLICY =
            pool("policy", "xenserver|majority", "Which hosts survive the loss of the statefile.");
    static final Setting TIMINGS =
            pool("timings", "NAME", "fast, balanced, patient, or XenServer's timeout, such as 60s.");

    /** The settings that have fields of their own. Every newer one is an {@link Attribute}. */
    private static final List<Setting> FIELDS = List.of(
            vm(VmSetting.NAME, "name", "NAME", "The name that operators see."),
            vm(VmSetting.MEMORY, "memory", "AMOUNT", "The memory that the VM needs, such as 4 GiB."),
            vm(VmSetting.PROTECTION, "protection", "restart|best-effort|none", "When the pool restarts the VM."),
            vm(VmSetting.ORDER, "order", "N", "Lower numbers start first, and -1 starts last."),
            vm(VmSetting.START_DELAY, "delay", "TIME", "How long VMs of a later order wait for this one."),
            vm(VmSetting.ALLOWED_HOSTS, "hosts", "HOST,HOST|all", "The hosts on which the VM may run."),
            vm(VmSetting.GROUP, "group", "N", "VMs of one group run on different hosts; 0 for none."),
            vm(VmSetting.HARD_GROUP, "apart", "always|if-possible", "How strictly its group is kept apart."),
            vm(VmSetting.HALTED_STAYS_DOWN, "stays-down", "yes|no", "Whether the VM stays down if its guest halts."),
            HA,
            TOLERATE,
            POLICY,
            TIMINGS);

    private static final List<Setting> ALL = Stream.concat(
                    FIELDS.stream(),
                    Stream.of(Attribute.values())
                            .filter(Attribute::isSetting)
                            .map(one ->
                                    new Setting(one.scope(), VmSetting.ATTRIBUTES, one.key(), one.form(), one.help())))
            .toList();

    private final Attribute.Scope scope;
    private final VmSetting field;
    private final String key;
    private final String form;
    private final String help;

    private Setting(Attribute.Scope scope, VmSetting field, String key, String form, String help) {
        this.scope = scope;
        this.field = field;
        this.key = key;
        this.form = form;
        this.help = help;
    }

    private static Setting vm(VmSetting field, String key, String form, String help) {
        return new Setting(Attribute.Scope.VM, field, key, form, help);
    }

    private static Setting pool(String key, String form, String help) {
        return new Setting(Attribute.Scope.POOL, VmSetting.ATTRIBUTES, key, form, help);
    }

    /** Returns all settings of a VM, of a host or of the pool. */
    public static List<Setting> of(Attribute.Scope scope) {
        return ALL.stream().filter(setting -> setting.scope == scope).toList();
    }

    /**
     * Returns the setting with this key.
     *
     * @throws LivesetException if there is none; the message suggests the nearest key
     */
    public static Setting named(Attribute.Scope scope, String key) {
        List<String> keys = of(scope).stream().map(Setting::key).toList();
        if (!keys.contains(key)) {
            throw SettingValues.invalid("'" + key + "' cannot be set; " + NearestWord.hint(key, keys) + ".");
        }
        return of(scope).get(keys.indexOf(key));
    }

    /** Returns all settings of a VM by key, in the form that {@link PoolOperations#setVm} takes. */
    public static Map<String, String> valuesOf(VmView vm) {
        return SettingValues.ofVm(vm.record(), vm.picture().pool());
    }

    /** Returns all settings of the pool by key. Timings that have no name appear only in an export. */
    public static Map<String, String> valuesOf(PoolView pool) {
        PoolPicture picture = pool.picture();
        Map<String, String> values = SettingValues.ofPool(picture.table(), picture.pool());
        if (TimingsText.nameOf(picture.pool().timings()).isEmpty()) {
            values.remove(TIMINGS.key());
        }
        return values;
    }

    /** Returns the setting's name in operations and exports. */
    public String key() {
        return key;
    }

    /** Returns how a value is written, such as {@code yes|no} or {@code N}. Hosts are given by name or id. */
    public String form() {
        return form;
    }

    /** Returns one sentence that explains the setting. */
    public String help() {
        return help;
    }

    /** The part of a VM's record that holds this setting. */
    VmSetting field() {
        return field;
    }

    @Override
    public String toString() {
        return key + "=" + form;
    }
}
