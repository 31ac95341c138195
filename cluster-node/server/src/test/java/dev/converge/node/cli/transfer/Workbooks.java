package dev.converge.node.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Writes workbooks from XML, also those that no spreadsheet program would write. */
public final class Workbooks {
  private Workbooks() {}

  /** Writes rows {@code id,name} whose strings are all shared and distinct. */
  public static Path distinct(Path file, String prefix, int rows) throws IOException {
    Stream<String> strings =
        IntStream.rangeClosed(0, rows)
            .mapToObj(
                i -> i == 0 ? List.of("id", "name") : List.of(prefix + i, "Customer number " + i))
            .flatMap(List::stream);
    String row = "<row><c t='s'><v>%s</v></c><c t='s'><v>%s</v></c></row>";
    return write(
        file,
        IntStream.rangeClosed(0, rows).mapToObj(i -> row.formatted(2 * i, 2 * i + 1)),
        strings,
        "General",
        "");
  }

  /** Returns a row of inline strings, followed by the cells that are given as XML. */
  public static String row(String... cells) {
    StringBuilder row = new StringBuilder("<row>");
    for (String cell : cells) {
      row.append(cell.startsWith("<") ? cell : "<c t='inlineStr'><is><t>" + cell + "</t></is></c>");
    }
    return row + "</row>";
  }

  /**
   * Writes a workbook with one sheet.
   *
   * @param format of the cells with {@code s='1'}
   * @param end what follows the rows
   */
  public static Path write(
      Path file, Stream<String> rows, Stream<String> strings, String format, String end)
      throws IOException {
    String relation = "<Relationship Id='%1$s' Type='x/%1$s' Target='%1$s.xml'/>";
    return zip(
        file,
        Map.of(
            "_rels/.rels", Stream.of(relation.formatted("officeDocument")),
            "_rels/officeDocument.xml.rels",
                within(
                    "<Relationships>",
                    Stream.of("worksheet", "styles", "sharedStrings").map(relation::formatted),
                    "</Relationships>"),
            "officeDocument.xml",
                Stream.of(
                    "<workbook xmlns:r='r'><sheets><sheet name='A' r:id='worksheet'/></sheets></workbook>"),
            "styles.xml",
                Stream.of(
                    "<styleSheet><numFmts><numFmt numFmtId='164' formatCode='"
                        + format
                        + "'/></numFmts>",
                    "<cellXfs><xf/><xf numFmtId='164'/></cellXfs></styleSheet>"),
            "sharedStrings.xml",
                within("<sst>", strings.map(text -> "<si><t>" + text + "</t></si>"), "</sst>"),
            "worksheet.xml",
                within("<worksheet><sheetData>", rows, "</sheetData>" + end + "</worksheet>")));
  }

  private static Stream<String> within(String start, Stream<String> content, String end) {
    return Stream.concat(Stream.concat(Stream.of(start), content), Stream.of(end));
  }

  static Path zip(Path file, Map<String, Stream<String>> parts) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      Writer writer = new BufferedWriter(new OutputStreamWriter(zip, UTF_8));
      for (Map.Entry<String, Stream<String>> part : parts.entrySet()) {
        zip.putNextEntry(new ZipEntry(part.getKey()));
        for (String piece : part.getValue().toList()) {
          writer.write(piece);
        }
        writer.flush();
      }
    }
    return file;
  }
}
