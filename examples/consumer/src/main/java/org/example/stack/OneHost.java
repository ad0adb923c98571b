package org.example.stack;

import dev.liveset.TimingPresets;
import dev.liveset.io.BootClock;
import dev.liveset.member.Member;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * The smallest program that embeds Liveset: a pool of one host, which joins and then leaves. The first argument is the
 * heartbeat port. Add {@code native} as a second argument to use the Linux module too.
 */
public final class OneHost {
    private OneHost() {}

    public static void main(String[] args) throws Exception {
        Path directory = Files.createTempDirectory("liveset-consumer");
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0]));
        LongSupplier clock = args.length > 1 ? new BootClock() : System::nanoTime;
        Member member = Member.builder()
                .statefile(directory.resolve("statefile").toString())
                .createIfMissing("consumer", TimingPresets.balanced(), 16)
                .self(UUID.randomUUID(), "h1", address)
                .directory(directory.resolve("state"))
                .shadow()
                .livesetOnly(() -> false)
                .customize(host -> host.clock(clock))
                .join()
                .get();
        System.out.println("joined");
        member.close();
        System.out.println("left");
    }
}
