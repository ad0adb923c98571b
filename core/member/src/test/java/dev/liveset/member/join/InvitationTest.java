package dev.liveset.member.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.codec.PoolKeys;
import dev.liveset.member.Invitation;
import dev.liveset.member.KeyChange;
import dev.liveset.member.Member;
import dev.liveset.member.TestMachine;
import dev.liveset.member.support.Arguments;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.recovery.Attribute;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class InvitationTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path root;

    private final PoolKeys keys = PoolKeys.random();

    private static void assertRefused(String reason, Executable call) {
        String message = assertThrows(LivesetException.class, call).getMessage();
        assertTrue(message.contains(reason), message);
    }

    private TestMachine machine(String name) {
        return new TestMachine(root, name, UUID.randomUUID());
    }

    private Invitation.Welcome join(Invitation invitation, TestMachine machine) throws Exception {
        return invitation.join(
                root, root.resolve(machine.id + ".receipt"), PATIENCE, machine.id, machine.name, machine.address);
    }

    private JoinRequest request(String name, String publicKey) {
        TestMachine machine = machine(name);
        return new JoinRequest(
                new InvitationTerms(UUID.randomUUID(), Instant.EPOCH, 1, List.of("b")),
                Arguments.hostConfig(machine.id, name, machine.address),
                publicKey);
    }

    @Test
    void shouldAcceptOnlyWhatTheInvitationAllows() {
        JoinRequest request = request("b", "00");
        String text = request.signedWith(request.terms().secret(keys));
        assertEquals(request, JoinRequest.verify(text, keys, Instant.EPOCH));
        assertRefused("expired", () -> JoinRequest.verify(text, keys, Instant.ofEpochSecond(1)));
        assertRefused(
                "another pool", () -> JoinRequest.verify(text.replace("1970-01", "2970-01"), keys, Instant.EPOCH));
        assertRefused("damaged", () -> JoinRequest.verify(text.substring(0, 80), keys, Instant.EPOCH));
        PoolKeys changing = KeyChange.to(PoolKeys.random()).keysAt(KeyChange.Stage.ACCEPTING, keys);
        assertRefused("key has changed", () -> JoinRequest.verify(text, changing, Instant.EPOCH));
        JoinRequest other = request("c", "00");
        assertRefused(
                "not for c",
                () -> JoinRequest.verify(other.signedWith(other.terms().secret(keys)), keys, Instant.EPOCH));
    }

    @Test
    void shouldRevealTheKeyOnlyToTheMachineThatAsked() throws Exception {
        var own = Secrets.newKeyPair();
        JoinRequest request = request("b", Secrets.publicKey(own));
        byte[] secret = request.terms().secret(keys);
        String answer = request.welcome(UUID.randomUUID(), keys);
        assertEquals(keys.text(), request.open(answer, secret, own).keys().text());
        assertRefused("not from the pool", () -> request.open(answer, secret, Secrets.newKeyPair()));
        assertRefused(
                "not from the pool",
                () -> request.open(request.welcome(UUID.randomUUID(), PoolKeys.random()), secret, own));
        assertFalse((answer + Invitation.forAny(1, keys, Instant.MAX).text())
                .contains(keys.text().strip()));
    }

    @Test
    void shouldWithdrawARequestThatNoHostTakes() {
        assertRefused("No host of the pool saw", () -> new JoinMailbox(root).ask("", Duration.ZERO));
        assertEquals(0, root.resolve(".join").toFile().list().length);
    }

    @Test
    @Tag("slow")
    void shouldAdmitOneMachineAndLetAnotherTakeItsPlace() throws Exception {
        TestMachine a = machine("a");
        try (Member member = a.builder()
                .createIfMissing("Office", TestMachine.TIMINGS, 10)
                .keys(keys)
                .acceptJoins(root)
                .start()) {
            member.joined().join().operations().enableHa(true).join();
            Invitation once =
                    Invitation.parse(Invitation.forAny(1, keys, Instant.MAX).text());
            TestMachine b = machine("b");
            assertEquals(keys.text(), join(once, b).keys().text());
            assertEquals(b.id, join(once, b).id());
            assertRefused("already been used", () -> join(once, machine("c")));
            member.operations().setHost(b.id, Map.of("rack", "r2")).join();

            TestMachine spare = machine("b");
            assertRefused("another address", () -> join(Invitation.forAny(1, keys, Instant.MAX), spare));
            assertEquals(
                    b.id,
                    join(Invitation.forHosts(List.of("b"), keys, Instant.MAX), spare)
                            .id());
            assertEquals(List.of(spare.address), member.config().host(1).addresses());
            assertEquals(
                    "r2",
                    MemberAccess.of(member)
                            .status()
                            .orElseThrow()
                            .table()
                            .hostAttributes(1)
                            .get(Attribute.RACK));
            assertEquals(Set.of(a.id, b.id), member.hosts());
        }
    }
}
