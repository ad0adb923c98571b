package dev.liveset.replay;

/**
 * Writes or reads the fields of an object. Each call takes a field's current value and returns the value to store, so
 * one list of fields works in both directions.
 */
public interface FieldCodec {
    int next(int now);

    long next(long now);

    boolean next(boolean now);

    String next(String now);

    /** Writes or reads the first {@code count} elements of an array. */
    void next(int[] numbers, int count);
}
