package dev.liveset.io.libvirt.binding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class XmlTest {
    private static final String ODD = "<?xml version='1.0'?>\r\n<!-- <a> it's -->\n<a  z=\"1 > '0\" b = '/>'>\n"
            + "  <b><![CDATA[<b>]]> &amp; ü</b><?x <c/> ?>\n  <!-- keep -->\n  <c k=\" n='1'\" n='2' />\n  <d></d >\n</a>\n<!-- end -->";

    @Test
    void shouldKeepEveryCharacterOutsideAnEdit() throws IOException {
        Xml root = Xml.parse("it", ODD);
        assertEquals(ODD, root.text());
        assertEquals("<b> & ü", root.child("b").content());
        assertEquals(
                ODD.replace("n='2'", "n='3'"),
                root.put(root.child("c").with("n", "3")).text());
        assertEquals(
                ODD.replace("\n  <c k=\" n='1'\" n='2' />", ""),
                root.without("c").text());
        assertEquals(
                ODD.replace("<d></d >", "<d><e/></d >"),
                root.put(root.child("d").add(Xml.named("e"))).text());
    }

    @Test
    void shouldWriteAnyValueSoThatItIsReadBack() throws IOException {
        String value = "a'b\"c<d>&e\n\tf";
        String text = Xml.named("a").add(Xml.named("b").with("v", value)).text();
        assertEquals(value, Xml.parse("it", text).child("b").attribute("v"));
    }

    @Test
    void shouldRefuseEndlessNesting() {
        assertThrows(IOException.class, () -> Xml.parse("it", "<a>".repeat(50_000) + "</a>".repeat(50_000)));
    }
}
