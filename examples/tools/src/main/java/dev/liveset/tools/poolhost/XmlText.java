package dev.liveset.tools.poolhost;

import java.io.StringWriter;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/** Writes XML with one element per line, so that both people and scripts can read it. */
final class XmlText {
    private final StringWriter text = new StringWriter();
    private final XMLStreamWriter writer;
    private int depth;

    XmlText(String root, String version) throws XMLStreamException {
        writer = XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(text);
        writer.writeStartDocument("UTF-8", "1.0");
        open(root);
        writer.writeAttribute("version", version);
    }

    void open(String name) throws XMLStreamException {
        newLine(depth++);
        writer.writeStartElement(name);
    }

    void close() throws XMLStreamException {
        newLine(--depth);
        writer.writeEndElement();
    }

    void element(String name, Object value) throws XMLStreamException {
        newLine(depth);
        writer.writeStartElement(name);
        writer.writeCharacters(
                value instanceof Boolean flag
                        ? flag ? "TRUE" : "FALSE"
                        : value.toString().replaceAll("\\p{Cntrl}", " "));
        writer.writeEndElement();
    }

    /** A line of text in an element, indented as xhad's tool does it. */
    void line(String value) throws XMLStreamException {
        newLine(depth + 1);
        writer.writeCharacters(value);
    }

    /** Closes the root, and returns the document without a last end of line. */
    String text() throws XMLStreamException {
        close();
        writer.close();
        return text.toString();
    }

    private void newLine(int level) throws XMLStreamException {
        writer.writeCharacters("\n" + "  ".repeat(level));
    }
}
