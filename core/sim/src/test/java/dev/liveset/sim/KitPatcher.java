package dev.liveset.sim;

import dev.liveset.member.HostView;
import dev.liveset.member.Patcher;
import java.io.IOException;
import java.util.function.Consumer;

/** Patches and reboots the machines of the test kit. */
public record KitPatcher(TestPool kit, Consumer<TestHost> patch, Consumer<TestHost> reboot) implements Patcher {
    @Override
    public void patch(HostView host) throws IOException {
        patch.accept(reach(host));
    }

    @Override
    public void reboot(HostView host) throws IOException {
        reboot.accept(reach(host));
    }

    @Override
    public String bootId(HostView host) throws IOException {
        return "boot " + reach(host).boots();
    }

    private TestHost reach(HostView host) throws IOException {
        if (!kit.host(host.id()).isUp()) {
            throw new IOException("No route to " + host.name());
        }
        return kit.host(host.id());
    }
}
