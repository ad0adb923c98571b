package dev.liveset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.Member;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks, in the compiled classes, which package may know which, and what the pure ones must not touch. */
class ArchitectureTest {
    private static final String BASE = "dev.liveset";

    /** Engine package → the exported package that it is behind. The two use each other, and count as one here. */
    private static final Map<String, String> ENGINES = Map.ofEntries(
            Map.entry("internal", ""),
            Map.entry("agent.step", "agent"),
            Map.entry("codec.formats", "codec"),
            Map.entry("failover.search", "failover"),
            Map.entry("fencing.rules", "fencing"),
            Map.entry("heartbeat.messages", "heartbeat"),
            Map.entry("io.machine", "io"),
            Map.entry("io.probe", "io"),
            Map.entry("quorum.membership", "quorum"),
            Map.entry("recovery.table", "recovery"),
            Map.entry("runtime.host", "runtime"),
            Map.entry("sim.runs", "sim"),
            Map.entry("statefile.sections", "statefile"));

    private static final Set<String> PROTOCOL_AND_CODEC =
            Set.of("", "heartbeat", "statefile", "quorum", "fencing", "failover", "recovery", "agent", "codec");

    /** The packages that the daemon may use besides the API. They know nothing about a running pool. */
    private static final Set<String> UTILITIES =
            Set.of("words", "spelling", "text", "runtime.files", "runtime.threads", "member.control", "io.probe");

    /** Utilities that use no other package of ours. */
    private static final Set<String> KNOWN_TO_ALL = Set.of("words", "runtime.threads");

    /** The classes that put a package together, and so may use the packages below their own. */
    private static final Set<String> FACADES = Set.of(
            BASE + ".LivesetException",
            BASE + ".internal.PoolSteps",
            BASE + ".recovery.Attribute",
            BASE + ".recovery.VmSpec",
            BASE + ".agent.step.HostAgent",
            BASE + ".agent.step.Fates");

    private static final Set<String> AGENT_BASE =
            Set.of("", "heartbeat", "statefile", "quorum", "quorum.roles", "fencing", "recovery", "agent");

    /** What the packages below {@code runtime} may use. None of them may use {@code runtime} itself. */
    private static final Set<String> HOST_BASE =
            and(PROTOCOL_AND_CODEC, "observer", "observer.protocol", "runtime.metrics", "runtime.support");

    private static final Set<String> LIBVIRT_BASE =
            Set.of("", "recovery", "io", "io.fstab", "io.storage", "runtime.files", "runtime.support");

    /** Values that the packages below their own may use. */
    private static final Set<String> USED_FROM_BELOW = Set.of(
            BASE + ".codec.formats.PacketStatus", BASE + ".io.libvirt.StartProblem", BASE + ".io.libvirt.Objection");

    /** What the simulated machines consist of besides their own parts: all of a host. */
    private static final Set<String> A_HOST = and(PROTOCOL_AND_CODEC, "observer", "observer.protocol", "runtime");

    private static final Set<String> MEMBER_BASE = and(
            A_HOST,
            "failover.targets",
            "recovery.drain",
            "recovery.moves",
            "recovery.settings",
            "runtime.commands",
            "runtime.files",
            "runtime.support",
            "member.support");

