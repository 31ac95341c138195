package dev.converge.replica.memory;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.io.IOException;

/**
 * The size of JSON or CBOR for estimates of its decoded form. A string takes about as much heap as
 * it has bytes, but an array of small values takes forty times as much, so values count too.
 */
public final class DecodedSize {
  /** Smaller documents are taken at their size, which spares the common case the count. */
  private static final int SMALL = 16 << 10;

  /** What each value counts for. */
  public static final int BYTES_PER_VALUE = 24;

  private static final CBORFactory CBOR = new CBORFactory();

  private DecodedSize() {}

  /** Returns the length, or more for a document of many small values. Accepts any bytes. O(n). */
  public static int of(byte[] encoded) {
    return encoded.length <= SMALL ? encoded.length : size(encoded, values(encoded, true));
  }

  /** Returns the size of a document whose length and whose values' bytes are known. */
  public static int ofCounted(int length, long valueBytes) {
    return length <= SMALL
        ? length
        : (int) Math.min(Integer.MAX_VALUE, Math.max(length, valueBytes));
  }

  /** Works like {@link #of} for what will be read as JSON, whatever it begins with. */
  public static int ofJson(byte[] json) {
    return json.length <= SMALL ? json.length : size(json, jsonValues(json));
  }

  private static int size(byte[] encoded, long values) {
    return ofCounted(encoded.length, BYTES_PER_VALUE * values);
  }

  private static long values(byte[] encoded, boolean opensNested) {
    // CBOR begins with a container, a tag or a binary string; JSON with a bracket or a space.
    int first = encoded.length == 0 ? 0 : encoded[0];
    return first == '{' || first == '[' || Character.isWhitespace(first)
        ? jsonValues(encoded)
        : cborValues(encoded, opensNested);
  }

  private static long jsonValues(byte[] json) {
    long values = 0;
    boolean isInString = false;
    for (int i = 0; i < json.length; i++) {
      byte next = json[i];
      if (next == '"') {
        isInString = !isInString;
      } else if (isInString) {
        i += next == '\\' ? 1 : 0;
      } else if (next == ',' || next == '[' || next == '{') {
        values++;
      }
    }
    return values;
  }

  /** A checkpoint holds the state and the events as binary strings, in their own encoding. */
  private static long cborValues(byte[] cbor, boolean opensNested) {
    long values = 0;
    try (JsonParser parser = CBOR.createParser(cbor)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token == JsonToken.VALUE_EMBEDDED_OBJECT && opensNested) {
          values += values(parser.getBinaryValue(), false);
        } else if (token.isScalarValue() || token.isStructStart()) {
          values++;
        }
      }
      return values;
    } catch (IOException | RuntimeException notCbor) {
      return 0;
    }
  }
}
