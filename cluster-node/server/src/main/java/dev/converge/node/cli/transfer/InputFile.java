package dev.converge.node.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.cli.common.MarkedText;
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
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** A workbook, or a text file, possibly compressed, whose encoding is valid throughout. */
final class InputFile {
  private static final int REPLACEMENT = 0xFFFD;

  private final Path path;
  private final Charset charset;
  private final String stamp;

  private InputFile(Path path, Charset charset, String stamp) {
    this.path = path;
    this.charset = charset;
    this.stamp = stamp;
  }

  /**
   * Checks the file, which reads all of it.
   *
   * @param encoding of text without a byte order mark; null for UTF-8
   */
  static InputFile of(Path path, @Nullable Charset encoding) throws IOException {
    if (!Files.isRegularFile(path)) {
      throw new TransferException(
          Files.exists(path)
              ? path + " is not a regular file. An import reads it twice; save it to a file first."
              : path + " not found.");
    }
    InputFile file = new InputFile(path, encoding == null ? UTF_8 : encoding, stamp(path));
    if (!Workbook.isWorkbook(path)) {
      file.requireText();
    }
    return file;
  }

  private void requireText() throws IOException {
    try (InputStream in = bytes(path)) {
      if (Workbook.isWorkbook(in)) {
        throw new TransferException(path + " is a compressed workbook or archive. Unpack it.");
      }
    }
    try (Reader reader = open()) {
      // Zero bytes are valid UTF-8, but no table starts with them.
      int first = reader.read();
      if (first == 0 || reader.read() == 0) {
        throw wrongEncoding(0);
      }
      reader.transferTo(Writer.nullWriter());
    } catch (CharacterCodingException _) {
      throw wrongEncoding(REPLACEMENT);
    }
  }

  /** Names the first line with a character that stands for invalid bytes. */
  private TransferException wrongEncoding(int invalid) throws IOException {
    long line = 1;
    Charset used;
    try (InputStreamReader text = MarkedText.open(bytes(path), charset, CodingErrorAction.REPLACE);
        Reader reader = new BufferedReader(text)) {
      used = Charset.forName(text.getEncoding());
      int previous = 0;
      for (int c = reader.read(); c >= 0 && c != invalid; c = reader.read()) {
        line += c == '\r' || (c == '\n' && previous != '\r') ? 1 : 0;
        previous = c;
      }
    }
    return new TransferException(
        ("Line " + line + " of " + path + " is not valid " + used + ".")
            + " Save all of it as UTF-8, or pass its encoding with --encoding. Excel's plain CSV is"
            + " windows-1252 in Western Europe and the Americas, windows-1250 in Central Europe,"
            + " and windows-1251 in Cyrillic.");
  }

  Path path() {
    return path;
  }

  /** Opens the file after its byte order mark. */
  BufferedReader open() throws IOException {
    return new BufferedReader(MarkedText.open(bytes(path), charset));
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
}
