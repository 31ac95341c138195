package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.Closeable;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The syntax of CSV (RFC 4180): records of cells, with their line numbers. */
final class CsvRecords implements Closeable {
  /** The number of columns in a sheet of Excel. */
  static final int MAX_COLUMNS = 16_384;

  /** Tells spreadsheets that a file is in UTF-8. */
  static final String BYTE_ORDER_MARK = Character.toString(0xFEFF);

  private static final CsvFactory FACTORY = new CsvFactory().enable(CsvParser.Feature.TRIM_SPACES);

  private final RowLimit limit;
  private final JsonParser parser;
  private long line;

  /** Reads from a source that is positioned at the start of {@code line}. */
  CsvRecords(Reader source, char delimiter, long line) throws IOException {
    this.limit = new RowLimit(source);
    this.parser = FACTORY.createParser(new HiddenControls(limit));
    this.line = line;
    parser.setSchema(CsvSchema.emptySchema().withColumnSeparator(delimiter));
  }

  /** Returns the next record without the padding of its cells, or null at the end. */
  @Nullable Origin next() throws IOException {
    long start = line;
    limit.startRow(start);
    List<String> cells = new ArrayList<>();
    try {
      if (parser.nextToken() != JsonToken.START_ARRAY) {
        return null;
      }
      while (parser.nextToken() == JsonToken.VALUE_STRING) {
        if (cells.size() == MAX_COLUMNS) {
          throw new TransferException(
              "Line " + start + " has more than " + MAX_COLUMNS + " cells. Check its line breaks.");
        }
        String cell = HiddenControls.reveal(parser.getText());
        line += lineBreaks(cell);
        cells.add(Cells.strip(cell));
      }
    } catch (JsonProcessingException e) {
      throw new TransferException(
          ("Cell " + (cells.size() + 1) + " of the row on line " + start + " is not valid CSV: ")
              + e.getOriginalMessage()
              + ". Enclose the cell in quotes, and double the quotes inside it.",
          e);
    }
    line++;
    return new Origin(start, cells);
  }

  private static int lineBreaks(String cell) {
    int breaks = 0;
    for (int i = 0; i < cell.length(); i++) {
      char c = cell.charAt(i);
      if (c == '\n' || (c == '\r' && !cell.startsWith("\n", i + 1))) {
        breaks++;
      }
    }
    return breaks;
  }

  @Override
  public void close() throws IOException {
    parser.close();
    limit.close();
  }

  /** Returns one record with its line break. */
  static String format(List<String> cells, char delimiter) {
    StringWriter text = new StringWriter();
    try (JsonGenerator generator = FACTORY.createGenerator(text)) {
      generator.setSchema(
          CsvSchema.emptySchema().withColumnSeparator(delimiter).withLineSeparator("\r\n"));
      generator.writeStartArray();
      for (String cell : cells) {
        generator.writeString(cell);
      }
      generator.writeEndArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }
}
