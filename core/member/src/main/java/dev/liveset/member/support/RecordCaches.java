package dev.liveset.member.support;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.runtime.ObjectMethods;
import java.util.List;

/**
 * Java 17 keeps a strong reference to the last record whose {@code equals}, {@code hashCode} or {@code toString} it has
 * linked, and so to that record's class loader.
 */
final class RecordCaches {
    private RecordCaches() {}

    /** Links these methods for a class of the JDK, which then takes the place of ours. */
    static void clear() {
        try {
            for (String method : List.of("equals", "hashCode", "toString")) {
                MethodHandle getter = MethodHandles.identity(String.class);
                ObjectMethods.bootstrap(
                        MethodHandles.lookup(), method, MethodHandle.class, String.class, "text", getter);
            }
        } catch (Throwable e) {
            // The class loader then stays until the application links its next record.
        }
    }
}
