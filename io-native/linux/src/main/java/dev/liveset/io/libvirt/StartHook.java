package dev.liveset.io.libvirt;

import dev.liveset.IoReason;
import dev.liveset.VmId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Installs the libvirt hook {@code hook.sh}, and keeps the two things that it reads. The list of the pool's VMs is on the
 * local disk, so it is there at boot. The permits are in {@code /run}, so none survives a reset. Nothing is written
 * unless the hook is installed.
 */
final class StartHook {
    /** The kinds of permit. */
    enum Kind {
        STARTING,
        RUNNING,
        /** This host is the VM's home. The permit expires unless it is renewed. */
        HOME
    }

    private final LibvirtPaths paths;
    private final Path script;
    private final Path list;
    private final Path permits;

    StartHook(LibvirtPaths paths) {
        this.paths = paths;
        script = paths.root().resolve("etc/libvirt/hooks/" + paths.driver() + ".d/liveset");
        list = paths.root().resolve("var/lib/libvirt/liveset-vms");
        permits = paths.root().resolve("run/libvirt/liveset");
    }

    boolean isSupported() {
        return !paths.isSession() && List.of("qemu", "libxl").contains(paths.driver());
    }

    boolean isInstalled() {
        return isSupported() && Files.isExecutable(script);
    }

    void install() throws IOException, InterruptedException {
        try (InputStream text = StartHook.class.getResourceAsStream("hook.sh")) {
            Files.createDirectories(script.getParent());
            DurableFile.replace(script, new String(text.readAllBytes(), StandardCharsets.UTF_8));
            Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        } catch (IOException e) {
            throw new IOException(script + " cannot be written: " + IoReason.of(e), e);
        }
        for (String daemon : List.of("libvirtd", "virtqemud", "virtxend")) {
            reload(daemon);
        }
    }

    /** libvirt looks for hooks only when it starts or reloads. A pid from another root may mean any process here. */
    private void reload(String daemon) throws IOException, InterruptedException {
        Path pidFile = Path.of("/run", daemon + ".pid");
        String pid = paths.root().getNameCount() == 0 && Files.exists(pidFile)
                ? Files.readString(pidFile).strip()
                : "";
        Path command = Path.of("/proc", pid, "comm");
        if (pid.matches("[0-9]+")
                && Files.exists(command)
                && Files.readString(command).strip().equals(daemon)
                && new ProcessBuilder("/bin/sh", "-c", "kill -HUP " + pid)
                                .start()
                                .waitFor()
                        != 0) {
            throw new IOException("libvirt has not loaded the hook; run 'systemctl reload " + daemon + "'");
        }
    }

    /** Sets the VMs that need a permit. */
    void guard(Set<VmId> vms) throws IOException {
        if (isInstalled()) {
            String text = vms.stream().sorted().map(vm -> vm + "\n").collect(Collectors.joining());
            if (!text.equals(listed())) {
                DurableFile.replace(list, text);
            }
        }
    }

    void letGo(VmId vm) throws IOException {
        if (isInstalled()) {
            DurableFile.replace(list, listed().replace(vm + "\n", ""));
        }
    }

    private String listed() throws IOException {
        return Files.exists(list) ? Files.readString(list, StandardCharsets.ISO_8859_1) : "";
    }

    void grant(Kind kind, VmId vm) {
        try {
            if (isInstalled()) {
                Files.write(Files.createDirectories(permits).resolve(vm + suffix(kind)), new byte[0]);
            }
        } catch (IOException e) {
            // The hook then refuses the start, and libvirt reports that.
        }
    }

    void withdraw(Kind kind, VmId vm) {
        if (isInstalled()) {
            permits.resolve(vm + suffix(kind)).toFile().delete();
        }
    }

    /** Leaves permits of this kind to exactly these VMs, whatever an earlier process has granted. */
    void grantOnly(Kind kind, Set<VmId> vms) {
        if (!isInstalled()) {
            return;
        }
        Set<String> wanted = vms.stream().map(vm -> vm + suffix(kind)).collect(Collectors.toSet());
        for (String name : Objects.requireNonNullElse(permits.toFile().list(), new String[0])) {
            if (name.endsWith(suffix(kind)) && !wanted.contains(name)) {
                permits.resolve(name).toFile().delete();
            }
        }
        vms.forEach(vm -> grant(kind, vm));
    }

    private static String suffix(Kind kind) {
        return "." + kind.name().toLowerCase(Locale.ROOT);
    }
}
