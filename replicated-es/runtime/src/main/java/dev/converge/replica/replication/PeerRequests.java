package dev.converge.replica.replication;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Requests to other nodes that expect one answer each. Thread-safe; nothing blocks. */
public interface PeerRequests {
  /** Returns the names of the peers that can be asked now. */
  Set<String> peers();

  /** Returns whether a reachable peer is repeating its handshake, and so can be asked soon. */
  default boolean isReconnecting(String peer) {
    return false;
  }

  /**
   * Asks a peer.
   *
   * @return fails with a {@link java.util.concurrent.TimeoutException} after the limit, or with the
   *     peer's reason
   */
  CompletionStage<byte[]> ask(String peer, String topic, byte[] request, Duration limit);

  /**
   * Answers requests of {@code topic} from now on, in place of who did before.
   *
   * @param handler must not block; takes bytes of a peer, to be read as hostile
   */
  void handle(String topic, Function<byte[], CompletionStage<byte[]>> handler);
}
