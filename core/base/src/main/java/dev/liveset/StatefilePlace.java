package dev.liveset;

import org.jspecify.annotations.NullMarked;

/**
 * The location of the statefile, used when a running pool moves it to another disk; see
 * <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>.
 *
 * @param disk the name that every host uses to open the disk; your application decides what the name means
 * @param maxVms the number of VMs that the disk was formatted for
 */
@NullMarked
public record StatefilePlace(String disk, int maxVms) {
    /**
     * A placeholder that stands for the disk that each host was originally configured with. Its {@code disk} is empty,
     * and its {@code maxVms} is 0 because the capacity is read from the disk itself.
     */
    public static final StatefilePlace GIVEN = new StatefilePlace("", 0);

    public StatefilePlace {
        if (maxVms < 0 || disk.isEmpty() != (maxVms == 0)) {
            throw new IllegalArgumentException(
                    "a disk needs a name and room for VMs, but got '" + disk + "' and " + maxVms);
        }
    }
}
