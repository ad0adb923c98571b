package dev.liveset.tools.whatif;

import dev.liveset.tools.xml.SafeXml;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** Splits the output of other tools into {@link ForeignRecord}s, without interpreting them. */
final class ForeignParser {
    /** The names of the columns or values must be within this many lines. */
    static final int HEADED = 20;

    /** The kind of record that gives the full length ("count") of a list ("of") that may come in pages. */
    static final String LENGTH = "list length";

    private static final int LONGEST_VALUE = 300;

    private static final Pattern XE_LINE = Pattern.compile("\\s*[\\w-]+\\s*\\(\\s*[SM]?\\s*R[OW]\\)\\s*:.*");
    private static final Pattern UUID = Pattern.compile("[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}");
    private static final Pattern DECLARATION = Pattern.compile("<\\?xml[^>]*\\?>");
    private static final Pattern TABLE_HEAD = Pattern.compile(
            "Powerstate|# Memory|(?i)vInfoPowerstate|vHostMemorySize|[,;\\t]\"?(?:powerstate|# memory)\"?(?:[,;\\t]|$)");
    private static final Set<String> THINGS = Set.of("host", "vm", "domain", "capabilities");

    private final String file;
    private final Consumer<ForeignRecord> each;

    ForeignParser(String file, Consumer<ForeignRecord> each) {
        this.file = file;
        this.each = each;
    }

    /** Whether the text is an {@code xe} listing with parameter names, possibly preceded by the command. */
    static boolean isXe(String text) {
        return text.lines().limit(HEADED).anyMatch(line -> XE_LINE.matcher(line).matches());
    }

    /** Whether the text is the output of {@code xe ... --minimal}, which has only ids. */
    static boolean isMinimal(String text) {
        return !text.isBlank()
                && Pattern.compile("[,\\s]+")
                        .splitAsStream(text.strip())
                        .allMatch(id -> UUID.matcher(id).matches());
    }

    /** Whether the text is an RVTools table, judging by its column names. */
    static boolean isTable(String text) {
        return text.lines()
                .limit(HEADED)
                .anyMatch(line -> TABLE_HEAD.matcher(line).find());
    }

    /**
     * Parses lines like {@code name ( RO): value}. Each record starts with its uuid. A listing can be a hundred
     * megabytes, mostly in irrelevant long values, so no line is copied and long values are skipped unless they are
     * names.
     */
    void xe(String given) {
        String text = given.indexOf('\n') < 0 ? given.replace('\r', '\n') : given;
        Map<String, String> values = new LinkedHashMap<>();
        int line = 0;
        int first = 1;
        int end;
        for (int begin = 0; begin < text.length(); begin = end + 1) {
            end = text.indexOf('\n', begin);
            end = end < 0 ? text.length() : end;
            line++;
            int open = indexOf(text, '(', begin, end);
            int colon = indexOf(text, ':', Math.max(begin, open), end);
            if (open > begin && colon > 0 && text.substring(open, colon).strip().endsWith(")")) {
                String name = text.substring(begin, open).strip();
                if (name.equals("uuid") && !values.isEmpty()) {
                    each.accept(new ForeignRecord(file, first, "", values));
                    values = new LinkedHashMap<>();
                }
                first = values.isEmpty() ? line : first;
                boolean isRead = end - colon <= LONGEST_VALUE || name.equals("name-label");
                values.put(name, isRead ? text.substring(colon + 1, end).strip() : "...");
                InputLimit.FIELDS.check(values.size());
            }
        }
        each.accept(new ForeignRecord(file, first, "", values));
    }

    /** Searches within one line. Returns -1 if the character is not found. */
    private static int indexOf(String text, char what, int begin, int end) {
        for (int at = begin; at < end; at++) {
            if (text.charAt(at) == what) {
                return at;
            }
        }
        return -1;
    }

    /** Emits every object in a list, at any depth. The name of the enclosing member becomes its kind. */
    void json(JsonValue document) {
        json("", document);
    }

