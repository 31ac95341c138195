package dev.converge.replica.peer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.replication.LinkSide.AskHandler;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.wire.PeerMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Routes requests to and from peers, with limits in both directions. Single-threaded. */
final class RequestRouter {
  private final int maxEach;
  private final LinkEffects effects;
  private final PendingRequests asks;
  private final Map<String, AskHandler> handlers = new HashMap<>();

  RequestRouter(int maxEach, LinkEffects effects) {
    this.maxEach = maxEach;
    this.effects = effects;
    this.asks = new PendingRequests(maxEach);
  }

  void onAsk(String topic, AskHandler handler) {
    handlers.put(topic, handler);
  }

  void ask(
      String peer,
      String topic,
      byte[] body,
      long now,
      long timeout,
      CompletableFuture<byte[]> answer) {
    PeerMessage.Ask ask = asks.ask(peer, topic, body, now, timeout, answer);
    if (ask != null) {
      effects.send(peer, ask);
    }
  }

  void answered(String peer, PeerMessage.Answer answer, long now) {
    asks.answered(peer, answer, now);
  }

  void lost(String peer) {
    asks.lost(peer);
  }

  void tick(long now) {
    asks.tick(now, effects::load);
  }

  /** Returns whether no request waits for its response. */
  boolean isIdle() {
    return asks.size() == 0;
  }

  /** Routes a peer's request to the handler of its topic. */
  void asked(Peer peer, ReplicaId from, PeerMessage.Ask ask) {
    AskHandler handler = handlers.get(ask.topic());
    if (handler == null) {
      refuse(peer, ask, "this node has no handler for requests on topic '" + ask.topic() + "'");
      return;
    }
    if (peer.answers >= maxEach) {
      refuse(peer, ask, maxEach + " requests are already in progress; retry later");
      return;
    }
    CompletionStage<byte[]> answer;
    try {
      answer = handler.answer(from, ask.body());
    } catch (RuntimeException e) {
      refuse(peer, ask, message(e));
      return;
    }
    peer.answers++;
    answer.whenComplete((body, error) -> effects.execute(() -> answer(peer, ask, body, error)));
  }

  private void answer(
      Peer peer, PeerMessage.Ask ask, byte @Nullable [] body, @Nullable Throwable error) {
    peer.answers--;
    if (peer.isRemoved) {
      return;
    }
    if (error == null && body != null) {
      PeerMessage.Answer response = new PeerMessage.Answer(ask.id(), body, null);
      if (Traffic.of(response) == Traffic.BULK) {
        effects.send(peer.name, PendingRequests.announcement(response));
      }
      effects.send(peer.name, response);
    } else {
      refuse(peer, ask, error == null ? "no response" : message(error));
    }
  }

  void refuse(Peer peer, PeerMessage.Ask ask, String why) {
    effects.send(peer.name, new PeerMessage.Answer(ask.id(), new byte[0], why));
  }

  private static String message(Throwable error) {
    Throwable cause = Failures.cause(error);
    String message = cause.getMessage();
    return message == null ? cause.getClass().getSimpleName() : message;
  }
}
