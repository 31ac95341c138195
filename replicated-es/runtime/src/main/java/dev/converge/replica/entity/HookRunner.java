package dev.converge.replica.entity;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.EntityType;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The hooks and reactions of a partition, as its {@link EntityRuntime} drives them. Thread-safe.
 */
public interface HookRunner {
  /** Handles committed rows; runs on the commit thread. */
  void committed(List<LogRow> rows);

  /** Signals that a joining node has received the cluster's history. */
  void imported();

  /** Starts the calls that are due; called when the frontier has moved. */
  void turn();

  /** Starts the calls that are due, and stores and exchanges the progress; called every second. */
  void tick();

  /** Returns the LSN after which a type's own events stay in their entities' memory. */
  long holdBehind(EntityType<?, ?, ?> type);

  /** Returns whether a type has a hook or a reaction. */
  boolean covers(EntityType<?, ?, ?> type);

  /** Returns whether a hook still needs any of an entity's rows up to {origin → LSN}. */
  boolean needs(EntityType<?, ?, ?> type, String key, VersionVector rows);

  /** Lets running calls end, and stores the progress and sends it to the peers. */
  CompletionStage<Void> stop();
}
