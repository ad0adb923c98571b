package dev.liveset.examples.machines;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The hardware of an emulated machine, as QEMU arguments. Every machine has a watchdog that resets it and two serial
 * ports. It needs no KVM, no root and no bridge.
 *
 * @param directory holds its initrd, disks and sockets; the path must be short enough for a Unix socket
 * @param number the machine's number, from 1
 * @param memoryMib its memory
 * @param task what its first process does; see the init script
 * @param devices the arguments for its disks and its network card
 */
record MachineHardware(Path directory, int number, int memoryMib, String task, List<String> devices) {
    /** The properties of the statefile's disk, also used to plug it in again. */
    static final String STATEFILE_DEVICE = "\"driver\": \"virtio-blk-pci\", \"id\": \"sf-disk\", \"bus\": \"sf-slot\","
            + " \"drive\": \"sf\", \"share-rw\": true, \"write-cache\": \"off\", \"serial\": \"sf\"";

    static final String CARD = "nic";
    static final String STORAGE_CARD = "storage-nic";

    /** Java would use newer instructions if the CPU had them, and they are slow to emulate. */
    private static final String CPU = "qemu64,+ssse3,+sse4.1,+sse4.2,+popcnt,+cx16";

    /** Kernel features that only cost an emulator time. With random addresses, it translates each program again. */
    private static final String THRIFT = "norandmaps mitigations=off init_on_alloc=0 cryptomgr.notests audit=0";

    private static final String USR_DEVICE = "virtio-blk-pci,drive=usr,serial=usr";
    private static final String README = "readme";
    private static final int NFS_SERVER = 9;

    private static final String XEN = "xen";
    private static final String XEN_OPTIONS =
            "console=com1 com1=115200 dom0_mem=640M,max:640M no_timer_check spec-ctrl=no bootscrub=0";

    private static final int XEN_MEMORY_MIB = 1024;
    private static final int HOST_MEMORY_MIB = 384;
    /** A standalone machine holds its whole file system in memory, Java included. */
    private static final int STANDALONE_MEMORY_MIB = 448;

    /** A host of a pool whose network is a multicast group with this port on the loopback device. */
    static MachineHardware host(MachineImage image, Path directory, int number, int port) {
        List<String> devices = hostDisks(image, directory, number);
        // The statefile's node lies on top of the file's node, so that a failing node can be inserted between them.
        disk(devices, "sf-file", directory.resolve("statefile"), "read-only=off");
        devices.addAll(words("-blockdev driver=raw,node-name=sf,file=sf-file"));
        devices.addAll(words("-device pcie-root-port,id=sf-slot,chassis=1"));
        devices.addAll(List.of("-device", "{" + STATEFILE_DEVICE + "}"));
        devices.addAll(card(CARD, 0, number, port));
        return new MachineHardware(directory, number, HOST_MEMORY_MIB, "host", devices);
    }

    /** A host for the README's example. It has no disk for the statefile, but a second card for the NFS server. */
    static MachineHardware readmeHost(MachineImage image, Path directory, int number, int port) {
        List<String> devices = hostDisks(image, directory, number);
        devices.addAll(card(CARD, 0, number, port));
        devices.addAll(card(STORAGE_CARD, 1, number, port));
        return new MachineHardware(directory, number, 2 * HOST_MEMORY_MIB, README, devices);
    }

    /** The NFS server of those hosts. It keeps its files in memory. */
    static MachineHardware nfsServer(Path directory, int port) {
        List<String> card = card(STORAGE_CARD, 1, NFS_SERVER, port);
        return new MachineHardware(directory, NFS_SERVER, HOST_MEMORY_MIB, "nfs", card);
    }

    /** Returns the same host with Xen, and with a directory that all hosts share. Its watchdog is Xen's own. */
    MachineHardware withXen(Path shared, boolean hasNestedPaging) {
        List<String> more = new ArrayList<>(withUsr(XenImage.USR).devices);
        if (hasNestedPaging) {
            more.addAll(List.of("-cpu", CPU + ",+npt")); // The last -cpu counts.
        }
        more.addAll(List.of("-fsdev", "local,id=shared,security_model=none,path=" + shared));
        more.addAll(words("-device virtio-9p-pci,fsdev=shared,mount_tag=shared"));
        return new MachineHardware(directory, number, XEN_MEMORY_MIB, XEN, more);
    }

    /** Returns the same host with Pacemaker in place of Liveset. Corosync locks a lot of memory. */
    MachineHardware withPacemaker(Path usr) {
        return new MachineHardware(directory, number, 2 * HOST_MEMORY_MIB, "pacemaker", withUsr(usr).devices);
    }

    /** Returns the same host with a disk that has Debian's programs, unless it has one already. */
    MachineHardware withUsr(Path usr) {
        if (devices.contains(USR_DEVICE)) {
            return this;
        }
        List<String> more = new ArrayList<>(devices);
        disk(more, "usr", usr, "read-only=on");
        more.addAll(List.of("-device", USR_DEVICE));
        return new MachineHardware(directory, number, memoryMib, task, more);
    }