    private void json(String kind, JsonValue value) {
        if (value.isList()) {
            for (JsonValue entry : value.list(kind)) {
                if (entry.isObject()) {
                    Map<String, String> values = new LinkedHashMap<>();
                    flatten("", entry, values, new HashMap<>());
                    each.accept(new ForeignRecord(file, entry.line(), kind, values));
                }
            }
        } else if (value.isObject()) {
            Map<String, JsonValue> members = value.object(kind);
            JsonValue count = members.get("count");
            members.forEach((name, member) -> {
                if (count != null && member.isList()) {
                    each.accept(
                            new ForeignRecord(file, count.line(), LENGTH, Map.of("of", name, "count", count.words())));
                }
                json(name, member);
            });
        }
    }

    private static void flatten(
            String prefix, JsonValue value, Map<String, String> values, Map<String, Integer> counts) {
        if (value.isObject()) {
            value.object("")
                    .forEach((name, inner) ->
                            flatten(prefix.isEmpty() ? name : prefix + "." + name, inner, values, counts));
        } else if (value.isList()) {
            value.list("").stream()
                    .filter(JsonValue::isObject)
                    .forEach(entry -> flatten(prefix, entry, values, counts));
        } else if (!value.isNull()) {
            put(prefix, value.words(), values, counts);
        }
    }

    /** A repeated name gets the suffix #2, #3 and so on. */
    private static void put(String name, String value, Map<String, String> values, Map<String, Integer> counts) {
        InputLimit.FIELD_NAME.check(name.length());
        InputLimit.FIELDS.check(values.size() + 1L);
        int count = counts.merge(name, 1, Integer::sum);
        values.putIfAbsent(count == 1 ? name : name + "#" + count, value);
    }

    /** Emits the host and VM elements of one or more concatenated XML documents. */
    void xml(String text) {
        String whole = "<all>" + DECLARATION.matcher(text).replaceAll("") + "</all>";
        try {
            XMLStreamReader reader = SafeXml.factory().createXMLStreamReader(new StringReader(whole));
            int depth = -1; // The wrapper does not count.
            while (reader.hasNext()) {
                reader.next();
                if (reader.isStartElement() && THINGS.contains(reader.getLocalName())) {
                    thing(reader, depth + 1);
                } else if (reader.isStartElement()) {
                    InputLimit.DEPTH.check(++depth);
                } else if (reader.isEndElement()) {
                    depth--;
                }
            }
        } catch (XMLStreamException e) {
            int line = e.getLocation() == null ? 1 : e.getLocation().getLineNumber();
            throw new ForeignRecord(file, line, "", Map.of())
                    .wrong("this is not well-formed XML (" + SafeXml.why(e) + ")");
        }
    }

    /** Reads one record. */
    private void thing(XMLStreamReader reader, int depth) throws XMLStreamException {
        int line = reader.getLocation().getLineNumber();
        String kind = reader.getLocalName();
        Map<String, String> values = new LinkedHashMap<>();
        Map<String, Integer> counts = new HashMap<>();
        List<String> path = new ArrayList<>();
        attributes(reader, "", values, counts);
        StringBuilder words = new StringBuilder();
        for (int event = reader.next();
                event != XMLStreamConstants.END_ELEMENT || !path.isEmpty();
                event = reader.next()) {
            if (event == XMLStreamConstants.START_ELEMENT) {
                path.add(reader.getLocalName());
                InputLimit.DEPTH.check((long) depth + path.size());
                attributes(reader, String.join(".", path), values, counts);
                words.setLength(0);
            } else if (event == XMLStreamConstants.END_ELEMENT) {
                if (!words.toString().isBlank()) {
                    put(String.join(".", path), words.toString().strip(), values, counts);
                }
                words.setLength(0);
                path.remove(path.size() - 1);
            } else if (reader.isCharacters()) {
                words.append(reader.getText());
            }
        }
        each.accept(new ForeignRecord(file, line, kind, values));
    }

    private static void attributes(
            XMLStreamReader reader, String path, Map<String, String> values, Map<String, Integer> counts) {
        for (int i = 0; i < reader.getAttributeCount(); i++) {
            String name = reader.getAttributeLocalName(i);
            put(path.isEmpty() ? name : path + "." + name, reader.getAttributeValue(i), values, counts);
        }
    }
}
