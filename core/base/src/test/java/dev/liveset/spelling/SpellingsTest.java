package dev.liveset.spelling;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpellingsTest {
    @ParameterizedTest
    @CsvSource({"250 ms,250", "1.5s,1500", "2m,120000", "2 MIN,120000", "1 h,3600000", "0,0", "5,", "0.5 ms,", "-1 s,"})
    void shouldReadADuration(String text, Long millis) {
        assertEquals(Optional.ofNullable(millis), Spellings.millis(text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "512;512",
                "2 GiB;2048",
                "2g;2048",
                "65 536 MiB;65536",
                "1'048'576 MB;1048576",
                "2 48 GiB;",
                "1,5 GB;1536",
                "0.125 GiB;128",
                "1.000 GiB;",
                "8,192 MiB;",
                "0.3 GiB;"
            })
    void shouldReadMemoryUnlessItCouldMeanTwoAmounts(String text, Long mib) {
        assertEquals(Optional.ofNullable(mib), Spellings.mib(text));
    }
}
