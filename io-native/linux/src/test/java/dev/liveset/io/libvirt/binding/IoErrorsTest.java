package dev.liveset.io.libvirt.binding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.VmId;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IoErrorsTest {
    @ParameterizedTest
    @CsvSource({
        "report,false,Input/output error,3,top false 3000000",
        "ignore,false,Stale file handle,3600000,top false 0",
        "report,true,No space left on device,-3600000,top true 0",
        "report,false,No space left on device,0,top true 0",
        "report,false,Disk quota exceeded,0,top true 0",
        "stop,false,Input/output error,0,''"
    })
    void shouldReportWhatTheGuestGets(String action, boolean noSpace, String reason, long ageMillis, String expected) {
        String details = "{\"device\":\"\",\"nospace\":%s,\"node-name\":\"top\",\"reason\":\"%s\",\"action\":\"%s\"}"
                .formatted(noSpace, reason, action);
        StringBuilder heard = new StringBuilder();

        IoErrors.report(
                new VmId(0, 1),
                details,
                Duration.ofMillis(ageMillis),
                (vm, node, isFull, ageNanos) -> heard.append(node + " " + isFull + " " + ageNanos));

        assertEquals(expected, heard.toString());
    }
}
