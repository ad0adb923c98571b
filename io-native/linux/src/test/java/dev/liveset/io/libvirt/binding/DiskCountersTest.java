package dev.liveset.io.libvirt.binding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.io.libvirt.binding.DiskCounters.Requests;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiskCountersTest {
    private static final String DISK = """
            {"device":"","node-name":"libvirt-1-format","parent":{"node-name":"a}\\"{","stats":{"rd_operations":99,"failed_wr_operations":99}},
             "stats":{"rd_operations":7,"wr_operations":8,"flush_operations":9,"timed_stats":[{"rd_operations":99}],
                      "failed_rd_operations":1,"failed_wr_operations":2,"failed_flush_operations":3,"idle_time_ns":400},
             "backing":{"stats":{"failed_rd_operations":99}}%s}
            """;

    @Test
    void shouldReadOnlyTheGuestsRequestsForEachKindOfBus() {
        String answer = "{\"return\":["
                + String.join(
                        ",",
                        DISK.formatted(",\"qdev\":\"/machine/peripheral/virtio-disk0/virtio-backend\""),
                        DISK.formatted(""),
                        DISK.formatted(",\"qdev\": \"scsi0-0-0-1\""),
                        DISK.formatted(",\"qdev\":\"/machine/system.flash0\""))
                + "],\"id\":\"libvirt-12\"}";

        assertEquals(
                Map.of(
                        "virtio-disk0", counters("/machine/peripheral/virtio-disk0/virtio-backend"),
                        "scsi0-0-0-1", counters("scsi0-0-0-1")),
                DiskCounters.parse(answer, 1000));
    }

    private static DiskCounters counters(String device) {
        return new DiskCounters(device, "libvirt-1-format", new Requests(7, 8, 9), new Requests(1, 2, 3), 600);
    }
}
