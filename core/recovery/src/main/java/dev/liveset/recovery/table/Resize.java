package dev.liveset.recovery.table;

import dev.liveset.LivesetException;
import dev.liveset.failover.search.Room;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The two sizes of a VM (RECOVERY.md, "Memory"). While they differ, the master keeps them in a note, and the VM's record
 * has the larger one. So everything that places VMs reserves enough, even a master that does not know the note.
 */
public record Resize(long presentMib, long nextMib) {
    public static final String KEY = "resize";

    /** The key of the note on the resources that a VM will use from its next start on, if it has more until then. */
    public static final String RESOURCES_KEY = "next-resources";

    private static final String NO_RESOURCES = "none";
    private static final String PREFIX = KEY + "=";

    /** Returns the sizes of a stored record. */
    public static Resize of(VmRecord vm) {
        return of(vm, vm.attributes().get(KEY));
    }

    /** A note that does not match the record is outdated: a master of 0.8.0 has changed the size since. */
    public static Resize of(VmRecord vm, String note) {
        if (!note.isEmpty() && note.matches("[0-9]{1,18}:[0-9]{1,18}")) {
            String[] sizes = note.split(":", -1);
            Resize noted = new Resize(Long.parseLong(sizes[0]), Long.parseLong(sizes[1]));
            if (noted.reservedMib() == vm.memoryMib() && noted.nextMib > 0) {
                return noted;
            }
        }
        return new Resize(vm.memoryMib(), vm.memoryMib());
    }

    /** Whether a stored record may have two sizes. This allocates nothing. */
    public static boolean isNotedIn(VmRecord vm) {
        return vm.attributes().text().contains(PREFIX);
    }

    public static VmRecord withMemory(VmRecord vm, long mib) {
        return vm.withSettings(VmRecord.agile(vm.vm(), vm.name(), mib, vm.protection()), Set.of(VmSetting.MEMORY));
    }

    /** Returns a stored record with the size and the resources that the VM's owner has set. */
    public static VmRecord asNext(VmRecord vm) {
        return asNext(vm, vm.attributes().get(KEY), vm.attributes().get(RESOURCES_KEY));
    }

    public static VmRecord asNext(VmRecord vm, String sizes, String resources) {
        VmRecord sized = sizes.isEmpty() ? vm : withMemory(vm, of(vm, sizes).nextMib);
        return resources.isEmpty() ? sized : withResources(sized, resources);
    }

    /** Returns the wanted record, but with no less of anything than the VM has now. */
    public static VmRecord atLeast(VmRecord present, VmRecord wanted) {
        VmRecord sized = wanted.memoryMib() < present.memoryMib() ? withMemory(wanted, present.memoryMib()) : wanted;
        if (Room.areWithin(present.resources(), wanted.resources())) {
            return sized;
        }
        Map<String, Long> most = new TreeMap<>(wanted.resources());
        present.resources().forEach((name, amount) -> most.merge(name, amount, Math::max));
        return withResources(sized, format(most));
    }

    public static String resourcesNote(VmRecord reserved, VmRecord wanted) {
        return reserved.resources().equals(wanted.resources()) ? "" : format(wanted.resources());
    }

    private static String format(Map<String, Long> resources) {
        return resources.isEmpty()
                ? NO_RESOURCES
                : new TreeMap<>(resources)
                        .entrySet().stream()
                                .map(one -> one.getKey() + "=" + one.getValue())
                                .collect(Collectors.joining(","));
    }

    /** Resources that cannot be stored leave the record as it is. */
    private static VmRecord withResources(VmRecord vm, String written) {
        try {
            String stored = LabelList.RESOURCES.parse(written);
            return vm.withAttributes(vm.attributes().merge(Attributes.NONE.with(Attribute.RESOURCES, stored)));
        } catch (LivesetException e) {
            return vm;
        }
    }

    /** Returns the sizes of a VM that has this much memory now. The record may be larger than that, for overhead. */
    public Resize seenAt(long mib) {
        if (!isPending() || isReachedAt(mib)) {
            return new Resize(Math.max(nextMib, mib), Math.max(nextMib, mib));
        }
        return new Resize(nextMib < presentMib ? Math.max(presentMib, mib) : mib, nextMib);
    }

    public boolean isPending() {
        return presentMib != nextMib;
    }

    public long reservedMib() {
        return Math.max(presentMib, nextMib);
    }

    /** Whether a VM that has this size has made the change. */
    public boolean isReachedAt(long mib) {
        return nextMib < presentMib ? mib <= nextMib : mib >= nextMib;
    }

    public String note() {
        return isPending() ? presentMib + ":" + nextMib : "";
    }
}
