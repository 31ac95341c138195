package dev.converge.node.store.internal.region;

import dev.converge.crdt.Variant;
import dev.converge.node.store.Entry;
import dev.converge.node.store.internal.SizeGuard;
import dev.converge.node.store.internal.StoreShare;
import dev.converge.node.store.internal.StoreWire;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.sql.IdOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Lists of keys, merged from all partitions. A missing partition fails the list. Thread-safe. */
final class RegionLists {
  /** The most names in a response. */
  private static final int MOST = 1_000;

  /**
   * Keys are spread evenly, so twice a partition's share and this many are nearly always enough.
   */
  private static final int SPARE = 16;

  private static final Comparator<Listed> BY_KEY =
      Comparator.comparing(Listed::key, IdOrder.BY_CODE_POINT);

  /**
   * A key without its value.
   *
   * @param bytes the value's estimated size, if that was requested
   */
  record Listed(String key, List<String> types, long bytes) {}

  private record Query(List<String> prefixes, String after, int limit, boolean withSizes) {}

  private static final Service<Query, List<Listed>> LIST =
      Service.of(
              "store-list/1",
              Delivery.REPEATABLE,
              Wire.of(Query.class, Wire.upTo(MOST).at("limit")),
              Wire.of(Listed.class, Wire.NATURAL.at("bytes")).list())
          .withErrors(StoreWire.ERRORS);

  private final ShareLocator shares;
  private final RegionReads reads;

  RegionLists(ShareLocator shares, RegionReads reads) {
    this.shares = shares;
    this.reads = reads;
    shares.serve(LIST, RegionLists::serve);
  }

  /** See {@link RegionStore#page}. */
  CompletionStage<RegionStore.Page> page(
      List<String> prefixes, String after, int limit, long valueBytes) {
    return merged(prefixes, after, limit, valueBytes > 0, new ArrayList<>())
        .thenCompose(all -> {
          List<Listed> page = fitting(all, valueBytes);
          Optional<String> next =
              page.size() == all.size() && all.size() < limit
                  ? Optional.empty()
                  : Optional.of(page.getLast().key());
          return (valueBytes > 0 ? withValues(page) : withoutValues(page))
              .thenApply(entries -> new RegionStore.Page(entries, next));
        });
  }

  private static List<Listed> fitting(List<Listed> all, long bytes) {
    long left = bytes;
    for (int i = 0; i < all.size(); i++) {
      left -= all.get(i).bytes();
      if (left < 0) {
        return all.subList(0, Math.max(1, i));
      }
    }
    return all;
  }

  /** Adds the next keys to {@code found}, until it has {@code limit} or there are no more. */
  private CompletionStage<List<Listed>> merged(
      List<String> prefixes, String after, int limit, boolean withSizes, List<Listed> found) {
    int missing = limit - found.size();
    int each = (int) Math.min(Math.min(missing, MOST), 2L * missing / shares.count + SPARE);
    return Stages.all(
            IntStream.range(0, shares.count)
                .mapToObj(partition -> names(partition, prefixes, after, each, withSizes)))
        .thenComposeAsync(
            parts -> {
              // Beyond the end of a full part, its partition may have keys that were not sent.
              Optional<Listed> end =
                  parts.stream()
                      .filter(part -> part.size() == each)
                      .map(part -> part.get(each - 1))
                      .min(BY_KEY);
              parts.stream()
                  .flatMap(List::stream)
                  .filter(it -> end.isEmpty() || BY_KEY.compare(it, end.get()) <= 0)
                  .sorted(BY_KEY)
                  .limit(missing)
                  .forEach(found::add);
              return end.isEmpty() || found.size() == limit
                  ? CompletableFuture.completedFuture(found)
                  : merged(prefixes, end.get().key(), limit, withSizes, found);
            },
            shares.executor);
  }

  /** Returns the first keys of one partition after {@code after}. */
  CompletionStage<List<Listed>> names(
      int partition, List<String> prefixes, String after, int limit, boolean withSizes) {
    return LIST.call(shares.region, partition, new Query(prefixes, after, limit, withSizes));
  }

  private static CompletionStage<List<Listed>> serve(StoreShare share, Query query) {
    List<Listed> listed = new ArrayList<>();
    for (String prefix : query.prefixes()) {
      int missing = query.limit() - listed.size();
      for (Entry entry : share.local().keys(prefix, query.after(), missing)) {
        long bytes = query.withSizes() ? SizeGuard.estimate(entry.value().causal().store()) : 0;
        listed.add(new Listed(entry.key(), entry.types(), bytes));
      }
    }
    return share.committed(listed, share.buckets.stream());
  }

  private static CompletionStage<List<Entry>> withoutValues(List<Listed> page) {
    return CompletableFuture.completedFuture(
        page.stream().map(it -> new Entry(it.key(), it.types(), Variant.empty())).toList());
  }

  /** Reads the values; a key that was deleted since it was listed is left out. */
  private CompletionStage<List<Entry>> withValues(List<Listed> page) {
    Map<Integer, List<String>> byPartition =
        page.stream().map(Listed::key).collect(Collectors.groupingBy(shares::partitionOf));
    return Stages.all(
            byPartition.entrySet().stream()
                .map(part -> entries(part.getKey(), part.getValue(), new ArrayList<>())))
        .thenApply(parts ->
            parts.stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(Entry::key, IdOrder.BY_CODE_POINT))
                .toList());
  }

  private CompletionStage<List<Entry>> entries(
      int partition, List<String> keys, List<Entry> found) {
    return reads
        .first(partition, keys)
        .thenCompose(read -> {
          read.forEach(change -> change.entry().ifPresent(found::add));
          return read.size() == keys.size()
              ? CompletableFuture.completedFuture(found)
              : entries(partition, keys.subList(read.size(), keys.size()), found);
        });
  }
}
