package dev.converge.node.store;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.node.store.bucket.Buckets;
import dev.converge.node.store.bucket.DotRuns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** Reads of keys at their hosts. Thread-safe. */
final class RegionReads {
  private static final String FIND = "store-find/1";
  private static final String ENTRIES = "store-entries/1";
  private static final String RETIRED = "store-retired/1";

  /** A response ends with the entry that takes it beyond this size. */
  private static final int RESPONSE_BYTES = 1 << 20;

  private static final int MOST_KEYS = 1_000;

  private final StoreCalls calls;

  /** The regions that a read first catches up from: those of a level, or else of a session. */
  private record Sources(Consistency level, StoreSession session, Duration timeout) {
    boolean isLocal() {
      return level.level() == Consistency.Level.LOCAL && session.isEmpty();
    }
  }

  RegionReads(StoreCalls calls) {
    this.calls = calls;
    calls.serve(FIND, RegionReads::serveFind);
    calls.serve(ENTRIES, RegionReads::serveEntries);
    calls.serve(RETIRED, RegionReads::serveRetired);
  }

  CompletionStage<Optional<Entry>> find(String key, Consistency level) {
    return find(key, new Sources(level, StoreSession.EMPTY, level.timeout()));
  }

  CompletionStage<Optional<Entry>> find(String key, StoreSession session, Duration timeout) {
    return find(key, new Sources(Consistency.LOCAL, session, timeout));
  }

  private CompletionStage<Optional<Entry>> find(String key, Sources sources) {
    Key.check(key);
    return calls.hereOrElse(
        key,
        share -> findIn(share, key, sources),
        () -> {
          BinaryWriter request =
              StoreWire.write(new BinaryWriter().writeString(key), sources.level())
                  .writeString(sources.session().text())
                  .writeZigZag(sources.timeout().toNanos());
          int partition = calls.partitionOf(key);
          CompletionStage<BinaryReader> response =
              sources.isLocal()
                  ? calls.read(partition, FIND, request)
                  : calls.await(partition, FIND, request, sources.timeout());
          return response.thenApplyAsync(in -> StoreWire.entry(in, key), calls.executor);
        });
  }

  private static CompletionStage<StoreCalls.Response> serveFind(StoreShare share, BinaryReader in) {
    String key = in.readString();
    Sources sources =
        new Sources(
            StoreWire.consistency(in),
            StoreSession.parse(in.readString()),
            Duration.ofNanos(in.readZigZag()));
    return findIn(share, key, sources).thenApply(entry -> out -> StoreWire.write(out, entry));
  }

  private static CompletionStage<Optional<Entry>> findIn(
      StoreShare share, String key, Sources sources) {
    CompletionStage<Optional<Entry>> found =
        sources.session().isEmpty()
            ? share.store.find(key, sources.level())
            : share.store.find(key, sources.session(), sources.timeout());
    return (sources.isLocal() ? found : share.whileOpen(found))
        .thenCompose(entry -> share.committed(entry, IntStream.of(Buckets.of(key))));
  }

  /** Returns the contents of the first of a partition's keys; at least one, and about 1 MiB. */
  CompletionStage<List<DistributedData.Change>> first(int partition, List<String> keys) {
    BinaryWriter request = new BinaryWriter();
    StoreWire.writeAll(
        request, keys.subList(0, Math.min(keys.size(), MOST_KEYS)), request::writeString);
    return calls
        .read(partition, ENTRIES, request)
        .thenApplyAsync(
            in -> {
              List<DistributedData.Change> found = new ArrayList<>();
              while (in.remaining() > 0) {
                String key = keys.get(found.size());
                found.add(new DistributedData.Change(key, StoreWire.entry(in, key)));
              }
              return found;
            },
            calls.executor);
  }

  private static CompletionStage<StoreCalls.Response> serveEntries(
      StoreShare share, BinaryReader in) {
    List<String> keys = StoreWire.readAll(in, in::readString);
    BinaryWriter entries = new BinaryWriter();
    for (int i = 0; i < keys.size() && entries.size() < RESPONSE_BYTES; i++) {
      StoreWire.write(entries, share.store.local().entry(keys.get(i)));
    }
    return share.committed(out -> out.writeRaw(entries), keys.stream().mapToInt(Buckets::of));
  }

  /** Returns the retired ones among a region and those that have written to a key's bucket. */
  CompletionStage<List<String>> retired(String key, String region) {
    return calls
        .read(
            calls.partitionOf(key),
            RETIRED,
            new BinaryWriter().writeString(key).writeString(region))
        .thenApply(in -> StoreWire.readAll(in, in::readString));
  }

  private static CompletionStage<StoreCalls.Response> serveRetired(
      StoreShare share, BinaryReader in) {
    LocalBucket bucket = share.store.local().bucket(Buckets.of(in.readString()));
    String region = in.readString();
    // Only a takeover asks, and only the host knows the members' releases.
    TakeoverAttempt.requireSupport(region, share.olderMembers());
    Set<String> names = new TreeSet<>(Set.of(region));
    DotRuns.of(Buckets.context(bucket.state()))
        .forEachRun((replica, first, last) -> names.add(replica.name()));
    names.removeIf(name -> !share.store.isRetired(name));
    return CompletableFuture.completedFuture(
        out -> StoreWire.writeAll(out, names, out::writeString));
  }
}
