package dev.converge.node.replicator;

import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.node.replicator.Replicator.Command;
import dev.converge.node.replicator.Replicator.Delete;
import dev.converge.node.replicator.Replicator.DeleteResponse;
import dev.converge.node.replicator.Replicator.Get;
import dev.converge.node.replicator.Replicator.GetResponse;
import dev.converge.node.replicator.Replicator.Subscribe;
import dev.converge.node.replicator.Replicator.SubscribeResponse;
import dev.converge.node.replicator.Replicator.Unsubscribe;
import dev.converge.node.replicator.Replicator.Update;
import dev.converge.node.replicator.Replicator.UpdateResponse;
import dev.converge.node.replicator.internal.ReplicatorSupport;
import dev.converge.node.store.Key;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Turns the {@link Replicator}'s responses into an actor's own messages. Create it in the actor's
 * setup, and use it only from that actor. The adapter functions run in the actor.
 *
 * @param <A> the actor's message type
 * @param <V> the type of the values; use one adapter for each
 */
public final class ReplicatorMessageAdapter<A, V extends CausalCrdt<V>> {
  private final ActorContext<A> context;
  private final ActorRef<Command> replicator;
  private final Duration unexpectedAskTimeout;
  private final Map<Key<V>, ActorRef<SubscribeResponse<V>>> subscribers = new HashMap<>();

  /**
   * Creates an adapter.
   *
   * @param unexpectedAskTimeout the actor fails if the replicator does not respond within this
   *     time. It must exceed the timeouts of the consistency levels
   */
  public ReplicatorMessageAdapter(
      ActorContext<A> context, ActorRef<Command> replicator, Duration unexpectedAskTimeout) {
    this.context = context;
    this.replicator = replicator;
    this.unexpectedAskTimeout = unexpectedAskTimeout;
  }

  /** Subscribes to a key until the actor stops, replacing an earlier subscription to it. */
  public void subscribe(Key<V> key, Function<SubscribeResponse<V>, A> responseAdapter) {
    unsubscribe(key);
    ActorRef<SubscribeResponse<V>> subscriber =
        ReplicatorSupport.spawnSubscriber(context, responseAdapter);
    subscribers.put(key, subscriber);
    replicator.tell(new Subscribe<>(key, subscriber));
  }

  /** Ends the subscription to a key, if there is one. */
  public void unsubscribe(Key<V> key) {
    ActorRef<SubscribeResponse<V>> subscriber = subscribers.remove(key);
    if (subscriber != null) {
      replicator.tell(new Unsubscribe<>(key, subscriber));
      context.stop(subscriber);
    }
  }

  /** Sends an update, and adapts its response. */
  public void askUpdate(
      Function<ActorRef<UpdateResponse<V>>, Update<V>> createRequest,
      Function<UpdateResponse<V>, A> responseAdapter) {
    ask(createRequest, responseAdapter);
  }

  /** Sends a read, and adapts its response. */
  public void askGet(
      Function<ActorRef<GetResponse<V>>, Get<V>> createRequest,
      Function<GetResponse<V>, A> responseAdapter) {
    ask(createRequest, responseAdapter);
  }

  /** Sends a deletion, and adapts its response. */
  public void askDelete(
      Function<ActorRef<DeleteResponse<V>>, Delete<V>> createRequest,
      Function<DeleteResponse<V>, A> responseAdapter) {
    ask(createRequest, responseAdapter);
  }

  private <R> void ask(Function<ActorRef<R>, ? extends Command> request, Function<R, A> adapter) {
    ReplicatorSupport.ask(context, replicator, unexpectedAskTimeout, request, adapter);
  }
}
