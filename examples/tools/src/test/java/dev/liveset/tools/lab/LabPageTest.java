package dev.liveset.tools.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class LabPageTest {
    private static String metrics(String ofA, String ofB) {
        return "# TYPE a gauge\n# HELP a First.\n" + ofA + "# TYPE b counter\n# HELP b Second.\n" + ofB + "# EOF\n";
    }

    @Test
    void putsTheSamplesOfAFamilyTogether() {
        assertEquals(
                metrics("a 1\na 2\n", "b_total 2\n"),
                LabPage.merge(List.of(metrics("a 1\n", ""), metrics("a 2\n", "b_total 2\n"))));
    }
}
