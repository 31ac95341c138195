package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.RuledNode;
import java.net.http.WebSocket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The lines of an event stream, or the text messages of a WebSocket. */
public final class StreamMessages
    implements Flow.Subscriber<String>, WebSocket.Listener, AutoCloseable {
  /** Follows the last line of an event stream. */
  public static final String END = "<end>";

  private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
  private final StringBuilder partial = new StringBuilder();
  private final CompletableFuture<WebSocket> socket = new CompletableFuture<>();
  private final CompletableFuture<Flow.Subscription> events = new CompletableFuture<>();

  /** Returns the unread messages up to and including the first that contains {@code part}. */
  public String until(String part) throws InterruptedException {
    StringBuilder all = new StringBuilder();
    long end = System.nanoTime() + RuledNode.LIMIT.toNanos();
    while (all.indexOf(part) < 0) {
      String next = received.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
      assertThat(next).as("a message with %s after %s", part, all).isNotNull();
      all.append(next).append('\n');
    }
    return all.toString();
  }

  /** Sends a message; JSON has single quotes. */
  public StreamMessages send(String message) {
    socket.join().sendText(message.replace('\'', '"'), true).join();
    return this;
  }

  public void opened(WebSocket open) {
    socket.complete(open);
  }

  @Override
  public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
    partial.append(text);
    if (last) {
      received.add(partial.toString());
      partial.setLength(0);
    }
    from.request(1);
    return CompletableFuture.allOf();
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    events.complete(subscription);
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(String line) {
    received.add(line);
  }

  @Override
  public void onError(Throwable error) {
    received.add(error.toString());
  }

  @Override
  public void onComplete() {
    received.add(END);
  }

  @Override
  public void close() {
    socket.thenAccept(WebSocket::abort);
    events.thenAccept(Flow.Subscription::cancel);
  }
}
