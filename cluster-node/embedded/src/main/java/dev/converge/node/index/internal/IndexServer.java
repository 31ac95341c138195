package dev.converge.node.index.internal;

import dev.converge.node.index.IndexCount;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.IndexWire.EntriesRequest;
import dev.converge.node.index.internal.IndexWire.Page;
import dev.converge.node.index.internal.IndexWire.StatesRequest;
import dev.converge.node.index.internal.IndexWire.Target;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the queries of any worker in the partitions that this one hosts. Thread-safe. */
final class IndexServer {
  private final HostedIndexes hosted;
  private final Executor queries;

  /** The target of a request, as this host has it. */
  private record Request(PartitionIndexes indexes, IndexDefinition index, IndexQuery query) {
    IndexSearch search(IndexView view) {
      return new IndexSearch(List.of(view), query, query.range(index.paths()));
    }
  }

  IndexServer(HostedIndexes hosted, Executor queries) {
    this.hosted = hosted;
    this.queries = queries;
  }

  void serve(Region region) {
    for (var service : List.of(IndexWire.PAGE, IndexWire.SELECTED_PAGE)) {
      service.serve(
          region, (call, page) -> respond(call, page.target(), it -> page(it, page.maxBytes())));
    }
    for (var service : List.of(IndexWire.COUNT, IndexWire.SELECTED_COUNT)) {
      service.serve(region, (call, target) -> respond(call, target, this::count));
    }
    for (var service : List.of(IndexWire.TOTALS, IndexWire.SELECTED_TOTALS)) {
      service.serve(
          region,
          (call, wanted) -> respond(call, wanted.target(), it -> totals(it, wanted.groupBy())));
    }
    IndexWire.ENTRIES.serve(
        region, (call, wanted) -> respond(call, wanted.target(), it -> entries(it, wanted)));
    IndexWire.KEYED_STATES.serve(
        region, (call, wanted) -> respond(call, wanted.target(), it -> states(it, wanted)));
    IndexWire.STATES.serve(
        region, (call, wanted) -> respond(call, wanted.target(), it -> states(it, wanted)));
  }

  private <R> CompletionStage<R> respond(
      Region.Request call, Target target, Function<Request, CompletionStage<R>> handler) {
    Request request = resolve(call.partition(), target);
    return handler.apply(request).handle((result, error) -> ifStillHosted(request, result, error));
  }

  /** Discards the outcome if the partition has closed meanwhile, which makes states look absent. */
  private <R> R ifStillHosted(Request request, @Nullable R result, @Nullable Throwable error) {
    hosted.requireOpen(request.indexes());
    if (error != null) {
      throw new CompletionException(Failures.cause(error));
    }
    return Objects.requireNonNull(result);
  }

  private Request resolve(int partition, Target target) {
    IndexQuery query = target.query();
    for (IndexDefinition index : hosted.declared()) {
      if (index.type().name().equals(target.type())
          && index.name().equals(query.index())
          && index.paths().equals(target.paths())) {
        return new Request(hosted.of(partition), index, query.checkedFor(index.paths()));
      }
    }
    throw new EntityUnavailableException(
        ("index '%s' of entity type '%s' is missing or has other columns at the host of partition"
                + " %s; give all workers the same converge.indexes")
            .formatted(query.index(), target.type(), partition),
        null);
  }

  private <R> CompletionStage<R> withView(
      Request request, boolean mustBeCurrent, Function<IndexView, R> work) {
    return hosted
        .view(request.indexes(), request.index(), request.query(), mustBeCurrent)
        .thenApplyAsync(work, queries);
  }

  private CompletionStage<Page> page(Request request, long maxBytes) {
    return withView(request, false, view -> Page.of(request.search(view).slice(true, maxBytes)));
  }

  private CompletionStage<IndexCount> count(Request request) {
    return withView(request, true, view -> request.search(view).count(request.query().timeout()));
  }

  private CompletionStage<Totals.Part> totals(Request request, int groupBy) {
    Totals totals = new Totals(request.index(), request.query(), groupBy);
    return withView(request, true, view -> request.search(view).aggregate(totals).part());
  }

  private CompletionStage<List<Position>> entries(Request request, EntriesRequest wanted) {
    return withView(request, wanted.mustBeCurrent(), view -> view.entriesOf(wanted.ids()));
  }

  private CompletionStage<List<Optional<byte[]>>> states(Request request, StatesRequest wanted) {
    List<Position> entries = wanted.entries();
    return CompletableFuture.supplyAsync(
        () -> {
          List<Optional<byte[]>> states = new ArrayList<>();
          long bytes = 1; // the outcome
          for (int i = 0; i < entries.size() && bytes < wanted.maxBytes(); i++) {
            Optional<byte[]> state =
                Found.present(
                        request.indexes().partition(),
                        request.index(),
                        request.query(),
                        entries.get(i))
                    .map(present -> request.index().encode(present.state()));
            states.add(state);
            bytes += IndexWire.STATE.encode(state).length;
          }
          return states;
        },
        queries);
  }
}
