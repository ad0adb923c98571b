package dev.liveset.tools.whatif;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import dev.liveset.LivesetException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads one JSON document into {@link JsonValue}s, which remember their line and column for error messages. */
final class JsonReader {

    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth((int) InputLimit.DEPTH.most())
                    .build())
            .build();

    private static final int MAX_LONG_DIGITS = 18;

    /** Limits the digits and the exponent, because arithmetic on a number such as 1e999999999 would not finish. */
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,31}(\\.[0-9]{1,30})?([eE][+-]?[0-9]{1,2})?");

    /** An unpaired surrogate, which cannot be written to a file. */
    private static final Pattern HALF = Pattern.compile("\\p{Cs}");

    /** The parts of the parser's messages that are meant for programmers. */
    private static final Pattern TECHNICAL = Pattern.compile(
            "(?s) \\(code [^)]*\\)|[ :]*\\((for|start marker|not recognized|consider).*|: enable `.*|, from `[^`]*`");

    private final String file;
    private final int firstLine;
    private final JsonParser parser;

    private JsonReader(String file, int firstLine, JsonParser parser) {
        this.file = file;
        this.firstLine = firstLine;
        this.parser = parser;
    }

    /** Reads {@code text}, whose first line is line {@code firstLine} of {@code file}. */
    static JsonValue read(String file, int firstLine, String text) {
        if (text.length() > InputLimit.JSON_VALUES.most()) {
            countValues(text);
        }
        try (JsonParser parser = JSON.createParser(text)) {
            return new JsonReader(file, firstLine, parser).document();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Checks the limit before any value takes memory. */
    private static void countValues(String text) {
        try (JsonParser parser = JSON.createParser(text)) {
            long values = 0;
            for (JsonToken token = parser.nextValue(); token != null; token = parser.nextValue()) {
                values += token.isStructEnd() ? 0 : 1;
                InputLimit.JSON_VALUES.check(values);
            }
        } catch (IOException e) {
            // Reading the document reports the error with its position.
        }
    }

    private JsonValue document() throws IOException {
        try {
            if (parser.nextToken() == null) {
                throw error(parser.currentLocation(), "a value, but the text ends");
            }
            JsonValue value = value();
            if (parser.nextToken() != null) {
                throw error(parser.currentTokenLocation(), "nothing more after the value");
            }
            return value;
        } catch (JsonProcessingException e) {
            String reason = TECHNICAL.matcher(e.getOriginalMessage()).replaceAll("");
            throw error(e.getLocation() == null ? parser.currentLocation() : e.getLocation(), "valid JSON. " + reason);
        }
    }

    private LivesetException error(JsonLocation at, String expected) {
        return InputError.at(file, line(at), at.getColumnNr(), expected);
    }

    private int line(JsonLocation at) {
        return firstLine + at.getLineNr() - 1;
    }

    private JsonValue value() throws IOException {
        JsonLocation start = parser.currentTokenLocation();
        Object value = switch (parser.currentToken()) {
            case START_OBJECT -> object();
            case START_ARRAY -> list();
            case VALUE_STRING -> string();
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            default -> null;
        };
        return new JsonValue(file, line(start), start.getColumnNr(), value);
    }

    private Map<String, JsonValue> object() throws IOException {
        Map<String, JsonValue> members = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = string();
            parser.nextToken();
            JsonValue value = value();
            JsonValue former = members.put(name, value);
            if (former != null) {
                throw value.mistake("member \"" + name + "\" only once, but it is also in line " + former.line());
            }
        }
        return members;
    }

    private List<JsonValue> list() throws IOException {
        List<JsonValue> entries = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            entries.add(value());
        }
        return entries;
    }

    private String string() throws IOException {
        String text = parser.getText();
        if (text.chars().anyMatch(c -> Character.isSurrogate((char) c))
                && HALF.matcher(text).find()) {
            throw error(
                    parser.currentTokenLocation(), "valid Unicode, but found an unpaired surrogate such as \\ud83d");
        }
        return text;
    }

    private Object number() throws IOException {
        if (parser.hasToken(JsonToken.VALUE_NUMBER_INT) && parser.getTextLength() <= MAX_LONG_DIGITS) {
            return parser.getLongValue();
        }
        if (!NUMBER.matcher(parser.getText()).matches()) {
            throw error(parser.currentTokenLocation(), "a number with fewer digits");
        }
        return new BigDecimal(parser.getText());
    }
}
