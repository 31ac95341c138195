package dev.converge.node.cli.transfer.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of a JSON file whose line breaks mean nothing, such as the elements of an array. */
public final class JsonElements {
  private static final int MAX_CHARACTERS = 2 << 20;
  private static final int MAX_FIELDS = 1_000;

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_YAML_COMMENTS)
          .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
          // Such a row is rejected later, and does not stop the others.
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(MAX_CHARACTERS).build())
          .build();

  private JsonElements() {}

  /** Receives rows. */
  public interface ElementConsumer {
    /** Takes a row as JSON without line breaks, and returns whether to continue. */
    boolean accept(long line, String json) throws IOException;
  }

  /**
   * The first value of a file, as far as it is valid.
   *
   * @param fields the names of its fields
   * @param arrays those that hold an array that is empty or starts with an object
   * @param isMultiline whether it is valid and spans lines, or has its first field on a later line
   * @param isAlone whether the file has nothing else
   */
  public record Start(
      boolean isArray,
      List<String> fields,
      List<String> arrays,
      boolean isMultiline,
      boolean isAlone) {}

  /** Describes the first value of a file, which reads all of that value unless it is an array. */
  public static Start start(Reader source) throws IOException {
    List<String> fields = new ArrayList<>();
    List<String> arrays = new ArrayList<>();
    boolean isMultiline = false;
    boolean isAlone = false;
    try (JsonParser parser = FACTORY.createParser(new Unfenced(source))) {
      JsonToken first = parser.nextToken();
      if (first != JsonToken.START_OBJECT) {
        return new Start(first == JsonToken.START_ARRAY, fields, arrays, false, false);
      }
      long line = line(parser);
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String field = parser.currentName();
        isMultiline |= fields.isEmpty() && line(parser) > line;
        boolean isListed = fields.size() < MAX_FIELDS && fields.add(field);
        if (parser.nextToken() != JsonToken.START_ARRAY) {
          parser.skipChildren();
          continue;
        }
        JsonToken token = parser.nextToken();
        if (isListed && (token == JsonToken.START_OBJECT || token == JsonToken.END_ARRAY)) {
          arrays.add(field);
        }
        for (; token != JsonToken.END_ARRAY; token = parser.nextToken()) {
          parser.skipChildren();
        }
      }
      isMultiline |= line(parser) > line;
      isAlone = parser.nextToken() == null;
    } catch (JsonProcessingException e) {
      // Reading the rows reports it, and in JSON Lines it concerns one row only.
    }
    return new Start(false, fields, arrays, isMultiline, isAlone);
  }

  /**
   * Passes on the elements of the file's arrays, and its other values.
   *
   * @param field the field of each top-level object that has its rows, or null if it is a row
   */
  public static void read(
      Path path, Reader source, @Nullable String field, ElementConsumer consumer)
      throws IOException {
    try (JsonParser parser = FACTORY.createParser(new Unfenced(source))) {
      try {
        boolean isWanted = true;
        while (isWanted && parser.nextToken() != null) {
          isWanted =
              (field != null && parser.isExpectedStartObjectToken())
                  ? rowsOfField(parser, field, consumer)
                  : rows(parser, consumer);
        }
      } catch (JsonProcessingException e) {
        String place =
            "line %s, column %s"
                .formatted(
                    parser.currentLocation().getLineNr(), parser.currentLocation().getColumnNr());
        String cause = String.valueOf(e.getOriginalMessage());
        throw new FormatException(
            cause.startsWith("Unexpected end-of-input")
                ? path + " ends before its JSON does, at " + place + ". Export or copy it again."
                : (path + " cannot be read as JSON at " + place + ": ")
                    + cause.replaceFirst("(?s)(: enable `|, from `| \\(for |\\s*$).*", "")
                    + ". Correct the file.",
            e);
      }
    }
  }

  private static boolean rowsOfField(JsonParser parser, String field, ElementConsumer consumer)
      throws IOException {
    boolean isFound = false;
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      boolean isRows = parser.currentName().equals(field);
      if (parser.nextToken() == JsonToken.START_ARRAY && isRows) {
        isFound = true;
        if (!rows(parser, consumer)) {
          return false;
        }
      } else {
        parser.skipChildren();
      }
    }
    if (!isFound) {
      throw new JsonParseException(parser, "the object has no array '" + field + "'");
    }
    return true;
  }

  private static boolean rows(JsonParser parser, ElementConsumer consumer) throws IOException {
    if (!parser.isExpectedStartArrayToken()) {
      return consumer.accept(line(parser), compact(parser));
    }
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      if (!consumer.accept(line(parser), compact(parser))) {
        return false;
      }
    }
    return true;
  }

  private static long line(JsonParser parser) {
    return parser.currentTokenLocation().getLineNr();
  }

  private static String compact(JsonParser parser) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(text)) {
      do {
        if (parser.currentToken().isNumeric()) {
          out.writeNumber(parser.getText()); // a double would lose digits
        } else {
          out.copyCurrentEvent(parser);
        }
        if (text.getBuffer().length() > MAX_CHARACTERS) {
          throw new JsonParseException(
              parser, "a row has more than " + MAX_CHARACTERS + " characters");
        }
      } while (!out.getOutputContext().inRoot() && parser.nextToken() != null);
    }
    return text.toString();
  }

  /** Turns the Markdown fences around a file that was copied from a page into comments. */
  private static final class Unfenced extends FilterReader {
    private char previous = '\n';

    Unfenced(Reader source) {
      super(source);
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
      int count = in.read(buffer, offset, length);
      for (int i = offset; i < offset + count; i++) {
        if (buffer[i] == '`' && (previous == '\n' || previous == '\r')) {
          buffer[i] = '#';
        }
        previous = buffer[i];
      }
      return count;
    }
  }
}
