package dev.converge.replica.feed;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.replica.entity.FinalStates;
import dev.converge.replica.feed.FeedPageBuilder.Lookup;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The entities of one partition as the feed reads them, wherever it is hosted. Thread-safe. */
public interface FeedReplica {
  boolean isHosted(String type);

  /** See {@link FeedSource#differingTypes}. */
  CompletionStage<List<String>> differingTypes();

  HybridTimestamp finalTime();

  /**
   * Folds an entity of a hosted type, and returns the outcomes of these events.
   *
   * @param atHand their rows, if the caller has read them from this replica
   */
  CompletionStage<Lookup> lookUp(
      String type, String key, List<Dot> events, List<LogRow> atHand, boolean needsStates);

  /** Returns the result of a lookup, unless the entity is erased by now. */
  CompletionStage<Lookup> unlessErased(String key, Lookup found);

  /** Lists the keys in the journal; those of persistent actors are among them. Blocks. */
  List<String> keys(String prefix, String after, int limit);

  /** See {@link FinalStates#at}. Blocks. */
  FinalStates.Result stateAt(String key, HybridTimestamp time);

  /** Returns the executor for the methods that block. */
  Executor blocking();

  /**
   * Refuses what was read if another process may own the journal. That one may have erased or
   * compacted entities, and has made further events final.
   */
  void requireConfirmed();
}
