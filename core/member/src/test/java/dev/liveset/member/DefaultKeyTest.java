package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.formats.StatefileDump;
import dev.liveset.member.KeyChange.Stage;
import dev.liveset.member.support.MemberKeys;
import dev.liveset.observer.PoolObserver;
import dev.liveset.observer.udp.UdpPoolObserver;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.runtime.KeyFiles;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class DefaultKeyTest {
    @TempDir
    Path root;

    private Path statefile() {
        return root.resolve("statefile");
    }

    private static Member.Builder creator(TestMachine machine) {
        return machine.builder().createIfMissing("Office", TestMachine.TIMINGS, 10);
    }

    private static boolean lacksKey(Member member) {
        return member.view().join().problems().stream().anyMatch(problem -> problem.code() == Problem.Code.NO_KEY);
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            assertFalse(Thread.interrupted(), "the test has timed out");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    private static void awaitBeside(Path statefile, PoolKeys keys) throws Exception {
        Path file = KeyFiles.beside(statefile);
        await(() -> Files.exists(file) && Files.readString(file).equals(keys.text()));
    }

    @Test
    void shouldMakeOneKeyHoweverManyHostsTry() throws Exception {
        ExecutorService hosts = Executors.newFixedThreadPool(8);
        try {
            Callable<String> create = () -> KeyFiles.create(statefile()).text();
            for (Future<String> key :
                    hosts.invokeAll(Stream.generate(() -> create).limit(16).toList())) {
                assertEquals(Files.readString(KeyFiles.beside(statefile())), key.get());
            }
        } finally {
            hosts.shutdown();
        }
        assertEquals(List.of("statefile.key"), List.of(root.toFile().list()));
    }

    @Test
    @Tag("slow")
    void shouldCreateAPrivatePoolThatAnswersOnlyWithItsKeyAndTakeTheKeyAlongInAMove() throws Exception {
        TestMachine a = new TestMachine(root, "a", UUID.randomUUID());
        PoolKeys leftByACrash = KeyFiles.create(statefile());
        try (Member member = creator(a).join().join()) {
            assertEquals(leftByACrash.text(), member.keys().text());
            assertEquals(leftByACrash.text(), KeyFiles.stored(root.resolve("a")).text());
            assertFalse(lacksKey(member));
            List<byte[]> keys = UdpPoolObserver.readKeys(KeyFiles.beside(statefile()));
            try (PoolObserver outsider = UdpPoolObserver.open("Office", List.of(a.address), List.of());
                    PoolObserver server = UdpPoolObserver.open("Office", List.of(a.address), keys)) {
                await(() -> server.hosts().containsKey(a.id));
                assertEquals(Map.of(), outsider.hosts());
            }
            for (Path file : List.of(statefile(), root.resolve("a"), root.resolve("a-run"))) {
                assertPrivate(file);
            }

            Path second = root.resolve("second");
            Files.write(second, new byte[(int) StatefileFormat.sizeBytes(member.config(), 10)]);
            try (StatefileVdi from = FileStatefileVdi.open(statefile());
                    StatefileVdi to = FileStatefileVdi.open(second)) {
                StatefileMove.prepare(from, to, member.config(), 10, member.keys());
            }
            member.change(pool -> pool.withStatefile(new StatefilePlace(second.toString(), 10)))
                    .join();
            awaitBeside(second, leftByACrash);
        }
    }

    private static void assertPrivate(Path path) throws IOException {
        String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
        assertTrue(mode.endsWith("------"), path + " has the mode " + mode);
        for (String name : Files.isDirectory(path) ? path.toFile().list() : new String[0]) {
            if (!name.endsWith(".new")) { // A draft may be gone by now.
                assertPrivate(path.resolve(name));
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldWaitForTheShareAndReplaceTheCopyFromAnEarlierPool() throws Exception {
        TestMachine a = new TestMachine(root, "a", UUID.randomUUID());
        PoolConfig pool;
        PoolKeys keys;
        try (Member member = creator(a).join().join()) {
            pool = member.config();
            keys = member.keys();
        }
        for (boolean hasStaleCopy : List.of(false, true)) {
            Path mount = root.resolve("mount-" + hasStaleCopy);
            Path directory = root.resolve("a");
            Files.delete(KeyFiles.copyIn(directory));
            Files.delete(directory.resolve("edition"));
            if (hasStaleCopy) {
                KeyFiles.store(directory, PoolKeys.random());
            }
            try (Member member =
                    a.builder().pool(pool).statefile(mount + "/statefile").start()) {
                await(() -> member.problem().isPresent());
                assertEquals(hasStaleCopy, Files.exists(KeyFiles.copyIn(directory)));
                Files.createSymbolicLink(mount, root);
                assertEquals(keys.text(), member.joined().join().keys().text());
                assertEquals(keys.text(), KeyFiles.stored(directory).text());
            }
        }

        Files.delete(KeyFiles.beside(statefile()));
        Member.Builder newcomer = new TestMachine(root, "b", UUID.randomUUID()).builder();
        assertTrue(refusal(newcomer).contains("The pool has a key"));
        try (Member member = a.builder().join().join()) {
            awaitBeside(statefile(), member.keys());
        }
    }

    @Test
    void shouldRestoreAnUnusableKeyFileButLeaveThatOfAnotherStage() throws Exception {
        Path file = KeyFiles.beside(Files.createFile(statefile()));
        MemberKeys keys = new MemberKeys(null, root.resolve("a"));
        keys.create(statefile());
        String sound = Files.readString(file);
        assertFalse(keys.repair(statefile()));

        for (String damaged : List.of(
                "", "garbage\n", sound.substring(0, 40), PoolKeys.random().text())) {
            Files.writeString(file, damaged);
            assertTrue(keys.repair(statefile()), damaged);
            assertEquals(sound, Files.readString(file));
        }
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertTrue(keys.repair(statefile()));
        assertPrivate(file);

        Files.writeString(file, sound + PoolKeys.random().text());
        assertFalse(keys.repair(statefile()));
    }

    @Test
    @Tag("slow")
    void shouldListAKeyFileThatItCannotRestoreUntilItCan() throws Exception {
        TestMachine a = new TestMachine(root, "a", UUID.randomUUID());
        creator(a).join().join().close();
        Path file = KeyFiles.beside(statefile());
        Files.delete(file);
        Files.createDirectory(file);
        try (Member member = a.builder().join().join()) {
            Callable<Boolean> isListed = () -> member.view().join().problems().stream()
                    .anyMatch(problem -> problem.code() == Problem.Code.KEY_FILE_DAMAGED);
            await(isListed);

            Files.delete(file);
            awaitBeside(statefile(), member.keys());
            await(() -> !isListed.call());
        }
    }

    private static String refusal(Member.Builder builder) {
        CompletableFuture<Member> joined = builder.join();
        return ((LivesetException)
                        assertThrows(CompletionException.class, joined::join).getCause())
                .getMessage();
    }

    @Test
    @Tag("slow")
    void shouldCreateAPoolOnOtherStorageOnlyWithAKeyOrTheChoiceOfNone() throws Exception {
        Files.write(statefile(), new byte[4 << 20]);
        Member.Builder builder = creator(new TestMachine(root, "a", UUID.randomUUID()))
                .statefile("volume-7")
                .statefiles(name -> FileStatefileVdi.open(statefile()));
        assertTrue(refusal(builder).contains("keys(PoolKeys.none())"));
        try (Member member = builder.keys(PoolKeys.none()).join().join()) {
            assertFalse(lacksKey(member));
        }
    }

    @Test
    @Tag("slow")
    void shouldGiveARunningPoolItsFirstKey() throws Exception {
        List<TestMachine> machines = TestMachine.several(root, 2);
        TestMachine.format(root, machines, TestMachine.TIMINGS, 10);
        KeyFiles.create(statefile()); // As from a format that was refused.
        Map<String, Member> members = new TreeMap<>();
        machines.forEach(machine -> members.put(machine.name, machine.builder().start()));
        try {
            for (Member member : members.values()) {
                assertFalse(member.joined().join().keys().isPresent());
            }
            PoolKeys fresh = PoolKeys.random();
            KeyChange change = KeyChange.to(fresh);
            change.run(new KeyChange.Hosts() {
                @Override
                public List<String> names() {
                    return new ArrayList<>(members.keySet());
                }

                @Override
                public Stage stage(String host) {
                    return members.get(host).keyStage(change.fingerprint());
                }

                @Override
                public void advance(String host, Stage stage) throws IOException {
                    Member old = members.get(host);
                    assertTrue(lacksKey(old));
                    KeyFiles.store(root.resolve(host), change.keysAt(stage, old.keys()));
                    old.handOver().join();
                    members.put(
                            host,
                            machines.get(names().indexOf(host)).builder().join().join());
                }

                @Override
                public void awaitSigned() {
                    members.get("h0").statefileSigned().join();
                }
            });
            for (Member member : members.values()) {
                assertFalse(lacksKey(member));
                assertEquals(2, member.live().size());
            }
            machines.forEach(machine -> assertFalse(machine.history.toString().contains("reset")));
            awaitBeside(statefile(), fresh);
            try (StatefileVdi disk = FileStatefileVdi.open(statefile())) {
                assertEquals(
                        List.of(),
                        StatefileDump.needingOldKey(disk, members.get("h0").config(), fresh));
            }
        } finally {
            members.values().forEach(Member::close);
        }
    }
}