    /**
     * Package of ours → the packages of ours that it may know besides itself; {@code ""} is the base package,
     * and includes {@code answers}, {@code spelling} and {@code text}.
     */
    private static final Map<String, Set<String>> MAY_KNOW = Map.ofEntries(
            Map.entry("", Set.of()),
            Map.entry("answers", Set.of("")),
            Map.entry("spelling", Set.of("")),
            Map.entry("text", Set.of("")),
            Map.entry("words", Set.of()),
            Map.entry("runtime.threads", Set.of()),
            Map.entry("observer", Set.of()),
            Map.entry("observer.protocol", Set.of("observer")),
            Map.entry("observer.udp", Set.of("observer", "observer.protocol")),
            Map.entry("heartbeat", Set.of("")),
            Map.entry("statefile", Set.of("")),
            Map.entry("quorum.roles", Set.of("", "heartbeat", "statefile")),
            Map.entry("quorum", Set.of("", "quorum.roles", "heartbeat", "statefile", "fencing", "observer")),
            Map.entry("fencing", Set.of("")),
            Map.entry("failover", Set.of("")),
            Map.entry("failover.targets", Set.of("failover")),
            Map.entry("recovery", Set.of("", "failover")),
            Map.entry("recovery.settings", Set.of("", "recovery")),
            Map.entry("recovery.moves", Set.of("", "failover", "recovery")),
            Map.entry(
                    "recovery.drain",
                    Set.of("", "failover", "failover.targets", "recovery", "recovery.settings", "recovery.moves")),
            Map.entry("recovery.support", Set.of("recovery")),
            Map.entry("recovery.regions", Set.of("", "recovery", "recovery.support", "recovery.moves")),
            Map.entry(
                    "recovery.local", Set.of("", "recovery", "recovery.support", "recovery.regions", "recovery.moves")),
            Map.entry(
                    "recovery.master",
                    Set.of(
                            "",
                            "failover",
                            "failover.targets",
                            "recovery",
                            "recovery.support",
                            "recovery.regions",
                            "recovery.settings",
                            "recovery.moves",
                            "recovery.drain",
                            "recovery.local")),
            Map.entry(
                    "recovery.assembly",
                    Set.of(
                            "",
                            "failover",
                            "recovery",
                            "recovery.support",
                            "recovery.regions",
                            "recovery.local",
                            "recovery.master")),
            Map.entry(
                    "agent",
                    Set.of(
                            "",
                            "heartbeat",
                            "statefile",
                            "quorum",
                            "quorum.roles",
                            "fencing",
                            "failover",
                            "recovery",
                            "recovery.assembly")),
            Map.entry("agent.changes", and(AGENT_BASE, "agent.watchdog")),
            Map.entry("agent.fate", and(AGENT_BASE, "agent.watchdog")),
            Map.entry("agent.forwarding", AGENT_BASE),
            Map.entry("agent.watchdog", AGENT_BASE),
            Map.entry("agent.checks", AGENT_BASE),
            Map.entry("replay", and(PROTOCOL_AND_CODEC, "recovery.moves", "runtime.files", "runtime.support")),
            Map.entry("codec.bytes", Set.of("", "recovery")),
            Map.entry("codec.section", Set.of("", "statefile", "codec.bytes")),
            Map.entry("codec.region", Set.of("", "statefile", "recovery", "recovery.settings", "codec.bytes")),
            Map.entry("codec.packet", Set.of("", "heartbeat", "recovery", "codec.bytes")),
            Map.entry(
                    "codec",
                    Set.of(
                            "",
                            "heartbeat",
                            "statefile",
                            "recovery",
                            "recovery.settings",
                            "codec.bytes",
                            "codec.section",
                            "codec.region",
                            "codec.packet")),
            Map.entry("etcd", Set.of("", "statefile", "codec")),
            Map.entry("runtime.metrics", PROTOCOL_AND_CODEC),
            Map.entry("runtime.support", and(PROTOCOL_AND_CODEC, "runtime.metrics")),
            Map.entry("runtime.net", HOST_BASE),
            Map.entry("runtime.files", Set.of("runtime.support")),
            Map.entry("runtime.state", and(HOST_BASE, "runtime.files")),
            Map.entry("runtime.calls", and(HOST_BASE, "recovery.moves")),
            Map.entry("runtime.fate", and(HOST_BASE, "observer")),
            Map.entry("runtime.watchdog", HOST_BASE),
            Map.entry("runtime.commands", and(HOST_BASE, "recovery.moves")),
            Map.entry("runtime.disk", and(HOST_BASE, "runtime.state")),
            Map.entry("runtime.verdicts", and(HOST_BASE, "runtime.state", "runtime.disk")),
            Map.entry("runtime.changes", and(HOST_BASE, "runtime.state", "runtime.disk", "runtime.net")),
            Map.entry(
                    "runtime",
                    and(
                            HOST_BASE,
                            "replay",
                            "recovery.assembly",
                            "runtime.files",
                            "runtime.net",
                            "runtime.state",
                            "runtime.calls",
                            "runtime.fate",
                            "runtime.watchdog",
                            "runtime.commands",
                            "runtime.disk",
                            "runtime.verdicts",
                            "runtime.changes")),
            Map.entry("member.lifecycle", and(A_HOST, "recovery.moves", "recovery.drain")),
            Map.entry("member.control", Set.of("runtime.files", "", "runtime.support")),
            Map.entry("member.support", and(A_HOST, "runtime.files", "runtime.support")),
            Map.entry(
                    "member.supervisor",
                    and(
                            A_HOST,
                            "runtime.files",
                            "runtime.support",
                            "runtime.commands",
                            "member.lifecycle",
                            "member.support")),
            Map.entry("member.journal", and(A_HOST, "runtime.net", "runtime.support", "member.support")),
            Map.entry("member.join", MEMBER_BASE),
            Map.entry("member.view", and(MEMBER_BASE, "member.supervisor", "member.journal")),
            Map.entry("member.history", and(MEMBER_BASE, "member.supervisor", "member.journal", "member.view")),
            Map.entry("member.update", and(MEMBER_BASE, "member.view", "member.history")),
            Map.entry(
                    "member.commands",
                    and(
                            MEMBER_BASE,
                            "member.supervisor",
                            "member.journal",
                            "member.view",
                            "member.history",
                            "member.update")),
            Map.entry(
                    "member.client",
                    and(
                            MEMBER_BASE,
                            "member.control",
                            "member.journal",
                            "member.view",
                            "member.history",
                            "member.update")),
            Map.entry(
                    "member",
                    and(
                            MEMBER_BASE,
                            "member.control",
                            "member.lifecycle",
                            "member.supervisor",
                            "member.journal",
                            "member.join",
                            "member.view",
                            "member.history",
                            "member.update",
                            "member.commands",
                            "member.client")),
            Map.entry(
                    "io",
                    Set.of(
                            "",
                            "statefile",
                            "fencing",
                            "recovery",
                            "codec",
                            "runtime",
                            "runtime.files",
                            "runtime.support",
                            "member",
                            "member.support",
                            "io.nfs",
                            "io.storage")),
            Map.entry("micrometer", and(A_HOST, "member", "member.support")),
            Map.entry("io.fstab", Set.of("", "runtime.files")),
            Map.entry("io.nfs", Set.of("", "recovery", "runtime.files", "runtime.support")),
            Map.entry("io.storage", Set.of("io.fstab", "io.nfs", "", "statefile", "codec", "runtime.files", "member")),
            Map.entry("io.libvirt.binding", LIBVIRT_BASE),
            Map.entry("io.libvirt.files", and(LIBVIRT_BASE, "io.libvirt.binding")),
            Map.entry("io.libvirt.home", and(LIBVIRT_BASE, "io.libvirt.binding", "io.libvirt.files")),
            Map.entry(
                    "io.libvirt.checks",
                    and(LIBVIRT_BASE, "runtime.net", "io.libvirt.binding", "io.libvirt.files", "io.libvirt.home")),
            Map.entry(
                    "io.libvirt",
                    and(
                            LIBVIRT_BASE,
                            "member",
                            "runtime",
                            "io.nfs",
                            "io.libvirt.binding",
                            "io.libvirt.files",
                            "io.libvirt.home",
                            "io.libvirt.checks")),
            Map.entry("sim.parts", and(A_HOST, "runtime.support")),
            Map.entry("sim.replay", and(PROTOCOL_AND_CODEC, "replay", "recovery.assembly")),
            Map.entry(
                    "sim.world",
                    and(
                            A_HOST,
                            "runtime.support",
                            "member",
                            "member.support",
                            "recovery.settings",
                            "recovery.assembly",
                            "sim.parts")),
            Map.entry("sim.faults", Set.of("", "sim.parts")),
            Map.entry("sim.checkers", and(A_HOST, "member", "sim.parts", "sim.world", "sim.faults")),
            Map.entry("sim.stories", and(A_HOST, "member", "sim.parts", "sim.world", "sim.faults", "sim.checkers")),
            Map.entry(
                    "sim.pairs",
                    and(
                            A_HOST,
                            "member",
                            "member.support",
                            "sim.checkers",
                            "sim.parts",
                            "sim.world",
                            "sim.faults",
                            "sim.stories")),
            Map.entry(
                    "sim",
                    and(
                            A_HOST,
                            "member",
                            "sim.parts",
                            "sim.world",
                            "sim.faults",
                            "sim.checkers",
                            "sim.stories",
                            "sim.pairs")));