    /** Returns the same host with a second card, for the NFS server. */
    MachineHardware withStorageCard(int port) {
        List<String> more = new ArrayList<>(devices);
        more.addAll(card(STORAGE_CARD, 1, number, port));
        return new MachineHardware(directory, number, 2 * HOST_MEMORY_MIB, task, more);
    }

    /** A host without a pool, which only runs the watchdog's fire drill. */
    static MachineHardware forFireDrill(MachineImage image, Path directory) {
        return new MachineHardware(directory, 1, HOST_MEMORY_MIB, "drill", ownDisks(image, directory, 1));
    }

    /** A machine that runs a test's own script. It has only these raw disks, vda first. */
    static MachineHardware standalone(Path directory, List<Path> disks) {
        List<String> devices = new ArrayList<>();
        for (int index = 0; index < disks.size(); index++) {
            disk(devices, "disk" + index, disks.get(index), "read-only=off");
            devices.addAll(words("-device virtio-blk-pci,write-cache=off,drive=disk" + index));
        }
        return new MachineHardware(directory, 1, STANDALONE_MEMORY_MIB, "script", devices);
    }

    /** A standalone machine that reaches servers on this machine's loopback through the router 10.0.2.2. */
    static MachineHardware client(Path directory) {
        List<String> card = words("-netdev user,id=net,ipv6=off -device virtio-net-pci,netdev=net,romfile=");
        return new MachineHardware(directory, 1, STANDALONE_MEMORY_MIB, "script", card);
    }

    String name() {
        return "h" + number;
    }

    boolean isOnNfs() {
        return devices.stream().anyMatch(device -> device.contains("id=" + STORAGE_CARD));
    }

    Path file(String ending) {
        return file(directory, number, ending);
    }

    private static Path file(Path directory, int number, String ending) {
        return directory.resolve("h" + number + ending);
    }

    List<String> command() {
        List<String> command = words("qemu-system-x86_64 -nodefaults -no-user-config -machine q35 -display none");
        command.addAll(words("-accel tcg,thread=multi,tb-size=512 -m " + memoryMib + " -cpu " + CPU));
        command.addAll(words("-serial stdio"));
        command.addAll(List.of("-chardev", "socket,id=shell,path=" + file(".shell"), "-serial", "chardev:shell"));
        command.addAll(List.of("-chardev", "socket,id=control,path=" + file(".control")));
        command.addAll(words("-mon chardev=control,mode=control"));
        String options = "panic=-1 quiet no_timer_check " + THRIFT + " host=" + number + " do=" + task;
        Path initrd = directory.resolve("initrd");
        if (task.equals(XEN)) {
            command.addAll(List.of("-kernel", XenImage.HYPERVISOR.toString(), "-append", XEN_OPTIONS));
            command.addAll(List.of("-initrd", MachineImage.KERNEL + " console=hvc0 " + options + "," + initrd));
        } else {
            command.addAll(words("-device i6300esb -action watchdog=reset"));
            command.addAll(List.of("-kernel", MachineImage.KERNEL.toString(), "-initrd", initrd.toString()));
            command.addAll(List.of("-append", "console=ttyS0 " + options));
        }
        command.addAll(devices);
        return command;
    }

    /** A card on one of the pool's networks. These count from 0, and their ports from the pool's port. */
    private static List<String> card(String id, int network, int number, int port) {
        return words("-netdev socket,id=net" + network + ",mcast=230.9.9.9:" + (port + network)
                + ",localaddr=127.0.0.1 -device virtio-net-pci,netdev=net" + network + ",id=" + id
                + ",romfile=,mac=52:54:00:09:0" + network + ":0" + number);
    }

    private static List<String> hostDisks(MachineImage image, Path directory, int number) {
        List<String> devices = ownDisks(image, directory, number);
        disk(devices, "vms", directory.resolve("vms"), "read-only=off");
        devices.addAll(words("-device virtio-blk-pci,drive=vms,share-rw=on,write-cache=off,serial=vms"));
        return devices;
    }

    private static List<String> ownDisks(MachineImage image, Path directory, int number) {
        List<String> devices = new ArrayList<>();
        disk(devices, "java", image.java(), "read-only=on");
        devices.addAll(words("-device virtio-blk-pci,drive=java,serial=java"));
        disk(devices, "app", image.app(), "read-only=on");
        devices.addAll(words("-device virtio-blk-pci,drive=app,serial=app"));
        disk(devices, "state", file(directory, number, ".state"), "read-only=off");
        devices.addAll(words("-device virtio-blk-pci,drive=state,serial=state"));
        return devices;
    }

    /**
     * All emulators share one kernel, so its page cache acts as the storage array. Nothing has to reach a real disk.
     */
    private static void disk(List<String> devices, String name, Path file, String access) {
        devices.add("-blockdev");
        devices.add("driver=file,node-name=" + name + ",filename=" + file + ",locking=off,cache.no-flush=on," + access);
    }

    private static List<String> words(String text) {
        return new ArrayList<>(Arrays.asList(text.split(" ", -1)));
    }
}
