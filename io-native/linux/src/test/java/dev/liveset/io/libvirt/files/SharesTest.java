package dev.liveset.io.libvirt.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.runtime.files.MountTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharesTest {
    private static List<String> askedFor(String... paths) throws IOException {
        Map<Path, MountTable.Entry> mounted = new HashMap<>();
        Map.of("/nowhere/ceph", "ceph", "/nowhere/auto", "autofs", "/nowhere/auto/mounted", "nfs")
                .forEach((point, type) ->
                        mounted.put(Path.of(point), new MountTable.Entry("0:1", Path.of(point), type, "", List.of())));
        List<String> asked = new ArrayList<>();
        Shares.requireAnswers(
                Stream.of(paths).map(Path::of).toList(),
                mounted,
                question -> asked.add(question.mount().type() + " " + question.directory()));
        return asked;
    }

    @Test
    void shouldAskAMountedShareOnce() throws IOException {
        assertEquals(List.of("ceph /nowhere/ceph"), askedFor("/nowhere/ceph/a", "/nowhere/ceph/b", "/nowhere/local"));
        assertEquals(List.of("nfs /nowhere/auto/mounted"), askedFor("/nowhere/auto/mounted/disk"));
    }

    @Test
    void shouldAskAnAutomounterForEachNameThatItMayHaveToMount() throws IOException {
        assertEquals(
                List.of("autofs /nowhere/auto/isos", "autofs /nowhere/auto/old", "autofs /nowhere/auto"),
                askedFor("/nowhere/auto/isos/setup.iso", "/nowhere/auto/old/disk", "/nowhere/auto"));
    }
}
