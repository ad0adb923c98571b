package dev.liveset.replay;

import dev.liveset.failover.search.LabelMap;
import dev.liveset.recovery.Attributes;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Serializes an object and everything reachable from it (FORMATS.md, "Recordings"). It is designed for an agent's
 * state, which is data, collections and a few lambdas. The simulator's {@code ImageReader} reads the result.
 */
public final class ImageWriter {
    public static final Set<Class<?>> COLLECTIONS =
            Set.of(ArrayList.class, ArrayDeque.class, HashSet.class, LinkedHashSet.class, TreeSet.class);

    public static final Set<Class<?>> MAPS = Set.of(HashMap.class, LinkedHashMap.class, TreeMap.class);

    private static final int SMALL = 1024;
    private static final List<Field> LABEL_FIELDS = List.of(
            ClassShape.field(Attributes.class, "labels"),
            ClassShape.field(Attributes.class, "requires"),
            ClassShape.field(LabelMap.class, "text"));

    private final Pseudonyms pseudonyms;
    private ByteBuffer out = ByteBuffer.allocate(SMALL).order(ByteOrder.LITTLE_ENDIAN);
    private IdentityHashMap<Object, Integer> seen = new IdentityHashMap<>();
    private final Map<Class<?>, Integer> types = new HashMap<>();

    /** Null unless a split image is being written. */
    private List<Object> listed;

    private Class<?> lastImmutable;

    /** The VMs that are written as {@link #changes}; null unless a region is being written. */
    private TableChanges.Vms changed;

    private TableChanges changes;

    /** @param pseudonyms replaces text about VMs; null to write it unchanged */
    ImageWriter(Pseudonyms pseudonyms) {
        this.pseudonyms = pseudonyms;
    }

    /** Returns a writer that uses the same pseudonyms. */
    ImageWriter forAnotherThread() {
        return new ImageWriter(pseudonyms);
    }

    /**
     * Serializes the mutable objects now, and leaves the {@linkplain ClassShape#isImmutable immutable} ones to the
     * thread that finishes the image.
     */
    SplitImage writeSplit(Object root) {
        List<Object> immutable = new ArrayList<>();
        listed = immutable;
        try {
            return new SplitImage(write(root), immutable, forAnotherThread());
        } finally {
            listed = null;
        }
    }

    /** Serializes an object that holds these VMs, of which only the changes are stored. */
    byte[] write(Object root, TableChanges.Vms vms, TableChanges since) {
        changed = vms;
        changes = since;
        try {
            return write(root);
        } finally {
            changed = null;
            changes = null;
        }
    }

    byte[] write(Object root) {
        out.clear();
        seen = new IdentityHashMap<>();
        types.clear();
        write(root, false);
        byte[] image = Arrays.copyOf(out.array(), out.position());
        if (out.capacity() > SMALL) {
            out = ByteBuffer.allocate(SMALL).order(ByteOrder.LITTLE_ENDIAN); // Large images are rare.
        }
        return image;
    }

    /**
     * @param ofVms whether strings in this object may refer to VMs
     */
    private void write(Object part, boolean ofVms) {
        if (part == null) {
            mark(ObjectTag.NOTHING);
        } else if (part instanceof String text) {
            mark(ObjectTag.TEXT);
            text(pseudonyms == null ? text : ofVms ? pseudonyms.cover(text) : pseudonyms.coverNotes(text));
        } else if (part instanceof Enum<?> choice) {
            mark(ObjectTag.CHOICE);
            type(choice.getDeclaringClass());
            room(Integer.BYTES).putInt(choice.ordinal());
        } else if (part instanceof Integer number) {
            mark(ObjectTag.INT);
            room(Integer.BYTES).putInt(number);
        } else if (part instanceof Long number) {
            mark(ObjectTag.LONG);
            room(Long.BYTES).putLong(number);
        } else if (part instanceof Boolean truth) {
            mark(ObjectTag.BOOLEAN);
            room(1).put((byte) (truth ? 1 : 0));
        } else if (listed != null && isImmutable(part.getClass())) {
            mark(ObjectTag.LISTED);
            room(Integer.BYTES).putInt(listed.size());
            listed.add(part);
        } else {
            Integer before = seen.putIfAbsent(part, seen.size());
            if (before == null) {
                writeNew(part, ofVms);
            } else {
                mark(ObjectTag.AGAIN);
                room(Integer.BYTES).putInt(before);
            }
        }
    }

    /** Remembers the last class, because large collections hold thousands of objects of the same one. */
    private boolean isImmutable(Class<?> type) {
        if (type != lastImmutable
                && ClassShape.isOurs(type)
                && ClassShape.of(type).isImmutable()) {
            lastImmutable = type;
        }
        return type == lastImmutable;
    }

