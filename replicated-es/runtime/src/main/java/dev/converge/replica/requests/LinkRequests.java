package dev.converge.replica.requests;

import dev.converge.replica.PeerQuestions;
import dev.converge.replica.peer.PeerLink;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/** Requests to other nodes over one peer link. Thread-safe. */
public final class LinkRequests implements PeerQuestions {
  private final PeerLink link;

  /** Creates requests over {@code link}. */
  public LinkRequests(PeerLink link) {
    this.link = link;
  }

  @Override
  public Set<String> peers() {
    Set<String> up = new TreeSet<>();
    link.status()
        .forEach((name, status) -> {
          if (status.isUp()) {
            up.add(name);
          }
        });
    return up;
  }

  @Override
  public boolean isReconnecting(String peer) {
    return link.isReconnecting(peer);
  }

  @Override
  public CompletionStage<byte[]> ask(String peer, String topic, byte[] request, Duration limit) {
    return link.ask(peer, topic, request, limit);
  }

  @Override
  public void answer(String topic, Answerer answerer) {
    link.onAsk(topic, (_, request) -> answerer.answer(request));
  }
}
