package dev.liveset.daemon.config;

import dev.liveset.codec.PoolKeys;
import dev.liveset.runtime.KeyFiles;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.file.Path;

/** The setting {@code key-file}: a path, or {@code none}. Without it, the keys are in the pool's {@link KeyFiles}. */
public final class KeyOption {
    private KeyOption() {}

    public static boolean isDeclined(Path keyFile) {
        return Path.of("none").equals(keyFile);
    }

    /** Returns the keys that the setting names, or null if it is not set. */
    public static PoolKeys given(Path keyFile) {
        if (keyFile == null) {
            return null;
        }
        return isDeclined(keyFile) ? PoolKeys.none() : PoolKeys.read(keyFile);
    }

    /** Returns the keys that the setting names, or else those beside the statefile, or else none. */
    public static PoolKeys orBeside(Path keyFile, Path statefile) throws IOException {
        if (keyFile != null || !KeyFiles.beside(statefile).toFile().exists()) {
            return keyFile == null ? PoolKeys.none() : given(keyFile);
        }
        try (StatefileVdi disk = StatefileDisk.open(statefile)) {
            return KeyFiles.find(statefile, disk);
        }
    }

    /** Returns this machine's copy of the keys, from the state directory of a configuration file, or else none. */
    public static PoolKeys copyOf(Path config) {
        Path directory = HostFile.stateDirectory(config);
        return KeyFiles.stored(directory == null ? Path.of(StatePaths.DEFAULT_DIRECTORY) : directory);
    }
}
