package dev.liveset.daemon.commands;

import dev.liveset.HostId;
import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.ShellWords;
import dev.liveset.StatefilePlace;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.codec.PoolKeys;
import dev.liveset.daemon.admin.statefile.StatefileFormatter;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.config.StatefileDisk;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.control.Request;
import dev.liveset.daemon.support.Addresses;
import dev.liveset.daemon.support.Names;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.member.Member;
import dev.liveset.runtime.LivesetHost;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Changes the configuration of a running pool: its hosts, timings, policy or statefile (EDITIONS.md). */
public final class ConfigChanges {
    private static final List<String> VERBS =
            List.of("host add", "host remove", "host replace", "host key", "ha timings", "ha policy", "ha disk");
    private static final String NEXT =
            " Copy the configuration file (without any 'id' line) and the key of this host to"
                    + " that machine, and start liveset there. With libvirt, a token does that: liveset pool token";

    private final Supplier<Member> member;
    private final Supplier<LivesetHost> host;
    private final PoolFile given;
    private final PoolKeys keys;

    /**
     * @param host supplies the current agent; null before the first start
     * @param given the pool as the host's file has it
     */
    public ConfigChanges(Supplier<Member> member, Supplier<LivesetHost> host, PoolFile given, PoolKeys keys) {
        this.member = member;
        this.host = host;
        this.given = given;
        this.keys = keys;
    }

    /** Whether this class carries out the request. An {@code ha} verb without a value is only a question. */
    public static boolean takes(Request request) {
        return request.words().size() > 2 && VERBS.contains(request.verb());
    }

