package dev.liveset.io;

import com.sun.jna.Platform;
import dev.liveset.member.Problem;
import dev.liveset.runtime.files.AtomicFiles;
import dev.liveset.runtime.files.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.NetworkInterface;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/**
 * Keeps a long-running process independent of the files that Java and JNA read or write on first use.
 * {@link LinuxHost#member} calls all of this. Call it earlier yourself if your program starts other programs or uses JNA
 * before that. System properties that you have set are left alone.
 */
@NullMarked
public final class JavaInstallation {
    private static final String JNA_PATH = "jna.boot.library.path";
    private static final String JNA_LIBRARY = "libjnidispatch.so";
    /** A process that takes over a watchdog has no time to lose at first. */
    private static final long LOAD_DELAY_SECONDS = 5;

    private static final AtomicBoolean LOADS = new AtomicBoolean();

    private JavaInstallation() {}

    /**
     * Keeps this process working after an update has replaced or removed its Java. Programs are then started without the
     * helper {@code jspawnhelper}, which refuses a JVM of another build. A few seconds later, a thread loads the time
     * zones, the security settings and the native libraries that Liveset may need.
     */
    public static void outliveUpdates() {
        if (System.getProperty("os.name").equals("Linux")) {
            // VFORK is cheaper, but deprecated since Java 25.
            String mechanism = Runtime.version().feature() < 25 ? "VFORK" : "FORK";
            System.getProperties().putIfAbsent("jdk.lang.Process.launchMechanism", mechanism);
        }
        if (!LOADS.getAndSet(true)) {
            Thread loader = new Thread(JavaInstallation::loadLater, "liveset-java-files");
            loader.setDaemon(true);
            loader.start();
        }
    }

    private static void loadLater() {
        try {
            TimeUnit.SECONDS.sleep(LOAD_DELAY_SECONDS);
        } catch (InterruptedException e) {
            return;
        }
        List<Callable<?>> uses = List.of(
                () -> ZoneId.of("Etc/UTC").getRules(),
                ZoneId::systemDefault,
                () -> new SecureRandom().nextInt(),
                () -> Cipher.getInstance("AES/GCM/NoPadding"),
                () -> Mac.getInstance("HmacSHA256"),
                () -> KeyPairGenerator.getInstance("DH"),
                NetworkInterface::getNetworkInterfaces,
                () -> {
                    try (DatagramChannel channel = DatagramChannel.open()) {
                        return channel.supportedOptions();
                    }
                });
        for (Callable<?> use : uses) {
            try {
                use.call();
            } catch (Exception e) {
                LoggerFactory.getLogger("dev.liveset").debug("A part of Java could not be loaded in advance.", e);
            }
        }
    }

    /** Returns a problem if an update has removed the Java that this process runs on. */
    public static List<Problem> problems() {
        Path home = Path.of(System.getProperty("java.home"));
        return Files.isDirectory(home)
                ? List.of()
                : List.of(Problem.of(
                        "java",
                        "",
                        "This process runs on a Java that has been removed: " + home + ".",
                        "Restart the process; the VMs keep running."));
    }

    /**
     * Keeps a copy of JNA's native library in the directory, and makes JNA use it. JNA otherwise unpacks the library at
     * every start, so a process could neither join nor take over the watchdog while the disk is full.
     */
    public static void keepNativeLibraryIn(Path directory) {
        if (System.getProperty(JNA_PATH) != null) {
            return;
        }
        Path copy = directory.toAbsolutePath().resolve(JNA_LIBRARY);
        try (InputStream packed = Platform.class.getResourceAsStream(Platform.RESOURCE_PREFIX + "/" + JNA_LIBRARY)) {
            if (packed == null) {
                return;
            }
            byte[] library = packed.readAllBytes();
            if (!Files.exists(copy) || !Arrays.equals(library, Files.readAllBytes(copy))) {
                PrivateFiles.createDirectories(directory);
                AtomicFiles.publish(copy, library, "rw-------");
            }
            System.setProperty(JNA_PATH, copy.getParent().toString());
        } catch (IOException e) {
            // JNA unpacks the library as usual.
        }
    }
}
