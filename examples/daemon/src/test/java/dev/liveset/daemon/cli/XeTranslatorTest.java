package dev.liveset.daemon.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class XeTranslatorTest {
    private static final String UUID = "11111111-1111-4111-8111-111111111111";

    private static void means(String typed, String... words) {
        assertEquals(List.of(words), XeTranslator.translate(List.of(typed.split(" ", -1))));
    }

    private static void refuses(String typed, String part) {
        List<String> words = List.of(typed.split(" ", -1));
        String sentence = assertThrows(LivesetException.class, () -> XeTranslator.translate(words))
                .getMessage();
        assertTrue(sentence.contains(part), sentence);
    }

    @Test
    void shouldTakeWhatUsersOfXeType() {
        means("pool-ha-enable heartbeat-sr-uuids=" + UUID, "pool", "enable");
        means("pool-ha-enable ha-config:timeout=120", "pool", "enable", "ha-config:timeout=120");
        means("pool-ha-disable", "ha", "off");
        means("pool-ha-compute-max-host-failures-to-tolerate", "pool", "max");
        means("pool-param-set ha-allow-overcommit=true uuid=" + UUID, "pool", "put", "ha-allow-overcommit=true");
        means("pool-param-get uuid=" + UUID + " param-name=ha-enabled", "pool", "get", "ha-enabled");
        means(
                "vm-param-set uuid=web ha-restart-priority= order=2",
                "vm",
                "put",
                "web",
                "ha-restart-priority=",
                "order=2");
        means("vm-list is-control-domain=false --minimal", "vm", "find", "minimal=true");
        means("vm-reboot vm=web", "vm", "restart", "web");
        means("vm-start vm=web on=alpha", "vm", "start", "web", "alpha");
        means("vm-start uuid=" + UUID, "vm", "start", UUID);
        means("vm-shutdown web", "vm", "stop", "web");
        means("vm-migrate vm=web host=beta live=true", "vm", "migrate", "web", "beta");
        means("host-declare-dead uuid=" + UUID, "confirm-dead", UUID);
        means("host-evacuate host=alpha", "host", "maintenance", "alpha");
        means("host-evacuate host-uuid=" + UUID + " batch-size=2", "host", "maintenance", UUID);
        means("host-disable hostname=beta", "host", "disable", "beta");
        means("host-enable", "host", "enable");
        means("vm-start name-label=web", "vm", "start", "web");
        means("vm-param-set uuid=web name-label=www", "vm", "put", "web", "name-label=www");
        means("host-forget uuid=" + UUID + " --force", "host", "remove", UUID);
        means("pool-eject host-uuid=" + UUID, "host", "remove", UUID);
    }

    @Test
    void shouldRefuseArgumentsThatWouldChangeTheMeaning() {
        refuses("vm-shutdown vm=web force=true", "does not support 'force=true'");
        refuses("vm-shutdown vm=web --force", "does not support 'force=true'");
        refuses("vm-start vm=web paused=true", "does not support 'paused=true'");
        refuses("vm-migrate vm=web host=beta remote-master=far", "'remote-master=far'");
        refuses("vm-migrate vm=web host=beta live=false", "'live=false'");
        refuses("host-disable auto-enable=true", "'auto-enable=true'");
        refuses("vm-shutdown web db", "one command for each");
        refuses("vm-shutdown vm=web vm=db", "given twice");
        means("vm-start vm=web paused=false force=False", "vm", "start", "web");
    }

    @Test
    void shouldSayWhatItCannotDo() {
        refuses("vm-strat vm=web", "write vm-start");
        refuses("pool-recover-slaves", "elect their master");
        refuses("host-reboot address=10.0.0.2", "Nothing was done");
        refuses("host-evacuate address=10.0.0.2", "host=NAME");
        refuses("vm-start", "not found: vm=");
        refuses("vm-migrate vm=web", "not found: host=");
    }
}
