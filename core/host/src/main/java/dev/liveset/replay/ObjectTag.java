package dev.liveset.replay;

/** The tag that starts each object in an image. The ordinal is the byte that is stored. */
public enum ObjectTag {
    NOTHING,
    /** The number of an object that appeared earlier. */
    AGAIN,
    /** A Liveset object: its class, then its fields. */
    OBJECT,
    /** A static constant: its class and its index among the constants of that class. */
    CONSTANT,
    /** An enum constant: its class and ordinal. */
    CHOICE,
    TEXT,
    INT,
    LONG,
    BOOLEAN,
    /** Seconds and nanoseconds. */
    DURATION,
    /** The bytes of the address, and the port. */
    SOCKET_ADDRESS,
    /** An array: its class, its length, its elements. */
    ARRAY,
    /** A list, a set or a queue of a class that has a public constructor: the class, the size, the elements. */
    COLLECTION,
    /** An unmodifiable list. */
    LIST,
    /** An unmodifiable set, in iteration order. */
    SET,
    /** A map of a class that has a public constructor. */
    MAP,
    /** An unmodifiable map, in iteration order. */
    FIXED_MAP,
    OPTIONAL,
    BITS,
    /** Code, or an object of a foreign class. Nothing is stored; the reader keeps its own object in that place. */
    FOREIGN,
    /** Starts an image in two parts: the image of a list of immutable objects, then the image itself. */
    SPLIT,
    /** An immutable object, by its index in that list. */
    LISTED,
    /** The VMs of a pool table or the claims of a manifest, as changes to the last such list in the same file. */
    CHANGES;

    private static final ObjectTag[] ALL = values();

    public static ObjectTag of(byte number) {
        if (number < 0 || number >= ALL.length) {
            throw new IllegalStateException("no object begins with " + number);
        }
        return ALL[number];
    }
}
