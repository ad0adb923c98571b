package dev.liveset.daemon.support;

import dev.liveset.words.Words;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats times and durations for messages. */
public final class TimeText {
    private static final DateTimeFormatter TODAY = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);
    private static final DateTimeFormatter OTHER_DAY = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

    private TimeText() {}

    /** The time of day in this machine's time zone, with the date unless that is today. */
    public static String at(long wallClockMillis) {
        ZonedDateTime time = Instant.ofEpochMilli(wallClockMillis).atZone(ZoneId.systemDefault());
        return (time.toLocalDate().equals(LocalDate.now(time.getZone())) ? TODAY : OTHER_DAY).format(time);
    }

    /** A duration in the largest useful units. */
    public static String duration(long millis) {
        return Words.duration(millis);
    }
}
