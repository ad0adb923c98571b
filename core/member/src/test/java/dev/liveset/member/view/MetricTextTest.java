package dev.liveset.member.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MetricTextTest {
    @Test
    void escapesLabels() {
        MetricText text = new MetricText("host", "h2").family("b", "counter", "", "Second.");
        text.sample("_total", 2, "reason", "a \"quoted\" \\ one");
        assertEquals("""
                # TYPE b counter
                # HELP b Second.
                b_total{host="h2",reason="a \\"quoted\\" \\\\ one"} 2
                # EOF
                """, text.toString());
    }
}
