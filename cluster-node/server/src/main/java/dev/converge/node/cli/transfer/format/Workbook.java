package dev.converge.node.cli.transfer.format;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/** A workbook in the format {@code .xlsx} (ECMA-376). Its heap does not grow with its rows. */
public final class Workbook implements Closeable {
  /** The most sheets, other parts and styles, each of which is kept in memory. */
  private static final int MAX_ITEMS = 100_000;

  private static final int MAX_NAME = 255;
  private static final String ZIP = "504b0304";
  private static final String COMPOUND_FILE = "d0cf11e0";
  private static final String REMEDY = " Save it as .xlsx or CSV.";

  private record Relation(String type, String part) {}

  private final ZipFile zip;
  private final SharedStrings strings;
  private final List<Sheet> sheets = new ArrayList<>();
  private final List<NumberFormat> styles = new ArrayList<>();
  private boolean is1904;
  private boolean isUncalculated;

  private Workbook(ZipFile zip) throws IOException {
    this.zip = zip;
    this.strings = new SharedStrings();
  }

  /** Returns whether a file has the extension of a workbook, whatever its content. */
  public static boolean hasExtension(Path path) {
    return path.toString().toLowerCase(Locale.ROOT).matches("(?s).*\\.xls[xm]?");
  }

  /** Returns whether a file is a workbook of any kind, or another archive. */
  public static boolean isWorkbook(Path path) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      return isWorkbook(in);
    }
  }

  /** Returns whether a stream starts as a workbook of any kind, or as another archive. */
  public static boolean isWorkbook(InputStream in) throws IOException {
    return List.of(ZIP, COMPOUND_FILE).contains(HexFormat.of().formatHex(in.readNBytes(4)));
  }

  private static String signature(Path path) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      return HexFormat.of().formatHex(in.readNBytes(4));
    }
  }

  /**
   * Opens a workbook, and copies its strings to temporary files.
   *
   * @throws FormatException if it has another format, is damaged or exceeds a limit
   */
  public static Workbook open(Path path) throws IOException {
    if (signature(path).equals(COMPOUND_FILE)) {
      // An encrypted workbook has the same container as the old format.
      throw new FormatException(
          path.toString().toLowerCase(Locale.ROOT).endsWith(".xls")
              ? path + " is in the format of Excel 97-2003 (.xls)." + REMEDY
              : (path + " is encrypted, or is a renamed .xls file.")
                  + " Save it as .xlsx without a password.");
    }
    Workbook book;
    try {
      book = new Workbook(new ZipFile(path.toFile()));
    } catch (ZipException e) {
      throw new FormatException(
          (path + " is not a readable workbook: " + e.getMessage() + ".")
              + " Copy it again if it is incomplete, or save it without a password.",
          e);
    }
    try {
      book.load();
      return book;
    } catch (IOException | RuntimeException e) {
      book.close();
      throw e;
    }
  }

  private void load() throws IOException {
    String main = mainPart();
    Map<String, Relation> relations = relations(main);
    Set<String> parts = new HashSet<>();
    try (XmlPart xml = part(main)) {
      while (xml.next()) {
        if (xml.depth() == 2 && xml.name().equals("workbookPr")) {
          is1904 = xml.flag("date1904");
        } else if (xml.name().equals("calcPr")) {
          isUncalculated = xml.flag("fullCalcOnLoad");
        } else if (xml.name().equals("sheet")) {
          Relation relation = relations.get(xml.attribute("id"));
          if (relation != null
              && relation.type().equals("worksheet")
              && parts.add(relation.part())) {
            String name = XmlPart.unescaped(name(xml, "name", sheets.size()));
            boolean isHidden = List.of("hidden", "veryHidden").contains(xml.attribute("state"));
            sheets.add(new Sheet(this, name, relation.part(), isHidden));
          }
        }
      }
    }
    for (Sheet sheet : sheets) {
      part(sheet.part()).close(); // refuses an oversized sheet before the strings are copied
    }
    for (String name : partsOf("styles", relations)) {
      try (XmlPart xml = part(name)) {
        loadStyles(xml);
      }
    }
    for (String name : partsOf("sharedStrings", relations)) {
      // Some libraries list the part although they write all strings into the cells.
      if (entry(name) != null) {
        try (XmlPart xml = part(name)) {
          strings.load(xml);
        }
      }
    }
  }

  private String mainPart() throws IOException {
    if (zip.getEntry("mimetype") != null && zip.getEntry("content.xml") != null) {
      throw new FormatException(zip.getName() + " is an OpenDocument file (.ods)." + REMEDY);
    }
    String main =
        entry("_rels/.rels") == null
            ? ""
            : String.join("", partsOf("officeDocument", relations("")));
    if (main.endsWith(".bin")) {
      throw new FormatException(zip.getName() + " is a binary workbook (.xlsb)." + REMEDY);
    }
    if (main.isEmpty()) {
      throw new FormatException(
          zip.getName() + " is an archive, but not a workbook. Unpack it, or save it as .xlsx.");
    }
    return main;
  }

  /** Returns the part of a type, if there is one. */
  private static List<String> partsOf(String type, Map<String, Relation> relations) {
    return relations.values().stream()
        .filter(relation -> relation.type().equals(type))
        .map(Relation::part)
        .limit(1)
        .toList();
  }

  /** Returns the parts that a part refers to, by their ids. */
  private Map<String, Relation> relations(String from) throws IOException {
    String directory = from.substring(0, from.lastIndexOf('/') + 1);
    Map<String, Relation> relations = new HashMap<>();
    try (XmlPart xml = part(directory + "_rels/" + from.substring(directory.length()) + ".rels")) {
      while (xml.next()) {
        String type = xml.attribute("Type").substring(xml.attribute("Type").lastIndexOf('/') + 1);
        if (List.of("officeDocument", "worksheet", "styles", "sharedStrings").contains(type)) {
          String target = name(xml, "Target", relations.size()).replace('\\', '/');
          String part = target.startsWith("/") ? target.substring(1) : directory + target;
          relations.put(
              name(xml, "Id", relations.size()),
              new Relation(type, part.replaceAll("[^/.]+/\\.\\./|(?<![^/])\\./", "")));
        }
      }
    }
    return relations;
  }

  private void loadStyles(XmlPart xml) throws IOException {
    Map<Integer, NumberFormat> formats = new HashMap<>();
    String list = "";
    while (xml.next()) {
      list = xml.depth() == 2 ? xml.name() : list;
      if (list.equals("numFmts") && xml.name().equals("numFmt")) {
        String code = name(xml, "formatCode", formats.size());
        formats.put(xml.integer(xml.attribute("numFmtId")), NumberFormat.of(code));
      } else if (list.equals("cellXfs") && xml.name().equals("xf")) {
        int id = xml.integer("0" + name(xml, "numFmtId", styles.size()));
        styles.add(formats.computeIfAbsent(id, NumberFormat::builtIn));
      }
    }
  }

  /** Returns an attribute of an item that is kept in memory with {@code count} others. */
  private static String name(XmlPart xml, String attribute, int count) throws FormatException {
    if (count >= MAX_ITEMS) {
      throw xml.beyondLimit("more than " + MAX_ITEMS + " sheets or styles");
    }
    if (xml.attribute(attribute).length() > MAX_NAME) {
      throw xml.beyondLimit("a name or format of more than " + MAX_NAME + " characters");
    }
    return xml.attribute(attribute);
  }

  private @Nullable ZipEntry entry(String name) {
    ZipEntry exact = zip.getEntry(name);
    return exact != null
        ? exact
        : zip.stream()
            .filter(one ->
                one.getName().replace('\\', '/').replaceFirst("^/", "").equalsIgnoreCase(name))
            .findFirst()
            .orElse(null);
  }

  XmlPart part(String name) throws IOException {
    ZipEntry entry = entry(name);
    if (entry == null) {
      throw new FormatException(
          zip.getName() + " is not a complete workbook: it lacks " + name + "." + REMEDY);
    }
    return new XmlPart(zip, entry);
  }

  /** Returns the sheets that have cells, in the order of their tabs. */
  public List<Sheet> sheets() {
    return List.copyOf(sheets);
  }

  SharedStrings strings() {
    return strings;
  }

  SheetCell number(String stored, int style) {
    boolean isKnown = style >= 0 && style < styles.size();
    return (isKnown ? styles.get(style) : NumberFormat.GENERAL).cell(stored, is1904);
  }

  /** Returns whether the program that wrote the workbook left its formulas to the next reader. */
  boolean isUncalculated() {
    return isUncalculated;
  }

  long bytes() throws IOException {
    return Files.size(Path.of(zip.getName()));
  }

  @Override
  public void close() throws IOException {
    try (zip) {
      strings.close();
    }
  }
}
