package dev.liveset.failover;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * An example of host failures after which the planner cannot place every protected VM. An operator can check the
 * example by hand.
 *
 * @param lostHosts the indices of the hosts, in the order in which they fail
 * @param leftOver the VMs that cannot be placed after the last of those hosts has failed
 * @param certain true if no placement exists; false if the planner merely found none within its limits
 */
@NullMarked
public record CounterExample(List<Integer> lostHosts, List<LeftOver> leftOver, boolean certain) {
    public CounterExample {
        lostHosts = List.copyOf(lostHosts);
        leftOver = List.copyOf(leftOver);
    }
}
