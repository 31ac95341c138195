package dev.converge.node.store.internal.region;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Entry;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreSession;
import dev.converge.node.store.internal.LocalBucket;
import dev.converge.node.store.internal.StoreShare;
import dev.converge.node.store.internal.StoreWire;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.DotRuns;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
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
  /** A response ends with the entry that takes it beyond this size. */
  private static final int RESPONSE_BYTES = 1 << 20;

  private static final int MOST_KEYS = 1_000;

  /** A read, which first catches up from the regions of a level, or else of a session. */
  private record Find(String key, Consistency level, StoreSession session, Duration timeout) {
    boolean isLocal() {
      return level.level() == Consistency.Level.LOCAL && session.isEmpty();
    }
  }

  private record FindRetired(String key, String region) {}

  private static final Service<Find, Optional<Entry>> FIND =
      Service.<Find, Optional<Entry>>dependent(
              "store-find/1",
              Delivery.REPEATABLE,
              Wire.of(
                  Find.class,
                  StoreWire.CONSISTENCY.at("level"),
                  Wire.STRING.as(StoreSession::parse, StoreSession::text).at("session")),
              find -> StoreWire.entry(find.key()))
          .withErrors(StoreWire.ERRORS);

  /** Responds with the encoded entries of the first keys, since their size limits their number. */
  private static final Service<List<String>, byte[]> ENTRIES =
      Service.of("store-entries/1", Delivery.REPEATABLE, Wire.STRING.list(), Wire.REST)
          .withErrors(StoreWire.ERRORS);

  private static final Service<FindRetired, List<String>> RETIRED =
      Service.of(
              "store-retired/1",
              Delivery.REPEATABLE,
              Wire.of(FindRetired.class),
              Wire.STRING.list())
          .withErrors(StoreWire.ERRORS);

  private final ShareLocator shares;

  RegionReads(ShareLocator shares) {
    this.shares = shares;
    shares.serve(FIND, RegionReads::findIn);
    shares.serve(ENTRIES, RegionReads::serveEntries);
    shares.serve(RETIRED, RegionReads::serveRetired);
  }

  CompletionStage<Optional<Entry>> find(String key, Consistency level) {
    return find(new Find(key, level, StoreSession.EMPTY, level.timeout()));
  }

  CompletionStage<Optional<Entry>> find(String key, StoreSession session, Duration timeout) {
    return find(new Find(key, Consistency.LOCAL, session, timeout));
  }

  private CompletionStage<Optional<Entry>> find(Find find) {
    Key.check(find.key());
    return shares.hereOrElse(find.key(), share -> findIn(share, find), () -> findAtHost(find));
  }

  private CompletionStage<Optional<Entry>> findAtHost(Find find) {
    Service<Find, Optional<Entry>> service =
        find.isLocal()
            ? FIND
            : FIND.withDelivery(Delivery.POLL).withTimeout(FIND.timeout().plus(find.timeout()));
    // A value may be too large to decode on a dispatcher.
    return service
        .send(shares.region, shares.partitionOf(find.key()), FIND.request().encode(find))
        .thenApplyAsync(bytes -> FIND.read(find, Wire.reader(bytes)), shares.executor);
  }

  private static CompletionStage<Optional<Entry>> findIn(StoreShare share, Find find) {
    CompletionStage<Optional<Entry>> found =
        find.session().isEmpty()
            ? share.store().find(find.key(), find.level())
            : share.store().find(find.key(), find.session(), find.timeout());
    return (find.isLocal() ? found : share.whileOpen(found))
        .thenCompose(entry -> share.committed(entry, IntStream.of(Buckets.of(find.key()))));
  }

  /** Returns the contents of the first of a partition's keys; at least one, and about 1 MiB. */
  CompletionStage<List<DistributedData.Change>> first(int partition, List<String> keys) {
    return ENTRIES
        .call(shares.region, partition, keys.subList(0, Math.min(keys.size(), MOST_KEYS)))
        .thenApplyAsync(
            bytes -> {
              BinaryReader in = Wire.reader(bytes);
              List<DistributedData.Change> found = new ArrayList<>();
              while (in.remaining() > 0) {
                String key = keys.get(found.size());
                found.add(new DistributedData.Change(key, StoreWire.entry(key).read(in)));
              }
              return found;
            },
            shares.executor);
  }

  private static CompletionStage<byte[]> serveEntries(StoreShare share, List<String> keys) {
    BinaryWriter entries = new BinaryWriter();
    for (int i = 0; i < keys.size() && entries.size() < RESPONSE_BYTES; i++) {
      String key = keys.get(i);
      StoreWire.entry(key).write(entries, share.local().entry(key));
    }
    return share.committed(entries.toByteArray(), keys.stream().mapToInt(Buckets::of));
  }

  /** Returns the retired ones among a region and those that have written to a key's bucket. */
  CompletionStage<List<String>> retired(String key, String region) {
    return RETIRED.call(shares.region, shares.partitionOf(key), new FindRetired(key, region));
  }

  private static CompletionStage<List<String>> serveRetired(StoreShare share, FindRetired find) {
    LocalBucket bucket = share.local().bucket(Buckets.of(find.key()));
    Set<String> names = new TreeSet<>(Set.of(find.region()));
    DotRuns.of(Buckets.context(bucket.state()))
        .forEachRun((replica, _, _) -> names.add(replica.name()));
    names.removeIf(name -> !share.isRetired(name));
    return CompletableFuture.completedFuture(List.copyOf(names));
  }
}
