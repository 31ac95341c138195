package dev.converge.node.index.internal;

import dev.converge.node.index.IndexCount;
import dev.converge.node.index.IndexGroups;
import dev.converge.node.index.IndexPage;
import dev.converge.replica.partition.PartitionLayout;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** The placement of queries on a node that hosts all its partitions. */
record LocalIndexes(HostedIndexes hosted, PartitionLayout layout, Executor queries)
    implements IndexPlacement {
  @Override
  public CompletionStage<IndexPage> page(Search search, boolean isRaw) {
    return run(
        search,
        false,
        views -> in(views, search).slice(isRaw, Slice.PAGE_BYTES).page(search.query()));
  }

  @Override
  public CompletionStage<IndexCount> count(Search search) {
    return run(search, true, views -> in(views, search).count(search.query().timeout()));
  }

  @Override
  public CompletionStage<IndexGroups> aggregate(Search search, int groupBy) {
    Totals totals = new Totals(search.index(), search.query(), groupBy);
    return run(search, true, views -> in(views, search).aggregate(totals).page());
  }

  @Override
  public <T> CompletionStage<T> withEntries(
      Search search, boolean mustBeCurrent, Function<CandidateEntries, T> use) {
    return run(search, mustBeCurrent, views -> use.apply(CandidateEntries.in(views, layout)));
  }

  @Override
  public IndexProgress elsewhere(IndexDefinition index) {
    return IndexProgress.NONE;
  }

  private static IndexSearch in(List<IndexView> views, Search search) {
    return new IndexSearch(views, search.query(), search.range());
  }

  private <T> CompletionStage<T> run(
      Search search, boolean mustBeCurrent, Function<List<IndexView>, T> result) {
    List<CompletableFuture<IndexView>> views =
        search.partitions().stream()
            .map(hosted::of)
            .map(indexes -> hosted.view(indexes, search.index(), search.query(), mustBeCurrent))
            .toList();
    return CompletableFuture.allOf(views.toArray(new CompletableFuture<?>[0]))
        .thenApplyAsync(
            _ -> result.apply(views.stream().map(CompletableFuture::join).toList()), queries);
  }
}
