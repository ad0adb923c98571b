package dev.liveset.io;

import dev.liveset.contract.StatefileVdiContract;
import dev.liveset.statefile.StatefileVdi;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Two loop devices on one file have a page cache each, as two hosts on one disk do. */
class BlockDeviceContractTest extends StatefileVdiContract {
    private final List<LoopDevice> devices = new ArrayList<>();

    @BeforeEach
    void attach(@TempDir Path directory) throws Exception {
        devices.add(LoopDevice.create(directory.resolve("disk"), MIN_BYTES));
        devices.add(LoopDevice.create(directory.resolve("disk"), MIN_BYTES));
    }

    @AfterEach
    void detach() throws Exception {
        for (LoopDevice device : devices) {
            device.close();
        }
    }

    @Override
    protected StatefileVdi open(int host) {
        return BlockDeviceVdi.open(devices.get(host).path());
    }
}
