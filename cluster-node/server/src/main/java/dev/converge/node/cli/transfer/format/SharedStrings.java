package dev.converge.node.cli.transfer.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The strings to which a workbook's cells refer by number, kept in temporary files. */
final class SharedStrings implements Closeable {
  private static final int CACHED = 4_096;
  private static final int MAX_CACHED_BYTES = 128;

  private record Cached(int index, String text) {}

  private final Scratch texts = new Scratch();
  private final Scratch offsets = new Scratch();
  private final @Nullable Cached[] cache = new Cached[CACHED];
  private int size;

  SharedStrings() throws IOException {}

  void load(XmlPart part) throws IOException {
    OutputStream textsOut = new BufferedOutputStream(texts.output());
    OutputStream offsetsOut = new BufferedOutputStream(offsets.output());
    long end = 0;
    offsetsOut.write(ByteBuffer.allocate(Long.BYTES).putLong(end).array());
    while (part.next()) {
      if (part.name().equals("si")) {
        byte[] text = part.richText().getBytes(UTF_8);
        textsOut.write(text);
        end += text.length;
        offsetsOut.write(ByteBuffer.allocate(Long.BYTES).putLong(end).array());
        size++;
      }
    }
    textsOut.flush();
    offsetsOut.flush();
  }

  /** Returns a string, or null if there is none with that number. */
  @Nullable String get(int index) throws IOException {
    if (index < 0 || index >= size) {
      return null;
    }
    Cached cached = cache[index % CACHED];
    if (cached != null && cached.index() == index) {
      return cached.text();
    }
    ByteBuffer range = ByteBuffer.wrap(offsets.read((long) Long.BYTES * index, 2 * Long.BYTES));
    long start = range.getLong();
    byte[] bytes = texts.read(start, (int) (range.getLong() - start));
    String text = new String(bytes, UTF_8);
    if (bytes.length <= MAX_CACHED_BYTES) {
      cache[index % CACHED] = new Cached(index, text);
    }
    return text;
  }

  @Override
  public void close() throws IOException {
    try (offsets) {
      texts.close();
    }
  }
}
