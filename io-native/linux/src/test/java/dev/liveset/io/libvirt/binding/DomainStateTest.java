package dev.liveset.io.libvirt.binding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.recovery.VmState;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DomainStateTest {
    @ParameterizedTest
    @CsvSource({
        "1, 1,  RUNNING,  RUNNING,  running",
        "3, 1,  RUNNING,  PAUSED,   paused (user)",
        "3, 5,  RUNNING,  PAUSED,   paused (I/O error)",
        "3, 2,  RUNNING,  RUNNING,  paused (migrating)",
        "3, 11, ARRIVING, ARRIVING, paused (starting up)",
        "3, 2,  , ARRIVING, paused (migrating)",
        "3, 10, RUNNING,  CRASHED,  paused (crashed)",
        "6, 1,  RUNNING,  CRASHED,  crashed",
        "7, 0,  RUNNING,  PAUSED,   pmsuspended",
        "4, 1,  RUNNING,  RUNNING,  in shutdown",
        "9, 0,  RUNNING,  RUNNING,  state 9",
    })
    void shouldTellWhatADomainDoes(int state, int reason, VmState before, VmState told, String words) {
        DomainState domain = new DomainState(state, reason);
        assertEquals(told, domain.vmState(before));
        assertEquals(words, domain.words());
    }
}