    private static final Set<String> PURE = Library.PURE.stream()
            .flatMap(library -> library.descriptor().packages().stream())
            .map(name -> packageOf(name + ".Any"))
            .collect(Collectors.toSet());

    /** Module → the most classes that may all depend on each other. The other modules have no cycle. */
    private static final Map<String, Integer> LARGEST_CYCLE = Map.ofEntries(
            Map.entry("core/base", 5),
            Map.entry("core/codec", 7),
            Map.entry("core/fencing", 3),
            Map.entry("core/host", 14),
            Map.entry("core/member", 5),
            Map.entry("core/observer", 2),
            Map.entry("core/planner", 6),
            Map.entry("core/protocol", 3),
            Map.entry("core/quorum", 5),
            Map.entry("core/recovery", 10),
            Map.entry("core/sim", 34),
            Map.entry("io-native/linux", 6));

    /** The one pure package of a module that is not pure. */
    private static final String PURE_LIFECYCLE = "member.lifecycle";

    /** The packages below {@code member} implement its API and return its values, but only these use a member itself. */
    private static final Set<String> USERS_OF_MEMBER = Set.of(
            BASE + ".member.join.JoinService",
            BASE + ".member.support.MemberAccess",
            BASE + ".member.update.UpdateCalls",
            BASE + ".member.update.UpdateRun");

