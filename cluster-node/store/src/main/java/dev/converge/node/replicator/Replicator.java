package dev.converge.node.replicator;

import static dev.converge.node.replicator.internal.ReplicatorSupport.requireAll;
import static dev.converge.node.replicator.internal.ReplicatorSupport.requirePositive;

import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/**
 * The messages of the store's actor, named like those of Pekko's typed {@code Replicator}. They are
 * for an actor in the node's JVM, and are not serializable.
 *
 * <pre>{@code
 * node.replicator().tell(new Update<>(Keys.pnCounter("hits"), Replicator.writeLocal(), replyTo,
 *     (counter, writer) -> counter.withIncrement(writer.replica(), 1)));
 * }</pre>
 *
 * <p>Each request gets one response, also if it fails. The writes of one sender to a key are
 * applied in order, and a {@link Get} sees that sender's earlier {@linkplain #writeLocal local}
 * writes.
 */
public final class Replicator {
  private Replicator() {}

  /**
   * Returns the behavior of a replicator, for any actor system in the node's JVM. A store can have
   * any number of replicators.
   */
  public static Behavior<Command> behavior(DistributedData store) {
    return ReplicatorActor.create(() -> store);
  }

  /**
   * Returns a replicator that follows a node across its restarts.
   *
   * @param store returns the current store, or throws if there is none
   */
  @InternalApi
  public static Behavior<Command> following(Supplier<DistributedData> store) {
    return ReplicatorActor.create(store);
  }

  /** A message to the replicator. */
  public sealed interface Command
      permits Update, Get, Delete, Subscribe, Unsubscribe, ReplicatorActor.Renew {}

  /** The nodes that must respond to a read; see {@link Consistency}. */
  public sealed interface ReadConsistency {}

  /** A read from this node only. */
  public record ReadLocal() implements ReadConsistency {}

  /** A read from a majority of the nodes, within a positive timeout. */
  public record ReadMajority(Duration timeout) implements ReadConsistency {
    public ReadMajority {
      requirePositive(timeout);
    }
  }

  /** A read from all nodes, within a positive timeout. */
  public record ReadAll(Duration timeout) implements ReadConsistency {
    public ReadAll {
      requirePositive(timeout);
    }
  }

  /** The nodes that must store a write before its response; see {@link Consistency}. */
  public sealed interface WriteConsistency {}

  /** A write that is acknowledged by this node only. */
  public record WriteLocal() implements WriteConsistency {}

  /** A write that is acknowledged by a majority of the nodes, within a positive timeout. */
  public record WriteMajority(Duration timeout) implements WriteConsistency {
    public WriteMajority {
      requirePositive(timeout);
    }
  }

  /** A write that is acknowledged by all nodes, within a positive timeout. */
  public record WriteAll(Duration timeout) implements WriteConsistency {
    public WriteAll {
      requirePositive(timeout);
    }
  }

  /** Returns the consistency level of a read that involves no other node. */
  public static ReadConsistency readLocal() {
    return new ReadLocal();
  }

  /** Returns the consistency level of a write that waits for no other node. */
  public static WriteConsistency writeLocal() {
    return new WriteLocal();
  }

  /**
   * Returns a function for an {@link Update} that makes two changes. The second sees the first,
   * whether that returns the new value or a delta. Nest calls for more.
   */
  public static <V extends CausalCrdt<V>> Mutation<V> inOrder(
      Mutation<V> first, Mutation<V> second) {
    return (value, writer) -> {
      V delta = first.apply(value, writer);
      return delta.merge(second.apply(value.merge(delta), writer));
    };
  }

  /**
   * A request to change a value. A key that does not exist starts with its type's empty value.
   *
   * @param modify returns the new value or a delta; see {@link Mutation}
   */
  public record Update<V extends CausalCrdt<V>>(
      Key<V> key,
      WriteConsistency writeConsistency,
      ActorRef<UpdateResponse<V>> replyTo,
      Mutation<V> modify)
      implements Command {
    public Update {
      requireAll(key, writeConsistency, replyTo, modify);
    }
  }

  /** The response to an {@link Update}. */
  public sealed interface UpdateResponse<V extends CausalCrdt<V>> {
    /** Returns the key of the request. */
    Key<V> key();
  }

  /** The update is stored on as many nodes as requested. */
  public record UpdateSuccess<V extends CausalCrdt<V>>(Key<V> key) implements UpdateResponse<V> {}

  /** A response to an {@link Update} that did not fully succeed. */
  public sealed interface UpdateFailure<V extends CausalCrdt<V>> extends UpdateResponse<V> {}

  /**
   * The update is stored on this node and will be replicated, but too few nodes acknowledged it in
   * time. Do not repeat it.
   */
  public record UpdateTimeout<V extends CausalCrdt<V>>(Key<V> key) implements UpdateFailure<V> {}

