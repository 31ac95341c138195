package dev.converge.node.store.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.ORSet;
import dev.converge.crdt.Variant;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Element;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.pekko.NodeClock;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Values that are larger than a message, a row of the database, or the limit. */
@Tag("integration")
class LargeValuesTest {
  private static final AtomicLong PROCESSES = new AtomicLong(1);
  private static final Key<ORSet<Element>> SET = Key.of("set", StoreType.ORSET);

  @TempDir Path folder;

  private ReplicatedStore open(StoreLimits limits) {
    return open(limits, StoreDatabase.open(folder, false));
  }

  private static ReplicatedStore open(StoreLimits limits, StoreDatabase database) {
    return new ReplicatedStore(
        "n1",
        () -> PROCESSES.incrementAndGet() << 30,
        new NodeClock(() -> 1_000),
        1,
        limits,
        Runnable::run,
        database);
  }

  private static CompletableFuture<ORSet<Element>> add(ReplicatedStore store, int from, int to) {
    List<Element> some =
        IntStream.range(from, to).mapToObj(i -> Element.of("member-" + i)).toList();
    return store
        .update(SET, (set, writer) -> set.addAll(writer.replica(), some), Consistency.LOCAL)
        .toCompletableFuture();
  }

  private static int size(ReplicatedStore store) {
    return store.get(SET, Consistency.LOCAL).toCompletableFuture().join().orElseThrow().size();
  }

