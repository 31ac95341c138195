package dev.converge.node.sync.gateway;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Parts;
import java.io.ByteArrayOutputStream;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles large commands that arrive in pieces, by sender and checksum. They outlast a session,
 * but are kept only in memory: a device whose upload is missing starts it again. Thread-safe.
 */
final class PartStore {
  private static final long IDLE_MILLIS = 600_000;
  private static final int PER_SENDER = 4;

  /** The least that a command counts for, so that their number is bounded too. */
  private static final int OVERHEAD = Parts.THRESHOLD;

  private final int largest;
  private final long capacity;
  private final LongSupplier millis;

  /** In order of use, with the most recent last. */
  private final Map<Address, Content> contents = new LinkedHashMap<>(16, 0.75f, true);

  private record Address(String sender, String sum) {}

  private static final class Content {
    final int size;
    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    long usedAt;
    boolean wasRead;

    Content(int size) {
      this.size = size;
    }
  }

  /** Holds commands of up to {@code largest} bytes, and {@code capacity} bytes in all. */
  PartStore(int largest, long capacity, LongSupplier millis) {
    this.largest = largest;
    this.capacity = capacity;
    this.millis = millis;
  }

  /** Appends a piece if it is the next one, and responds with the number of bytes received. */
  synchronized Frame take(String sender, Frame.Piece piece) {
    Address address = new Address(sender, piece.sum());
    Content content = contents.get(address);
    if (content == null) {
      content = new Content(piece.size());
      if (!makeRoom(sender, cost(content))) {
        return Frame.Problem.passing(
            Frame.Problem.OVERLOADED, "too many large commands are being uploaded", 5_000);
      }
      contents.put(address, content);
    }
    content.usedAt = millis.getAsLong();
    if (content.size > largest) {
      // Nothing more is needed to refuse the write, and other writes continue.
      return new Frame.Have(piece.ask(), content.size, content.size);
    }
    try {
      append(content, piece);
    } catch (IllegalArgumentException e) {
      contents.remove(address);
      return Frame.Problem.of(Frame.Problem.BAD_FRAME, "invalid part: " + e.getMessage());
    }
    return new Frame.Have(piece.ask(), content.bytes.size(), content.size);
  }

  private static void append(Content content, Frame.Piece piece) {
    byte[] bytes = Base64.getDecoder().decode(piece.bytes());
    if (piece.size() != content.size || bytes.length > content.size - piece.at()) {
      throw new IllegalArgumentException("it does not fit a command of " + content.size + " bytes");
    }
    if (piece.at() == content.bytes.size()) {
      content.bytes.writeBytes(bytes);
      if (content.bytes.size() == content.size
          && !Parts.sum(content.bytes.toByteArray()).equals(piece.sum())) {
        throw new IllegalArgumentException("the assembled command does not match its SHA-256");
      }
    }
  }

  private long cost(Content content) {
    return content.size > largest ? OVERHEAD : Math.max(OVERHEAD, content.size);
  }

  private boolean makeRoom(String sender, long needed) {
    long oldest = millis.getAsLong() - IDLE_MILLIS;
    contents.values().removeIf(content -> content.usedAt < oldest);
    List<Address> own =
        contents.keySet().stream().filter(one -> one.sender().equals(sender)).toList();
    if (own.size() >= PER_SENDER) {
      contents.remove(own.get(0));
    }
    if (!fits(needed)) {
      contents.values().removeIf(content -> content.wasRead);
    }
    return fits(needed);
  }

  private boolean fits(long needed) {
    return contents.values().stream().mapToLong(this::cost).sum() + needed <= capacity;
  }

  /** Returns whether the sender has announced a command beyond the limit under this address. */
  synchronized boolean isTooLarge(String sender, String sum) {
    Content content = contents.get(new Address(sender, sum));
    return content != null && content.size > largest;
  }

  /**
   * Returns a command if all of it is here. It stays while there is room, as its verdict may be
   * lost.
   */
  synchronized byte @Nullable [] assembled(String sender, String sum) {
    Content content = contents.get(new Address(sender, sum));
    if (content == null || content.bytes.size() < content.size) {
      return null;
    }
    content.wasRead = true;
    return content.bytes.toByteArray();
  }
}