  /**
   * Nothing was changed, because the function threw, the key has another type, or the update
   * exceeds a limit of the store.
   */
  public record ModifyFailure<V extends CausalCrdt<V>>(
      Key<V> key, String errorMessage, Throwable cause) implements UpdateFailure<V> {}

  /**
   * The store is overloaded or unavailable, or its database failed. The write may or may not take
   * effect; the message of {@code cause} says which, if that is known.
   */
  public record StoreFailure<V extends CausalCrdt<V>>(Key<V> key, Throwable cause)
      implements UpdateFailure<V>, DeleteResponse<V> {}

  /** A request for a value. */
  public record Get<V extends CausalCrdt<V>>(
      Key<V> key, ReadConsistency consistency, ActorRef<GetResponse<V>> replyTo)
      implements Command {
    public Get {
      requireAll(key, consistency, replyTo);
    }
  }

  /** The response to a {@link Get}. */
  public sealed interface GetResponse<V extends CausalCrdt<V>> {
    /** Returns the key of the request. */
    Key<V> key();
  }

  /** The value of a key. */
  public record GetSuccess<V extends CausalCrdt<V>>(Key<V> key, V dataValue)
      implements GetResponse<V> {
    /**
     * Returns the value, with the type of {@code expected}.
     *
     * @throws IllegalArgumentException if that is not this message's key
     */
    public <T extends CausalCrdt<T>> T get(Key<T> expected) {
      return valueFor(expected, key, dataValue);
    }
  }

  /** The key does not exist, or was deleted. */
  public record NotFound<V extends CausalCrdt<V>>(Key<V> key) implements GetResponse<V> {}

  /** Too few nodes responded in time, the key has another type, or the store is unavailable. */
  public record GetFailure<V extends CausalCrdt<V>>(Key<V> key, Throwable cause)
      implements GetResponse<V> {}

  /**
   * A request to delete a key, whatever its type. The key can be used again, and a concurrent
   * update survives the deletion.
   */
  public record Delete<V extends CausalCrdt<V>>(
      Key<V> key, WriteConsistency consistency, ActorRef<DeleteResponse<V>> replyTo)
      implements Command {
    public Delete {
      requireAll(key, consistency, replyTo);
    }
  }

  /** The response to a {@link Delete}. */
  public sealed interface DeleteResponse<V extends CausalCrdt<V>> {
    /** Returns the key of the request. */
    Key<V> key();
  }

  /** The deletion is stored on as many nodes as requested, or there was nothing to delete. */
  public record DeleteSuccess<V extends CausalCrdt<V>>(Key<V> key) implements DeleteResponse<V> {}

  /**
   * The deletion is stored on this node and will be replicated, but too few nodes acknowledged it
   * in time.
   */
  public record DeleteFailure<V extends CausalCrdt<V>>(Key<V> key) implements DeleteResponse<V> {}

  /**
   * A request for the current value of a key, if it has one, and for its changes. Rapid changes may
   * be coalesced. The subscription ends when the subscriber or the replicator stops.
   */
  public record Subscribe<V extends CausalCrdt<V>>(
      Key<V> key, ActorRef<SubscribeResponse<V>> subscriber) implements Command {
    public Subscribe {
      requireAll(key, subscriber);
    }
  }

  /** A request to end a subscription. Changes that are in flight may still arrive. */
  public record Unsubscribe<V extends CausalCrdt<V>>(
      Key<V> key, ActorRef<SubscribeResponse<V>> subscriber) implements Command {
    public Unsubscribe {
      requireAll(key, subscriber);
    }
  }

  /** A message to a subscriber. */
  public sealed interface SubscribeResponse<V extends CausalCrdt<V>> {
    /** Returns the key of the subscription. */
    Key<V> key();
  }

  /** The new value of a key. */
  public record Changed<V extends CausalCrdt<V>>(Key<V> key, V dataValue)
      implements SubscribeResponse<V> {
    /**
     * Returns the value, with the type of {@code expected}.
     *
     * @throws IllegalArgumentException if that is not this message's key
     */
    public <T extends CausalCrdt<T>> T get(Key<T> expected) {
      return valueFor(expected, key, dataValue);
    }
  }

  /** The value was deleted, has expired, or has given way to one of another type. */
  public record Deleted<V extends CausalCrdt<V>>(Key<V> key) implements SubscribeResponse<V> {}

  @SuppressWarnings("unchecked") // equal keys have the same type
  private static <T extends CausalCrdt<T>> T valueFor(Key<T> expected, Key<?> key, Object value) {
    if (!expected.equals(key)) {
      throw new IllegalArgumentException("the message is about " + key + ", not " + expected);
    }
    return (T) value;
  }
}
