package dev.converge.edge.protocol;

import java.io.ByteArrayOutputStream;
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

  private byte[] base = DICTIONARY;

  /** Creates the state of a new socket. */
  public Deltas() {}

  /** Encodes a message as {@link FrameCodec#write} gives it. O(message · window) at worst. */
  public byte[] encode(byte[] message) {
    ByteArrayOutputStream delta = new ByteArrayOutputStream();
    int at = 0;
    while (at < message.length) {
      int most = Math.min(LONGEST_COPY, message.length - at);
      int offset = 0;
      int length = SHORTEST_COPY - 1;
      for (int from = 0; length < most && from + length < base.length; from++) {
        if (base[from + length] == message[at + length]) {
          int same = 0;
          while (same < most
              && from + same < base.length
              && base[from + same] == message[at + same]) {
            same++;
          }
          if (same > length) {
            offset = from;
            length = same;
          }
        }
      }
      if (length < SHORTEST_COPY) {
        delta.write(message[at++]);
      } else {
        delta.write(offset >> 8);
        delta.write(offset);
        delta.write(length);
        at += length;
      }
    }
    remember(message);
    return delta.toByteArray();
  }

  /**
   * Decodes a message.
   *
   * @throws FrameProblem if it does not fit the previous ones or exceeds {@link #LARGEST} bytes
   */
  public byte[] decode(byte[] delta) {
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    int at = 0;
    while (at < delta.length) {
      int first = delta[at++] & 0xff;
      if (first >= COPY) {
        message.write(first);
      } else if (at + 2 > delta.length) {
        throw FrameProblem.bad("the delta-encoded message ends inside a copy instruction", null);
      } else {
        int offset = first << 8 | (delta[at++] & 0xff);
        int length = delta[at++] & 0xff;
        if (offset + length > base.length) {
          throw FrameProblem.bad("the delta-encoded message copies from outside its base", null);
        }
        message.write(base, offset, length);
      }
      if (message.size() > LARGEST) {
        throw new FrameProblem(
            Frame.Problem.TOO_LARGE,
            "the delta-encoded message exceeds the limit of " + LARGEST + " bytes when decoded",
            null);
      }
    }
    byte[] decoded = message.toByteArray();
    remember(decoded);
    return decoded;
  }

  private void remember(byte[] message) {
    int added = Math.min(message.length, WINDOW);
    int kept = Math.min(base.length - DICTIONARY.length, WINDOW - added);
    byte[] next = Arrays.copyOf(DICTIONARY, DICTIONARY.length + kept + added);
    System.arraycopy(base, base.length - kept, next, DICTIONARY.length, kept);
    System.arraycopy(message, message.length - added, next, DICTIONARY.length + kept, added);
    base = next;
  }
}
