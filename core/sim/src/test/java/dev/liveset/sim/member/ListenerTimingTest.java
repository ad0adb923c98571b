package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.member.JournalEvent;
import dev.liveset.member.Member;
import dev.liveset.recovery.CommandResult;
import dev.liveset.sim.TestHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A listener can act on a VM's event: the view agrees with it, and the pool takes the next command. */
@Tag("slow")
class ListenerTimingTest extends ShippedPool {
    @Test
    void shouldShowTheResultOfAnEventInTheViewOfEveryHost() {
        begin(3);
        start("db", 4, "h2");
        pass(5);
        UUID db = vms.get("db");
        Set<String> seen = new TreeSet<>();
        for (TestHost host : pool.hosts()) {
            Member member = host.member();
            member.journal().addListener(event -> {
                if (event instanceof JournalEvent.VmEvent) {
                    var unused = member.view()
                            .thenAccept(view -> seen.add(event.type() + " "
                                    + view.vm(db).orElseThrow().state()));
                }
            });
        }

        for (int round = 0; round < 6; round++) {
            Duration pause = Duration.ofMillis(3_000 + 137 * round);
            done(operations().migrate(db, id("h" + (1 + (round + 2) % 3))).done());
            pool.run(pause);
            done(operations().stop(db).done());
            pool.run(pause);
            done(operations().start(db).done());
            pool.run(pause);
        }

        assertEquals(Set.of("VM_MIGRATED RUNNING", "VM_STARTED RUNNING", "VM_STOPPED STOPPED"), seen);
    }

    @Test
    void shouldTakeTheNextMigrationFromAListener() {
        begin(3);
        start("db", 4, "h2");
        UUID db = vms.get("db");
        List<CommandResult.Status> results = new ArrayList<>();
        List<UUID> route = new ArrayList<>(List.of(id("h1"), id("h2"), id("h3"), id("h2"), id("h1")));
        pool.member("h1").journal().addListener(event -> {
            if (event.type() == JournalEvent.Type.VM_MIGRATED && !route.isEmpty()) {
                var unused =
                        operations().migrate(db, route.remove(0)).done().thenAccept(one -> results.add(one.status()));
            }
        });

        done(operations().migrate(db, id("h3")).done());
        pass(60);

        assertEquals(Collections.nCopies(5, CommandResult.Status.DONE), results);
    }
}
