package dev.liveset.io.libvirt.binding;

import dev.liveset.VmId;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A guest's lasting I/O errors in the metadata of its running domain, which every migration takes along. A mark holds only
 * for the run that it names, because an operator may copy it into a definition.
 */
public final class ErrorMarks {
    private static final String PREFIX = "liveset-io";
    private static final String NAMESPACE = "urn:liveset:io";

    private ErrorMarks() {}

    /** Returns the errors by the aliases of the disks. */
    public static Map<String, String> of(Xml running) {
        Xml mark = running.child("metadata").child(PREFIX + ":errors");
        if (!mark.attribute("run").equals(Domains.runOf(running))) {
            return Map.of();
        }
        Map<String, String> errors = new HashMap<>();
        for (String disk : mark.attribute("disks").split(" ", -1)) {
            String[] aliasAndError = disk.split("=", 2);
            if (aliasAndError.length == 2) {
                errors.put(aliasAndError[0], aliasAndError[1]);
            }
        }
        return errors;
    }

    /** Removes the mark if there are no errors. Returns false if there is no such domain. */
    public static boolean write(long connection, VmId vm, String run, Map<String, String> errors)
            throws LibvirtException {
        String disks = new TreeMap<>(errors)
                .entrySet().stream()
                        .map(disk -> disk.getKey() + "=" + disk.getValue())
                        .collect(Collectors.joining(" "));
        String xml = errors.isEmpty()
                ? null
                : Xml.named("errors").with("run", run).with("disks", disks).text();
        return Domains.with(
                connection,
                vm,
                "libvirt did not mark the VM",
                domain -> Libvirt.virDomainSetMetadata(
                        domain, Libvirt.METADATA_ELEMENT, xml, PREFIX, NAMESPACE, Libvirt.AFFECT_LIVE));
    }
}
