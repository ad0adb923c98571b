package dev.liveset.io.libvirt.binding;

import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Looks up libvirt's virtual networks. */
public final class Networks {
    private static final int ACTIVE = 2;

    /** One network on this host. */
    public record Network(Xml xml, boolean isActive, boolean startsAtBoot) {}

    private record Answer(String xml, boolean isActive, boolean startsAtBoot) {
        Network parse() throws IOException {
            return new Network(Xml.parse("libvirt's description of the network", xml), isActive, startsAtBoot);
        }
    }

    private Networks() {}

    public static Optional<Network> named(LibvirtLinks libvirtd, String name) throws IOException, InterruptedException {
        Optional<Answer> answer = libvirtd.lookUp(connection -> named(connection, name));
        return answer.isPresent() ? Optional.of(answer.get().parse()) : Optional.empty();
    }

    public static List<Network> active(LibvirtLinks libvirtd) throws IOException, InterruptedException {
        List<Network> networks = new ArrayList<>();
        for (Answer answer : libvirtd.lookUp(Networks::describeActive)) {
            networks.add(answer.parse());
        }
        return networks;
    }

    private static Optional<Answer> named(long connection, String name) throws LibvirtException {
        long network = SetupCalls.virNetworkLookupByName(connection, name);
        if (!SetupCalls.exists(network, Libvirt.NO_NETWORK, "a network")) {
            return Optional.empty();
        }
        try {
            return Optional.of(describe(network));
        } finally {
            SetupCalls.virNetworkFree(network);
        }
    }

    private static List<Answer> describeActive(long connection) throws LibvirtException {
        long[] array = new long[1];
        int count = SetupCalls.virConnectListAllNetworks(connection, array, ACTIVE);
        Libvirt.checked(count, "libvirt cannot list its networks");
        long[] networks = count == 0 ? new long[0] : new Pointer(array[0]).getLongArray(0, count);
        try {
            List<Answer> answers = new ArrayList<>();
            for (long network : networks) {
                answers.add(describe(network));
            }
            return answers;
        } finally {
            for (long network : networks) {
                SetupCalls.virNetworkFree(network);
            }
            Native.free(array[0]);
        }
    }

    private static Answer describe(long network) throws LibvirtException {
        String xml = Libvirt.text(SetupCalls.virNetworkGetXMLDesc(network, 0), "libvirt cannot describe a network");
        int[] autostart = new int[1];
        SetupCalls.virNetworkGetAutostart(network, autostart);
        return new Answer(xml, SetupCalls.virNetworkIsActive(network) == 1, autostart[0] != 0);
    }
}
