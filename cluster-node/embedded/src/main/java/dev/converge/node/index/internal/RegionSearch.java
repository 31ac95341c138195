package dev.converge.node.index.internal;

import dev.converge.node.index.IndexCount;
import dev.converge.node.index.IndexGroups;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.IndexWire.PageRequest;
import dev.converge.node.index.internal.IndexWire.Target;
import dev.converge.replica.remote.CallException;
import dev.converge.replica.remote.ErrorMapping;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Service;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The execution of one query at the hosts of the partitions that it needs, in parallel. It fails
 * unless all of them respond. Thread-safe; nothing blocks.
 */
final class RegionSearch {
  /** Lets a host report its own timeout, which names the cause. */
  private static final Duration MARGIN = Duration.ofSeconds(1);

  private final Region region;
  private final List<Integer> partitions;
  private final IndexDefinition index;
  private final IndexQuery query;

  RegionSearch(Region region, List<Integer> partitions, IndexDefinition index, IndexQuery query) {
    this.region = region;
    this.partitions = partitions;
    this.index = index;
    this.query = query;
  }

  /** Returns the page; see {@link IndexService#findForResponse} for {@code isRaw}. */
  CompletionStage<IndexPage> page(boolean isRaw, Executor parsing) {
    return fromAll(
            query.selects() ? IndexWire.SELECTED_PAGE : IndexWire.PAGE,
            new PageRequest(target(), bytesOfEach()))
        .thenApplyAsync(
            pages -> {
              List<Slice> slices = pages.stream().map(page -> page.slice(isRaw)).toList();
              return Slice.merge(slices, query).page(query);
            },
            parsing);
  }

  CompletionStage<IndexCount> count() {
    return fromAll(query.selects() ? IndexWire.SELECTED_COUNT : IndexWire.COUNT, target())
        .thenApply(counts ->
            new IndexCount(
                counts.stream().mapToLong(IndexCount::count).sum(),
                counts.stream().mapToLong(IndexCount::unreadable).sum()));
  }

  CompletionStage<IndexGroups> aggregate(int groupBy, Executor merging) {
    Totals totals = new Totals(index, query, groupBy);
    return fromAll(
            query.selects() ? IndexWire.SELECTED_TOTALS : IndexWire.TOTALS,
            new IndexWire.TotalsRequest(target(), groupBy))
        .thenApplyAsync(
            parts -> {
              parts.forEach(totals::add);
              return totals.page();
            },
            merging);
  }

  /** Returns the size of the states that one partition may send at a time. */
  long bytesOfEach() {
    return Slice.bytesOfOneIn(Math.max(1, partitions.size()));
  }

  Target target() {
    return new Target(index.type().name(), index.paths(), query);
  }

  private <Q, R> CompletionStage<List<R>> fromAll(Service<Q, R> service, Q request) {
    List<CompletableFuture<R>> calls =
        partitions.stream().map(partition -> call(service, partition, request)).toList();
    return CompletableFuture.allOf(calls.toArray(new CompletableFuture<?>[0]))
        .thenApply(_ -> calls.stream().map(CompletableFuture::join).toList());
  }

  <Q, R> CompletableFuture<R> call(Service<Q, R> service, int partition, Q request) {
    ErrorMapping errors =
        new ErrorMapping(
            IndexWire.outcome(index.type().name(), index.name()),
            (_, number, cause) -> explain(number, cause));
    return service
        .withTimeout(query.timeout().plus(MARGIN))
        .withErrors(errors)
        .call(region, partition, request)
        .toCompletableFuture();
  }

  private Throwable explain(int partition, Throwable error) {
    return error instanceof CallException failed
        ? IndexView.unavailable(
            index, "cannot be read in partition " + partition + ": " + failed.getMessage())
        : error;
  }
}
