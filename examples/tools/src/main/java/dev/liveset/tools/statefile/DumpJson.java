package dev.liveset.tools.statefile;

import dev.liveset.codec.formats.StatefileDump;
import dev.liveset.codec.formats.StatefileDump.Part;
import dev.liveset.daemon.support.JsonText;
import java.util.stream.Collectors;

/** A dump as JSON (RFC 8259): {@code {"parts":[{"name":…,"offset":…,"verdict":…,"valid":…,"fields":{…}}]}}. */
final class DumpJson {
    private DumpJson() {}

    static String of(StatefileDump dump) {
        return dump.parts().stream().map(DumpJson::part).collect(Collectors.joining(",\n", "{\"parts\":[\n", "]}"));
    }

    private static String part(Part part) {
        return "{\"name\":" + JsonText.of(part.name()) + ",\"offset\":" + part.offset() + ",\"verdict\":"
                + JsonText.of(part.verdict()) + ",\"valid\":" + part.isValid() + ",\"fields\":"
                + JsonText.of(part.fields()) + "}";
    }
}
