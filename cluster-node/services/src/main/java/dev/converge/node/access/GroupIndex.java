package dev.converge.node.access;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.index.internal.SortedCandidates;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The indexes of groups in all partitions. Thread-safe; nothing blocks. */
interface GroupIndex extends AutoCloseable {
  /** Returns the changes of all partitions. */
  GroupNotifier notifier();

  /** Makes sure that {@link #notifier} is notified of every later change. */
  default void follow() {}

  /** Works like {@link GroupFollower#catchUp}. */
  CompletionStage<VersionVector> catchUp(int partition);

  /** Works like {@link GroupFollowers#has}. */
  CompletionStage<Boolean> has(int partition, TimedPositions stamp);

  /** Returns a user's grants from all partitions, with every change before the call. */
  CompletionStage<GroupReads.Grants> grants(String user);

  /** Queries the index of a partition as it is. */
  <T> CompletionStage<T> read(int partition, GroupQuery<T> query);

  /** Works like {@link #read}, for the sort keys. */
  CompletionStage<Optional<SortedCandidates>> sorted(int partition, SortedQuery query);

  @Override
  default void close() {}
}
