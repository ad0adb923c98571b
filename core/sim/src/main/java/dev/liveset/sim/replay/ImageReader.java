package dev.liveset.sim.replay;

import dev.liveset.replay.ClassShape;
import dev.liveset.replay.ImageWriter;
import dev.liveset.replay.ObjectTag;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Rebuilds the objects that {@link ImageWriter} wrote. It fills in existing objects, which keeps their lambdas, and so
 * gives a new agent the recorded state. An image can yield only data: it may name only Liveset's classes and a few
 * collections, and the only Liveset code that it runs is record constructors. A damaged image causes a
 * {@link RuntimeException}.
 */
final class ImageReader {
    /** The Liveset packages that hold only data. Classes with files or threads do not belong in an image. */
    private static final List<String> PURE = List.of(
            "agent", "quorum", "fencing", "recovery", "failover", "heartbeat", "statefile", "replay", "internal");

    private static final Object NOT_YET = new Object();

    /** More than any statefile holds. A few damaged changes could otherwise fill the heap. */
    private static final int MOST_VMS = 1 << 20;

    /** Thrown for an image from a different release, whose agent has different fields. */
    static final class OtherReleaseException extends RuntimeException {
        OtherReleaseException(String type) {
            super(type);
        }
    }

    private final ByteBuffer in;
    private final LastVms lastVms;
    private final List<Object> seen = new ArrayList<>();
    private final List<StoredShapes.Shape> shapes = new ArrayList<>();
    private final Set<Object> filled = Collections.newSetFromMap(new IdentityHashMap<>());
    private List<?> listed = List.of();
    private boolean hasOlderList;

    ImageReader(ByteBuffer in) {
        this(in, new LastVms());
    }

