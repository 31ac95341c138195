package dev.converge.replica.connection;

import dev.converge.replica.connection.Connection.Message;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Simulates a distant peer by holding back its messages. They keep their order, also when the delay
 * changes. Confined to the socket's thread.
 */
final class DelayedMessages {
  private final Deque<List<Message>> waiting = new ArrayDeque<>(0);
  private final Consumer<Message> receiver;

  DelayedMessages(Consumer<Message> receiver) {
    this.receiver = receiver;
  }

  void add(List<Message> messages, long delayNanos, EventExecutor thread) {
    if (delayNanos == 0 && waiting.isEmpty()) {
      messages.forEach(receiver);
    } else if (!messages.isEmpty()) {
      waiting.add(messages);
      var unused =
          thread.schedule(
              () -> waiting.remove().forEach(receiver), delayNanos, TimeUnit.NANOSECONDS);
    }
  }
}
