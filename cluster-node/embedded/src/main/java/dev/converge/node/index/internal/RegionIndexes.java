package dev.converge.node.index.internal;

import dev.converge.node.index.IndexCount;
import dev.converge.node.index.IndexGroups;
import dev.converge.node.index.IndexPage;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.remote.Region;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The placement of queries on a worker.
 *
 * @param callers waits for other workers. On the threads of {@code queries}, two workers could wait
 *     for each other
 */
record RegionIndexes(
    Region region,
    PartitionLayout layout,
    RegionProgress others,
    Executor queries,
    Executor callers)
    implements IndexPlacement {
  @Override
  public CompletionStage<IndexPage> page(Search search, boolean isRaw) {
    return atHosts(search).page(isRaw, queries);
  }

  @Override
  public CompletionStage<IndexCount> count(Search search) {
    return atHosts(search).count();
  }

  @Override
  public CompletionStage<IndexGroups> aggregate(Search search, int groupBy) {
    return atHosts(search).aggregate(groupBy, queries);
  }

  @Override
  public <T> CompletionStage<T> withEntries(
      Search search, boolean mustBeCurrent, Function<CandidateEntries, T> use) {
    CandidateEntries entries =
        new RegionEntries(atHosts(search), layout, search.index(), mustBeCurrent);
    return CompletableFuture.supplyAsync(() -> use.apply(entries), callers);
  }

  @Override
  public IndexProgress elsewhere(IndexDefinition index) {
    return others.elsewhere(index);
  }

  private RegionSearch atHosts(Search search) {
    return new RegionSearch(region, search.partitions(), search.index(), search.query());
  }
}
