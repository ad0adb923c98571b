package dev.liveset.failover;

import java.util.BitSet;
import org.jspecify.annotations.NullMarked;

/**
 * A protected VM that is restricted to some of the enabled hosts. (An <i>agile</i> VM may run on all of them.)
 *
 * @param vm the index of the VM
 * @param hosts the enabled hosts on which the VM may run, possibly none; if they all fail, the VM cannot be restarted
 *     even if other hosts have capacity
 */
@NullMarked
public record NonAgileVm(int vm, BitSet hosts) {
    public NonAgileVm {
        hosts = (BitSet) hosts.clone();
    }

    @Override
    public BitSet hosts() {
        return (BitSet) hosts.clone();
    }
}
