package dev.liveset.io;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.io.storage.HostStorage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** The program that {@code RbdGuestTest} runs inside its machine. It makes the storage calls of a pool's set-up. */
public final class RbdGuest {
    private static final List<InetSocketAddress> ADDRESS = List.of(new InetSocketAddress("10.0.2.15", 21694));
    private static final PoolConfig POOL = new PoolConfig(
            "guest",
            Generation.parse(new UUID(1, 1).toString()),
            List.of(new HostConfig(HostId.of(new UUID(1, 2)), "h1", ADDRESS)),
            TimingPresets.balanced(),
            PoolConfig.Mode.STRICT);

    private RbdGuest() {}

    public static void main(String[] devices) throws IOException {
        HostStorage storage = HostStorage.ofThisMachine();
        for (String device : devices) {
            Path path = Path.of(device);
            try (BlockDeviceVdi disk = BlockDeviceVdi.open(path)) {
                StatefileFormat.format(disk, POOL, 10, PoolKeys.none());
                StatefileFormat.inspect(disk, POOL, PoolKeys.none());
                say("formatted, policy " + storage.policyFor(path));
                say(storage.failoverTime(POOL, List.of(path)).largestPart());
                storage.examineBoot(path).forEach(found -> say(found.what()));
                storage.examineLinks(path, ADDRESS).ifPresent(found -> say(found.what()));
            } catch (LivesetException e) {
                say("refused: " + e.getMessage());
            }
        }
    }

    private static void say(String line) {
        System.out.println("guest: " + line);
    }
}
