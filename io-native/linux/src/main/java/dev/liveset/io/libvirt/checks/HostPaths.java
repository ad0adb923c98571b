package dev.liveset.io.libvirt.checks;

import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.DiskImages;
import dev.liveset.io.libvirt.files.Shares;
import dev.liveset.io.libvirt.home.LibvirtHost;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Looks for every absolute path in a definition, so that an element that libvirt adds later is checked too. */
final class HostPaths {
    /** Elements and attributes that hold free text, or a name within the guest or on a server. */
    private static final Set<String> NOT_OF_THE_HOST = Set.of(
            "metadata",
            "title",
            "description",
            "cmdline",
            "bootloader_args",
            "resource",
            "target",
            "name",
            "passwd",
            "secret",
            "cookies",
            "qemu:env");

    /** libvirt creates what lies in these. */
    private static final Pattern OF_LIBVIRT = Pattern.compile(
            "((/var)?/run/libvirt|/var/lib/libvirt/qemu/(channel|domain-[^/]*)|/var/log/swtpm|/dev/pts)/.*");

    /** An input file among QEMU's own options. */
    private static final Pattern IN_OPTIONS = Pattern.compile("(?:^|,)(?:file|romfile|filename|evdev)=(/[^,]*)");

    private final Set<String> missing = new LinkedHashSet<>();

    private HostPaths() {}

    static List<String> missing(Xml domain) {
        HostPaths paths = new HostPaths();
        paths.visitChildren(domain);
        return List.copyOf(paths.missing);
    }

    /** Throws if a start of the domain, or a check of it, would hang on a share. */
    static void requireAnswers(LibvirtHost host, Xml domain) throws Shares.HangException {
        Shares.requireAnswers(Stream.concat(named(domain), host.firmware.paths(domain).stream())
                .toList());
        for (Disk disk : Disk.of(domain)) {
            DiskImages.of(disk, host.paths::volume);
        }
    }

    private static Stream<Path> named(Xml element) {
        Stream<Path> own = Stream.concat(Stream.of(element.content()), element.attributes().values().stream())
                .flatMap(text -> DiskImages.path(text).stream());
        return NOT_OF_THE_HOST.contains(element.name())
                ? Stream.empty()
                : Stream.concat(own, element.children().stream().flatMap(HostPaths::named));
    }

    private void visitChildren(Xml parent) {
        for (Xml element : parent.children()) {
            if (!NOT_OF_THE_HOST.contains(element.name())
                    && !isCheckedAsData(parent, element)
                    && !element.attribute("startupPolicy").equals("optional")) {
                visit(parent, element);
                visitChildren(element);
            }
        }
    }

    private static boolean isCheckedAsData(Xml parent, Xml element) {
        return element.name().equals("disk")
                || parent.name().equals("filesystem")
                        && !element.attribute("dir").isEmpty();
    }

    private void visit(Xml parent, Xml element) {
        String owner = element.name().equals("source") ? parent.name() : element.name();
        boolean isCreated = isCreatedAtStart(parent, element);
        if (!element.name().equals("entry")) {
            require(owner, element.content(), isCreated);
        }
        new TreeMap<>(element.attributes()).forEach((key, value) -> {
            if (key.equals("template")) {
                String copy = element.content()
                        + element.attribute("path")
                        + element.child("source").attribute("file");
                require(owner, exists(copy) ? "" : value, false);
            } else if (!NOT_OF_THE_HOST.contains(key)
                    && !(parent.attribute("type").equals("pipe") && exists(value + ".in"))) {
                require(owner, value, isCreated);
            }
        });
        if (element.name().equals("qemu:arg")) {
            IN_OPTIONS
                    .matcher(element.attribute("value"))
                    .results()
                    .forEach(option -> require(owner, option.group(1), false));
        }
    }

    /** For such a file, or one that may come later, only the directory must be there. */
    private static boolean isCreatedAtStart(Xml parent, Xml element) {
        return switch (element.name()) {
            case "log", "nvram", "varstore", "graphics", "listen", "audio", "qemu:arg" -> true;
            case "backend" -> !element.attribute("logFile").isEmpty();
            case "source" ->
                List.of("file", "emulator").contains(parent.attribute("type"))
                        || List.of("bind", "server").contains(element.attribute("mode"))
                        || element.child("reconnect").attribute("enabled").equals("yes");
            default -> false;
        };
    }

    private static boolean exists(String name) {
        return DiskImages.path(name).filter(Files::exists).isPresent();
    }

    private void require(String owner, String name, boolean isCreated) {
        DiskImages.path(name)
                .filter(path -> !OF_LIBVIRT.matcher(name).matches())
                .map(path -> isCreated ? path.getParent() : path)
                .filter(Files::notExists)
                .ifPresent(path -> missing.add(
                        "the " + (isCreated ? "directory " : "file ") + path + " of <" + owner + "> does not exist"));
    }
}
