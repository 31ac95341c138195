package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.cli.transfer.format.Workbook;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** A workbook, or a text file, possibly compressed, whose encoding is valid throughout. */
final class InputFile {
  private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");
  private static final int BYTE_ORDER_MARK = 0xFEFF;
  private static final int REPLACEMENT = 0xFFFD;

  /** Western European words have fewer consecutive letters outside ASCII. */
  private static final int OTHER_SCRIPT_RUN = 4;

  private final Path path;
  private final Charset charset;
  private final String stamp;

  private InputFile(Path path, Charset charset, String stamp) {
    this.path = path;
    this.charset = charset;
    this.stamp = stamp;
  }

  /** Checks the file and determines its encoding, which reads all of it. */
  static InputFile of(Path path, @Nullable Charset encoding, Consumer<String> notices)
      throws IOException {
    if (!Files.isRegularFile(path)) {
      throw new TransferException(
          Files.exists(path)
              ? path + " is not a regular file. An import reads it twice; save it to a file first."
              : path + " not found.");
    }
    String stamp = stamp(path);
    if (Workbook.isWorkbook(path)) {
      return new InputFile(path, UTF_8, stamp);
    }
    Charset known = encoding == null ? marked(path) : encoding;
    Charset first = known == null ? UTF_8 : known;
    if (isValid(path, first)) {
      return new InputFile(path, first, stamp);
    }
    Damage damage = damage(path, first);
    if (known != null || !damage.looksWestern() || !isValid(path, WINDOWS_1252)) {
      throw new TransferException(
          ("Line " + damage.line() + " of " + path + " is not valid " + first + ".")
              + " Pass the file's encoding with --encoding, or save all of it as UTF-8.");
    }
    notices.accept(
        ("Reading " + path + " as windows-1252, because line " + damage.line())
            + (" is not UTF-8. Its bytes fit other encodings too: if "
                + quoted(firstAccented(path)))
            + " is misspelled, pass --encoding, such as windows-1250 or MacRoman.");
    return new InputFile(path, WINDOWS_1252, stamp);
  }

  /** Returns the first word outside ASCII, by which a reader can tell a wrong encoding. */
  private static String firstAccented(Path path) throws IOException {
    StringBuilder word = new StringBuilder();
    boolean isFound = false;
    try (Reader reader = new BufferedReader(strict(path, WINDOWS_1252))) {
      for (int c = reader.read(); c >= 0; c = reader.read()) {
        if ((c >= 0x80 || Character.isLetter(c)) && word.length() < 40) {
          word.append((char) c);
        } else if (isFound) {
          break;
        } else {
          word.setLength(0);
        }
        isFound |= c >= 0x80;
      }
    }
    return word.toString();
  }

  Path path() {
    return path;
  }

  /** Opens the file after its byte order mark. */
  BufferedReader open() throws IOException {
    BufferedReader reader = new BufferedReader(strict(path, charset));
    reader.mark(1);
    if (reader.read() != BYTE_ORDER_MARK) {
      reader.reset();
    }
    return reader;
  }

  /** Stops the import if another program has written to the file since it was checked. */
  void requireUnchanged() throws IOException {
    if (!stamp.equals(stamp(path))) {
      throw new TransferException(
          path + " was modified during the import. Restore it and run the command again.");
    }
  }

  private static String stamp(Path path) throws IOException {
    return Files.size(path) + " " + Files.getLastModifiedTime(path);
  }

  private static InputStream bytes(Path path) throws IOException {
    InputStream in = new BufferedInputStream(Files.newInputStream(path));
    try {
      in.mark(2);
      boolean isGzip = HexFormat.of().formatHex(in.readNBytes(2)).equals("1f8b");
      in.reset();
      return isGzip ? new GZIPInputStream(in) : in;
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  private static Reader strict(Path path, Charset charset) throws IOException {
    return new InputStreamReader(bytes(path), charset.newDecoder());
  }

  /** Returns the encoding that the first bytes prove, or null. */
  private static @Nullable Charset marked(Path path) throws IOException {
    byte[] head;
    try (InputStream in = bytes(path)) {
      head = in.readNBytes(64);
    }
    String hex = HexFormat.of().formatHex(head);
    if (hex.startsWith("504b0304") || hex.startsWith("d0cf11e0")) {
      throw new TransferException(path + " is a compressed workbook or archive. Unpack it.");
    }
    if (hex.startsWith("efbbbf")) {
      return UTF_8;
    }
    if (hex.startsWith("fffe0000") || hex.startsWith("0000feff")) {
      return Charset.forName(hex.startsWith("ff") ? "UTF-32LE" : "UTF-32BE");
    }
    if (hex.startsWith("fffe") || hex.startsWith("feff")) {
      return hex.startsWith("ff") ? UTF_16LE : UTF_16BE;
    }
    // Without a mark, the ASCII characters of UTF-16 have a zero in every second byte.
    int[] zeros = new int[2];
    for (int i = 0; i < head.length; i++) {
      zeros[i % 2] += head[i] == 0 ? 1 : 0;
    }
    if (Math.abs(zeros[0] - zeros[1]) > head.length / 8) {
      return zeros[1] > zeros[0] ? UTF_16LE : UTF_16BE;
    }
    return null;
  }

  private static boolean isValid(Path path, Charset charset) throws IOException {
    try (Reader reader = strict(path, charset)) {
      reader.transferTo(Writer.nullWriter());
      return true;
    } catch (CharacterCodingException e) {
      return false;
    }
  }

  /**
   * The bytes that an encoding cannot decode.
   *
   * @param line the first line with such bytes
   * @param looksWestern whether they are few in a row, and all other characters are ASCII
   */
  private record Damage(long line, boolean looksWestern) {}

  private static Damage damage(Path path, Charset charset) throws IOException {
    long line = 1;
    boolean isFound = false;
    boolean looksWestern = true;
    int run = 0;
    int previous = 0;
    try (Reader reader = new BufferedReader(new InputStreamReader(bytes(path), charset))) {
      for (int c = reader.read(); c >= 0; c = reader.read()) {
        if (!isFound && (c == '\r' || (c == '\n' && previous != '\r'))) {
          line++;
        }
        isFound |= c == REPLACEMENT;
        run = c == REPLACEMENT ? run + 1 : 0;
        looksWestern &= c < 0x80 || (c == REPLACEMENT && run < OTHER_SCRIPT_RUN);
        previous = c;
      }
    }
    return new Damage(line, looksWestern);
  }
}