    public Reply answer(List<String> words) {
        try {
            PoolConfig pool = member.get().config();
            List<String> rest = words.subList(2, words.size());
            return switch (words.get(1)) {
                case "add" -> add(pool, rest);
                case "remove" -> remove(pool, rest.get(0));
                case "replace" -> replace(pool, rest);
                case "key" -> key(rest.get(0));
                case "policy" -> policy(rest.get(0));
                case "disk" -> disk(rest);
                default -> timings(rest.get(0));
            };
        } catch (LivesetException e) {
            return new Reply(2, PlainText.of(e.getMessage()));
        } catch (IOException e) {
            return Reply.refused("The statefile cannot be prepared for this change: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Reply.refused("The host is shutting down.");
        }
    }

    private Reply add(PoolConfig pool, List<String> words) throws InterruptedException {
        String name = words.get(0);
        requireNew(pool, name);
        boolean hasId = words.get(words.size() - 1).startsWith("id=") && words.size() > 1;
        UUID id = hasId
                ? HostId.parse(words.get(words.size() - 1).substring("id=".length()))
                        .uuid()
                : UUID.randomUUID();
        InetSocketAddress[] addresses = Addresses.parse(words.subList(1, words.size() - (hasId ? 1 : 0)));
        return change(() -> member.get().admit(id, name, addresses), name + " was added to the pool." + NEXT);
    }

    private Reply remove(PoolConfig pool, String name) throws InterruptedException {
        int place = place(pool, name);
        requireOut(place, name, "Put it into maintenance first: " + ShellWords.command("host", "maintenance", name));
        return change(
                () -> member.get().eject(pool.idOf(place).uuid()),
                name + " was removed from the pool. It cannot rejoin unless it is added again.");
    }

    private Reply replace(PoolConfig pool, List<String> words) throws InterruptedException {
        String name = words.get(0);
        int place = place(pool, name);
        requireOut(
                place,
                name,
                "Power it off, or put it into maintenance: " + ShellWords.command("host", "maintenance", name));
        boolean isRenamed = words.size() > 1 && words.get(1).indexOf(':') < 0;
        String other = isRenamed ? words.get(1) : name;
        if (!other.equals(name)) {
            requireNew(pool, other);
        }
        InetSocketAddress[] addresses = Addresses.parse(words.subList(isRenamed ? 2 : 1, words.size()));
        return change(
                () -> member.get().replace(pool.idOf(place).uuid(), other, addresses),
                other + " has replaced " + name + "." + NEXT);
    }

    private Reply key(String word) {
        return word.equals("signed")
                ? reply(member.get().statefileSigned(), "")
                : Reply.done(member.get().keyStage(word).name());
    }

    private Reply timings(String name) throws InterruptedException {
        Timings timings = TimingPresets.named(name);
        return edit(now -> now.withTimings(timings), "All hosts use the timings " + name + " now.");
    }

    private Reply policy(String name) throws InterruptedException {
        for (PoolConfig.Policy policy : PoolConfig.Policy.values()) {
            if (policy.name().equalsIgnoreCase(name)) {

                return edit(now -> now.withPolicy(policy), "All hosts use the policy " + name + " now.");
            }
        }
        throw invalid("There is no policy '" + name + "'. The policies are xenserver and majority.");
    }

    private Reply disk(List<String> words) throws IOException, InterruptedException {
        String name = words.get(0);
        List<String> options = new ArrayList<>(words.subList(1, words.size()));
        boolean oldIsGone = options.remove("old=gone");
        if (!StatefileDisk.isAbsolute(name)
                || options.size() > 1
                || !options.stream().allMatch(option -> option.matches("vms=[1-9][0-9]{0,8}"))) {
            throw invalid(
                    "Give the disk by a path that is the same on every host: liveset ha disk /srv/nfs/statefile vms=500");
        }
        int vms = options.isEmpty() ? 0 : Integer.parseInt(options.get(0).substring("vms=".length()));
        String done = PlainText.of("The pool's statefile is " + name + " now. Write 'statefile = " + name
                + "' into the configuration file of every host, including offline ones. Then you can"
                + " remove the old disk.");
        if (isRunning() && LostStatefile.isLost(member.get(), file().statefile())) {
            return reply(LostStatefile.replace(member.get(), file(), keys, name, vms, oldIsGone), done);
        }
        Reply settled = edit(now -> now, done); // Finishes or reverts an earlier change.
        StatefilePlace present = file().pool().edition().statefile();
        if (settled.code() != 0 || present.disk().equals(name) && (vms == 0 || vms == present.maxVms())) {
            return settled;
        }
        StatefilePlace place = StatefileFormatter.formatForMove(file(), Path.of(name), vms, keys);
        return edit(now -> now.withStatefile(place), done);
    }

    private PoolFile file() {
        return given.with(member.get().config());
    }

    private Reply edit(UnaryOperator<PoolConfig> edit, String done) throws InterruptedException {
        return change(() -> member.get().change(edit), done);
    }

    private Reply change(Supplier<CompletableFuture<Void>> change, String done) throws InterruptedException {
        if (!isRunning()) {
            return Reply.refused("This host is offline. Run the command on a host that is online.");
        }
        if (LostStatefile.isLost(member.get(), file().statefile())) {
            return Reply.refused("The pool cannot be changed while its statefile is unavailable. If the statefile is"
                    + " permanently lost, move to another one first: liveset ha disk PATH");
        }
        return reply(change.get(), done);
    }

    private static Reply reply(CompletableFuture<Void> change, String done) {
        return Replies.to(change, any -> Reply.done(done));
    }

    private boolean isRunning() {
        return host.get() != null && !host.get().ended().isDone();
    }

    /** The member would refuse too, but later, and without the command that helps. */
    private void requireOut(int place, String name, String how) {
        if (member.get()
                .status()
                .filter(now -> HostSet.contains(now.liveset() & ~now.excluded(), place))
                .isPresent()) {
            throw invalid(name + " is online. " + how);
        }
    }

    private static void requireNew(PoolConfig pool, String name) {
        if (name.isBlank()
                || name.startsWith("-")
                || name.chars().anyMatch(Character::isISOControl)
                || pool.host(0).vacated().name().equals(name)) {
            throw invalid("'" + name + "' is not a valid host name; give another one.");
        }
        if (pool.hosts().stream().anyMatch(host -> host.name().equals(name))) {
            throw invalid("The pool has a host '" + name + "' already; give the new one another name.");
        }
    }

    private static int place(PoolConfig pool, String name) {
        for (int place = 0; place < pool.hostCount(); place++) {
            if (!pool.host(place).isVacant() && Names.isNamed(pool.host(place), name)) {
                return place;
            }
        }
        throw invalid("There is no host '" + name + "' in this pool. To list the hosts: liveset host list");
    }

    private static LivesetException invalid(String sentence) {
        return new LivesetException(Code.INVALID_CONFIG, sentence);
    }
}
