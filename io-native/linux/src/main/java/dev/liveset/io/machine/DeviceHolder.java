package dev.liveset.io.machine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A process that has a device open.
 *
 * @param pid the process ID
 * @param command the process name, as the kernel reports it
 */
public record DeviceHolder(long pid, String command) {
    /** Returns the processes that have the device open, as far as {@code /proc} shows them to this process. */
    public static List<DeviceHolder> of(Path device) {
        return of(device, Path.of("/proc"));
    }

    static List<DeviceHolder> of(Path device, Path proc) {
        Set<Path> names = names(device);
        List<DeviceHolder> holders = new ArrayList<>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(proc, "[0-9]*")) {
            for (Path process : processes) {
                if (hasOpen(process.resolve("fd"), names)) {
                    holders.add(new DeviceHolder(
                            Long.parseLong(process.getFileName().toString()), command(process)));
                }
            }
        } catch (IOException e) {
            // Without /proc, no process can be identified.
        }
        return holders;
    }

    /** The first watchdog has two names: {@code watchdog} and {@code watchdog0}. */
    private static Set<Path> names(Path device) {
        Path real = real(device);
        return switch (real.toString()) {
            case "/dev/watchdog", "/dev/watchdog0" -> Set.of(Path.of("/dev/watchdog"), Path.of("/dev/watchdog0"));
            default -> Set.of(real);
        };
    }

    private static Path real(Path device) {
        try {
            return device.toRealPath();
        } catch (IOException e) {
            return device.toAbsolutePath();
        }
    }

    private static boolean hasOpen(Path descriptors, Set<Path> names) {
        try (DirectoryStream<Path> links = Files.newDirectoryStream(descriptors)) {
            for (Path link : links) {
                if (names.contains(Files.readSymbolicLink(link))) {
                    return true;
                }
            }
        } catch (IOException | RuntimeException e) {
            // The process has exited, or we may not inspect it.
        }
        return false;
    }

    private static String command(Path process) {
        try {
            return Files.readString(process.resolve("comm"), StandardCharsets.ISO_8859_1)
                    .strip();
        } catch (IOException e) {
            return "unknown";
        }
    }

    /** Names the process, and adds advice for programs that commonly hold a watchdog. */
    String words() {
        String hint = switch (command) {
            case "systemd" -> ": unset RuntimeWatchdogSec in its system.conf";
            case "watchdog", "wd_keepalive", "watchdogd" -> ": stop and disable its service";
            case "wdmd", "sbd" -> ": sanlock or Pacemaker depends on it, so give Liveset a second watchdog device";
            case HolderProcess.NAME ->
                ": Liveset has died here with the watchdog armed, so this machine is about to be reset; start Liveset after that";
            default -> "";
        };
        return String.format(Locale.ROOT, "process %d (%s)%s", pid, command, hint);
    }

    /**
     * Describes the processes that have the device open. Mentions a holder process only if its host process is gone.
     */
    static String words(List<DeviceHolder> holders) {
        List<DeviceHolder> users = holders.stream()
                .filter(holder -> !holder.command().equals(HolderProcess.NAME))
                .toList();
        return String.join(
                " and ",
                (users.isEmpty() ? holders : users)
                        .stream().map(one -> one.words()).toList());
    }
}
