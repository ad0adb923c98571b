package dev.liveset.tools.xml;

import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;

/**
 * Creates parsers for untrusted XML. They process no DTD, expand only the predefined entities, and load no external
 * resources.
 */
public final class SafeXml {
    private SafeXml() {}

    /** Returns a factory for such parsers. */
    public static XMLInputFactory factory() {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_REPLACING_ENTITY_REFERENCES, false);
        factory.setXMLResolver((publicId, systemId, baseUri, namespace) -> {
            throw new XMLStreamException("nothing is fetched from elsewhere");
        });
        return factory;
    }

    /** Returns the parser's error message without the position. */
    public static String why(XMLStreamException e) {
        String last = String.valueOf(e.getMessage()).lines().reduce("", (former, line) -> line);
        return last.replaceFirst("^Message: ", "");
    }
}
