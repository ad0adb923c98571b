package dev.liveset.io.libvirt.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DomainFileTest {
    private static final VmId VM = VmId.parse("11111111-2222-4333-8444-555555555555");

    @TempDir
    Path directory;

    private Path file() {
        return directory.resolve(VM + ".xml");
    }

    private String refusal(byte[] content) throws IOException {
        Files.write(file(), content);
        return assertThrows(IOException.class, () -> new DomainFile(directory).parse(VM))
                .getMessage();
    }

    private String refusal(String content) throws IOException {
        return refusal(content.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void shouldGiveAWholeDefinitionAsItIs() throws IOException {
        String xml =
                "<?xml version='1.0'?>\n<domain type='kvm'><name>dätabase</name><uuid> " + VM + " </uuid></domain>\n";
        Files.writeString(file(), xml);
        assertEquals(xml, new DomainFile(directory).parse(VM).text());
    }

    @Test
    void shouldFindVmsByNameAndPassOverOtherFiles() throws IOException {
        Files.writeString(file(), "<domain><name>web</name><uuid>" + VM + "</uuid></domain>");
        Files.writeString(directory.resolve("notes.xml"), "<notes/>");
        Files.writeString(directory.resolve(new VmId(0, 1) + ".xml"), "<domain><name>half");
        assertEquals(Map.of("web", VM), new DomainFile(directory).names());
    }

    @Test
    void shouldCreateItsDirectoryOnlyOnAShareThatIsMounted() throws IOException {
        DomainFile files = new DomainFile(directory.resolve("domains"));
        files.createDirectory();
        assertEquals(
                "the directory " + directory.resolve("domains") + " for the VMs' definitions does not exist; mount its"
                        + " share, or create it if the pool has no definitions yet",
                assertThrows(IOException.class, files::names).getMessage());

        Files.createFile(directory.resolve("statefile"));
        files.createDirectory();
        assertEquals(Map.of(), files.names());

        DomainFile deeper = new DomainFile(directory.resolve("share/domains"));
        deeper.createDirectory();
        assertThrows(IOException.class, deeper::names);
    }

    @Test
    void shouldNameTheFileThatIsMissing() {
        String why = assertThrows(IOException.class, () -> new DomainFile(directory).parse(VM))
                .getMessage();
        assertEquals("the VM's definition " + file() + " cannot be read: there is no such file or directory", why);
    }

    @Test
    void shouldRefuseWhatIsNotThisVmsDefinition() throws IOException {
        String start = "the VM's definition " + file() + " ";
        assertEquals(start + "is not a <domain> but a <network>", refusal("<network/>"));
        assertEquals(start + "has no <uuid>; it must be " + VM, refusal("<domain><name>web</name></domain>"));
        assertEquals(
                start + "has the <uuid> " + new VmId(0, 1) + "; it must be " + VM,
                refusal("<domain><uuid>" + new VmId(0, 1) + "</uuid></domain>"));
    }

    @Test
    void shouldRefuseWhatIsNotWhole() throws IOException {
        String start = "the VM's definition " + file() + " ";
        String cut = refusal("<domain><uuid>" + VM + "</uuid>");
        assertTrue(cut.startsWith(start + "is not well-formed XML: "), cut);
        assertTrue(refusal("").startsWith(start + "is not well-formed XML: "));
        assertEquals(start + "cannot be read: it is not UTF-8 text", refusal(new byte[] {'<', (byte) 0xff}));
        assertEquals(start + "cannot be read: it is larger than 1 MiB", refusal(new byte[(1 << 20) + 1]));
    }

    @Test
    void shouldReadNoOtherFileForADefinition() throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), VM.toString());
        String why = refusal("<!DOCTYPE domain [<!ENTITY id SYSTEM '" + secret.toUri() + "'>]><domain><uuid>&id;</uuid>"
                + "</domain>");
        assertTrue(why.contains("DOCTYPE"), why);
    }
}
