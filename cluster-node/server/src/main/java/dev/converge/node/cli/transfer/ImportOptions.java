package dev.converge.node.cli.transfer;

import dev.converge.node.cli.transfer.format.DateOrder;
import dev.converge.node.cli.transfer.format.DecimalMark;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code converge import}. */
public final class ImportOptions {
  enum Format {
    CSV,
    XLSX,
    JSON,
    JSONL
  }

  @Option(
      names = "--command",
      paramLabel = "NAME",
      description =
          "Command to run for each row, with the columns as its fields. Default: replace for"
              + " documents; for other types the row's command column, or else the commands that"
              + " restore an exported state.")
  @Nullable String command;

  @Option(
      names = "--id",
      paramLabel = "COLUMN",
      description =
          "Column with the entity id. Column names ignore case, spaces, underscores and hyphens;"
              + " #N is column number N. Default: ${DEFAULT-VALUE}.")
  String id = "id";

  @Option(
      names = "--generate-ids",
      description =
          "Derive each row's id from its content, for a file without an id column. A row gets the"
              + " same id in every import, and identical rows of a file get different ids.")
  boolean generatesIds;

  @Option(
      names = "--id-prefix",
      paramLabel = "TEXT",
      description = "Start of the generated ids. It keeps identical rows of different files apart.")
  String idPrefix = "";

  @Option(names = "--keep-id", description = "Also use the id column as a field.")
  boolean keepId;

  @Option(
      names = "--last-row-wins",
      description =
          "Let a row overwrite an earlier row with the same id, as in a log of changes. Default:"
              + " such a file is refused before anything is written.")
  boolean lastRowWins;

  @Option(
      names = "--number",
      paramLabel = "COLUMN",
      split = ",",
      description =
          "Columns that contain numbers. Other CSV cells are strings, unless the command's schema"
              + " or a header such as credit:number gives their type.")
  List<String> numbers = new ArrayList<>();

  @Option(
      names = "--boolean",
      paramLabel = "COLUMN",
      split = ",",
      description = "Columns that contain true or false, yes or no, or 1 or 0.")
  List<String> booleans = new ArrayList<>();

  @Option(
      names = "--json",
      paramLabel = "COLUMN",
      split = ",",
      description = "Columns that contain JSON values.")
  List<String> jsonValues = new ArrayList<>();

  @Option(
      names = "--text",
      paramLabel = "COLUMN",
      split = ",",
      description = "Columns that contain strings, whatever they look like.")
  List<String> texts = new ArrayList<>();

  @Option(
      names = "--date",
      paramLabel = "COLUMN",
      split = ",",
      description = "Columns that contain dates, with or without a time. They become ISO 8601.")
  List<String> dates = new ArrayList<>();

  @Option(
      names = "--date-order",
      paramLabel = "ORDER",
      description =
          "Order of day, month and year: dmy, mdy or ymd. Default: detected from the dates.")
  @Nullable DateOrder dateOrder;

  @Option(
      names = "--time-zone",
      paramLabel = "ZONE",
      description =
          "Zone of the dates that have a time but no offset, such as Europe/Berlin or UTC."
              + " Default: they stay without an offset.")
  @Nullable ZoneId timeZone;

  @Option(
      names = "--flat",
      description = "Keep the dots in column names. Default: address.city is a nested field.")
  boolean isFlat;

  @Option(
      names = "--rename",
      paramLabel = "COLUMN=FIELD",
      description = "Use a column as a field with another name. Repeatable.")
  Map<String, String> renames = new LinkedHashMap<>();

