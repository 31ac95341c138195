package dev.converge.node.store.internal.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.CausalGCounter;
import dev.converge.crdt.ORSet;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Element;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.StoreLimitException;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.LocalStore;
import dev.converge.node.store.internal.StoreExpiry;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.node.store.internal.Subscriptions;
import dev.converge.pekko.NodeClock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HeapCheckTest {
  private long seconds;
  private boolean isFull;
  private boolean isGarbage;
  private boolean hasCaches;
  private int collections;

  private final HeapCheck room =
      new HeapCheck(
          () -> isFull,
          () -> {
            isGarbage |= hasCaches;
            return hasCaches;
          },
          () -> {
            collections++;
            isFull &= !isGarbage;
          },
          () -> TimeUnit.SECONDS.toNanos(seconds));

  @Test
  void aHeapIsFullIfItIsSoAfterACollectionOfWhichThereAreFew() {
    assertThat(room.getAsBoolean()).isFalse();
    assertThat(collections).isZero();
    isFull = true;
    for (seconds = 1; seconds <= 30; seconds++) {
      assertThat(room.getAsBoolean()).isTrue();
    }
    assertThat(collections).isEqualTo(3);
    isGarbage = true;
    seconds += 10;
    assertThat(room.getAsBoolean()).isFalse();
  }

  @Test
  void aStoreWithoutRoomCountsAndShrinksAndDoesNotGrow() {
    LocalStore store =
        new LocalStore(
            StoreLimits.DEFAULT,
            false,
            new Subscriptions(Runnable::run),
            StoreExpiry.NONE,
            () -> isFull);
    Writer writer = new Writer(ReplicaId.of("n1"), new NodeClock(() -> 1_000), 0);
    Key<ORSet<Element>> set = Key.of("set", StoreType.ORSET);
    Key<CausalGCounter> counter = Key.of("count", StoreType.GCOUNTER);
    Mutation<CausalGCounter> count = (v, w) -> v.increment(w.replica(), 1);
    store.update(set, (v, w) -> v.add(w.replica(), Element.of("a")), writer, false);
    store.update(counter, count, writer, false);
    isFull = true;
    for (int i = 0; i < 1_000; i++) {
      store.update(counter, count, writer, false);
    }
    assertThatThrownBy(
            () -> store.update(set, (v, w) -> v.add(w.replica(), Element.of("b")), writer, false))
        .isInstanceOfSatisfying(
            StoreLimitException.class,
            e -> assertThat(e.limit()).isEqualTo(StoreLimitException.Limit.STORE))
        .hasMessageContaining("-Xmx");
    store.update(set, (v, w) -> v.remove(Element.of("a")), writer, false);
    store.remove("set", writer, false);
    assertThat(store.size()).isEqualTo(1);
  }

  @Test
  void cachesRefuseNoWriteHoweverOftenTheyFillTheHeap() {
    hasCaches = true;
    for (seconds = 1; seconds <= 5; seconds++) {
      isFull = true;
      assertThat(room.getAsBoolean()).isFalse();
    }
  }

  @Test
  void aTextIsWholeAfterItsDecodedCopyWasDropped() {
    LocalStore store = new LocalStore(StoreLimits.DEFAULT, false, new Subscriptions(Runnable::run));
    Writer writer = new Writer(ReplicaId.of("n1"), new NodeClock(() -> 1_000), 0);
    String text = "x".repeat(100_000);
    for (String more : List.of(text, "a")) {
      store.update(Key.of("t", StoreType.TEXT), (v, w) -> v.insert(w, 0, more), writer, false);
    }

    assertThat(store.dropCaches()).isGreaterThan(text.length());
    assertThat(store.dropCaches()).isZero();
    assertThat(store.entry("t").flatMap(entry -> entry.get(StoreType.TEXT)).orElseThrow().content())
        .isEqualTo("a" + text);
  }
}
