package dev.liveset.daemon.support;

import dev.liveset.HostConfig;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.member.PoolView;
import dev.liveset.member.VmView;
import dev.liveset.words.NearestWord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** Resolves the host and VM names that an administrator types. An id is accepted wherever a name is. */
public final class Names {
    private Names() {}

    /** Whether this is the host's name or id. */
    public static boolean isNamed(HostConfig host, String name) {
        return host.name().equals(name) || host.id().value().equalsIgnoreCase(name.replace("-", ""));
    }

    /** Returns the VM with this id or name. Throws {@link LivesetException} if several VMs have the name. */
    public static Optional<VmView> findVm(String name, PoolView pool) {
        Optional<VmView> byId = pool.vms().stream()
                .filter(vm -> vm.id().toString().equalsIgnoreCase(name))
                .findFirst();
        List<VmView> named =
                pool.vms().stream().filter(vm -> vm.name().equals(name)).toList();
        if (byId.isEmpty() && named.size() > 1) {
            List<String> ids = named.stream()
                    .map(vm -> vm.id() + " (" + vm.memoryMib() + " MiB)")
                    .toList();
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    named.size() + " VMs are named '" + name + "': " + TextTable.few(ids)
                            + ". Use the id instead, or rename one: liveset vm set ID name=NAME");
        }
        return byId.or(() -> named.stream().findFirst());
    }

    /** Like {@link #findVm}, but throws with the nearest name if there is no such VM. */
    public static VmView vm(String name, PoolView pool) {
        return findVm(name, pool).orElseThrow(() -> {
            List<String> names = pool.vms().stream().map(VmView::name).toList();
            String known = names.isEmpty() ? "the pool has none yet" : "this pool has " + TextTable.few(names);
            return LivesetException.invalid("There is no VM '" + name + "'; "
                    + NearestWord.of(name, names)
                            .map(near -> "the most similar name is " + near)
                            .orElse(known) + ".");
        });
    }

    /** Derives the id of a VM from its name, so that every host gives the same name the same id. */
    public static Function<String, VmId> vmIds(PoolConfig pool) {
        return name ->
                VmId.of(UUID.nameUUIDFromBytes((pool.generation() + " " + name).getBytes(StandardCharsets.UTF_8)));
    }
}
