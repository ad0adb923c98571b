package dev.liveset.examples.machines;

/** Two Xen hosts with libvirt. They have only one guest, because it is slow to emulate. */
abstract class XenMachinesTest extends MachinesTest {
    static final String VM = "vm1";
    /** Enough to build a domain and boot its kernel. */
    static final int GUEST_SECONDS = 120;

    private final boolean isPvh;

    XenMachinesTest(boolean isPvh) {
        super(2, "timings = balanced\n", GUEST_SECONDS);
        this.isPvh = isPvh;
    }

    @Override
    HostImage image() throws Exception {
        return XenImage.make(isPvh);
    }

    /** The start takes longer than a command may, so {@link #settle} waits for it. */
    @Override
    void startVms() {
        pool().command("vm add " + VM + " 256MiB");
        pool().command("vm start " + VM + " h1");
    }

    @Override
    String vmOn(Machine host) {
        return VM;
    }

    /** The guest stays where it is. */
    @Override
    void settle() {
        pool().awaitAllOnline();
        int before = pool().record().writes(1);
        pool().timeline()
                .awaitThat(
                        "the guest writes", GUEST_SECONDS, () -> pool().record().writes(1) > before + 10);
    }

    /** The host on which the guest last booted. */
    Machine guestHost() {
        return pool().machine(pool().whereIs(VM).orElseThrow());
    }
}
