package dev.liveset.tools.xhad;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.text.Utf8File;
import dev.liveset.tools.xml.SafeXml;
import dev.liveset.words.IoReason;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Reads a small, untrusted XML file. Rejects DTDs and custom entities, and limits the file size, the depth, the number
 * of elements and the length of each text.
 */
final class XmlFile {
    private static final int MAX_BYTES = 256 * 1024;
    private static final int MAX_DEPTH = 16;
    private static final int MAX_ELEMENTS = 2_000;
    private static final int MAX_TEXT = 4_096;

    private final Path file;
    private final XMLStreamReader reader;
    private int elements;

    private XmlFile(Path file, XMLStreamReader reader) {
        this.file = file;
        this.reader = reader;
    }

    /** The root element; throws {@link LivesetException} that names the line. */
    static XmlElement read(Path file) {
        String text = text(file);
        if (text.isBlank()) {
            throw wrong(file, 1, "the file is empty; write or save it again");
        }
        try {
            XMLStreamReader reader = SafeXml.factory().createXMLStreamReader(new StringReader(text));
            XmlFile xml = new XmlFile(file, reader);
            while (reader.next() != XMLStreamConstants.START_ELEMENT) {
                xml.refuseDocumentType();
            }
            XmlElement root = xml.element(1);
            while (reader.hasNext()) {
                reader.next(); // What follows the root must be XML too.
            }
            return root;
        } catch (XMLStreamException e) {
            int line = e.getLocation() == null ? 1 : e.getLocation().getLineNumber();
            throw wrong(file, line, "this is not well-formed XML (" + SafeXml.why(e) + ")");
        }
    }

    /** One sentence that names file and line. */
    static LivesetException wrong(Path file, int line, String what) {
        return new LivesetException(Code.INVALID_CONFIG, file + " line " + line + ": " + what + ".");
    }

    private static String text(Path file) {
        try {
            return Utf8File.text(file, MAX_BYTES);
        } catch (IOException e) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "The configuration " + file + " cannot be read (" + IoReason.of(e)
                            + "); give the path of a readable file.",
                    e);
        }
    }

    /** Reads from the element's start tag to its end tag. */
    private XmlElement element(int depth) throws XMLStreamException {
        int line = reader.getLocation().getLineNumber();
        if (depth > MAX_DEPTH || ++elements > MAX_ELEMENTS) {
            throw wrong(
                    file,
                    line,
                    "a configuration may have " + MAX_ELEMENTS + " elements on " + MAX_DEPTH
                            + " levels, but there are more elements, or deeper ones");
        }
        String name = reader.getLocalName();
        String version = reader.getAttributeValue(null, "version");
        StringBuilder text = new StringBuilder();
        List<XmlElement> children = new ArrayList<>();
        for (int event = reader.next(); event != XMLStreamConstants.END_ELEMENT; event = reader.next()) {
            switch (event) {
                case XMLStreamConstants.START_ELEMENT -> children.add(element(depth + 1));
                case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA, XMLStreamConstants.SPACE ->
                    text.append(reader.getText());
                case XMLStreamConstants.ENTITY_REFERENCE ->
                    throw wrong(
                            file,
                            reader.getLocation().getLineNumber(),
                            "the entity '" + reader.getLocalName() + "' is not defined, and none may be");
                default -> {}
            }
            if (text.length() > MAX_TEXT && !text.toString().isBlank()) {
                throw wrong(file, line, "the text of '" + name + "' is longer than " + MAX_TEXT + " characters");
            }
        }
        return new XmlElement(name, line, version, text.toString().strip(), children);
    }

    private void refuseDocumentType() {
        if (reader.getEventType() == XMLStreamConstants.DTD) {
            throw wrong(
                    file, reader.getLocation().getLineNumber(), "a document type is not allowed here; remove DOCTYPE");
        }
    }
}
