package dev.liveset.io.libvirt.checks;

import dev.liveset.io.libvirt.Objection;
import dev.liveset.io.libvirt.StartProblem;
import dev.liveset.io.libvirt.StartProblem.Effect;
import dev.liveset.io.libvirt.binding.LibvirtException;
import dev.liveset.io.libvirt.binding.LibvirtLinks;
import dev.liveset.io.libvirt.binding.Networks;
import dev.liveset.io.libvirt.binding.Networks.Network;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.runtime.net.PhysicalLinks;
import dev.liveset.words.ShellWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The part of one {@link StartCheck} that follows a domain's network cards to where they leave this host. */
final class NetworkCheck {
    static final Path INTERFACES = Path.of("/sys/class/net");

    private static final String USE_A_BRIDGE =
            "On another host, the VM would be cut off from its peers and port forwards. Connect it to a bridge that"
                    + " has an uplink, with virsh edit.";

    private final LibvirtLinks libvirtd;
    private final Path interfaces;
    private final PhysicalLinks links;
    private final Map<String, List<String>> devices = new HashMap<>();
    private final List<StartProblem> problems = new ArrayList<>();

    NetworkCheck(LibvirtLinks libvirtd, Path interfaces) {
        this.libvirtd = libvirtd;
        this.interfaces = interfaces;
        links = new PhysicalLinks(interfaces);
    }

    /** Returns the host's devices that carry each network of the cards so far, by the name that the domain uses. */
    Map<String, List<String>> devices() {
        return Map.copyOf(devices);
    }

    /** Returns the problems of one {@code <interface>}. */
    List<StartProblem> of(Xml card) throws IOException, InterruptedException {
        problems.clear();
        Xml source = card.child("source");
        String type = card.attribute("type");
        if (type.equals("network")) {
            network(source.attribute("network"));
        } else if (type.equals("bridge") || type.equals("direct")) {
            device(type, source);
        } else if (type.equals("user") && card.has("portForward")) {
            endsHere("its user-mode network forwards ports of this host only");
        }
        return List.copyOf(problems);
    }

    private void device(String type, Xml source) throws IOException, InterruptedException {
        String device = source.attribute("bridge") + source.attribute("dev");
        if (!Files.exists(interfaces.resolve(device))) {
            add(
                    Effect.NOT_HERE,
                    "the network device " + device + " does not exist",
                    "Create it as on the other hosts.");
        } else if (type.equals("bridge")) {
            // A running domain shows a network in bridge mode as that bridge.
            bridge(source.attribute("network").isEmpty() ? device : source.attribute("network"), device);
        } else {
            macvtap(device, source.attribute("mode"), List.of(device));
        }
    }

    private void network(String name) throws IOException, InterruptedException {
        String what = "the libvirt network " + name;
        String atBoot = "virsh net-autostart " + ShellWords.quote(name);
        Network network = Networks.named(libvirtd, name).orElse(null);
        if (network == null) {
            add(
                    Effect.NOT_HERE,
                    what + " does not exist",
                    "Set it up as on the other hosts, with virsh net-define, net-start and net-autostart.");
            return;
        }
        if (!network.isActive()) {
            String start = "virsh net-start " + ShellWords.quote(name);
            add(Effect.NOT_HERE, what + " is not running", "Start it: " + start + " && " + atBoot);
        } else if (!network.startsAtBoot()) {
            add(Effect.RISK, what + " does not start at boot", "Change that: " + atBoot);
        }
        Optional<String> local = whyLocal(network);
        Xml forward = network.xml().child("forward");
        if (local.isPresent()) {
            endsHere(local.get());
        } else if (!bridgeOf(network).isEmpty()) {
            bridge(name, bridgeOf(network));
        } else {
            List<String> cards = forward.all("interface").stream()
                    .map(card -> card.attribute("dev"))
                    .toList();
            macvtap(name, forward.attribute("mode"), cards);
        }
    }

    /** Linux does not show the ports of any other kind of bridge, such as one of Open vSwitch. */
    private void bridge(String name, String bridge) throws IOException, InterruptedException {
        if (!Files.isDirectory(interfaces.resolve(bridge).resolve("bridge"))) {
            return;
        }
        if (!watch(name, List.of(bridge))) {
            ownerOf(bridge).flatMap(this::whyLocal).ifPresent(this::endsHere);
        }
    }

    /** A card that is handed to one guest may be switched off while it is free, so its carrier says nothing. */
    private void macvtap(String name, String mode, List<String> cards) {
        if (!mode.equals("passthrough") && !mode.equals("hostdev")) {
            watch(name, cards);
        }
    }

    /** Notes the devices that carry a network, and returns whether it has an uplink. */
    private boolean watch(String name, List<String> carriers) {
        devices.put(name, carriers);
        List<List<String>> ways = carriers.stream()
                .flatMap(device -> links.waysOut(device).stream())
                .toList();
        if (!ways.isEmpty() && !links.works(ways)) {
            add(Effect.RISK, "the uplink of " + name + " is down", "Check the cable, the card and the switch.");
        }
        return !ways.isEmpty();
    }

    /** Returns the libvirt network that has made the bridge, as {@code default} makes {@code virbr0}. */
    private Optional<Network> ownerOf(String bridge) throws IOException, InterruptedException {
        try {
            return Networks.active(libvirtd).stream()
                    .filter(network -> bridgeOf(network).equals(bridge)
                            && whyLocal(network).isPresent())
                    .findFirst();
        } catch (LibvirtException e) {
            if (e.outcome() != LibvirtException.Outcome.REFUSED) {
                throw e;
            }
            return Optional.empty(); // A host whose VMs use plain bridges need not have libvirt's network driver.
        }
    }

    /** An operator can join isolated networks of several hosts, by adding a card or a tunnel to each bridge. */
    private Optional<String> whyLocal(Network network) {
        Xml xml = network.xml();
        String what = "the libvirt network " + xml.child("name").content();
        String mode = xml.child("forward").attribute("mode");
        if (mode.equals("nat") || mode.equals("route")) {
            return Optional.of(what + (mode.equals("nat") ? " uses NAT" : " is routed") + ", so it ends at this host");
        }
        boolean isOwnSwitch = mode.isEmpty() || mode.equals("none") || mode.equals("open");
        return isOwnSwitch && links.waysOut(bridgeOf(network)).isEmpty()
                ? Optional.of(
                        what + (mode.equals("open") ? " is routed" : " is isolated") + ", so it ends at this host")
                : Optional.empty();
    }

    private static String bridgeOf(Network network) {
        return network.xml().child("bridge").attribute("name");
    }

    private void endsHere(String what) {
        problems.add(new StartProblem(Effect.ONLY_HERE, what, USE_A_BRIDGE, Objection.LOCAL_NETWORK));
    }

    private void add(Effect effect, String what, String fix) {
        problems.add(new StartProblem(effect, what, fix));
    }
}
