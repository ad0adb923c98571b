package dev.liveset.codec.formats;

import dev.liveset.statefile.sections.ConfigRecord;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.io.IOException;

/**
 * The callbacks through which a host receives every host's configuration record ({@link ConfigRecord}) and supplies its
 * own. They are called on the statefile thread.
 */
public interface ConfigRecords {
    /**
     * Called before each read of the statefile, even while reads are failing. It may
     * {@link StatefileStore#use switch disks}.
     */
    default void beforeRead() {}

    /**
     * Called after each complete read of the statefile.
     *
     * @param words the configuration record of each host, or null where there is none; the array is valid only until
     *     the next read
     * @throws IOException to have the read treated as failed
     */
    void read(StatefileSnapshot snapshot, ConfigRecord[] words) throws IOException;

    /**
     * Returns the configuration record for the section that is about to be written, or null if there is none. Must
     * return the same object while the record is unchanged.
     */
    ConfigRecord say(HostSection section);
}
