package dev.converge.node.ddata;

import dev.converge.node.ddata.Replicator.Command;
import dev.converge.node.ddata.Replicator.Delete;
import dev.converge.node.ddata.Replicator.DeleteResponse;
import dev.converge.node.ddata.Replicator.Get;
import dev.converge.node.ddata.Replicator.GetReplicaCount;
import dev.converge.node.ddata.Replicator.GetResponse;
import dev.converge.node.ddata.Replicator.ReplicaCount;
import dev.converge.node.ddata.Replicator.Subscribe;
import dev.converge.node.ddata.Replicator.SubscribeResponse;
import dev.converge.node.ddata.Replicator.Unsubscribe;
import dev.converge.node.ddata.Replicator.Update;
import dev.converge.node.ddata.Replicator.UpdateResponse;
import dev.converge.node.replicator.internal.ReplicatorSupport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Turns the replicator's responses into an actor's own messages. Use it only from that actor, in
 * which the adapter functions also run.
 *
 * @param <A> the actor's message type
 * @param <B> the type of the values
 */
public final class ReplicatorMessageAdapter<A, B extends ReplicatedData> {
  private final ActorContext<A> context;
  private final ActorRef<Command> replicator;
  private final Duration timeout;
  private final Map<Key<B>, ActorRef<SubscribeResponse<B>>> subscribers = new HashMap<>();

  /** Creates an adapter, whose actor fails if a response takes longer than the timeout. */
  public ReplicatorMessageAdapter(
      ActorContext<A> context, ActorRef<Command> replicator, Duration unexpectedAskTimeout) {
    this.context = context;
    this.replicator = replicator;
    this.timeout = unexpectedAskTimeout;
  }

  /** Subscribes to a key until the actor stops, replacing an earlier subscription to it. */
  public void subscribe(Key<B> key, Function<SubscribeResponse<B>, A> responseAdapter) {
    unsubscribe(key);
    ActorRef<SubscribeResponse<B>> subscriber =
        ReplicatorSupport.spawnSubscriber(context, responseAdapter);
    subscribers.put(key, subscriber);
    replicator.tell(new Subscribe<>(key, subscriber));
  }

  /** Ends the subscription to a key, if there is one. */
  public void unsubscribe(Key<B> key) {
    ActorRef<SubscribeResponse<B>> subscriber = subscribers.remove(key);
    if (subscriber != null) {
      replicator.tell(new Unsubscribe<>(key, subscriber));
      context.stop(subscriber);
    }
  }

  public void askUpdate(
      Function<ActorRef<UpdateResponse<B>>, Update<B>> createRequest,
      Function<UpdateResponse<B>, A> responseAdapter) {
    ReplicatorSupport.ask(context, replicator, timeout, createRequest, responseAdapter);
  }

  public void askGet(
      Function<ActorRef<GetResponse<B>>, Get<B>> createRequest,
      Function<GetResponse<B>, A> responseAdapter) {
    ReplicatorSupport.ask(context, replicator, timeout, createRequest, responseAdapter);
  }

  public void askDelete(
      Function<ActorRef<DeleteResponse<B>>, Delete<B>> createRequest,
      Function<DeleteResponse<B>, A> responseAdapter) {
    ReplicatorSupport.ask(context, replicator, timeout, createRequest, responseAdapter);
  }

  public void askReplicaCount(
      Function<ActorRef<ReplicaCount>, GetReplicaCount> createRequest,
      Function<ReplicaCount, A> responseAdapter) {
    ReplicatorSupport.ask(context, replicator, timeout, createRequest, responseAdapter);
  }
}
