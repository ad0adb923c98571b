package dev.liveset.runtime.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.runtime.calls.CallSlots.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallSlotsTest {
    private record Call(Kind kind, int number) {}

    private final CallSlots<Call> slots = new CallSlots<>(8, Call::kind);

    private void add(Kind kind, int count) {
        for (int number = 0; number < count; number++) {
            slots.add(new Call(kind, number));
        }
    }

    private List<Kind> admitAll() {
        List<Kind> admitted = new ArrayList<>();
        for (Call call = slots.admit(); call != null; call = slots.admit()) {
            admitted.add(call.kind);
        }
        return admitted;
    }

    @Test
    void shouldKeepASlotForAShutdownWhileStartsWait() {
        add(Kind.START, 100);
        assertEquals(7, admitAll().size());
        add(Kind.SHUTDOWN, 1);
        assertEquals(List.of(Kind.SHUTDOWN), admitAll());
    }

    @Test
    void shouldLeaveAQuarterToStartsWhileShutdownsWait() {
        add(Kind.START, 100);
        add(Kind.SHUTDOWN, 100);
        assertEquals(6, Collections.frequency(admitAll(), Kind.SHUTDOWN));
    }

    @Test
    void shouldLeaveThreeQuartersToAFailoverWhileShutdownsWait() {
        add(Kind.FAILOVER, 100);
        add(Kind.SHUTDOWN, 100);
        assertEquals(6, Collections.frequency(admitAll(), Kind.FAILOVER));
    }

    @Test
    void shouldHurryTheStartForWhichAStopWaits() {
        add(Kind.START, 100);
        admitAll();
        slots.hurry(call -> call.number == 99);
        assertEquals(new Call(Kind.START, 99), slots.admit());
    }
}
