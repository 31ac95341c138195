package dev.converge.node.replicator;

import dev.converge.crdt.CausalGSet;
import dev.converge.crdt.DisableWinsFlag;
import dev.converge.crdt.EnableWinsFlag;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.node.replicator.Replicator.Changed;
import dev.converge.node.replicator.Replicator.Command;
import dev.converge.node.replicator.Replicator.Delete;
import dev.converge.node.replicator.Replicator.Deleted;
import dev.converge.node.replicator.Replicator.Get;
import dev.converge.node.replicator.Replicator.Subscribe;
import dev.converge.node.replicator.Replicator.SubscribeResponse;
import dev.converge.node.replicator.Replicator.Unsubscribe;
import dev.converge.node.replicator.Replicator.Update;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Key;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/** The replicator's actor: passes requests to the store, and owns the subscriptions. */
final class ReplicatorActor {
  private static final Duration RENEWAL_DELAY = Duration.ofSeconds(1);

  private final ActorContext<Command> context;
  private final Supplier<DistributedData> store;
  private final StoreRequests requests;
  private final Map<ActorRef<?>, Map<Key<?>, Follower<?>>> subscribers = new HashMap<>();

  /** A signal to replace a subscription that the store has ended, as after a partition's outage. */
  record Renew(Follower<?> follower) implements Command {}

  private ReplicatorActor(ActorContext<Command> context, Supplier<DistributedData> store) {
    this.context = context;
    this.store = store;
    this.requests = new StoreRequests(store);
  }

  static Behavior<Command> create(Supplier<DistributedData> store) {
    return Behaviors.setup(context -> {
      ReplicatorActor actor = new ReplicatorActor(context, store);
      return Behaviors.receive(
          (_, command) -> {
            actor.onCommand(command);
            return Behaviors.same();
          },
          (_, signal) -> {
            if (signal instanceof Terminated stopped) {
              close(actor.subscribers.remove(stopped.getRef()));
            } else if (signal instanceof PostStop) {
              actor.subscribers.values().forEach(ReplicatorActor::close);
            }
            return Behaviors.same();
          });
    });
  }

  private static void close(@Nullable Map<Key<?>, Follower<?>> followers) {
    if (followers != null) {
      followers.values().forEach(Follower::close);
    }
  }

  private void onCommand(Command command) {
    switch (command) {
      case Update<?> update -> requests.update(update);
      case Get<?> get -> requests.get(get);
      case Delete<?> delete -> requests.delete(delete);
      case Subscribe<?> subscribe -> subscribe(subscribe);
      case Unsubscribe<?> unsubscribe -> unsubscribe(unsubscribe.subscriber(), unsubscribe.key());
      case Renew renew when !renew.follower().isClosed -> renew.follower().open();
      case Renew _ -> {}
    }
  }

  private <V extends CausalCrdt<V>> void subscribe(Subscribe<V> request) {
    unsubscribe(request.subscriber(), request.key());
    Follower<V> follower = new Follower<>(request.key(), request.subscriber());
    subscribers
        .computeIfAbsent(request.subscriber(), _ -> new HashMap<>())
        .put(request.key(), follower);
    context.watch(request.subscriber());
    follower.open();
  }

  private void unsubscribe(ActorRef<?> subscriber, Key<?> key) {
    Map<Key<?>, Follower<?>> followers = subscribers.get(subscriber);
    Follower<?> follower = followers == null ? null : followers.remove(key);
    if (followers != null && follower != null) {
      follower.close();
      if (followers.isEmpty()) {
        subscribers.remove(subscriber);
        context.unwatch(subscriber);
      }
    }
  }

  /**
   * Returns whether a write has only repeated an element of a grow-only set or the state of a flag,
   * which in Pekko is no change. The store must still make it, so that it survives a concurrent
   * deletion.
   */
  @SuppressWarnings("unchecked") // the elements are only compared
  private static boolean isRepeated(@Nullable Object before, Object after) {
    if (before instanceof CausalGSet<?> set) {
      return hasSameElements((CausalGSet<Object>) set, (CausalGSet<Object>) after);
    }
    if (before instanceof EnableWinsFlag flag) {
      return flag.isEnabled() == ((EnableWinsFlag) after).isEnabled();
    }
    return before instanceof DisableWinsFlag flag
        && flag.isEnabled() == ((DisableWinsFlag) after).isEnabled();
  }

  /** Compares in O(changes · log n), since successive states share their structure. */
  private static <E> boolean hasSameElements(CausalGSet<E> one, CausalGSet<E> other) {
    boolean[] isSame = {one.size() == other.size()};
    if (isSame[0]) {
      one.causal()
          .store()
          .forEachChangedKey(other.causal().store(), e -> isSame[0] &= one.contains(e));
    }
    return isSame[0];
  }

  /** One subscriber's subscription to one key. */
  final class Follower<V extends CausalCrdt<V>> {
    private final Key<V> key;
    private final ActorRef<SubscribeResponse<V>> subscriber;
    private DistributedData.@Nullable Subscription subscription;
    private volatile boolean isClosed;

    /** The key's last value; null if it had none. Written by the store's listener. */
    private volatile @Nullable V last;

    private Follower(Key<V> key, ActorRef<SubscribeResponse<V>> subscriber) {
      this.key = key;
      this.subscriber = subscriber;
    }

    private void open() {
      ActorRef<Command> self = context.getSelf();
      var system = context.getSystem();
      Failures.attempt(this::subscribe)
          .whenComplete((_, _) -> {
            if (!isClosed) {
              system
                  .scheduler()
                  .scheduleOnce(
                      RENEWAL_DELAY, () -> self.tell(new Renew(this)), system.executionContext());
            }
          });
    }

    private CompletionStage<Void> subscribe() {
      subscription = store.get().subscribe(key.name(), this::onChange);
      return subscription.ended();
    }

    private void onChange(DistributedData.Change change) {
      Optional<V> value =
          change
              .entry()
              .filter(entry -> entry.type().equals(key.type().name()))
              .flatMap(entry -> entry.get(key.type()));
      if (value.isPresent()) {
        if (!isRepeated(last, value.get())) {
          subscriber.tell(new Changed<>(key, value.get()));
        }
      } else if (last != null) {
        subscriber.tell(new Deleted<>(key));
      }
      last = value.orElse(null);
    }

    private void close() {
      isClosed = true;
      if (subscription != null) {
        subscription.close();
      }
    }
  }
}
