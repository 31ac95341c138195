package dev.converge.node.index.internal;

import dev.converge.node.index.IndexCount;
import dev.converge.node.index.IndexGroups;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexQuery;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Where queries run: in this node's partitions, or at the hosts in its region. Thread-safe. */
interface IndexPlacement {
  /**
   * A valid query.
   *
   * @param partitions the numbers of those that it needs
   */
  record Search(
      IndexDefinition index, IndexQuery query, KeyRange range, List<Integer> partitions) {}

  /** Returns a page; see {@link IndexService#findForResponse} for {@code isRaw}. */
  CompletionStage<IndexPage> page(Search search, boolean isRaw);

  CompletionStage<IndexCount> count(Search search);

  CompletionStage<IndexGroups> aggregate(Search search, int groupBy);

  /** Runs a function that looks up the entries of single entities, on a thread that may block. */
  <T> CompletionStage<T> withEntries(
      Search search, boolean mustBeCurrent, Function<CandidateEntries, T> use);

  /** Returns the progress of an index in the partitions that are open on other workers. */
  IndexProgress elsewhere(IndexDefinition index);
}
