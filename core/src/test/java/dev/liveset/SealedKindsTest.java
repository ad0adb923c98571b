package dev.liveset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.agent.Command;
import dev.liveset.agent.Effect;
import dev.liveset.agent.Event;
import dev.liveset.agent.PoolEvent;
import dev.liveset.failover.PlannerAlert;
import dev.liveset.failover.PoolChange;
import dev.liveset.failover.Remedy;
import dev.liveset.recovery.PoolCommand;
import dev.liveset.runtime.HostEnd;
import dev.liveset.runtime.StartResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * A program may list all kinds of a sealed type in one switch, and must still compile with a later release. So none of these
 * ever gets another kind: what is new is told by {@code PoolNews}.
 */
class SealedKindsTest {
    private static final Map<Class<?>, String> RELEASED = Map.of(
            PoolEvent.class,
            "StatusChanged HostRemoved HostJoined Overcommitted PromiseDropped RestartFailed SelfFenced SectionRolledBack"
                    + " GlobalSectionRolledBack SectionOverwritten WouldHaveFenced Warning",
            Event.class,
            "Tick PacketReceived LinkChanged WitnessChanged StatefileRead StatefileReadFailed SectionWritten GlobalWritten"
                    + " RegionRead RegionWritten SectionOverwritten WatchdogArmed WatchdogDisarmed VmsListed VmStarted"
                    + " VmStopped ReportWanted HealthChecked ManagementRestarted PowerReported CommandGiven",
            Effect.class,
            "SendHeartbeat ReadStatefile WriteSection WriteGlobal ReadRegion WriteManifest WriteTable OverwriteSection"
                    + " ArmWatchdog FeedWatchdog DisarmWatchdog SelfFence ListVms StartVm StopVm CheckHealth"
                    + " RestartManagement PowerOff Notify Report AnswerCommand Stopped",
            PoolCommand.class,
            "EnableHa SetHostFailuresToTolerate DefineVm RemoveVm StartVm ShutdownVm MoveVm ConfirmHostDead",
            HostEnd.class,
            "Fenced WouldHaveFenced Stopped",
            StartResult.class,
            "Joined StartFailure");

    /** Those of which a program makes use by switching over them are compiled below; these are only counted. */
    private static final Map<Class<?>, Integer> COUNTED =
            Map.of(Command.class, 7, PoolChange.class, 4, Remedy.class, 3, PlannerAlert.class, 4);

    @TempDir
    Path directory;

    @Test
    void shouldNeverGetAnotherKind() {
        COUNTED.forEach((type, count) -> assertEquals(count, type.getPermittedSubclasses().length, type::getName));
        RELEASED.forEach((type, kinds) -> assertEquals(
                Set.of(kinds.split(" ", -1)),
                Stream.of(type.getPermittedSubclasses())
                        .map(Class::getSimpleName)
                        .collect(Collectors.toSet()),
                type::getName));
    }

    @TestFactory
    Stream<DynamicTest> shouldCompileAProgramThatListsThemAll() {
        return RELEASED.entrySet().stream()
                .map(released -> DynamicTest.dynamicTest(
                        released.getKey().getSimpleName(), () -> compile(released.getKey(), released.getValue())));
    }

    private void compile(Class<?> type, String kinds) throws Exception {
        Path javac = Path.of(System.getProperty("java.home"), "bin", "javac");
        assumeTrue(
                Runtime.version().feature() >= 21 && Files.exists(javac), "switches over types came with the JDK 21");
        StringBuilder source = new StringBuilder(
                "class Program { static int kind(" + type.getCanonicalName() + " it) { return switch (it) {");
        for (String kind : kinds.split(" ", -1)) {
            source.append("case ")
                    .append(type.getCanonicalName())
                    .append('.')
                    .append(kind)
                    .append(" one -> 1;");
        }
        Path program = Files.writeString(directory.resolve("Program.java"), source.append("}; } }"));
        Process compiler = new ProcessBuilder(
                        javac.toString(),
                        "-proc:none",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-d",
                        directory.toString(),
                        program.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, compiler.waitFor(), said);
    }
}
