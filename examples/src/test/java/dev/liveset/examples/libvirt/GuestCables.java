package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static dev.liveset.examples.libvirt.LibvirtPair.NAMES;

/**
 * Gives each machine of a pair the libvirt network {@code lan}, on a bridge of its own with one cable. The machines
 * share a network namespace, so their bridges have different names.
 */
final class GuestCables {
    static final String CARD =
            "<interface type='network'><source network='lan'/><model type='virtio'/><rom enabled='no'/></interface>";

    /** A machine's /sys lists the interfaces of the namespace in which it was mounted. */
    private static final String SHOW_INTERFACES = "mountpoint -q /sys/class/net || { mkdir /run/sys"
            + " && mount -t sysfs none /run/sys && mount --bind /run/sys/devices/virtual/net /sys/devices/virtual/net"
            + " && mount --bind /run/sys/class/net /sys/class/net; }";

    private final DaemonPair pair;

    GuestCables(DaemonPair pair) {
        this.pair = pair;
    }

    /** Repeat this after a machine has booted. */
    void lay() throws Exception {
        for (String host : NAMES) {
            pair.type(host, SHOW_INTERFACES);
            pair.type(host, """
                    virsh net-info lan || { ip link add name %1$s-br up type bridge \
                    && ip link add name %1$s-card up master %1$s-br type veth peer name %1$s-port \
                    && ip link set %1$s-port up \
                    && echo "<network><name>lan</name><forward mode='bridge'/><bridge name='%1$s-br'/></network>" >lan.xml \
                    && virsh net-define lan.xml && virsh net-autostart lan && virsh net-start lan; }\
                    """.formatted(host));
        }
    }

    /** Returns once the pool shows the problem. */
    void pull(String host) throws Exception {
        pair.type(host, "ip link set " + host + "-port down");
        await("the pool reports the cable of " + host, () -> isReported(host));
    }

    /** Returns once the pool trusts the cable again. */
    void plug(String host) throws Exception {
        pair.type(host, "ip link set " + host + "-port up");
        await("the pool trusts the cable of " + host, () -> !isReported(host));
    }

    boolean isReported(String host) {
        return pair.ask(host, "status").text().replaceAll("\\s+", " ").contains("uplink of lan on " + host);
    }
}
