package dev.converge.entity.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import dev.converge.entity.internal.json.LazyJson.Parts;
import dev.converge.node.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Supplier;

/** Writes a {@link LazyJson}, as far as somebody reads. Not thread-safe. */
final class JsonPieces implements Iterator<byte[]> {
  private static final int PIECE_BYTES = 64 << 10;

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final JsonGenerator to = Json.showing(bytes);
  private final boolean isNumbersAsText;

  /** The arrays, objects and long texts that have begun, the innermost first. */
  private final Deque<Open> open = new ArrayDeque<>();

  private interface Open {
    /** Writes on; false if it is at its end, which is written then. */
    boolean step() throws IOException;
  }

  JsonPieces(LazyJson json, boolean isNumbersAsText) {
    this.isNumbersAsText = isNumbersAsText;
    boolean[] isBegun = {false};
    open.push(() -> {
      if (isBegun[0]) {
        to.flush();
        return false;
      }
      isBegun[0] = true;
      write(json);
      return true;
    });
  }

  @Override
  public boolean hasNext() {
    return !open.isEmpty();
  }

  @Override
  public byte[] next() {
    if (open.isEmpty()) {
      throw new NoSuchElementException("no JSON output remains");
    }
    try {
      while (bytes.size() < PIECE_BYTES && !open.isEmpty()) {
        Open innermost = open.element();
        if (!innermost.step()) {
          open.remove();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot serialize JSON", e);
    }
    byte[] piece = bytes.toByteArray();
    bytes.reset();
    return piece;
  }

  private void write(LazyJson json) throws IOException {
    if (json instanceof Parts<?> parts) {
      begin(parts);
    } else if (json instanceof LazyJson.Text text) {
      begin(text);
    } else {
      Json.write(isNumbersAsText ? Numbers.asTexts(json.tree()) : json.tree(), to);
    }
  }

  private void begin(Parts<?> parts) throws IOException {
    Iterator<Parts.Part> each = parts.inOrder();
    if (parts.isObject()) {
      to.writeStartObject();
    } else {
      to.writeStartArray();
    }
    open.push(() -> {
      if (each.hasNext()) {
        Parts.Part part = each.next();
        if (part.name() != null) {
          to.writeFieldName(part.name());
        }
        write(part.value());
        return true;
      }
      if (parts.isObject()) {
        to.writeEndObject();
      } else {
        to.writeEndArray();
      }
      return false;
    });
  }

  private void begin(LazyJson.Text text) throws IOException {
    Iterator<Supplier<String>> parts = text.parts();
    to.writeRawValue("\"");
    open.push(() -> {
      if (parts.hasNext()) {
        char[] quoted = JsonStringEncoder.getInstance().quoteAsString(parts.next().get());
        to.writeRaw(quoted, 0, quoted.length);
        return true;
      }
      to.writeRaw('"');
      return false;
    });
  }
}
