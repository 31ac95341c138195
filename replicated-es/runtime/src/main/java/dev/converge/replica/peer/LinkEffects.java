package dev.converge.replica.peer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.PeerMessage;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The side effects of {@link LinkMachine}. No method may block. Callbacks run on the replication
 * loop (through {@link #execute}), never from within the call.
 */
interface LinkEffects extends Executor {
  /** Sends a message, or loses it. */
  void send(String peer, PeerMessage message);

  /** Drops the rows that wait for the link to a peer. */
  void dropRows(String peer);

  /** Returns the present use of the link to a peer. */
  LinkLoad load(String peer);

  /**
   * Reads from the database; see {@link dev.converge.replica.journal.ReplicaLog#log}.
   *
   * @param then gets the rows, or null if they cannot be read
   */
  void read(
      ReplicaId origin,
      long after,
      int maxRows,
      long maxBytes,
      Consumer<@Nullable List<LogRow>> then);

  /**
   * Stores rows; see {@link dev.converge.replica.journal.ReplicaLog#store}.
   *
   * @param then gets what went wrong, or null; after {@link LinkMachine#committed} was told
   */
  void store(List<LogRow> rows, Consumer<@Nullable Throwable> then);

  /** Reports a fault that will not resolve itself. */
  void report(LinkReport report);

  /** Withdraws the reported contradictions with a peer that has given up its journal. */
  default void withdrawContradictions(String peer) {}
}
