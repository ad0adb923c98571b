package dev.liveset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PoolConfigTest {
    /** Each host has its letter as its name, and as every digit of its id. */
    private static PoolConfig pool(String... letters) {
        List<HostConfig> hosts = Stream.of(letters)
                .map(letter -> new HostConfig(new HostId(letter.repeat(32)), letter, List.of()))
                .toList();
        return new PoolConfig(
                "P", new Generation("1".repeat(32)), hosts, TimingPresets.balanced(), PoolConfig.Mode.STRICT);
    }

    @Test
    void shouldRefuseIdsThatDifferInTheirCaseOnlyWithAnotherOneBetweenThem() {
        LivesetException refused = assertThrows(LivesetException.class, () -> pool("A", "B", "a"));
        assertTrue(refused.getMessage().contains("configured twice"), refused::getMessage);
    }

    @Test
    void shouldNameASetOfHostsInTheOrderOfTheirIndexes() {
        assertEquals(List.of("a", "c"), pool("c", "b", "a").names(0b101));
    }
}
