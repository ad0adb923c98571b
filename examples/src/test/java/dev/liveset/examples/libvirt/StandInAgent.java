package dev.liveset.examples.libvirt;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Plays a QEMU guest agent on a socket, for a guest that has no operating system. */
final class StandInAgent implements AutoCloseable {
    private static final Pattern ID = Pattern.compile("\"id\":([0-9]+)");

    private final Path socket;
    private final ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private volatile boolean hangs;

    StandInAgent(Path socket) throws IOException {
        this.socket = socket;
        server.bind(UnixDomainSocketAddress.of(socket));
        for (String client : List.of("QEMU", "libvirtd")) {
            Thread thread = new Thread(this::serve, "agent for " + client);
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** libvirt talks to an agent only once the guest has opened its port. A console's port is always open. */
    String addTo(String domain) {
        return domain.replace("<domain ", "<domain xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0' ")
                .replace("</devices>", """
                <channel type='unix'><source mode='connect' path='%s'/>
                  <target type='virtio' name='org.qemu.guest_agent.0'/><alias name='ua-agent'/></channel></devices>
                <qemu:override><qemu:device alias='ua-agent'><qemu:frontend>
                  <qemu:property name='driver' type='string' value='virtconsole'/>
                </qemu:frontend></qemu:device></qemu:override>
                """.formatted(socket));
    }

    void hang() {
        hangs = true;
    }

    private void serve() {
        try (SocketChannel client = server.accept()) {
            BufferedReader requests = new BufferedReader(Channels.newReader(client, StandardCharsets.ISO_8859_1));
            for (String request = requests.readLine(); request != null; request = requests.readLine()) {
                Matcher id = ID.matcher(request);
                if (!hangs) {
                    client.write(
                            StandardCharsets.UTF_8.encode("{\"return\":" + (id.find() ? id.group(1) : "{}") + "}\n"));
                }
            }
        } catch (IOException e) {
            // The guest or the test has ended.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
