package dev.liveset.io.libvirt.files;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.OVERFLOW;

import dev.liveset.VmId;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Notices what libvirt has no event for, such as snapshots, backups and most edits. QEMU's driver saves each such change
 * by renaming a file in one of its directories, and names that file or its directory after the domain. Not thread-safe.
 */
public final class LibvirtWatch implements AutoCloseable {
    /**
     * What libvirtd has saved since the last call.
     *
     * @param domains the names of the domains
     * @param withPoints those among them whose snapshots or checkpoints it has written
     * @param isComplete false if any other domain may have changed too
     */
    public record Changes(Set<String> domains, Set<String> withPoints, boolean isComplete) {}

    private final LibvirtPaths paths;
    /** libvirtd creates this with the first domain that needs it. */
    private final Path autostart;
    /** These have a directory for each domain. */
    private final List<Path> ofPoints;

    private final List<Path> directories;

    /** What the directories' paths led to when the watch began. A mount or a restore can replace them. */
    private List<Optional<Object>> watched = List.of();
    /** Null unless every directory is watched. */
    private WatchService service;

    public LibvirtWatch(LibvirtPaths paths) {
        this.paths = paths;
        Path definitions = paths.root().resolve("etc/libvirt/qemu");
        Path state = paths.state().resolve("qemu");
        autostart = definitions.resolve("autostart");
        ofPoints = List.of(state.resolve("snapshot"), state.resolve("checkpoint"));
        Stream<Path> ofFiles =
                Stream.of(definitions, autostart, paths.root().resolve("run/libvirt/qemu"), state.resolve("save"));
        directories = paths.driver().equals("qemu") && !paths.isSession()
                ? Stream.concat(ofFiles, ofPoints.stream()).toList()
                : List.of();
    }

    /**
     * Whether {@link #changes} reports what is saved about this domain. The directories that this process sees may be those
     * of another libvirtd, so the domain's own file must be there. The mock driver has no data that could be lost.
     */
    public boolean covers(VmId vm, String name, boolean isActive) {
        return paths.driver().equals("test")
                || service != null
                        && (isActive ? paths.status(name) : paths.definition(name))
                                .filter(text -> text.contains(vm.toString()))
                                .isPresent();
    }

    /** Does not wait for a change. */
    public Changes changes() {
        Set<String> domains = new HashSet<>();
        Set<String> withPoints = new HashSet<>();
        List<Optional<Object>> found =
                directories.stream().map(LibvirtWatch::identity).toList();
        boolean isComplete = found.equals(watched) && (service == null || drain(domains, withPoints));
        if (!isComplete) {
            watched = found;
            restart();
        }
        domains.addAll(withPoints);
        return new Changes(domains, withPoints, isComplete);
    }

    private static Optional<Object> identity(Path directory) {
        try {
            return Optional.ofNullable(
                    Files.readAttributes(directory, BasicFileAttributes.class).fileKey());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns false if events may have been lost. */
    private boolean drain(Set<String> domains, Set<String> withPoints) {
        Set<WatchKey> keys = new HashSet<>();
        for (WatchKey key = service.poll(); key != null; key = service.poll()) {
            keys.add(key);
        }
        for (WatchKey key : keys) {
            Path directory = (Path) key.watchable();
            for (WatchEvent<?> event : key.pollEvents()) {
                if (event.kind() == OVERFLOW) {
                    return false;
                }
                Path entry = (Path) event.context();
                if (ofPoints.contains(directory)) {
                    withPoints.add(entry.toString());
                    if (!watchIfPresent(directory.resolve(entry))) {
                        return false;
                    }
                } else if (directories.contains(directory)) {
                    // On a full disk, libvirtd gets no further than its temporary file, but the domain has changed.
                    domains.add(entry.toString().replaceFirst("\\.(xml|xml\\.new|save)$", ""));
                } else {
                    withPoints.add(directory.getFileName().toString());
                }
            }
            if (!key.reset() && directories.contains(directory)) {
                return false;
            }
        }
        return true;
    }

    /** Leaves no watch if a directory is missing or unreadable, or if the kernel allows no more watches. */
    private void restart() {
        close();
        try {
            service = autostart.getFileSystem().newWatchService();
            boolean isWhole = watchIfPresent(autostart);
            for (Path directory : directories) {
                if (!directory.equals(autostart)) {
                    directory.register(service, ENTRY_CREATE, ENTRY_DELETE);
                }
            }
            for (Path directory : ofPoints) {
                try (DirectoryStream<Path> ofDomains = Files.newDirectoryStream(directory)) {
                    for (Path ofDomain : ofDomains) {
                        isWhole &= watchIfPresent(ofDomain);
                    }
                }
            }
            if (!isWhole) {
                close();
            }
        } catch (IOException | DirectoryIteratorException e) {
            close();
        }
    }

    /** Returns false if the directory exists and cannot be watched. */
    private boolean watchIfPresent(Path directory) {
        try {
            directory.register(service, ENTRY_CREATE, ENTRY_DELETE);
            return true;
        } catch (NoSuchFileException | NotDirectoryException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        try {
            if (service != null) {
                service.close();
            }
        } catch (IOException e) {
            // Nothing is left to release.
        } finally {
            service = null;
        }
    }
}