  @Option(names = "--ignore", paramLabel = "COLUMN", split = ",", description = "Columns to omit.")
  List<String> ignored = new ArrayList<>();

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "csv, xlsx, json or jsonl; the last two are synonyms. Default: detected from the file's name or content.")
  @Nullable Format format;

  @Option(
      names = "--sheet",
      paramLabel = "NAME",
      description =
          "Sheet of a workbook; #N is sheet number N. Default: the first visible sheet that has the"
              + " id column.")
  @Nullable String sheet;

  @Option(
      names = "--array",
      paramLabel = "FIELD",
      description =
          "Field with the rows, if a JSON file is an object. Default: its only array of objects.")
  @Nullable String array;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description =
          "Character encoding of a file without a byte order mark, such as windows-1252 for"
              + " Excel's plain CSV. Default: UTF-8.")
  @Nullable Charset encoding;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description = "CSV delimiter, or the word tab. Default: comma, semicolon, tab or pipe.")
  @Nullable String delimiter;

  @Option(
      names = "--decimal",
      paramLabel = "MARK",
      description = "Decimal mark in CSV: point or comma. Default: detected from the numbers.")
  @Nullable DecimalMark decimal;

  @Option(
      names = "--header-line",
      paramLabel = "N",
      description = "Line or row of the header. Default: the first line that has the id column.")
  @Nullable Integer headerLine;

  @Option(
      names = "--skip-rows",
      paramLabel = "N",
      description = "Number of rows of a table to omit below the header, such as units.")
  @Nullable Integer skipRows;

  @Option(
      names = "--footer-rows",
      paramLabel = "N",
      description = "Number of rows of a table to omit at the end, such as totals. At most 20.")
  @Nullable Integer footerRows;

  @Option(
      names = "--dry-run",
      description =
          "Check the file and show the first commands, but write nothing. The entities may still"
              + " reject commands.")
  boolean dryRun;

  @Option(
      names = "--label",
      paramLabel = "TEXT",
      description =
          "Part of the idempotency keys. Pass a new label to apply the same rows a second time.")
  String label = "";

  @Option(
      names = "--majority",
      description =
          "Wait until a majority of the nodes has each row. Default: the type's consistency level.")
  boolean majority;

  @Option(
      names = "--batch-size",
      paramLabel = "N",
      description = "Maximum number of commands in a request. Default: ${DEFAULT-VALUE}.")
  int batchSize = Batcher.MAX_BATCH_SIZE;

  @Option(
      names = "--rejects",
      paramLabel = "FILE",
      description =
          "File for rejected rows. Default: the input's name with .rejected.csv or"
              + " .rejected.jsonl appended.")
  @Nullable Path rejects;

  @Option(
      names = "--progress",
      paramLabel = "FILE",
      description =
          "File that records the progress. Default: the input's name with .progress appended.")
  @Nullable Path progress;

  /** Returns what is wrong with the options, if anything. */
  public Optional<String> mistake() {
    if (batchSize < 1 || batchSize > Batcher.MAX_BATCH_SIZE) {
      return Optional.of("--batch-size must be from 1 to " + Batcher.MAX_BATCH_SIZE);
    }
    if (headerLine != null && headerLine < 1) {
      return Optional.of("--header-line must be at least 1");
    }
    if (skipRows != null && skipRows < 0) {
      return Optional.of("--skip-rows must not be negative");
    }
    if (footerRows != null && (footerRows < 0 || footerRows > 20)) {
      return Optional.of("--footer-rows must be from 0 to 20");
    }
    if (delimiter != null && !delimiter.matches("tab|\\\\t|[^\"\\r\\n\\x{10000}-\\x{10FFFF}]")) {
      return Optional.of("--delimiter must be one character other than a quote, or the word tab");
    }
    if (generatesIds && (keepId || !id.equals("id"))) {
      return Optional.of("--generate-ids cannot be combined with --id or --keep-id");
    }
    if (!generatesIds && !idPrefix.isEmpty()) {
      return Optional.of("--id-prefix requires --generate-ids");
    }
    if (dateOrder != null && dates.isEmpty()) {
      return Optional.of("--date-order requires --date");
    }
    return Optional.empty();
  }

  /** Returns the delimiters that the file may have. */
  String delimiters() {
    if (delimiter == null) {
      return ",;\t|";
    }
    return delimiter.length() == 1 ? delimiter : "\t";
  }
}
