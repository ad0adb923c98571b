package dev.liveset.tools.xhad;

import java.util.List;

/**
 * An element of a small XML file.
 *
 * @param name the element's name, without a prefix
 * @param line the line on which it starts, counted from 1
 * @param version its {@code version} attribute, or null
 * @param text its own text, without surrounding whitespace
 * @param children its child elements, in order
 */
record XmlElement(String name, int line, String version, String text, List<XmlElement> children) {
    XmlElement {
        children = List.copyOf(children);
    }
}