    /** What a pure package may use although a wider entry below is forbidden: values and exceptions, no I/O. */
    private static final List<String> PURE_EXCEPTIONS = List.of(
            "org.jspecify.annotations.NullMarked",
            "org.jspecify.annotations.Nullable",
            "java.time.Duration",
            "java.time.DateTimeException",
            "java.time.temporal.ChronoUnit",
            "java.nio.ByteBuffer",
            "java.nio.ByteOrder",
            "java.nio.charset.",
            "java.nio.file.AccessDeniedException",
            "java.nio.file.FileAlreadyExistsException",
            "java.nio.file.FileSystemException",
            "java.nio.file.NoSuchFileException",
            "java.nio.file.NotDirectoryException",
            "java.io.IOException",
            "java.io.UncheckedIOException",
            "java.io.Serializable",
            "java.net.InetAddress",
            "java.net.InetSocketAddress",
            "java.util.concurrent.TimeUnit");

    private static final List<String> FORBIDDEN_IN_PURE = List.of(
            "java.lang.Thread",
            "java.lang.ThreadLocal",
            "java.lang.ThreadGroup",
            "java.lang.InheritableThreadLocal",
            "java.lang.Process",
            "java.lang.ProcessBuilder",
            "java.lang.ProcessHandle",
            "java.lang.Runtime",
            "java.util.Random",
            "java.util.SplittableRandom",
            "java.util.random.",
            "java.security.SecureRandom",
            "java.util.Date",
            "java.util.Calendar",
            "java.util.Timer",
            "java.util.Scanner",
            "java.util.concurrent.",
            "java.util.logging.",
            "java.time.",
            "java.io.",
            "java.nio.",
            "java.net.",
            "java.sql.",
            "javax.",
            "jdk.",
            "sun.",
            "com.",
            "net.",
            "org.");

    private static final Set<String> FORBIDDEN_METHODS_IN_PURE = Set.of(
            "java.lang.System.nanoTime",
            "java.lang.System.currentTimeMillis",
            "java.lang.System.getenv",
            "java.lang.System.getProperty",
            "java.lang.System.exit",
            "java.lang.System.gc",
            "java.lang.System.identityHashCode",
            "java.lang.Math.random",
            "java.lang.Object.wait",
            "java.lang.Object.notify",
            "java.lang.Object.notifyAll",
            "java.net.InetAddress.getByName",
            "java.net.InetAddress.getAllByName",
            "java.net.InetAddress.getLocalHost",
            "java.net.InetAddress.getHostName",
            "java.net.InetAddress.getCanonicalHostName",
            "java.net.InetAddress.isReachable",
            "java.util.UUID.randomUUID",
            "java.util.Collections.shuffle");

