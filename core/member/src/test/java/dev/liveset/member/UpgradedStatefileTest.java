package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.formats.StatefileRoom;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two real members fill a statefile with the layout of release 0.8.0, and follow the refusal's advice. */
@Tag("slow")
@Timeout(90)
class UpgradedStatefileTest {
    private static final int VMS = 60;
    private static final Map<String, String> LABELS = Map.of("labels", "a=" + "x".repeat(318));

    @TempDir
    private Path root;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGainRoomForLabelsOnANewStatefile(boolean isLost) throws IOException {
        List<TestMachine> machines = TestMachine.several(root, 2);
        formatCompact(TestMachine.format(root, machines, TestMachine.TIMINGS, VMS));
        String next = root.resolve("next").toString();
        try (Member member = machines.get(0).builder().start();
                Member other = machines.get(1).builder().join().join()) {
            member.joined().join();
            CommandResult last = addAll(other).get(VMS - 1);
            assertTrue(last.sentence().contains("move the pool"), last::toString);

            if (isLost) {
                Files.delete(root.resolve("statefile"));
                member.replaceStatefile(next, 0, false).join();
            } else {
                member.moveStatefile(next, 0).join();
            }

            addAll(other).forEach(result -> assertEquals(Status.DONE, result.status(), result::toString));
            assertEquals(
                    VMS, other.view().join().vms(Map.of("a", "x".repeat(318))).size());
        }
    }

    private void formatCompact(PoolConfig pool) throws IOException {
        StatefileRoom room = new StatefileRoom(VMS, true);
        Path file = root.resolve("statefile");
        try (RandomAccessFile blank = new RandomAccessFile(file.toFile(), "rw")) {
            blank.setLength(0);
            blank.setLength(room.sizeBytes(pool));
        }
        try (StatefileVdi disk = FileStatefileVdi.open(file)) {
            StatefileFormat.format(disk, pool, room, PoolKeys.none());
            boolean unused = StatefileMove.writeForwardingAddress(disk, pool, PoolKeys.none());
        }
    }

    private static List<CommandResult> addAll(Member member) {
        List<CompletableFuture<CommandResult>> results = IntStream.range(0, VMS)
                .mapToObj(number -> member.operations().add(new UUID(7, number), "vm" + number, 1, LABELS))
                .toList();
        return results.stream().map(CompletableFuture::join).toList();
    }
}
