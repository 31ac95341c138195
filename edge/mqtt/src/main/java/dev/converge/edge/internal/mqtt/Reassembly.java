package dev.converge.edge.internal.mqtt;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.FrameProblem;
import java.io.ByteArrayOutputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The message that is arriving in fragments on one link. Repeated fragments are skipped, and a gap
 * loses the message, which the device's timer makes up for. Not thread-safe.
 */
public final class Reassembly {
  private static final Pattern FRAGMENT = Pattern.compile("(\\d{1,18}) (\\d{1,9}) (\\d{1,9})");

  private final int limit;
  private long number = -1;
  private ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  /** Accepts messages of up to {@code limit} bytes. */
  public Reassembly(int limit) {
    this.limit = limit;
  }

  /** Returns the bytes that have arrived of an incomplete message. */
  public int size() {
    return bytes.size();
  }

  /**
   * Returns the message that a packet completes, or null.
   *
   * @throws FrameProblem if the fragment is malformed or its message too large
   */
  public byte @Nullable [] add(Packet packet) {
    byte[] payload = packet.payload();
    if (packet.fragment().isEmpty()) {
      return payload;
    }
    Matcher fragment = FRAGMENT.matcher(packet.fragment());
    if (!fragment.matches()) {
      throw new FrameProblem(
          Frame.Problem.BAD_FRAME, "the fragment property must be 'NUMBER OFFSET SIZE'", null);
    }
    long of = Long.parseLong(fragment.group(1));
    int at = Integer.parseInt(fragment.group(2));
    int size = Integer.parseInt(fragment.group(3));
    if (size > limit) {
      throw new FrameProblem(
          Frame.Problem.TOO_LARGE, "a message must be at most " + limit + " bytes", null);
    }
    if (at + payload.length > size) {
      throw new FrameProblem(
          Frame.Problem.BAD_FRAME, "a fragment extends beyond the end of its message", null);
    }
    if (of > number) {
      number = of;
      bytes = new ByteArrayOutputStream();
    }
    if (of < number || at != bytes.size()) {
      return null;
    }
    bytes.write(payload, 0, payload.length);
    if (bytes.size() < size) {
      return null;
    }
    byte[] message = bytes.toByteArray();
    bytes = new ByteArrayOutputStream();
    return message;
  }
}