    /** Libraries → the only packages of ours that may use them, subpackages included. */
    private static final Map<String, Set<String>> LIBRARIES = Map.of(
            "net.openhft.",
            Set.of("codec"),
            "org.slf4j.",
            Set.of("runtime", "codec", "member", "io", "sim"),
            "jdk.jfr.",
            Set.of("runtime"));

    /** What puts rules together or applies one to each host or VM, and two functions that are given the counter. */
    private static final Set<String> COUNTING = Set.of(
            "HostAgent",
            "EvictionNotice",
            "QuorumRules",
            "RendezvousQuorum",
            "Domains",
            "JoinHandler",
            "FaultHandler",
            "RemovalWait",
            "MasterLock",
            "TableRecovery",
            "ClaimLedger",
            "PermitIntake",
            "DepartedVms",
            "AssignmentFacts",
            "MoveDriver",
            "SurvivalRules",
            "ViewMerge");

    @Test
    void shouldKnowOnlyMoreStablePackages() throws Exception {
        Set<String> violations = new TreeSet<>();
        forEachClass((name, references) -> {
            Set<String> allowed = MAY_KNOW.get(packageOf(name));
            if (allowed == null) {
                violations.add(name + " lies in a package that this test does not know");
                return;
            }
            for (String used : references.classes()) {
                if (used.startsWith(BASE + ".")
                        && !packageOf(used).equals(packageOf(name))
                        && !allowed.contains(packageOf(used).matches("answers|spelling|text") ? "" : packageOf(used))
                        && !KNOWN_TO_ALL.contains(packageOf(used))
                        && !isExcepted(used, name)) {
                    violations.add(name + " knows " + used);
                }
            }
        });
        assertEquals(Set.of(), violations);
    }

    @Test
    void shouldHaveNoCycleOfPackages() throws Exception {
        Map<String, Set<String>> uses = new TreeMap<>();
        forEachClass((name, references) -> references.classes().stream()
                .filter(used -> used.startsWith(BASE + ".") && !packageOf(used).equals(packageOf(name)))
                .filter(used -> !isExcepted(used, name))
                .forEach(used -> uses.computeIfAbsent(packageOf(name), unused -> new TreeSet<>())
                        .add(packageOf(used))));
        assertTrue(uses.get("io").contains("fencing"), "the test reads every module");
        assertEquals(Set.of(), dependentOnCycle(uses));
        assertEquals(Set.of(), dependentOnCycle(MAY_KNOW));
    }

    @Test
    void shouldNoticeACycle() {
        assertEquals(
                Set.of("a", "b"), dependentOnCycle(Map.of("a", Set.of("b"), "b", Set.of("a", "c"), "c", Set.of("d"))));
    }

    /** The recorder reads the agent's state by reflection, which on the module path needs open packages. */
    @Test
    void shouldOpenEveryPackageOfTheAgentToTheRecorder() throws Exception {
        for (Library library : Library.PURE) {
            ModuleDescriptor module = library.descriptor();
            Set<String> open = module.opens().stream()
                    .filter(opens -> opens.targets().contains("dev.liveset.host"))
                    .map(ModuleDescriptor.Opens::source)
                    .collect(Collectors.toSet());
            assertEquals(module.packages(), open, module.name());
        }
    }

    @Test
    void shouldKeepTimeThreadsRandomnessAndInputOutputOutOfPurePackages() throws Exception {
        Set<String> violations = new TreeSet<>();
        forEachClass((name, references) -> {
            if (PURE.contains(packageOf(name)) || packageOf(name).equals(PURE_LIFECYCLE)) {
                violations.addAll(impurities(name, references));
            }
        });
        // The interface only names the future, which its implementation in the member completes.
        assertEquals(
                Set.of("dev.liveset.quorum.LivesetQuorum uses java.util.concurrent.CompletableFuture"), violations);
    }

