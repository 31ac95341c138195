package dev.converge.node.store.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.Variant;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SubscriptionsTest {
  private static final int ROUNDS = 5_000;

  private final Subscriptions subscriptions = new Subscriptions(Runnable::run);

  @Test
  void whoeverComesAsTheOnlyOtherOneLeavesHearsOfChanges() {
    AtomicBoolean over = new AtomicBoolean();
    CompletableFuture<Void> others =
        CompletableFuture.runAsync(
            () -> {
              while (!over.get()) {
                subscriptions.toKey("k", key -> Optional.empty(), change -> {}).close();
              }
            },
            task -> new Thread(task).start());
    int deaf = 0;
    for (int i = 0; i < ROUNDS; i++) {
      AtomicInteger heard = new AtomicInteger();
      DistributedData.Subscription newcomer =
          subscriptions.toKey("k", key -> Optional.empty(), change -> heard.incrementAndGet());
      subscriptions.changed("k");
      newcomer.close();
      deaf += heard.get() == 2 ? 0 : 1;
    }
    over.set(true);
    others.join();
    assertThat(deaf).as("of %s that heard the first value and no change", ROUNDS).isZero();
  }

  @Test
  void whoFollowsAPrefixIsToldWhenAllThatWasThereHasBeenSaid() {
    List<String> heard = new ArrayList<>();
    List<Runnable> later = new ArrayList<>();
    Subscriptions slow = new Subscriptions(later::add);
    Entry a = new Entry("p/a", List.of("gcounter"), Variant.empty());
    Entry b = new Entry("p/b", List.of("gcounter"), Variant.empty());
    slow.toPrefix(
        "p/",
        key -> key.equals("p/a") ? Optional.of(a) : Optional.empty(),
        List.of(a, b),
        change -> heard.add(change.key() + change.entry().map(entry -> " is there").orElse("")),
        keys -> heard.add(keys + " were there"));
    slow.changed("p/b");
    slow.changed("other");
    later.remove(0).run();
    assertThat(heard).containsExactly("p/a is there", "p/b", "2 were there");
    slow.changed("p/c");
    later.remove(0).run();
    assertThat(heard).hasSize(4).endsWith("p/c");
  }

  @Test
  void aListenerThatFailsHearsOfTheNextChange() {
    List<String> heard = new ArrayList<>();
    subscriptions.toKey(
        "k",
        key -> Optional.empty(),
        change -> {
          heard.add(change.key());
          throw new AssertionError("of the listener");
        });
    subscriptions.changed("k");
    assertThat(heard).hasSize(2);
  }

  @Test
  void whenTheStoreClosesItsSubscriptionsSaySo() {
    DistributedData.Subscription key =
        subscriptions.toKey("k", any -> Optional.empty(), change -> {});
    DistributedData.Subscription prefix =
        subscriptions.toPrefix("", any -> Optional.empty(), List.of(), change -> {}, keys -> {});
    assertThat(key.ended().toCompletableFuture()).isNotDone();
    subscriptions.close();
    assertThat(key.ended().toCompletableFuture()).isDone();
    assertThat(prefix.ended().toCompletableFuture()).isDone();
    DistributedData.Subscription late =
        subscriptions.toKey("k", any -> Optional.empty(), change -> {});
    assertThat(late.ended().toCompletableFuture()).isDone();
  }
}