    ImageReader(ByteBuffer in, LastVms lastVms) {
        this.lastVms = lastVms;
        this.in = in.order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * @param there the object currently in this position, which may be filled in; null if there is none
     */
    Object read(Object there) {
        ObjectTag mark = ObjectTag.of(in.get());
        switch (mark) {
            case NOTHING -> {
                return null;
            }
            case AGAIN -> {
                Object before = seen.get(in.getInt());
                if (before == NOT_YET) {
                    throw new IllegalStateException("a record contains itself");
                }
                return before;
            }
            case SPLIT -> {
                ImageReader first = new ImageReader(in);
                listed = (List<?>) first.read(null);
                hasOlderList = first.isOlder();
                return read(there);
            }
            case LISTED -> {
                return listed.get(in.getInt());
            }
            case CHOICE -> {
                return type().getEnumConstants()[in.getInt()];
            }
            case TEXT -> {
                return text();
            }
            case INT -> {
                return in.getInt();
            }
            case LONG -> {
                return in.getLong();
            }
            case BOOLEAN -> {
                return in.get() != 0;
            }
            default -> {
                int number = seen.size();
                seen.add(NOT_YET);
                Object made = make(mark, there, number);
                seen.set(number, made);
                return made;
            }
        }
    }

    /** Returns whether anything read so far had the shape of an earlier release. */
    boolean isOlder() {
        return hasOlderList || shapes.stream().anyMatch(StoredShapes.Shape::isOlder);
    }

    private Object make(ObjectTag mark, Object there, int number) {
        return switch (mark) {
            case OBJECT -> object(there, number);
            case CONSTANT -> ClassShape.of(type()).constant(in.getInt());
            case ARRAY -> array(there, number);
            case COLLECTION -> collection(there, number);
            case MAP -> map(there, number);
            case LIST -> Collections.unmodifiableList(fill(new ArrayList<>()));
            case CHANGES -> changedVms();
            case SET -> Collections.unmodifiableSet(fill(new LinkedHashSet<>()));
            case FIXED_MAP -> Collections.unmodifiableMap(fill(new LinkedHashMap<>()));
            case OPTIONAL -> Optional.ofNullable(read(null));
            case BITS -> BitSet.valueOf(longs(new long[length(Long.BYTES)]));
            case DURATION -> Duration.ofSeconds(in.getLong(), in.getInt());
            case SOCKET_ADDRESS -> address();
            case FOREIGN -> Objects.requireNonNull(there, "there is no code in this place");
            default -> throw new IllegalStateException("not made: " + mark);
        };
    }

    private List<Object> changedVms() {
        int series = in.getInt();
        List<Object> earlier = lastVms.bySeries.getOrDefault(series, List.of());
        List<Object> vms = new ArrayList<>();
        for (int runs = length(3 * Integer.BYTES); runs > 0; runs--) {
            int from = in.getInt();
            vms.addAll(earlier.subList(from, from + in.getInt()));
            for (int added = length(1); added > 0; added--) {
                vms.add(read(null));
            }
            if (vms.size() > MOST_VMS) {
                throw new IllegalStateException("a table of " + vms.size() + " VMs");
            }
        }
        lastVms.bySeries.put(series, vms);
        return Collections.unmodifiableList(vms);
    }

    private Object object(Object there, int number) {
        StoredShapes.Shape stored = shape();
        Class<?> type = stored.type();
        if (!ClassShape.isOurs(type)) {
            throw new IllegalStateException("no image has a " + type);
        }
        try {
            Object made = type.isRecord() ? record(stored) : instance(stored, there, number);
            return stored.isOlder() ? StoredShapes.complete(made) : made;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("no " + type + " can be made", e);
        }
    }

    private Object instance(StoredShapes.Shape stored, Object there, int number) throws ReflectiveOperationException {
        ClassShape shape = ClassShape.of(stored.type());
        boolean mayFill = there != null && there.getClass() == stored.type() && shape.constant(there) < 0;
        Object target = mayFill && filled.add(there) ? there : BlankObjects.of(stored.type());
        filled.add(target);
        seen.set(number, target);
        for (Field field : shape.fields()) {
            if (stored.missing().containsKey(field)) {
                field.set(target, stored.missing().get(field));
            } else {
                fill(target, field);
            }
        }
        return target;
    }

    private Object record(StoredShapes.Shape stored) throws ReflectiveOperationException {
        ClassShape shape = ClassShape.of(stored.type());
        Class<?>[] kinds = new Class<?>[shape.size()];
        Object[] parts = new Object[shape.size()];
        for (int index = 0; index < parts.length; index++) {
            Field field = shape.field(index);
            kinds[index] = field.getType();
            if (stored.missing().containsKey(field)) {
                parts[index] = stored.missing().get(field);
            } else {
                parts[index] = kinds[index].isPrimitive() ? number(kinds[index]) : read(null);
            }
        }
        Constructor<?> constructor = stored.type().getDeclaredConstructor(kinds);
        constructor.setAccessible(true);
        return constructor.newInstance(parts);
    }

    /** Skips a field that already has the right value, so that few final fields are written. */
    private void fill(Object target, Field field) throws IllegalAccessException {
        Object before = field.get(target);
        boolean isPrimitive = field.getType().isPrimitive();
        Object now = isPrimitive ? number(field.getType()) : read(before);
        if (isPrimitive ? !now.equals(before) : now != before) {
            field.set(target, now);
        }
    }

    private Object number(Class<?> kind) {
        if (kind == long.class) {
            return in.getLong();
        } else if (kind == int.class) {
            return in.getInt();
        } else if (kind == boolean.class) {
            return in.get() != 0;
        } else if (kind == double.class) {
            return in.getDouble();
        }
        throw new IllegalStateException("no image has a " + kind);
    }

    private Object array(Object there, int number) {
        Class<?> type = type();
        int length = length(type == long[].class ? Long.BYTES : type == int[].class ? Integer.BYTES : 1);
        boolean fits = there != null && there.getClass() == type && Array.getLength(there) == length;
        Object array = fits && filled.add(there) ? there : Array.newInstance(type.getComponentType(), length);
        filled.add(array);
        seen.set(number, array);
        if (array instanceof long[] longs) {
            return longs(longs);
        } else if (array instanceof int[] ints) {
            for (int i = 0; i < length; i++) {
                ints[i] = in.getInt();
            }
        } else if (array instanceof boolean[] truths) {
            for (int i = 0; i < length; i++) {
                truths[i] = in.get() != 0;
            }
        } else {
            Object[] objects = (Object[]) array;
            for (int i = 0; i < length; i++) {
                objects[i] = read(objects[i]);
            }
        }
        return array;
    }

    private long[] longs(long[] into) {
        for (int i = 0; i < into.length; i++) {
            into[i] = in.getLong();
        }
        return into;
    }

    @SuppressWarnings("unchecked")
    private Object collection(Object there, int number) {
        Collection<Object> target = (Collection<Object>) container(there, ImageWriter.COLLECTIONS);
        seen.set(number, target);
        return fill(target);
    }

    @SuppressWarnings("unchecked")
    private Object map(Object there, int number) {
        Map<Object, Object> target = (Map<Object, Object>) container(there, ImageWriter.MAPS);
        seen.set(number, target);
        return fill(target);
    }

    private Object container(Object there, Set<Class<?>> known) {
        Class<?> type = type();
        if (!known.contains(type)) {
            throw new IllegalStateException("no image has a " + type);
        }
        boolean fits = there != null && there.getClass() == type && filled.add(there);
        try {
            return fits ? there : type.getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private <C extends Collection<Object>> C fill(C target) {
        int size = length(1);
        List<Object> parts = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            parts.add(read(null));
        }
        target.clear();
        target.addAll(parts);
        return target;
    }

    private <M extends Map<Object, Object>> M fill(M target) {
        int size = length(1);
        Map<Object, Object> parts = new LinkedHashMap<>();
        for (int i = 0; i < size; i++) {
            Object key = read(null);
            parts.put(key, read(null));
        }
        target.clear();
        target.putAll(parts);
        return target;
    }

    private Object address() {
        byte[] address = new byte[length(1)];
        in.get(address);
        try {
            return new InetSocketAddress(InetAddress.getByAddress(address), in.getInt());
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    private Class<?> type() {
        return shape().type();
    }

    private StoredShapes.Shape shape() {
        int number = in.getInt();
        if (number == shapes.size()) {
            shapes.add(shape(text(), in.getInt()));
        }
        return shapes.get(number);
    }

    /** Returns the shape with the given stored name and fingerprint. */
    static StoredShapes.Shape shape(String name, int print) {
        return classes(name).stream()
                .map(type -> StoredShapes.shape(type, print))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() -> new OtherReleaseException(name));
    }

    private static List<Class<?>> classes(String name) {
        boolean isArray = name.startsWith("[L");
        List<Class<?>> listed = StoredShapes.classes(isArray ? name.substring(2, name.length() - 1) : name);
        if (listed.isEmpty()) {
            return List.of(load(name));
        }
        return isArray ? List.of(listed.get(0).arrayType()) : listed;
    }

    private static Class<?> load(String name) {
        String element = name.replaceFirst("^\\[+L?", "").replace(";", "");
        String base = ClassShape.OURS;
        String inner = element.startsWith(base) ? element.substring(base.length()) : "";
        boolean isData =
                !inner.isEmpty() && (inner.indexOf('.') < 0 || PURE.contains(inner.substring(0, inner.indexOf('.'))));
        if (!isData && !element.startsWith("java.util.") && !name.startsWith("[")) {
            throw new IllegalStateException("no image has a " + name);
        }
        try {
            return Class.forName(name, false, ImageReader.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new OtherReleaseException(name);
        }
    }

    private String text() {
        byte[] bytes = new byte[length(1)];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Reads a length. Throws if the remaining bytes cannot hold that many elements. */
    private int length(int elementBytes) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining() / elementBytes) {
            throw new IllegalStateException("a length of " + length);
        }
        return length;
    }
}
