package dev.converge.edge.protocol.internal;

import dev.converge.edge.protocol.Frame;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Delta encoding of the small messages in one direction of a WebSocket. Consecutive messages differ
 * in a few digits, so each is sent as copies from the previous ones and the bytes between them
 * (LZ77). Sender and receiver each keep one instance and must use it in the order of the socket.
 * Not thread-safe.
 */
public final class Deltas {
  /** The size in bytes of the largest message that is worth encoding. */
  public static final int LARGEST = 1_024;

  /** The start of the base, which gives the first message something to copy. */
  private static final byte[] DICTIONARY =
      ("[{\"frame\":\"write\",\"batch\":,\"until\":1,\"run\":\"\",\"seen\":[\"AQ\"],\"items\":[{\"n\":"
              + ",\"t\":\"\",\"k\":\"\",\"c\":{\"command\":\"patch\",\"fields\":{\"}},\"at\":1,\"sum\":\"\"}]}]"
              + "[{\"frame\":\"mark\",\"history\":\"AQ\",\"now\":1},{\"frame\":\"verdicts\",\"batch\":"
              + ",\"is\":\"applied\",\"place\":\"AQ\"}],\"safe\":[]},{\"frame\":\"changes\",\"ask\":"
              + ",\"items\":[{\"t\":\"\",\"seen\":\"AQ\",\"time\":1,\"state\":{\"fields\":{\"},\"deleted\":false}}]"
              + "\",\"form\":1,\"version\":\"AQ\"}],\"from\":\"AQ\",\"finalTo\":1"
              + "[{\"frame\":\"got\",\"ask\":,\"delay\":25000,\"room\":")
          .getBytes(StandardCharsets.UTF_8);

  /** The bytes of previous messages that follow the dictionary in the base. */
  private static final int WINDOW = 2_048;

  /** Bytes below this begin a copy; JSON without white space has none. */
  private static final int COPY = 16;

  private static final int SHORTEST_COPY = 4;
  private static final int LONGEST_COPY = 255;

  private static final int HASH_BITS = 10;

  /** Hash chains of the offsets in a base, ascending and plus one. */
  private static final class Chains {
    final short[] first = new short[1 << HASH_BITS];
    final short[] next = new short[DICTIONARY.length + WINDOW + 1];
  }

  /** Rebuilt for each message, because chains of its own would triple the heap of a socket. */
  private static final ThreadLocal<Chains> CHAINS = ThreadLocal.withInitial(Chains::new);

  /** The dictionary and the window, up to {@link #size}. */
  private byte[] base = DICTIONARY;

  private int size = DICTIONARY.length;

  /** Creates the state of a new socket. */
  public Deltas() {}

  /** Encodes a message as {@link FrameCodec#write} gives it. O(message · window) at worst. */
  public byte[] encode(byte[] message) {
    Chains chains = CHAINS.get();
    short[] first = chains.first;
    short[] next = chains.next;
    Arrays.fill(first, (short) 0);
    int four = 0;
    for (int from = size - 1; from >= 0; from--) {
      four = four << 8 | (base[from] & 0xff);
      int hash = hash(four);
      next[from + 1] = first[hash];
      first[hash] = (short) (from + 1);
    }
    byte[] delta = new byte[message.length];
    int written = 0;
    int at = 0;
    while (at < message.length) {
      int most = Math.min(LONGEST_COPY, message.length - at);
      int offset = 0;
      int length = SHORTEST_COPY - 1;
      int link = most < SHORTEST_COPY ? 0 : first[hash(fourAt(message, at))];
      for (; link != 0 && length < most && link + length <= size; link = next[link]) {
        int from = link - 1;
        if (base[from + length] == message[at + length]) {
          int end = Math.min(most, size - from);
          int same = 0;
          while (same < end && base[from + same] == message[at + same]) {
            same++;
          }
          if (same > length) {
            offset = from;
            length = same;
          }
        }
      }
      if (length < SHORTEST_COPY) {
        delta[written++] = message[at++];
      } else {
        delta[written++] = (byte) (offset >> 8);
        delta[written++] = (byte) offset;
        delta[written++] = (byte) length;
        at += length;
      }
    }
    remember(message);
    return Arrays.copyOf(delta, written);
  }

  private static int fourAt(byte[] bytes, int at) {
    return (bytes[at] & 0xff)
        | (bytes[at + 1] & 0xff) << 8
        | (bytes[at + 2] & 0xff) << 16
        | bytes[at + 3] << 24;
  }

  private static int hash(int four) {
    return (four * 0x9e3779b1) >>> (Integer.SIZE - HASH_BITS);
  }

  /**
   * Decodes a message.
   *
   * @throws FrameProblem if it does not fit the previous ones or exceeds {@link #LARGEST} bytes
   */
  public byte[] decode(byte[] delta) {
    byte[] message = new byte[LARGEST + LONGEST_COPY];
    int written = 0;
    int at = 0;
    while (at < delta.length) {
      int first = delta[at++] & 0xff;
      if (first >= COPY) {
        message[written++] = (byte) first;
      } else if (at + 2 > delta.length) {
        throw FrameProblem.bad("the delta-encoded message ends inside a copy instruction", null);
      } else {
        int offset = first << 8 | (delta[at++] & 0xff);
        int length = delta[at++] & 0xff;
        if (offset + length > size) {
          throw FrameProblem.bad("the delta-encoded message copies from outside its base", null);
        }
        System.arraycopy(base, offset, message, written, length);
        written += length;
      }
      if (written > LARGEST) {
        throw new FrameProblem(
            Frame.Problem.TOO_LARGE,
            "the delta-encoded message exceeds the limit of " + LARGEST + " bytes when decoded",
            null);
      }
    }
    byte[] decoded = Arrays.copyOf(message, written);
    remember(decoded);
    return decoded;
  }

  /** Moves the window in place: a new array for each message would outlive young collections. */
  private void remember(byte[] message) {
    int added = Math.min(message.length, WINDOW);
    int kept = Math.min(size - DICTIONARY.length, WINDOW - added);
    if (base.length == DICTIONARY.length) {
      base = Arrays.copyOf(DICTIONARY, DICTIONARY.length + WINDOW);
    }
    System.arraycopy(base, size - kept, base, DICTIONARY.length, kept);
    System.arraycopy(message, message.length - added, base, DICTIONARY.length + kept, added);
    size = DICTIONARY.length + kept + added;
  }
}
