package dev.liveset.recovery.settings;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.answers.Refusal;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names hosts in the text of a setting. */
public final class HostWords {
    /** Stands for an empty list of allowed hosts, because an empty set would allow any host. */
    public static final Set<HostId> NO_HOST = Set.of(new HostId("dead".repeat(8)));

    private HostWords() {}

    /** Returns the host's name, or its id if the name is ambiguous or could not be parsed back. */
    public static String word(HostConfig host, PoolConfig pool) {
        boolean isClear = host.name().matches("(?!(all|none)$)[^\\s,]+")
                && pool.hosts().stream()
                                .filter(other -> other.name().equals(host.name()))
                                .count()
                        == 1;
        return isClear ? host.name() : host.id().value();
    }

    /** Returns the index of the host with the given name or id. */
    public static int indexOf(String name, PoolConfig pool) {
        for (int index = 0; index < pool.hostCount(); index++) {
            HostConfig host = pool.host(index);
            if (!host.isVacant()
                    && (host.name().equals(name) || host.id().value().equalsIgnoreCase(name.replace("-", "")))) {
                return index;
            }
        }
        throw Refusal.NO_HOST_NAMED
                .of(name, String.join(", ", pool.names(pool.allHosts())))
                .failure(LivesetException.Code.INVALID_CONFIG);
    }

    static String list(long hosts, PoolConfig pool) {
        return pool.idsOf(hosts & pool.countedHosts()).stream()
                .map(host -> word(pool.host(pool.indexOf(host)), pool))
                .collect(Collectors.joining(","));
    }

    /** The list is empty if all of a VM's hosts were removed from the pool. */
    static Set<HostId> parseList(String names, PoolConfig pool) {
        return names.isEmpty()
                ? NO_HOST
                : Stream.of(names.split(",", -1))
                        .map(name -> pool.idOf(indexOf(name.strip(), pool)))
                        .collect(Collectors.toSet());
    }
}