    @Test
    void shouldLetNoCycleOfClassesGrow() throws Exception {
        Set<String> violations = new TreeSet<>();
        for (Library library : Library.ALL) {
            for (Set<String> cycle : ClassCycles.in(library)) {
                if (cycle.size() > LARGEST_CYCLE.getOrDefault(library.folder(), 1)) {
                    violations.add(library.folder() + " has a cycle of " + cycle.size() + ": " + cycle);
                }
            }
        }
        assertEquals(Set.of(), violations);
    }

    @Test
    void shouldNoticeACycleOfClasses() {
        Map<String, Set<String>> uses =
                Map.of("a", Set.of("b"), "b", Set.of("c", "x"), "c", Set.of("a"), "d", Set.of("a", "d"));
        assertEquals(Set.of(Set.of("a", "b", "c")), ClassCycles.in(uses));
    }

    @Test
    void shouldUseEachLibraryOnlyWhereItBelongs() throws Exception {
        Set<String> violations = new TreeSet<>();
        forEachClass((name, references) -> {
            for (String used : references.classes()) {
                LIBRARIES.forEach((prefix, owners) -> {
                    if (used.startsWith(prefix)
                            && !owners.contains(packageOf(name).split("\\.", -1)[0])) {
                        violations.add(name + " uses " + used);
                    }
                });
            }
        });
        assertEquals(Set.of(), violations);
    }

    @Test
    void shouldLeaveTheCountingOfReasonsToTheClassesThatCallTheRules() throws Exception {
        Set<String> counting = new TreeSet<>();
        forEachClass((name, references) -> {
            if (references.methods().stream().anyMatch(called -> called.matches(".*(Quorum|Recovery)Rules\\.hit.*"))) {
                counting.add(name.substring(name.lastIndexOf('.') + 1));
            }
        });
        assertEquals(new TreeSet<>(COUNTING), counting);
    }

    /** The runtime may only carry the packets of forwarded commands, so that a recording sees every decision. */
    @Test
    void shouldDecideAboutForwardedCommandsOnlyInTheStep() throws Exception {
        assertEquals(
                Set.of("runtime.host.EffectRunner", "runtime.commands.CommandChannel"),
                impureUsersOf("dev.liveset.recovery.table.CommandPacket"));
    }

    /** The runtime only executes the actions of a change, and carries the messages about a new disk. */
    @Test
    void shouldVoteOnAConfigurationOnlyInTheStep() throws Exception {
        assertEquals(
                Set.of(),
                impureUsersOf(
                        "dev.liveset.quorum.membership.EditionVote",
                        "dev.liveset.agent.step.SlotHandover",
                        "dev.liveset.heartbeat.messages.DiskMessage$Kind"));
    }

    /** The daemon is a module, so the compiler refuses it every other package that is not API. */
    @Test
    void shouldExportOnlyUtilitiesToTheDaemon() {
        Set<String> exported = Library.ALL.stream()
                .flatMap(library -> library.descriptor().exports().stream())
                .filter(exports -> exports.targets().contains("dev.liveset.daemon"))
                .map(exports -> exports.source().substring(BASE.length() + 1))
                .collect(Collectors.toSet());
        assertEquals(UTILITIES, exported);
        assertTrue(Files.exists(Path.of("../examples/daemon/src/main/java/module-info.java")));
    }

    /** An application that embeds the library has no {@code liveset} command. */
    @Test
    void shouldNameNoCommandOfTheDaemonInTheLibrarysMessages() throws Exception {
        Pattern command = Pattern.compile("(: |')liveset [a-z]");
        Set<String> naming = new TreeSet<>();
        forEachClass((name, references) -> {
            if (!packageOf(name).startsWith("sim")
                            && references.texts().stream().anyMatch(command.asPredicate())
                    || references.methods().contains("dev.liveset.words.ShellWords.command")) {
                naming.add(name);
            }
        });
        assertEquals(Set.of(), naming);
    }

    /** Returns the classes that use one of the types, other than pure classes, codecs and the format of recordings. */
    private static Set<String> impureUsersOf(String... types) throws Exception {
        Set<String> users = new TreeSet<>();
        forEachClass((name, references) -> {
            if (!and(PURE, "codec", "replay", "sim.replay").contains(packageOf(name))
                    && Stream.of(types).anyMatch(references.classes()::contains)) {
                users.add(name.substring(BASE.length() + 1));
            }
        });
        return users;
    }

