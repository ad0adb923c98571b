package dev.liveset.member.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.liveset.LivesetException;
import dev.liveset.member.Member;
import dev.liveset.member.TestMachine;
import dev.liveset.member.control.Line;
import dev.liveset.member.control.Replies;
import dev.liveset.member.view.StoredEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever text comes, a host refuses it in good form, and a client's reader returns a value or calls it malformed. */
class ClientFuzzTest {
    private static final UUID ID = new UUID(1, 1);
    private static Member member;

    /** The member never joins, so every request is parsed and none has an effect. */
    @BeforeAll
    static void start(@TempDir Path root) {
        member = new TestMachine(root, "h1", ID).builder().start();
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    static Stream<byte[]> seeds() {
        return Stream.of(
                        "view",
                        "call\tjournal after\tposition=-1",
                        "call\tfate\thost=" + ID + "\tincarnation=x",
                        "call\tvm update\tvm=" + ID
                                + "\tname=a\tmemory=1\tprotection=RESTART\tchanges=NAME\tsetting=prefer",
                        "call\thost add\thost=" + ID + "\tname=a\\\taddress=1.2.3.4 70000",
                        "call\trebalance apply\tmove=" + ID,
                        "call\tvm done\tticket=1\tlimit=5",
                        "0\npool\tobserver=" + ID + "\nhost\tid=1\tslot=64\nvm\tid=" + ID + "\thost=99\nwhy\tvm=1\nend",
                        "0\nevent\tposition=1\tentry=0\\t1\\t0\\tGAP\\t5\nage\tms=1\nevidence\nverdict\tcode=LEFT\nend",
                        "1\nerror\tcode=X\tunknown=true\nend")
                .map(PoolIdentity.UNKNOWN::addTo)
                .map(text -> text.getBytes(StandardCharsets.UTF_8));
    }

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "2m")
    void requests(byte[] data) throws IOException {
        String request = new String(data, StandardCharsets.UTF_8).replace("wait=", "");
        try {
            Replies.parse(member.answer(request).join());
        } catch (LivesetException refusal) {
            assertFalse(refusal.getMessage().startsWith("The host has failed"), refusal::getMessage);
        }
    }

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "2m")
    void replies(byte[] data) {
        List<Function<List<Line>, ?>> readers = List.of(
                lines -> ViewText.read(lines, host -> Set.of()).vms().toString(),
                lines -> StoredEvent.of(JournalText.entries(lines)).toString(),
                ValueText::verdicts,
                lines -> lines.stream().map(ValueText::fate).toList(),
                lines -> lines.stream().map(ValueText::plan).toList());
        for (Function<List<Line>, ?> reader : readers) {
            try {
                assertNotNull(reader.apply(Replies.parse(new String(data, StandardCharsets.UTF_8))));
            } catch (IOException | IllegalArgumentException | LivesetException malformed) {
                assertNotNull(malformed.getMessage());
            }
        }
    }
}
