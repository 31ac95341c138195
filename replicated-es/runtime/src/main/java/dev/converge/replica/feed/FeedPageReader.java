package dev.converge.replica.feed;

import dev.converge.crdt.clock.Dot;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.FinalFeed.ResultWithStates;
import dev.converge.pekko.TypesStatus.Difference;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.Partitions;
import dev.converge.replica.feed.FeedPageBuilder.Failed;
import dev.converge.replica.feed.FeedPageBuilder.Lookup;
import dev.converge.replica.feed.FeedPageBuilder.NotHosted;
import dev.converge.replica.feed.FeedPageBuilder.Wanted;
import dev.converge.replica.feed.rows.FinalRows;
import dev.converge.replica.feed.rows.FinalRows.FinalRow;
import dev.converge.replica.feed.rows.WholeBatches;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Reads the rows of a page, looks up their outcomes, and has {@link FeedPageBuilder} join them. */
public final class FeedPageReader implements FinalFeed.Pages {
  /** The rows that are read at a time to complete a batch. */
  private static final int MORE_ROWS = 101;

  /** Creates the feed of all partitions. Call it once for a node. */
  public static FinalFeed across(Partitions partitions) {
    return partitions.layout().isPartitioned()
        ? new FinalFeed(new MergedFeed(partitions), new FeedPageReader())
        : partitions.get(0).entities().feed();
  }

  @Override
  public CompletionStage<ResultWithStates> read(
      FeedSource source,
      FeedCursor from,
      int limit,
      Predicate<EntityKey> filter,
      boolean reportsUnreadable,
      boolean needsStates) {
    return source
        .rows(from, limit)
        .thenCompose(rows -> withWholeBatches(source, from, rows))
        .thenCompose(batch -> {
          FinalRows.Page page = batch.page();
          List<Wanted> all = wanted(page, filter);
          List<Wanted> wanted = FeedPageBudget.fitting(all, needsStates);
          Map<EntityKey, CompletableFuture<Lookup>> lookups =
              lookUp(wanted, batch.replicaOf(), needsStates);
          FeedPageBuilder builder = new FeedPageBuilder(from, page, reportsUnreadable);
          return CompletableFuture.allOf(lookups.values().toArray(CompletableFuture<?>[]::new))
              .thenApply(_ -> {
                Function<Wanted, Lookup> found =
                    one -> Objects.requireNonNull(lookups.get(one.entity())).join();
                return builder.build(all, wanted.size(), found);
              });
        });
  }

  private static CompletionStage<FeedSource.Batch> withWholeBatches(
      FeedSource source, FeedCursor from, FeedSource.Batch rows) {
    return WholeBatches.completed(
            from,
            rows.page(),
            next -> source.rows(next, MORE_ROWS).thenApply(FeedSource.Batch::page))
        .thenApply(page -> new FeedSource.Batch(page, rows.replicaOf()));
  }

  private static List<Wanted> wanted(FinalRows.Page page, Predicate<EntityKey> filter) {
    List<Wanted> wanted = new ArrayList<>();
    for (FinalRow row : page.rows()) {
      LogEntry.Event event = (LogEntry.Event) row.row().entry();
      EntityKey entity = new EntityKey(Keys.typeOf(event.key()), Keys.idOf(event.key()));
      if (filter.test(entity)) {
        wanted.add(new Wanted(row, entity, EventRecordCodec.decode(event.encoded())));
      }
    }
    return wanted;
  }

  /** Looks at each entity once. The results never fail. */
  private static Map<EntityKey, CompletableFuture<Lookup>> lookUp(
      List<Wanted> wanted, Function<String, FeedReplica> replicaOf, boolean needsStates) {
    Map<EntityKey, List<Wanted>> byEntity = new LinkedHashMap<>();
    for (Wanted one : wanted) {
      byEntity.computeIfAbsent(one.entity(), _ -> new ArrayList<>()).add(one);
    }
    Map<String, CompletionStage<Boolean>> elsewhere = new HashMap<>();
    Map<EntityKey, CompletableFuture<Lookup>> lookups = new HashMap<>();
    FeedPageBudget budget = new FeedPageBudget(needsStates, FeedPageBudget.timer());
    Set<EntityKey> required = FeedPageBudget.required(wanted);
    byEntity.forEach((entity, its) -> {
      List<Dot> events = its.stream().map(one -> one.record().dot()).toList();
      List<LogRow> rows = its.stream().map(one -> one.row().row()).toList();
      String key = Keys.key(entity.type(), entity.id());
      FeedReplica replica = replicaOf.apply(entity.id());
      CompletionStage<Lookup> lookup =
          !replica.isHosted(entity.type())
              ? elsewhere
                  .computeIfAbsent(entity.type(), type -> mayBeElsewhere(replica, type))
                  .thenApply(NotHosted::new)
              : budget.lookUp(
                  required.contains(entity),
                  () -> replica.lookUp(entity.type(), key, events, rows, needsStates));
      CompletableFuture<Lookup> result =
          lookup
              .exceptionally(error -> new Failed(Failures.cause(error)))
              .thenCompose(found -> replica.unlessErased(key, found))
              .exceptionally(error -> new Failed(Failures.cause(error)))
              .toCompletableFuture();
      lookups.put(entity, result);
    });
    return lookups;
  }

  private static CompletionStage<Boolean> mayBeElsewhere(FeedReplica replica, String type) {
    return replica
        .differingTypes()
        .thenApply(all -> all.contains(type) || all.contains(Difference.ALL));
  }
}