    @Test
    void shouldNoticeAnImpureClass() throws Exception {
        ClassReferences references = ClassReferences.of(compiled(getClass()).resolve("dev/liveset/Impure.class"));
        Set<String> found = impurities("Impure", references);
        assertTrue(found.contains("Impure calls java.lang.System.nanoTime"), found::toString);
        assertTrue(found.contains("Impure uses java.util.Random"), found::toString);
        assertTrue(found.contains("Impure uses java.time.Clock"), found::toString);
        assertFalse(found.toString().contains("java.time.Duration"), found::toString);
    }

    private static boolean isExcepted(String used, String user) {
        return isPartOfFacade(used, user)
                || packageOf(user).startsWith(packageOf(used) + ".")
                        && USED_FROM_BELOW.stream().anyMatch(type -> matches(type, used))
                || packageOf(user).startsWith("member.")
                        && packageOf(used).equals("member")
                        && (!matches(Member.class.getName(), used)
                                || USERS_OF_MEMBER.stream().anyMatch(type -> matches(type, user)));
    }

    private static boolean isPartOfFacade(String used, String user) {
        boolean isBelow = packageOf(user).isEmpty()
                ? packageOf(used).equals("answers")
                : packageOf(used).startsWith(packageOf(user) + ".");
        return isBelow && (FACADES.contains(user) || isPartOfAgent(user));
    }

    /** The packages below cannot see the package-private parts of {@code HostAgent}, so these form no cycle. */
    private static boolean isPartOfAgent(String name) {
        try {
            return packageOf(name).equals("agent")
                    && !Modifier.isPublic(Class.forName(name).getModifiers());
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }

    /** An entry that ends in a dot is a package with all below it, any other one class with its nested ones. */
    private static boolean matches(String entry, String className) {
        return entry.endsWith(".")
                ? className.startsWith(entry)
                : className.equals(entry) || className.startsWith(entry + "$");
    }

    private static Set<String> impurities(String name, ClassReferences references) {
        Set<String> found = new TreeSet<>();
        for (String used : references.classes()) {
            if (FORBIDDEN_IN_PURE.stream().anyMatch(entry -> matches(entry, used))
                    && PURE_EXCEPTIONS.stream().noneMatch(entry -> matches(entry, used))) {
                found.add(name + " uses " + used);
            }
        }
        for (String called : references.methods()) {
            if (FORBIDDEN_METHODS_IN_PURE.contains(called)) {
                found.add(name + " calls " + called);
            }
        }
        return found;
    }

    /** Removes packages that use none of the remaining ones. What is left is in a cycle, or uses one. */
    private static Set<String> dependentOnCycle(Map<String, Set<String>> uses) {
        Set<String> left = new TreeSet<>(uses.keySet());
        boolean shrunk = true;
        while (shrunk) {
            Set<String> before = Set.copyOf(left);
            shrunk = left.removeIf(name -> Collections.disjoint(uses.get(name), before));
        }
        return left;
    }

    private static Set<String> and(Set<String> some, String... more) {
        Set<String> all = new TreeSet<>(some);
        all.addAll(List.of(more));
        return all;
    }

    private interface ClassVisitor {
        void visit(String name, ClassReferences references);
    }

    private static void forEachClass(ClassVisitor visitor) throws Exception {
        for (Library library : Library.ALL) {
            for (Path file : library.classFiles()) {
                visitor.visit(className(library.classes(), file), ClassReferences.of(file));
            }
        }
    }

    private static Path compiled(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private static String className(Path root, Path file) {
        String path = root.relativize(file).toString();
        return path.substring(0, path.length() - ".class".length()).replace('/', '.');
    }

    /** The package of a class, relative to the base package. An engine has the name of its exported package. */
    private static String packageOf(String className) {
        String rest = className.substring(BASE.length() + 1);
        int dot = rest.lastIndexOf('.');
        String name = dot < 0 ? "" : rest.substring(0, dot);
        return ENGINES.getOrDefault(name, name);
    }
}
