package org.example.service;

import dev.liveset.io.KeeperConfig;
import dev.liveset.io.KeeperWatchdog;
import dev.liveset.io.ProcessGroup;
import dev.liveset.member.Member;
import dev.liveset.micrometer.LivesetMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;

/** A host agent as a Spring Boot service. Its only Liveset object is the {@link Member} bean. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableConfigurationProperties(HaSettings.class)
public class VmService {
    public static void main(String[] args) {
        SpringApplication.run(VmService.class, args);
    }

    /**
     * The member joins in the background, so the service also starts while the storage is down or the host waits to be
     * admitted. Spring closes the member at shutdown, which suspends the host if VMs run on it.
     */
    @Bean
    Member member(HaSettings settings) throws IOException {
        Path directory = Files.createDirectories(
                settings.directory(),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        // The keeper kills this process and its children. For real VMs, use HardwareWatchdog instead.
        KeeperConfig keeper = KeeperConfig.guarding(ProcessGroup.lead());
        return Member.builder()
                .statefile(settings.statefile())
                .createIfMissing("service", settings.hosts())
                .self(settings.self())
                .directory(directory)
                .watchdog(() -> KeeperWatchdog.start(keeper, directory.resolve("keeper")))
                .vms(new ProcessHypervisor(settings.self()), settings.memoryMib())
                .start();
    }

    /** Spring Boot binds it to its registry; see {@code /actuator/metrics}. */
    @Bean
    LivesetMetrics livesetMetrics(Member member) {
        return new LivesetMetrics(member);
    }
}
