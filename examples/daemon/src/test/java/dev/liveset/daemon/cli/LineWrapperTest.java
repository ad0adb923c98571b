package dev.liveset.daemon.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LineWrapperTest {
    @Test
    void shouldBreakASentenceBetweenItsWordsAndLoseNone() {
        String sentence = "! " + "Host beta is not in the pool. ".repeat(9).strip();
        String folded = LineWrapper.of(sentence + "\n\nshort");
        assertTrue(folded.lines().allMatch(line -> line.length() <= LineWrapper.COLUMNS), folded);
        assertEquals(sentence + "\n\nshort", folded.replace("\n  ", " "));
    }

    @Test
    void shouldKeepASuggestedCommandOnOneLine() {
        String advice = "Its watchdog was not armed, so its VMs wait. Make sure of that, and say so:";
        String command = "liveset confirm-dead " + "a-long-name-".repeat(6) + " --yes";
        assertEquals(advice + "\n  " + command, LineWrapper.of(advice + " " + command));
        assertEquals("Say so:\n  " + command, LineWrapper.of("Say so: " + command));
        assertEquals("Say so: liveset ha on", LineWrapper.of("Say so: liveset ha on"));
    }

    /** The command stands between the guillemets. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "List it in /etc/ceph/rbdmap, and run: «systemctl enable rbdmap»",
                "First shut it down: «virsh dumpxml --inactive 'a. b, c' | virsh define /dev/stdin && virsh shutdown db»",
                "Say so: «liveset confirm-dead beta --yes». The host's VMs then restart.",
                "The host's log has more («journalctl -u liveset -b -1»). It isn't long.",
                "Check the pool's state with '«liveset status --state-dir /var/lib/liveset»', and the hosts' logs.",
                "Other users have access to it; run «chmod 600 /etc/fence/beta.conf» on it.",
                "Allow it on the server: «echo Y > /sys/module/nfsd/parameters/some_option && exportfs -ra»",
                "Reload it: «some-new-tool reload everything»",
                "Use «'ssh -o ConnectTimeout=60 root@{host}'» by default.",
                "Patch it: «DEBIAN_FRONTEND=noninteractive apt -y -o Dpkg::Options::=--force-confold upgrade»",
                "Copy it: «cp -a /srv/domains . && echo 'done: yes'»",
                "If it is installed: «source <(liveset completion)»",
                "Run it on beta: «liveset vm start 'the \"big\" db' \"Bob's VM\" --anyway»"
            })
    void shouldBreakNoCommandAtAnyWidthOrPosition(String marked) {
        String command = marked.replaceAll(".*«(.*)».*", "$1");
        for (int columns = 20; columns <= 140; columns += 3) {
            for (String before :
                    List.of("", "It has failed. ", "The host has not joined the pool of this statefile. ")) {
                String message = before + marked.replaceAll("[«»]", "");
                for (String wrapped : List.of(
                        LineWrapper.of(message, columns),
                        LineWrapper.ofHelp("      --fix=HOW   " + message, columns))) {
                    assertTrue(wrapped.contains(command), wrapped);
                    assertTrue(wrapped.replaceAll("\n *", " ").endsWith(message), wrapped);
                }
            }
        }
    }

    @Test
    void shouldWrapProseThatOnlyResemblesACommand() {
        for (String prose : List.of(
                "Host beta stays in the liveset and its VMs are not started on any of the other hosts of the pool.",
                "The host's disk is full and the pool's statefile is as slow as the hosts' own disks were before",
                "db: the start has failed on every host of the pool that has the room and the networks for it")) {
            assertTrue(LineWrapper.of(prose, 40).lines().allMatch(line -> line.length() <= 40), prose);
        }
    }

    @Test
    void shouldContinueARowOfHelpInItsColumnAndCountNoColor() {
        String option = "  \u001b[33m--json\u001b[39m   ";
        assertEquals(
                option + "Prints the result\n             as JSON.\n",
                LineWrapper.ofHelp(option + "Prints the result as JSON.\n", 28));
    }

    @Test
    void shouldLeaveRowsOfTablesAndLongWordsWhole() {
        String row = "web  runs  " + "beta ".repeat(20) + " 64 MiB";
        assertEquals(row, LineWrapper.of(row));
        String word = "X".repeat(100);
        assertEquals("  " + word + "\n  is gone", LineWrapper.of("  " + word + " is gone"));
        assertEquals("See\n  " + word, LineWrapper.of("See " + word));
    }
}
