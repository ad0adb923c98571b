package dev.liveset.contract;

import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

class FileVdiContractTest extends StatefileVdiContract {
    private Path file;

    @BeforeEach
    void createFile(@TempDir Path directory) throws IOException {
        file = Files.write(directory.resolve("statefile"), new byte[MIN_BYTES]);
    }

    @Override
    protected StatefileVdi open(int host) {
        return FileStatefileVdi.open(file);
    }
}
