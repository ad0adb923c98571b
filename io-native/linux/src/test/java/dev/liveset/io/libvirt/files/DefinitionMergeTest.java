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

    @Test
    void shouldKeepTheSecretsThatADumpLeavesOutButNotOverruleAnEdit() throws IOException {
        String vnc = " passwd='a&amp;b' passwdValidTo='2030-01-01T00:00:00'";
        String cookies = "<cookies><cookie name='a'>b</cookie></cookies>";
        String text = "<domain><devices><graphics type='vnc'%s/><graphics type='spice' passwd='%s'/>"
                + "<disk><source protocol='https' name='%s'><host name='h'/>%s</source><target dev='vda'/></disk>"
                + "</devices></domain>";
        Xml domain = Xml.parse("the domain", text.formatted(vnc, "old", "disk", cookies));
        Xml dump = Xml.parse("the file", text.formatted("", "new", "disk", ""));
        Xml edited = Xml.parse("the file", text.formatted(" passwd=''", "new", "other", ""));

        assertEquals(
                text.formatted(vnc, "new", "disk", cookies),
                DefinitionMerge.withSecrets(dump, domain).text());
        assertEquals(edited.text(), DefinitionMerge.withSecrets(edited, domain).text());
    }
}