    @SuppressWarnings("ReferenceEquality")
    private void writeNew(Object part, boolean ofVms) {
        Class<?> type = part.getClass();
        if (changed != null && part == changed.list()) {
            runs(changes.next(changed), ofVms);
        } else if (ClassShape.isOurs(type)) {
            object(part);
        } else if (type.isArray()) {
            array(part, ofVms);
        } else if (part instanceof Collection<?> many) {
            boolean known = COLLECTIONS.contains(type);
            mark(known ? ObjectTag.COLLECTION : many instanceof Set ? ObjectTag.SET : ObjectTag.LIST);
            if (known) {
                type(type);
            }
            room(Integer.BYTES).putInt(many.size());
            many.forEach(one -> write(one, ofVms));
        } else if (part instanceof Map<?, ?> map) {
            boolean known = MAPS.contains(type);
            mark(known ? ObjectTag.MAP : ObjectTag.FIXED_MAP);
            if (known) {
                type(type);
            }
            room(Integer.BYTES).putInt(map.size());
            map.forEach((key, value) -> {
                write(key, ofVms);
                write(value, ofVms);
            });
        } else if (part instanceof Optional<?> maybe) {
            mark(ObjectTag.OPTIONAL);
            write(maybe.orElse(null), ofVms);
        } else if (part instanceof BitSet bits) {
            mark(ObjectTag.BITS);
            longs(bits.toLongArray());
        } else if (part instanceof Duration duration) {
            mark(ObjectTag.DURATION);
            room(Long.BYTES + Integer.BYTES).putLong(duration.getSeconds()).putInt(duration.getNano());
        } else if (part instanceof InetSocketAddress address && !address.isUnresolved()) {
            mark(ObjectTag.SOCKET_ADDRESS);
            bytes(address.getAddress().getAddress());
            room(Integer.BYTES).putInt(address.getPort());
        } else {
            mark(ObjectTag.FOREIGN);
        }
    }

    private void runs(List<ListChanges.Run> runs, boolean ofVms) {
        mark(ObjectTag.CHANGES);
        room(2 * Integer.BYTES).putInt(changed.series()).putInt(runs.size());
        for (ListChanges.Run run : runs) {
            room(3 * Integer.BYTES)
                    .putInt(run.from())
                    .putInt(run.kept())
                    .putInt(run.added().size());
            run.added().forEach(vm -> write(vm, ofVms));
        }
    }

    private void object(Object part) {
        ClassShape shape = ClassShape.of(part.getClass());
        int constant = shape.constant(part);
        mark(constant < 0 ? ObjectTag.OBJECT : ObjectTag.CONSTANT);
        type(part.getClass());
        if (constant >= 0) {
            room(Integer.BYTES).putInt(constant);
            return;
        }
        try {
            for (int index = 0; index < shape.size(); index++) {
                field(part, shape.field(index), shape.tellsOfVms());
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private void field(Object of, Field field, boolean ofVms) throws IllegalAccessException {
        Class<?> type = field.getType();
        if (type == long.class) {
            room(Long.BYTES).putLong(field.getLong(of));
        } else if (type == int.class) {
            room(Integer.BYTES).putInt(field.getInt(of));
        } else if (type == boolean.class) {
            room(1).put((byte) (field.getBoolean(of) ? 1 : 0));
        } else if (type == double.class) {
            room(Double.BYTES).putDouble(field.getDouble(of));
        } else if (type.isPrimitive()) {
            throw new IllegalStateException("no image has a " + type + ", as " + field + " is");
        } else if (pseudonyms != null && type == String.class && LABEL_FIELDS.contains(field)) {
            String list = (String) field.get(of);
            mark(ObjectTag.TEXT);
            text(list.isEmpty() ? list : pseudonyms.coverLabels(list));
        } else {
            write(field.get(of), ofVms);
        }
    }

    private void array(Object array, boolean ofVms) {
        mark(ObjectTag.ARRAY);
        type(array.getClass());
        if (array instanceof long[] longs) {
            longs(longs);
            return;
        }
        int length = Array.getLength(array);
        room(Integer.BYTES).putInt(length);
        if (array instanceof int[] ints) {
            ByteBuffer into = room(length * Integer.BYTES);
            for (int number : ints) {
                into.putInt(number);
            }
        } else if (array instanceof boolean[] truths) {
            ByteBuffer into = room(length);
            for (boolean truth : truths) {
                into.put((byte) (truth ? 1 : 0));
            }
        } else if (array instanceof Object[] objects) {
            for (Object one : objects) {
                write(one, ofVms);
            }
        } else {
            throw new IllegalStateException("no image has a " + array.getClass());
        }
    }

    private void longs(long... numbers) {
        ByteBuffer into = room(Integer.BYTES + numbers.length * Long.BYTES);
        into.putInt(numbers.length);
        for (long number : numbers) {
            into.putLong(number);
        }
    }

    private void mark(ObjectTag mark) {
        room(1).put((byte) mark.ordinal());
    }

    /** Writes a class as its number in this image. The first use adds its name and the fingerprint of its fields. */
    private void type(Class<?> type) {
        Integer before = types.putIfAbsent(type, types.size());
        room(Integer.BYTES).putInt(before == null ? types.size() - 1 : before);
        if (before == null) {
            text(StoredNames.of(type));
            room(Integer.BYTES)
                    .putInt(
                            ClassShape.isOurs(type) && !type.isEnum()
                                    ? ClassShape.of(type).print()
                                    : 0);
        }
    }

    private void text(String text) {
        bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private void bytes(byte... some) {
        room(Integer.BYTES + some.length).putInt(some.length).put(some);
    }

    private ByteBuffer room(int bytes) {
        if (out.remaining() < bytes) {
            int capacity = Math.max(2 * out.capacity(), out.position() + bytes);
            out = ByteBuffer.wrap(Arrays.copyOf(out.array(), capacity))
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .position(out.position());
        }
        return out;
    }
}
