package dev.converge.sharding;

import dev.converge.sharding.Message.Batch;
import dev.converge.sharding.Message.Call;
import dev.converge.sharding.Message.Payload;
import dev.converge.sharding.Message.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Packs the calls and replies for one worker into as few frames as possible. Calls keep their
 * order, and so do replies. Not thread-safe.
 */
final class Outbox {
  /** Half of a frame of Pekko remoting. A larger message travels alone. */
  static final int BATCH_BYTES = 128 << 10;

  /** More than the numbers, flags and lengths of a message take. */
  private static final int FIXED_BYTES = 64;

  private final Consumer<Batch> send;
  private final List<Call> calls = new ArrayList<>();
  private final List<Reply> replies = new ArrayList<>();
  private int bytes;

  Outbox(Consumer<Batch> send) {
    this.send = send;
  }

  void add(Call call) {
    reserve(size(call.payload()) + size(call.service()) + size(call.caller()));
    calls.add(call);
  }

  void add(Reply reply) {
    reserve(size(reply.payload()));
    replies.add(reply);
  }

  /** Sends what has been added. */
  void flush() {
    if (!calls.isEmpty() || !replies.isEmpty()) {
      send.accept(new Batch(List.copyOf(calls), List.copyOf(replies)));
    }
    calls.clear();
    replies.clear();
    bytes = 0;
  }

  private void reserve(int size) {
    if (bytes + size > BATCH_BYTES) {
      flush();
    }
    bytes += size;
  }

  private static int size(Payload payload) {
    String stream = payload.stream();
    return FIXED_BYTES + payload.bytes().length + (stream == null ? 0 : size(stream));
  }

  /** Returns the most that a string takes in UTF-8. */
  private static int size(String text) {
    return 3 * text.length();
  }
}
