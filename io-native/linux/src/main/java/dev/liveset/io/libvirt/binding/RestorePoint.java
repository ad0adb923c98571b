package dev.liveset.io.libvirt.binding;

import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * What libvirt knows about a snapshot or a backup checkpoint. The data itself is in the disk images.
 *
 * @param isCurrent whether the next snapshot becomes this one's child
 */
public record RestorePoint(Kind kind, String name, boolean isCurrent, String xml) {
    private static final String UNREADABLE = "libvirt cannot list the VM's snapshots and checkpoints";
    private static final int REDEFINE = 1;
    private static final int AS_CURRENT = 2;
    private static final int METADATA_ONLY = 2;

    /** libvirt has the same functions for both kinds. It defines no snapshot for a stopped domain with checkpoints. */
    public enum Kind {
        SNAPSHOT("Snapshot", 1 << 10),
        CHECKPOINT("Checkpoint", 1 << 1);

        private final String word;
        private final int parentsFirst;

        Kind(String word, int parentsFirst) {
            this.word = word;
            this.parentsFirst = parentsFirst;
        }

        private com.sun.jna.Function function(String pattern) {
            return SetupCalls.LIBRARY.getFunction("virDomain" + pattern.replace("*", word));
        }

        private int number(String pattern, Object... arguments) {
            return function(pattern).invokeInt(arguments);
        }

        private long pointer(String pattern, Object... arguments) {
            return function(pattern).invokeLong(arguments);
        }
    }

    private interface Visitor {
        void visit(Kind kind, long point) throws LibvirtException;
    }

    /** Identifies the point within its domain. */
    public String key() {
        return kind + " " + name;
    }

    /** Returns a domain's points in an order in which they can be defined. Omitting the XML saves a call for each. */
    static List<RestorePoint> of(long domain, boolean withXml) throws LibvirtException {
        List<RestorePoint> found = new ArrayList<>();
        try {
            forEach(domain, false, (kind, point) -> found.add(read(kind, point, withXml)));
        } catch (LibvirtException e) {
            throw e.isPointChanging()
                    ? LibvirtException.notAsked(
                            "a snapshot or checkpoint is being made or deleted; try again afterwards")
                    : e;
        }
        return found;
    }

    private static RestorePoint read(Kind kind, long point, boolean withXml) throws LibvirtException {
        String xml = withXml ? Libvirt.text(kind.pointer("*GetXMLDesc", point, Libvirt.XML_SECURE), UNREADABLE) : "";
        return new RestorePoint(
                kind,
                new Pointer(kind.pointer("*GetName", point)).getString(0, "UTF-8"),
                kind == Kind.SNAPSHOT && Libvirt.checked(kind.number("*IsCurrent", point, 0), UNREADABLE) == 1,
                xml.strip());
    }

    /**
     * Makes libvirt forget all points of a domain, without changing its images. Children go first, because libvirt rewrites
     * those of a deleted snapshot, and fails at a disk that was plugged only into the running domain.
     */
    static void forgetAll(long domain) throws LibvirtException {
        forEach(
                domain,
                true,
                (kind, point) -> Libvirt.checked(
                        kind.number("*Delete", point, METADATA_ONLY),
                        "libvirt did not release a snapshot or checkpoint"));
    }

    void defineIn(long domain) throws LibvirtException {
        long point = kind.pointer("*CreateXML", domain, xml, REDEFINE | (isCurrent ? AS_CURRENT : 0));
        if (point == 0) {
            throw LibvirtException.last(
                    "libvirt did not accept the " + kind.word.toLowerCase(Locale.ROOT) + " " + name);
        }
        kind.number("*Free", point);
    }

    private static void forEach(long domain, boolean childrenFirst, Visitor visitor) throws LibvirtException {
        for (Kind kind : Kind.values()) {
            long[] points = list(domain, kind);
            try {
                for (int at = 0; at < points.length; at++) {
                    visitor.visit(kind, points[childrenFirst ? points.length - 1 - at : at]);
                }
            } finally {
                for (long point : points) {
                    kind.number("*Free", point);
                }
            }
        }
    }

    private static long[] list(long domain, Kind kind) throws LibvirtException {
        if (Domains.isXen(Libvirt.virDomainGetConnect(domain))) {
            return new long[0]; // Xen's driver has neither kind, and would log each request as an error.
        }
        long[] array = new long[1];
        int count = Libvirt.checked(kind.number("ListAll*s", domain, array, kind.parentsFirst), UNREADABLE);
        long[] points = count == 0 ? new long[0] : new Pointer(array[0]).getLongArray(0, count);
        Native.free(array[0]);
        return points;
    }
}
