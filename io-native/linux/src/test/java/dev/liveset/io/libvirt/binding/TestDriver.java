package dev.liveset.io.libvirt.binding;

import com.sun.jna.NativeLibrary;
import dev.liveset.VmId;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** VMs of libvirt's own mock driver, which needs no libvirtd; all connections of this process to it see the same host. */
public final class TestDriver implements AutoCloseable {
    public static final String URI = "test:///default";

    /** The VM that this driver comes with: somebody else's. */
    public static final VmId FOREIGN = VmId.parse("6695eb01-f6a4-8304-79aa-97f2502e193f");

    private final Path definitions;
    /** Another tool's connection; also keeps the host's state for the time of a test. */
    private final long connection = Libvirt.virConnectOpen(URI);

    public TestDriver(Path definitions) {
        this.definitions = definitions;
    }

    /** A VM with a definition. */
    public VmRecord vm(int number) throws IOException {
        VmId id = new VmId(0x11111111_2222_4333L, 0x8444_000000000000L + number);
        define(id, xml(id, "vm" + number));
        return VmRecord.agile(id, "vm" + number, 64, VmRecord.Protection.RESTART);
    }

    public static String xml(VmId id, String name) {
        return "<domain type='test'><name>" + name + "</name><uuid>" + id
                + "</uuid><memory unit='MiB'>64</memory><vcpu>1</vcpu><os><type>hvm</type></os></domain>";
    }

    public void define(VmId vm, String xml) throws IOException {
        Files.writeString(definitions.resolve(vm + ".xml"), xml);
    }

    /** Does to a VM what another tool would. */
    public void behindItsBack(VmId vm, Domains.Operation deed) throws LibvirtException {
        if (!Domains.with(connection, vm, "the test driver refused", deed)) {
            throw new IllegalStateException(vm + " is not there");
        }
    }

    /** A function that only other tools use. */
    public static int suspend(long domain) {
        return NativeLibrary.getInstance("libvirt.so.0")
                .getFunction("virDomainSuspend")
                .invokeInt(new Object[] {domain});
    }

    public long connection() {
        return connection;
    }

    @Override
    public void close() {
        Libvirt.virConnectClose(connection);
    }
}