  @Test
  void aValueBeyondTheLimitOpensAndIsReadAndRemovedButDoesNotGrow() {
    try (ReplicatedStore store = open(StoreLimits.DEFAULT)) {
      for (int i = 0; i < 100_000; i += 10_000) {
        add(store, i, i + 10_000).join();
      }
    }
    try (ReplicatedStore store = open(StoreLimits.DEFAULT.withValues(1 << 20))) {
      assertThat(size(store)).isEqualTo(100_000);
      assertThatThrownBy(() -> add(store, 100_000, 100_001).join())
          .hasMessageContaining("converge.store.max-value");
      assertThat(size(store)).isEqualTo(100_000);
      store
          .update(SET, (set, writer) -> set.remove(Element.of("member-7")), Consistency.LOCAL)
          .toCompletableFuture()
          .join();
      assertThat(size(store)).isEqualTo(99_999);
      assertThat(store.delete("set", Consistency.LOCAL).toCompletableFuture().join()).isTrue();
      add(store, 0, 1).join();
    }
    try (ReplicatedStore store = open(StoreLimits.DEFAULT)) {
      assertThat(size(store)).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          gset    | {"element": "%06d"}                      |
          orset   | {"element": "%06d"}                      | {"element": "000007"}
          rwset   | {"element": "%06d"}                      | {"element": "000007"}
          lwwset  | {"element": "%06d"}                      | {"element": "000007"}
          lwwmap  | {"field": "%06d", "value": 1}            | {"field": "000007"}
          rga     | {"index": 0, "value": "%06d"}            | {"index": 7}
          text    | {"index": 0, "text": "%06d, a few more"} | {"index": 7, "count": 3}
          """,
      delimiter = '|')
  void whatIsInAValueBeyondTheLimitCanBeRemoved(String name, String add, @Nullable String remove) {
    StoreType<?> type = StoreType.named(name);
    List<String> operations = List.copyOf(type.operations().keySet());
    try (ReplicatedStore store = open(StoreLimits.DEFAULT)) {
      for (int i = 0; i < 1_000; i++) {
        write(store, type, operations.get(0), String.format(Locale.ROOT, add, i)).join();
      }
    }
    try (ReplicatedStore store = open(new StoreLimits(1_000, 1_000, 10))) {
      for (int i = 0; i < 3; i++) {
        assertThatThrownBy(() ->
                write(store, type, operations.get(0), String.format(Locale.ROOT, add, 1_000))
                    .join())
            .hasMessageContaining("converge.store.max-value");
        if (remove != null) {
          write(store, type, operations.get(1), remove).join();
        }
      }
      assertThat(store.delete("large", Consistency.LOCAL).toCompletableFuture().join()).isTrue();
      write(store, type, operations.get(0), String.format(Locale.ROOT, add, 0)).join();
    }
  }

  private static <V extends CausalCrdt<V>> CompletableFuture<V> write(
      ReplicatedStore store, StoreType<V> type, String operation, String fields) {
    return store
        .update(
            Key.of("large", type),
            type.operation(
                operation, Fields.of("the operation", Json.read(fields.getBytes(UTF_8)))),
            Consistency.LOCAL)
        .toCompletableFuture();
  }

  @Test
  void theSizeThatIsKeptIsThatOfTheValue() {
    Random random = new Random(20_261_219);
    LocalBucket one = new LocalBucket(StoreLimits.DEFAULT, false);
    LocalBucket other = new LocalBucket(StoreLimits.DEFAULT, false);
    Writer writer = new Writer(ReplicaId.of("n1"), new NodeClock(() -> 1_000), 0);
    DotStore before = null;
    long size = 0;
    for (int i = 0; i < 2_000; i++) {
      Element element = Element.of("e".repeat(random.nextInt(40)));
      boolean isAdd = random.nextInt(3) > 0;
      LocalBucket at = random.nextBoolean() ? one : other;
      Writer by = at == one ? writer : new Writer(ReplicaId.of("n2"), new NodeClock(() -> 2), 0);
      at.update(
          SET, (set, w) -> isAdd ? set.add(w.replica(), element) : set.remove(element), by, false);
      if (i % 50 == 0) {
        one.join(other.state());
      }
      DotStore after = Buckets.store(one.state()).get("set");
      size += SizeGuard.growth(before, after);
      before = after;
      assertThat(size).isEqualTo(after == null ? 0 : SizeGuard.estimate(after));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLargeValueThatIsDeletedLeavesTheDisk(boolean isRestarted) {
    ReplicatedStore store = open(StoreLimits.DEFAULT);
    try {
      for (int i = 0; i < 60; i++) {
        String text = "\"" + "x".repeat(500_000) + "\"";
        write(store, StoreType.LWWMAP, "put", "{\"field\":\"" + i + "\",\"value\":" + text + "}")
            .join();
      }
      assertThat(bytes()).isGreaterThan(30_000_000);
      if (isRestarted) {
        store.close();
        store = open(StoreLimits.DEFAULT);
      }
      assertThat(store.delete("large", Consistency.LOCAL).toCompletableFuture().join()).isTrue();
      await().atMost(Duration.ofSeconds(30)).until(() -> bytes() < 12_000_000);
    } finally {
      store.close();
    }
  }

  /** Of the database, with the log beside it. */
  private long bytes() {
    return Arrays.stream(folder.toFile().listFiles(File::isFile)).mapToLong(File::length).sum();
  }

  @Test
  void aSmallWriteToALargeValueSavesThatWriteAlone() {
    StoreDatabase database = StoreDatabase.open(folder, false);
    try (ReplicatedStore store = open(StoreLimits.DEFAULT, database)) {
      for (int i = 0; i < 100_000; i += 10_000) {
        add(store, i, i + 10_000).join();
      }
      long before = database.nextNumber();
      for (int i = 0; i < 300; i++) {
        add(store, 100_000 + i, 100_001 + i).join();
      }
      assertThat(database.nextNumber() - before).as("rows for 300 writes").isLessThan(310);
    }
  }

  @Test
  void whatComesAsOneLargeDeltaIsSavedInPiecesWithAllThatItReplaces() {
    LocalBucket elsewhere = new LocalBucket(StoreLimits.DEFAULT, false);
    Writer writer = new Writer(ReplicaId.of("n2"), new NodeClock(() -> 1_000), 0);
    for (int i = 0; i < 100_000; i += 10_000) {
      List<Element> some =
          IntStream.range(i, i + 10_000).mapToObj(e -> Element.of("member-" + e)).toList();
      elsewhere.update(SET, (set, w) -> set.addAll(w.replica(), some), writer, false);
    }
    ORMap<String, Variant> all = elsewhere.state();
    assertThat(StoreDatabase.isLarge(all)).isTrue();
    List<Element> gone = new ArrayList<>();
    IntStream.range(0, 50).forEach(i -> gone.add(Element.of("member-" + i)));
    elsewhere.update(SET, (set, w) -> set.removeAll(gone), writer, false);
    ORMap<String, Variant> less = elsewhere.state();

    LocalStore store = new LocalStore(StoreLimits.DEFAULT, true, new Subscriptions(Runnable::run));
    try (StoreDatabase database = StoreDatabase.open(folder, false)) {
      try (StoreSaver saver = new StoreSaver(store, database, "n1", parts -> {})) {
        store.onChange(saver::wake);
        for (ORMap<String, Variant> delta : List.of(all, less)) {
          store.join(Buckets.of("set"), delta);
          store.whenSaved(Buckets.of("set")).join();
        }
      }
    }
    try (ReplicatedStore again = open(StoreLimits.DEFAULT)) {
      assertThat(size(again)).isEqualTo(99_950);
    }
  }
}
