package dev.liveset.io.libvirt.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.io.libvirt.binding.Xml;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class DefinitionMergeTest {
    private static Xml domain(String settings, String devices) throws IOException {
        return Xml.parse("a test", "<domain>" + settings + "<devices>" + devices + "</devices></domain>");
    }

    private static String disk(String target, String image) {
        return "<disk><source file='" + image + "'/><target dev='" + target + "'/></disk>";
    }

    @Test
    void editsInLibvirtAndInTheFileAreBothKept() throws IOException {
        Xml before = domain("<memory>1</memory><vcpu>1</vcpu>", disk("vda", "a") + "<rng/><rng/>");
        Xml after = domain("<memory>2</memory><vcpu>1</vcpu>", disk("vda", "top") + "<rng/>");
        Xml file = domain(
                "<!-- why --><memory>3</memory><vcpu>4</vcpu>", disk("vda", "a") + disk("vdb", "b") + "<rng/><rng/>");

        Xml merged = DefinitionMerge.merge(before, after, file);

        assertEquals(
                domain("<!-- why --><memory>2</memory><vcpu>4</vcpu>", disk("vda", "top") + disk("vdb", "b") + "<rng/>")
                        .text(),
                merged.text());
        assertEquals(merged.text(), DefinitionMerge.merge(before, after, merged).text(), "a repeat after a crash");
    }

    @Test
    void aNewNamespaceReachesTheFile() throws IOException {
        Xml after = Xml.parse("a test", "<domain xmlns:q='urn:q'><q:commandline/></domain>");

        assertEquals(
                after.text(),
                DefinitionMerge.merge(domain("", ""), after, domain("", "")).text());
    }
}
