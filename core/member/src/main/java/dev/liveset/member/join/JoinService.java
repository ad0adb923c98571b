package dev.liveset.member.join;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.member.Invitation;
import dev.liveset.member.Member;
import dev.liveset.member.MemberState;
import dev.liveset.member.support.MemberWorld;
import dev.liveset.member.support.Tasks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;

/** Admits the machines that ask with an {@link Invitation}. It blocks one of the member's tasks while it does so. */
public final class JoinService {
    /** Every member looks at the share this often for as long as it runs. */
    private static final long LOOK_NANOS = 3_000_000_000L;

    private final Member member;
    private final MemberWorld world;
    private final JoinMailbox mailbox;

    public JoinService(Member member, MemberWorld world, Path directory) {
        this.member = member;
        this.world = world;
        mailbox = new JoinMailbox(directory);
    }

    /** Looks for requests until the member has ended. */
    public void watch() {
        MemberState state = member.state();
        if (state != MemberState.ENDED && state != MemberState.HANDED_OVER) {
            world.schedule(LOOK_NANOS, this::look);
        }
    }

    /** The look is repeated if it hangs, as on a mount that was replaced. */
    private void look() {
        if (member.master().isEmpty() || !member.keys().isPresent()) {
            watch();
            return;
        }
        var unused = world.read(() -> new Tasks(world).call(mailbox::hasRequests))
                .thenAccept(hasRequests -> {
                    if (hasRequests) {
                        answerAll();
                    }
                })
                .whenComplete((any, failure) -> watch());
    }

    private void answerAll() {
        try {
            mailbox.answerAll(this::answer);
        } catch (IOException | UncheckedIOException e) {
            // The next look tries again, and the machine reports a request that stays unanswered.
        }
    }

    private String answer(String text) {
        try {
            return admit(JoinRequest.verify(text, member.keys(), Instant.now()));
        } catch (IOException | GeneralSecurityException e) {
            return JoinRequest.refusal(
                    "The pool could not process the request: " + LivesetException.withCauses(e) + ".");
        } catch (LivesetException | CompletionException e) {
            String why = Tasks.cause(e).getMessage();
            world.log().warn("A machine was not admitted to the pool. {}", why);
            return JoinRequest.refusal(why);
        }
    }

    private String admit(JoinRequest request) throws IOException, GeneralSecurityException {
        HostConfig host = request.host();
        Optional<HostId> predecessor = request.predecessor(member.config());
        UUID id = predecessor.orElse(host.id()).uuid();
        String welcome = request.welcome(id, member.keys());
        String holder = host.name() + "\n" + request.publicKey();
        String use = mailbox.holdsAny(request.uses(), holder) ? null : mailbox.reserve(request.uses(), holder);
        InetSocketAddress[] addresses = host.addresses().toArray(InetSocketAddress[]::new);
        try {
            (predecessor.isPresent()
                            ? member.replace(id, host.name(), addresses)
                            : member.admit(id, host.name(), addresses))
                    .join();
        } catch (CompletionException e) {
            if (use != null) {
                mailbox.release(use); // The machine has not got the keys.
            }
            throw e;
        }
        return welcome;
    }
}
