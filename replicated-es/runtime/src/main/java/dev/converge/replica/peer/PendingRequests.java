package dev.converge.replica.peer;

import dev.converge.replica.replication.PeerException;
import dev.converge.replica.wire.PeerMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The requests to peers that await a response, with a limit for each peer. The timeout of a request
 * that is large, or has a large response, starts again while such messages wait for the link.
 * Single-threaded.
 */
final class PendingRequests {
  /** Added to a request's id, announces a large response. */
  private static final long ANNOUNCED = 1L << 48;

  private static final class Waiting {
    final String peer;
    final String topic;
    final CompletableFuture<byte[]> answer;
    final long timeout;
    long since;
    boolean isLarge;
    boolean isResponseLarge;

    Waiting(String peer, String topic, CompletableFuture<byte[]> answer, long timeout) {
      this.peer = peer;
      this.topic = topic;
      this.answer = answer;
      this.timeout = timeout;
    }

    boolean isSlow(LinkLoad load) {
      return isResponseLarge ? load.receivesBulk() : load.sendsBulk();
    }
  }

  private final int maxEach;
  private final Map<Long, Waiting> waiting = new HashMap<>();
  private long lastId;

  PendingRequests(int maxEach) {
    this.maxEach = maxEach;
  }

  /**
   * Registers a pending request.
   *
   * @return what to send; null if too many wait, {@code answer} has failed then
   */
  PeerMessage.@Nullable Ask ask(
      String peer,
      String topic,
      byte[] body,
      long now,
      long timeout,
      CompletableFuture<byte[]> answer) {
    if (waiting.values().stream().filter(w -> w.peer.equals(peer)).count() >= maxEach) {
      answer.completeExceptionally(
          new PeerException(
              maxEach + " requests to " + peer + " are already pending; retry later"));
      return null;
    }
    PeerMessage.Ask ask = new PeerMessage.Ask(++lastId, topic, body);
    Waiting asked = new Waiting(peer, topic, answer, timeout);
    asked.since = now;
    asked.isLarge = Traffic.of(ask) == Traffic.BULK;
    waiting.put(lastId, asked);
    return ask;
  }

  /** Returns the small message that overtakes a large response, to say that it is on its way. */
  static PeerMessage.Answer announcement(PeerMessage.Answer response) {
    return new PeerMessage.Answer(response.id() | ANNOUNCED, new byte[0], null);
  }

  void answered(String peer, PeerMessage.Answer answer, long now) {
    Waiting asked = waiting.get(answer.id() & ~ANNOUNCED);
    if (asked == null || !asked.peer.equals(peer)) {
      return;
    }
    if ((answer.id() & ANNOUNCED) != 0) {
      asked.isResponseLarge = true;
      asked.since = now;
      return;
    }
    waiting.remove(answer.id());
    String error = answer.error();
    if (error == null) {
      asked.answer.complete(answer.body());
    } else {
      asked.answer.completeExceptionally(new PeerException(peer + ": " + error));
    }
  }

  void lost(String peer) {
    end(asked -> asked.peer.equals(peer), PeerException.interrupted(peer));
  }

  void tick(long now, Function<String, LinkLoad> loads) {
    for (Waiting asked : waiting.values()) {
      if ((asked.isLarge || asked.isResponseLarge) && asked.isSlow(loads.apply(asked.peer))) {
        asked.since = now;
      }
    }
    if (!waiting.isEmpty()) {
      end(asked -> now - asked.since >= asked.timeout, null);
    }
  }

  private void end(Predicate<Waiting> which, @Nullable PeerException why) {
    List<Waiting> ended = new ArrayList<>();
    waiting
        .values()
        .removeIf(asked -> {
          boolean ends = which.test(asked);
          if (ends) {
            ended.add(asked);
          }
          return ends;
        });
    for (Waiting asked : ended) {
      asked.answer.completeExceptionally(
          why != null
              ? why
              : new TimeoutException(
                  "no response from " + asked.peer + " to a request for " + asked.topic));
    }
  }

  int size() {
    return waiting.size();
  }
}
