package dev.converge.node.cli.transfer.format;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** An XML file inside a workbook, read element by element in bounded memory. */
final class XmlPart implements Closeable {
  static final long MAX_BYTES = 2L << 30;

  /** Sheets compress about tenfold, and a compression bomb a thousandfold. */
  static final int MAX_RATIO = 250;

  static final long ANY_RATIO_BYTES = 32 << 20;
  static final int MAX_TEXT = 1 << 20;

  /** The parser keeps a whole tag or comment in memory, and every name that it has met. */
  private static final int MAX_TOKEN_BYTES = 2 << 20;

  private static final int MAX_NAMES = 2_000;
  private static final Pattern ESCAPE = Pattern.compile("_x(\\p{XDigit}{4})_");

  private final ZipFile zip;
  private final ZipEntry entry;
  private final Source source;
  private final XMLStreamReader xml;
  private final Set<String> names = new HashSet<>();
  private int depth;

  XmlPart(ZipFile zip, ZipEntry entry) throws IOException {
    this.zip = zip;
    this.entry = entry;
    if (entry.getSize() > MAX_BYTES) {
      throw beyondLimit("more than 2 GiB in " + entry.getName());
    }
    if (entry.getSize() > Math.max(ANY_RATIO_BYTES, MAX_RATIO * entry.getCompressedSize())) {
      throw beyondLimit(
          "a part, " + entry.getName() + ", that expands to over " + MAX_RATIO + " times its size");
    }
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
    factory.setProperty("jdk.xml.maxElementDepth", 100);
    // Without a DTD, these would only limit the number of escapes such as &amp;.
    factory.setProperty("jdk.xml.maxGeneralEntitySizeLimit", 0);
    factory.setProperty("jdk.xml.totalEntitySizeLimit", 0);
    this.source = new Source(zip.getInputStream(entry));
    try {
      this.xml = factory.createXMLStreamReader(source);
    } catch (XMLStreamException e) {
      throw failure(e);
    }
  }

  /** Moves to the next element of the part, and returns whether there is one. */
  boolean next() throws IOException {
    return nextWithin(-1);
  }

  /** Moves to the next element inside the one at that depth, or else to the end of that one. */
  boolean nextWithin(int parent) throws IOException {
    while (depth >= parent) {
      int event = advance();
      if (event == XMLStreamConstants.START_ELEMENT) {
        return true;
      } else if (event == XMLStreamConstants.END_DOCUMENT) {
        break;
      }
    }
    return false;
  }

  int depth() {
    return depth;
  }

  String name() {
    return xml.getLocalName();
  }

  /** Returns an attribute of any namespace; empty if it is missing. */
  String attribute(String name) {
    String value = xml.getAttributeValue(null, name);
    return value == null ? "" : value;
  }

  boolean flag(String name) {
    return attribute(name).equals("1") || attribute(name).equals("true");
  }

  /** Parses an index or a row number. */
  int integer(String text) throws FormatException {
    try {
      return Math.toIntExact(Long.parseUnsignedLong(text.strip()));
    } catch (NumberFormatException | ArithmeticException e) {
      throw damaged("an index is not a number");
    }
  }

  /** Returns the characters up to the end of the present element. */
  String text() throws IOException {
    StringBuilder text = new StringBuilder();
    for (int own = depth; depth >= own; ) {
      int event = advance();
      if (event == XMLStreamConstants.CHARACTERS || event == XMLStreamConstants.CDATA) {
        append(text, xml.getText());
      }
    }
    return text.toString();
  }

  /** Returns a string that may consist of runs with different fonts, without phonetic guides. */
  String richText() throws IOException {
    StringBuilder text = new StringBuilder();
    for (int own = depth; nextWithin(own); ) {
      if (name().equals("t")) {
        append(text, text());
      } else if (name().equals("rPh")) {
        text();
      }
    }
    return unescaped(text.toString());
  }

  private void append(StringBuilder text, String more) throws FormatException {
    if (text.append(more).length() > MAX_TEXT) {
      throw beyondLimit("a cell of more than " + MAX_TEXT + " characters");
    }
  }

  /** Decodes the escapes for characters that XML cannot hold, such as {@code _x000D_}. */
  static String unescaped(String text) {
    return text.contains("_x")
        ? ESCAPE
            .matcher(text)
            .replaceAll(it ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(it.group(1), 16))))
        : text;
  }

  private int advance() throws IOException {
    source.tokenBytes = 0;
    int event;
    try {
      event = xml.next();
    } catch (XMLStreamException e) {
      throw failure(e);
    }
    if (event == XMLStreamConstants.START_ELEMENT) {
      depth++;
      names.add(name());
      for (int i = 0; i < xml.getAttributeCount(); i++) {
        names.add(xml.getAttributeLocalName(i));
      }
      if (names.size() > MAX_NAMES) {
        throw damaged("it has too many different elements");
      }
    } else if (event == XMLStreamConstants.END_ELEMENT) {
      depth--;
    } else if (event == XMLStreamConstants.DTD) {
      throw damaged("it declares a document type");
    } else if (event == XMLStreamConstants.END_DOCUMENT
        && source.checksum.getValue() != entry.getCrc()) {
      throw damaged("its checksum is wrong");
    }
    return event;
  }

  private FormatException failure(XMLStreamException e) {
    return e.getNestedException() instanceof FormatException known
        ? known
        : damaged(String.valueOf(e.getMessage()).replaceFirst("(?s).*Message: (.*?)\\.?$", "$1"));
  }

  FormatException damaged(String cause) {
    return new FormatException(
        (zip.getName() + " is damaged in " + entry.getName() + ": " + cause + ".")
            + " Open it in a spreadsheet program, and save it again.");
  }

  FormatException beyondLimit(String excess) {
    return new FormatException(
        (zip.getName() + " exceeds the limits for workbooks: it has " + excess + ".")
            + " Split it, or save the sheet as CSV.");
  }

  @Override
  public void close() throws IOException {
    source.close();
  }

  /** The bytes of the part, held to the size that was checked. */
  private final class Source extends InputStream {
    private final InputStream in;
    private final CRC32 checksum = new CRC32();
    private long bytes;
    private int tokenBytes;

    Source(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int count = in.read(buffer, offset, length);
      if (count > 0) {
        checksum.update(buffer, offset, count);
        bytes += count;
        tokenBytes += count;
      }
      if (bytes > entry.getSize()) {
        throw damaged("it is larger than the archive declares");
      }
      if (tokenBytes > MAX_TOKEN_BYTES) {
        throw beyondLimit("an XML tag of more than 2 MiB");
      }
      return count;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
