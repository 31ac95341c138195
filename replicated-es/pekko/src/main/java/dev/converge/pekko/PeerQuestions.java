package dev.converge.pekko;

import dev.converge.pekko.replication.PeerRequests;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Questions to other nodes that expect one answer each, beside the streams of rows: to repair a
 * row, to compare states. Thread-safe; nothing blocks.
 */
public interface PeerQuestions extends PeerRequests {
  /** No peers, no questions. */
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
              new IllegalArgumentException("there is no peer '" + peer + "'"));
        }

        @Override
        public void answer(String topic, Answerer answerer) {}
      };

  /** Answers the questions of one topic. Must not block. */
  @FunctionalInterface
  interface Answerer {
    /**
     * Answers a request; a failure is reported to the requester.
     *
     * @param question as it came from a peer: to be read as hostile
     */
    CompletionStage<byte[]> answer(byte[] question);
  }

  @Override
  Set<String> peers();

  @Override
  CompletionStage<byte[]> ask(String peer, String topic, byte[] question, Duration limit);

  /** Answers questions of {@code topic} from now on, in place of who did before. */
  void answer(String topic, Answerer answerer);

  @Override
  default void handle(String topic, Function<byte[], CompletionStage<byte[]>> handler) {
    answer(topic, handler::apply);
  }
}
