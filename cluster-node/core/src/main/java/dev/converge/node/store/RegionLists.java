package dev.converge.node.store;

import dev.converge.crdt.Variant;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.pekko.journal.IdOrder;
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
  private static final String SERVICE = "store-list/1";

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

  private final StoreCalls calls;
  private final RegionReads reads;

  RegionLists(StoreCalls calls, RegionReads reads) {
    this.calls = calls;
    this.reads = reads;
    calls.serve(SERVICE, RegionLists::serve);
  }

  /** See {@link RegionStore#page}. */
  CompletionStage<RegionStore.Page> page(
      List<String> prefixes, String after, int limit, long valueBytes) {
    return merged(prefixes, after, limit, valueBytes > 0, new ArrayList<>())
        .thenCompose(
            all -> {
              List<Listed> page = fitting(all, valueBytes);
              Optional<String> next =
                  page.size() == all.size() && all.size() < limit
                      ? Optional.empty()
                      : Optional.of(page.get(page.size() - 1).key());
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
    int each = (int) Math.min(Math.min(missing, MOST), 2L * missing / calls.count + SPARE);
    return StoreCalls.all(
            IntStream.range(0, calls.count)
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
            calls.executor);
  }

  /** Returns the first keys of one partition after {@code after}. */
  CompletionStage<List<Listed>> names(
      int partition, List<String> prefixes, String after, int limit, boolean withSizes) {
    BinaryWriter request = new BinaryWriter();
    StoreWire.writeAll(request, prefixes, request::writeString)
        .writeString(after)
        .writeVarint(limit)
        .writeBoolean(withSizes);
    return calls
        .read(partition, SERVICE, request)
        .thenApply(
            in ->
                StoreWire.readAll(
                    in,
                    () ->
                        new Listed(
                            in.readString(),
                            StoreWire.readAll(in, in::readString),
                            in.readNatural())));
  }

  private static CompletionStage<StoreCalls.Response> serve(StoreShare share, BinaryReader in) {
    List<String> prefixes = StoreWire.readAll(in, in::readString);
    String after = in.readString();
    int limit = in.readInt(MOST);
    boolean withSizes = in.readBoolean();
    List<Entry> entries = new ArrayList<>();
    for (String prefix : prefixes) {
      entries.addAll(share.store.local().keys(prefix, after, limit - entries.size()));
    }
    return share.committed(
        out -> StoreWire.writeAll(out, entries, entry -> write(out, entry, withSizes)),
        share.buckets.stream());
  }

  private static void write(BinaryWriter out, Entry entry, boolean withSize) {
    StoreWire.writeAll(out.writeString(entry.key()), entry.types(), out::writeString)
        .writeVarint(withSize ? SizeGuard.estimate(entry.value().causal().store()) : 0);
  }

  private static CompletionStage<List<Entry>> withoutValues(List<Listed> page) {
    return CompletableFuture.completedFuture(
        page.stream().map(it -> new Entry(it.key(), it.types(), Variant.empty())).toList());
  }

  /** Reads the values; a key that was deleted since it was listed is left out. */
  private CompletionStage<List<Entry>> withValues(List<Listed> page) {
    Map<Integer, List<String>> byPartition =
        page.stream().map(Listed::key).collect(Collectors.groupingBy(calls::partitionOf));
    return StoreCalls.all(
            byPartition.entrySet().stream()
                .map(part -> entries(part.getKey(), part.getValue(), new ArrayList<>())))
        .thenApply(
            parts ->
                parts.stream()
                    .flatMap(List::stream)
                    .sorted(Comparator.comparing(Entry::key, IdOrder.BY_CODE_POINT))
                    .toList());
  }

  private CompletionStage<List<Entry>> entries(
      int partition, List<String> keys, List<Entry> found) {
    return reads
        .first(partition, keys)
        .thenCompose(
            read -> {
              read.forEach(change -> change.entry().ifPresent(found::add));
              return read.size() == keys.size()
                  ? CompletableFuture.completedFuture(found)
                  : entries(partition, keys.subList(read.size(), keys.size()), found);
            });
  }
}
