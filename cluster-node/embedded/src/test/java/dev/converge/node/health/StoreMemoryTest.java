package dev.converge.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.LocalStore;
import dev.converge.node.store.internal.StoreExpiry;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.node.store.internal.Subscriptions;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.memory.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StoreMemoryTest {

  private static final int HEAP = 4 << 20;

  private final LocalStore store = newStore();
  private final Writer writer = new Writer(ReplicaId.of("n1"), new NodeClock(() -> 1_000), 0);
  private final AtomicLong displaced = new AtomicLong();
  private final StoreMemory memory =
      new StoreMemory(store::heapBytes, HEAP, new MemoryBudget(HEAP / 2), displaced::set);

  private static LocalStore newStore() {
    return new LocalStore(
        StoreLimits.DEFAULT,
        false,
        new Subscriptions(Runnable::run),
        StoreExpiry.NONE,
        () -> false);
  }

  private void count(int keys) {
    for (int i = 0; i < keys; i++) {
      store.update(
          Key.of("k" + i, StoreType.GCOUNTER),
          (v, w) -> v.increment(w.replica(), 1),
          writer,
          false);
    }
    memory.sample();
  }

  @Test
  void aGrowingStoreFirstDisplacesEntitiesAndThenWarnsUntilItsKeysAreDeleted() {
    count(1_000);
    assertThat(displaced).hasValue(0);

    count(4_000);
    assertThat(displaced.get()).isPositive().isEqualTo(store.heapBytes() - HEAP / 4);
    assertThat(memory.warning()).isEmpty();

    count(7_000);
    assertThat(memory.warning().orElseThrow()).contains("2 of 4 MiB", "-Xmx");

    store.forEachKey(key -> store.remove(key, writer, false));
    memory.sample();
    assertThat(store.heapBytes()).isZero();
    assertThat(displaced).hasValue(0);
    assertThat(memory.warning()).isEmpty();
  }

  @Test
  void loadedAndReplicatedValuesWeighAsMuchAsWrittenOnes() {
    count(100);
    store.update(
        Key.of("t", StoreType.TEXT), (v, w) -> v.insert(w, 0, "x".repeat(100_000)), writer, false);
    LocalStore restarted = newStore();
    LocalStore peer = newStore();
    for (int i = 0; i < Buckets.COUNT; i++) {
      restarted.load(i, store.bucket(i).state());
      peer.join(i, store.bucket(i).state());
    }

    assertThat(store.heapBytes())
        .isGreaterThan(130_000)
        .isEqualTo(restarted.heapBytes())
        .isEqualTo(peer.heapBytes());
  }
}
