package org.example.service;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code ha.*}.
 *
 * @param statefile a file on storage that all hosts share; the first host creates it
 * @param directory this host's private state
 * @param hosts the hosts of a new pool, each as {@code host[:port]}
 * @param self this host, in the same form
 * @param memoryMib the memory for VMs
 */
@ConfigurationProperties("ha")
record HaSettings(
        String statefile,
        Path directory,
        List<String> hosts,
        String self,
        @DefaultValue("4096") long memoryMib) {
    HaSettings {
        Objects.requireNonNull(statefile, "set ha.statefile");
        Objects.requireNonNull(directory, "set ha.directory");
        Objects.requireNonNull(hosts, "set ha.hosts");
        Objects.requireNonNull(self, "set ha.self");
    }
}
