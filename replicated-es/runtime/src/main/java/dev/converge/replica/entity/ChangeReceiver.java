package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A reaction that a node's configuration adds to some types. It is delivered like those that a type
 * declares, but sends no commands, and also receives erasures. Must be thread-safe.
 */
public interface ChangeReceiver {
  /** Returns the name of the reaction, which identifies its stored progress. */
  String name();

  /** Returns false if changes are due once a majority has stored them. */
  boolean awaitsFinality();

  /** Returns whether it receives the changes of an entity type. */
  boolean covers(String type);

  /** Handles a change; if the stage fails, the call is retried later. */
  CompletionStage<?> receive(Change change);

  /** Signals that an operator has asked for a retry. */
  default void retried() {}

  /**
   * An event that has an effect, or an erasure.
   *
   * @param replica the display name of the replica in the dot
   * @param key the same whenever this receiver is called for this change
   * @param event the event as it was applied; null for an erasure
   * @param state the state immediately after it; null for an erasure
   */
  record Change(
      String type,
      String id,
      String replica,
      Dot dot,
      HybridTimestamp time,
      String key,
      @Nullable Object event,
      @Nullable Object state) {}
}
