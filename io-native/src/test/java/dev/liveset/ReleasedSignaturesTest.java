package dev.liveset;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.contract.ReleasedSignatures;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs that were built with an earlier release run with this one. What is new passes. */
class ReleasedSignaturesTest {
    /** Each list holds the lines that the earlier lists lack. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "api-0.1.0.txt",
                "api-0.2.0.txt",
                "api-0.3.0.txt",
                "api-0.4.0.txt",
                "api-0.5.0.txt",
                "api-0.6.0.txt",
                "api-0.7.0.txt"
            })
    void shouldKeepEveryReleasedSignature(String release) throws Exception {
        assertEquals(List.of(), ReleasedSignatures.missing(LivesetException.class, release));
    }

    /** Up to 0.3.0, this module and the planner held all of these packages. */
    @Test
    void shouldKeepEveryPackageForAProgramThatRequiresTheProtocol() {
        assertEquals(
                List.of(
                        "",
                        ".agent",
                        ".failover",
                        ".fencing",
                        ".heartbeat",
                        ".quorum",
                        ".quorum.roles",
                        ".recovery",
                        ".statefile"),
                Library.in("core/protocol").withDependencies().stream()
                        .flatMap(library -> library.exports().stream())
                        .map(name -> name.substring("dev.liveset".length()))
                        .sorted()
                        .toList());
    }

    @Test
    void shouldNoticeANewRecordComponent() {
        record Start(int vm, int host) {}
        String before = Start.class.getName() + ": record(vm)";
        String now = Start.class.getName() + ": record(vm, host)";

        assertEquals(
                List.of(before),
                ReleasedSignatures.missing(List.of(before, now), ReleasedSignatures.closedParts(Start.class)));
    }

    public interface Parent {
        int kept();

        default void madeAbstract() {}

        static void notInherited() {}
    }

    public interface Child extends Parent {
        @Override
        void madeAbstract();
    }

    @Test
    void shouldCountTheMethodsThatAnInterfaceInherits() {
        assertEquals(
                List.of(Child.class.getName() + ": public abstract int kept();"),
                ReleasedSignatures.inherited(Child.class));
    }

    @Test
    void shouldNoticeWhatIsGoneOrChangedAndPassWhatIsNew() {
        List<String> released = List.of(
                "public final class a.B implements a.C",
                "a.B: public int size();",
                "public interface a.D extends a.C",
                "a.D: public abstract void close();");
        List<String> more = List.of(
                "public final class a.B implements a.C, a.E",
                "a.B: public int size();",
                "a.B: public int length();",
                "public interface a.D extends a.C, a.E",
                "a.D: public abstract void close();");
        assertEquals(List.of(), ReleasedSignatures.missing(released, more));

        List<String> other = List.of(
                "public class a.B implements a.E",
                "a.B: public long size();",
                "public interface a.D extends a.C",
                "a.D: public abstract void close();");
        assertEquals(released.subList(0, 2), ReleasedSignatures.missing(released, other));
    }
}
