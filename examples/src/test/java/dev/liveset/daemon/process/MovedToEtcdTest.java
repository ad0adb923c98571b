package dev.liveset.daemon.process;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.liveset.LivesetException;
import dev.liveset.StatefilePlace;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.member.Member;
import dev.liveset.runtime.files.PrivateFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Release 0.7.0 has stored the location of {@code ha disk} as it was typed, and meant HTTP if it had no scheme. */
class MovedToEtcdTest {
    @Test
    void shouldTakeTheSchemeFromTheFileBeforeATakeover(@TempDir Path directory) throws IOException {
        AtomicBoolean hasUsedHttp = new AtomicBoolean();
        HttpServer etcd = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        etcd.createContext("/", exchange -> {
            hasUsedHttp.set(true);
            exchange.sendResponseHeaders(503, -1);
            exchange.close();
        });
        etcd.start();
        try {
            Path password = directory.resolve("password");
            PrivateFiles.write(password, "secret");
            String place = "127.0.0.1:" + etcd.getAddress().getPort() + " user=liveset password-file=" + password;
            PoolFile file = PoolFile.read(Files.writeString(
                    directory.resolve("conf"), PoolFile.EXAMPLE.replace("statefile.img", "etcd:http://" + place)));
            Member.Builder member = file.configure(Member.builder().directory(directory), null)
                    .pool(file.pool().withStatefile(new StatefilePlace("etcd:" + place, 100)));

            assertThrows(LivesetException.class, member::checkTakeover);

            assertTrue(hasUsedHttp.get());
        } finally {
            etcd.stop(0);
        }
    }
}
