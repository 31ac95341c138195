package dev.converge.node.sync.gateway;

import dev.converge.replica.PeerQuestions;
import dev.converge.replica.replication.PeerException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** The links between simulated gateways; a question is answered on the thread that asks. */
final class SimulatedLinks {
  BooleanSupplier isPartitioned = () -> false;

  /** The questions that have no answer yet. */
  int open;

  private final Set<String> nodes = new TreeSet<>();
  private final Map<List<String>, PeerQuestions.Answerer> answerers = new HashMap<>();

  PeerQuestions connect(String node) {
    nodes.add(node);
    return new PeerQuestions() {
      @Override
      public Set<String> peers() {
        return isPartitioned.getAsBoolean() ? Set.of() : nodes;
      }

      @Override
      public CompletionStage<byte[]> ask(
          String peer, String topic, byte[] question, Duration limit) {
        Answerer answerer = answerers.get(List.of(peer, topic));
        if (answerer == null) {
          return CompletableFuture.failedFuture(new PeerException(peer + " does not answer"));
        }
        open++;
        return answerer.answer(question).whenComplete((answer, error) -> open--);
      }

      @Override
      public void answer(String topic, Answerer answerer) {
        answerers.put(List.of(node, topic), answerer);
      }
    };
  }
}
