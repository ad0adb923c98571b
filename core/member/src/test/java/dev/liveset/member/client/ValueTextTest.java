package dev.liveset.member.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.member.control.Line;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.OnMaintenance;
import dev.liveset.recovery.VmSpec;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ValueTextTest {
    @Test
    void shouldSendAVmsSettingsUnderTheKeysThatTheLastReleaseKnows() {
        VmSpec vm = VmSpec.builder(new UUID(1, 1), "db")
                .memoryMib(1)
                .onMaintenance(OnMaintenance.STOP)
                .staysPut(true)
                .build();

        Line line = ValueText.with(Line.of("vm protect"), vm).build();

        assertEquals(Map.of(Attribute.MAINTENANCE, "stop", Attribute.STAYS_PUT, "yes"), vm.attributes());
        assertEquals(Map.of("cold-moves", "stop", "cordoned", "yes"), line.pairs("setting"));
        assertEquals(vm, ValueText.spec(line));
    }
}
