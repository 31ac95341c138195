package dev.converge.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.CausalPNCounter;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.internal.LocalStore;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.node.store.internal.Subscriptions;
import dev.converge.pekko.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import org.junit.jupiter.api.Test;

/** The order of keys is made when it is first asked for, while others write. */
class KeysInOrderTest {
  private static final int WRITERS = 3;
  private static final int WRITES = 3_000;
  private static final int KEYS = 1_000;

  private final LocalStore store =
      new LocalStore(StoreLimits.DEFAULT, false, new Subscriptions(Runnable::run));

  private void write(int number, CyclicBarrier start) {
    Writer writer = new Writer(ReplicaId.of("n" + number), new NodeClock(() -> 1_000), 0);
    Random random = new Random(number);
    try {
      start.await();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
    for (int i = 0; i < WRITES; i++) {
      String name = "key-" + random.nextInt(KEYS);
      if (random.nextInt(3) == 0) {
        store.remove(name, writer, false);
      } else {
        Key<CausalPNCounter> key = Key.of(name, StoreType.PNCOUNTER);
        store.update(key, (counter, w) -> counter.increment(w.replica(), 1), writer, false);
      }
    }
  }

  @Test
  void theOrderHasJustTheKeysThatAreThereHoweverItsMakingAndChangesMeet() throws Exception {
    CyclicBarrier start = new CyclicBarrier(WRITERS + 1);
    List<CompletableFuture<Void>> writers = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      int number = i;
      writers.add(
          CompletableFuture.runAsync(() -> write(number, start), task -> new Thread(task).start()));
    }
    start.await();
    store.keys("", "", 10);
    writers.forEach(CompletableFuture::join);

    TreeSet<String> there = new TreeSet<>();
    store.forEachKey(there::add);
    assertThat(there).isNotEmpty();
    assertThat(store.keys("", "", KEYS)).extracting(Entry::key).containsExactlyElementsOf(there);
    assertThat(store.size()).isEqualTo(there.size());
  }
}
