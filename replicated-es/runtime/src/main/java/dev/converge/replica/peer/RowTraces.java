package dev.converge.replica.peer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.trace.Followed;
import dev.converge.replica.trace.WriteTraces;
import dev.converge.replica.wire.PeerMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Notifies peers which of the rows that they are about to receive are traced. The notification is a
 * request whose response nobody awaits. A release that does not know it says so, and gets no more
 * until the next handshake. Used on the loop.
 */
final class RowTraces {
  static final String TOPIC = "traces";

  /** Real questions are numbered from 1, so the answer to this one is nobody's. */
  private static final long NOBODY = 0;

  /** A peer may refuse for other reasons too, now and then. */
  private static final int REFUSALS = 3;

  private final ReplicaLog log;
  private final WriteTraces traces;

  /** The number of consecutive refusals by each peer. */
  private final Map<String, Integer> refused = new HashMap<>();

  RowTraces(ReplicaLog log, WriteTraces traces) {
    this.log = log;
    this.traces = traces;
  }

  /** Returns the trace message to send ahead of these rows; null if none of them is traced. */
  PeerMessage.@Nullable Ask before(String peer, PeerMessage.Rows rows) {
    List<Followed> followed = traces.pushed(peer, log.self(), rows.rows());
    return followed.isEmpty() || refused.getOrDefault(peer, 0) >= REFUSALS
        ? null
        : new PeerMessage.Ask(NOBODY, TOPIC, Followed.encode(followed));
  }

  /** Updates the traces from a peer's message. */
  void heard(String peer, PeerMessage message) {
    if (message instanceof PeerMessage.Progress progress) {
      traces.stored(peer, progress.confirmed().get(log.self()));
    } else if (message instanceof PeerMessage.Hello
        || (message instanceof PeerMessage.Answer answer && answer.error() == null)) {
      refused.remove(peer);
    } else if (message instanceof PeerMessage.Answer answer && answer.id() == NOBODY) {
      refused.merge(peer, 1, Integer::sum);
    }
  }

  /** Handles a peer's announcement of traced rows. */
  CompletionStage<byte[]> arrived(ReplicaId from, byte[] followed) {
    traces.arrived(from, Followed.decode(followed), log.held().get(from));
    return CompletableFuture.completedFuture(new byte[0]);
  }
}
