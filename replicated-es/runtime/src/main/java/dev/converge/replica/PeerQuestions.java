package dev.converge.replica;

import dev.converge.replica.replication.PeerRequests;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Request-response messaging with other nodes, separate from log replication. It is used to repair
 * rows and to compare states. Thread-safe and non-blocking.
 */
public interface PeerQuestions extends PeerRequests {
  /** An implementation for a node without peers. */
  PeerQuestions NONE =
      new PeerQuestions() {
        @Override
        public Set<String> peers() {
          return Set.of();
        }

        @Override
        public CompletionStage<byte[]> ask(
            String peer, String topic, byte[] question, Duration limit) {
          return CompletableFuture.failedFuture(
              new IllegalArgumentException("peer '" + peer + "' not found"));
        }

        @Override
        public void answer(String topic, Answerer answerer) {}
      };

  /** Handles the requests of one topic. Must not block. */
  @FunctionalInterface
  interface Answerer {
    /**
     * Responds to a request; a failure is reported to the requester.
     *
     * @param question the request as received from a peer; treat it as untrusted input
     */
    CompletionStage<byte[]> answer(byte[] question);
  }

  @Override
  Set<String> peers();

  @Override
  CompletionStage<byte[]> ask(String peer, String topic, byte[] question, Duration limit);

  /** Registers the handler for requests on {@code topic}, replacing any previous handler. */
  void answer(String topic, Answerer answerer);

  @Override
  default void handle(String topic, Function<byte[], CompletionStage<byte[]>> handler) {
    answer(topic, handler::apply);
  }
}
