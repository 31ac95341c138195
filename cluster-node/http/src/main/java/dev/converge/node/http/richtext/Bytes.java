package dev.converge.node.http.richtext;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/**
 * Reads the encodings of lib0, on which Yjs builds. Malformed input causes an {@link
 * IllegalArgumentException}.
 */
final class Bytes {
  private static final int MAX_DEPTH = 100;

  private final ByteBuffer buffer;

  Bytes(ByteBuffer buffer) {
    this.buffer = buffer;
  }

  static void require(boolean isValid) {
    if (!isValid) {
      throw new IllegalArgumentException("not a Yjs update");
    }
  }

  boolean hasMore() {
    return buffer.hasRemaining();
  }

  int octet() {
    require(hasMore());
    return buffer.get() & 0xff;
  }

  long unsigned() {
    return continued(0, 0);
  }

  private long continued(long low, int bits) {
    long value = low;
    for (int shift = bits; ; shift += 7) {
      require(shift < 53);
      int next = octet();
      value |= (long) (next & 0x7f) << shift;
      if (next < 0x80) {
        return value;
      }
    }
  }

  /** A signed integer, which can be minus zero. */
  private record Signed(long magnitude, boolean isNegative) {}

  private Signed signed() {
    int first = octet();
    return new Signed(
        first < 0x80 ? first & 0x3f : continued(first & 0x3f, 6), (first & 0x40) != 0);
  }

  Bytes take(long length) {
    require(length <= buffer.remaining());
    Bytes taken = new Bytes(buffer.slice(buffer.position(), (int) length));
    buffer.position(buffer.position() + (int) length);
    return taken;
  }

  /** Reads a length and as many bytes. */
  Bytes array() {
    return take(unsigned());
  }

  String string() {
    return UTF_8.decode(array().buffer).toString();
  }

  void skipValue(int depth) {
    require(depth < MAX_DEPTH);
    int tag = octet();
    switch (tag) {
      case 127, 126, 121, 120 -> {} // undefined, null and the booleans
      case 125 -> signed();
      case 124 -> take(Float.BYTES);
      case 123, 122 -> take(Long.BYTES);
      case 119, 116 -> array();
      case 118, 117 -> {
        for (long left = unsigned(); left > 0; left--) {
          if (tag == 118) {
            array(); // the name of an object's field
          }
          skipValue(depth + 1);
        }
      }
      default -> require(false);
    }
  }

  /** Reads the rest as run-length encoded bytes. The last one repeats forever. */
  LongSupplier octetRuns() {
    return new Runs() {
      @Override
      void start() {
        value = octet();
        left = hasMore() ? unsigned() + 1 : Long.MAX_VALUE;
      }
    };
  }

  /** Reads the rest as integers, each with a count if its sign is set. */
  LongSupplier numberRuns() {
    return new Runs() {
      @Override
      void start() {
        Signed next = signed();
        value = next.magnitude();
        left = next.isNegative() ? unsigned() + 2 : 1;
      }
    };
  }

  /** Reads the rest as differences, each with a count if its lowest bit is set. */
  LongSupplier differenceRuns() {
    return new Runs() {
      @Override
      void start() {
        Signed next = signed();
        long encoded = next.isNegative() ? -next.magnitude() : next.magnitude();
        step = encoded >> 1;
        left = (encoded & 1) == 1 ? unsigned() + 2 : 1;
      }
    };
  }

  private abstract static class Runs implements LongSupplier {
    long value;
    long step;
    long left;

    abstract void start();

    @Override
    public long getAsLong() {
      if (left == 0) {
        start();
      }
      left--;
      value += step;
      return value;
    }
  }
}
