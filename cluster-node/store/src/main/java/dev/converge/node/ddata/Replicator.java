package dev.converge.node.ddata;

import static dev.converge.node.replicator.internal.ReplicatorSupport.requireAll;
import static dev.converge.node.replicator.internal.ReplicatorSupport.requirePositive;

import java.time.Duration;
import java.util.function.Function;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The messages of {@link DistributedData#replicator}. They are not serializable. Each request gets
 * one response, and requests that need no other node get theirs in order.
 */
public final class Replicator {
  private Replicator() {}

  /** A message to the replicator. */
  public sealed interface Command
      permits Update, Get, Delete, Subscribe, Unsubscribe, GetReplicaCount, ViewActor.Task {}

  /** The nodes that must respond to a read. Timeouts must be positive. */
  public sealed interface ReadConsistency {
    Duration timeout();
  }

  private record ReadLocal(Duration timeout) implements ReadConsistency {}

  /** At least {@code n} nodes, rounded up to a majority or to all. */
  public record ReadFrom(int n, Duration timeout) implements ReadConsistency {
    public ReadFrom {
      requirePositive(timeout);
    }
  }

  /** A majority, or all nodes if a majority is less than {@code minCap}. */
  public record ReadMajority(Duration timeout, int minCap) implements ReadConsistency {
    public ReadMajority {
      requirePositive(timeout);
    }

    public ReadMajority(Duration timeout) {
      this(timeout, 0);
    }
  }

  /** All nodes. */
  public record ReadAll(Duration timeout) implements ReadConsistency {
    public ReadAll {
      requirePositive(timeout);
    }
  }

  /** Returns the level that involves only this node. */
  public static ReadConsistency readLocal() {
    return new ReadLocal(Duration.ZERO);
  }

  /** The nodes that must store a write before its response. Timeouts must be positive. */
  public sealed interface WriteConsistency {
    Duration timeout();
  }

  private record WriteLocal(Duration timeout) implements WriteConsistency {}

  /** At least {@code n} nodes, rounded up to a majority or to all. */
  public record WriteTo(int n, Duration timeout) implements WriteConsistency {
    public WriteTo {
      requirePositive(timeout);
    }
  }

  /** A majority, or all nodes if a majority is less than {@code minCap}. */
  public record WriteMajority(Duration timeout, int minCap) implements WriteConsistency {
    public WriteMajority {
      requirePositive(timeout);
    }

    public WriteMajority(Duration timeout) {
      this(timeout, 0);
    }
  }

  /** All nodes. */
  public record WriteAll(Duration timeout) implements WriteConsistency {
    public WriteAll {
      requirePositive(timeout);
    }
  }

  /** Returns the level that involves only this node. */
  public static WriteConsistency writeLocal() {
    return new WriteLocal(Duration.ZERO);
  }

  /**
   * A request to change a value, which starts as {@code initial} if the key does not exist. The
   * function must be pure and fast: it runs in the store, and in a region possibly more than once.
   */
  public record Update<A extends ReplicatedData>(
      Key<A> key,
      A initial,
      WriteConsistency writeConsistency,
      ActorRef<UpdateResponse<A>> replyTo,
      Function<A, A> modify)
      implements Command {
    public Update {
      requireAll(key, initial, writeConsistency, replyTo, modify);
    }
  }

  /** The response to an {@link Update}. */
  public sealed interface UpdateResponse<A extends ReplicatedData> {
    Key<A> key();
  }

  /** The update is stored on as many nodes as requested. */
  public record UpdateSuccess<A extends ReplicatedData>(Key<A> key)
      implements UpdateResponse<A>, DeadLetterSuppression {}

  /** An update did not fully succeed. */
  public sealed interface UpdateFailure<A extends ReplicatedData> extends UpdateResponse<A> {}

  /** Too few nodes responded in time. The update is still replicated; do not repeat it. */
  public record UpdateTimeout<A extends ReplicatedData>(Key<A> key) implements UpdateFailure<A> {}

  /** Nothing was changed, because the function threw or its result cannot be stored. */
  public record ModifyFailure<A extends ReplicatedData>(
      Key<A> key, String errorMessage, Throwable cause) implements UpdateFailure<A> {}

  /** The store is unavailable, and the outcome may be unknown. The cause is logged. */
  public record StoreFailure<A extends ReplicatedData>(Key<A> key)
      implements UpdateFailure<A>, DeleteResponse<A> {}

  /**
   * Never sent.
   *
   * @deprecated a deleted key can be used again, so expect {@link UpdateSuccess}
   */
  @Deprecated
  public record UpdateDataDeleted<A extends ReplicatedData>(Key<A> key)
      implements UpdateResponse<A> {}

  /** A request for a value. */
  public record Get<A extends ReplicatedData>(
      Key<A> key, ReadConsistency consistency, ActorRef<GetResponse<A>> replyTo)
      implements Command {
    public Get {
      requireAll(key, consistency, replyTo);
    }
  }

  /** The response to a {@link Get}. */
  public sealed interface GetResponse<A extends ReplicatedData> {
    Key<A> key();
  }

  /** The value of a key. */
  public record GetSuccess<A extends ReplicatedData>(Key<A> key, A dataValue)
      implements GetResponse<A> {
    /** Returns the value, with the type of {@code expected}, which must be this message's key. */
    public <T extends ReplicatedData> T get(Key<T> expected) {
      return valueFor(expected, key, dataValue);
    }
  }

  /** The key does not exist, or was deleted. */
  public record NotFound<A extends ReplicatedData>(Key<A> key) implements GetResponse<A> {}

  /** Too few nodes responded in time, or the read failed for a cause that is logged. */
  public record GetFailure<A extends ReplicatedData>(Key<A> key) implements GetResponse<A> {}

  /**
   * Never sent.
   *
   * @deprecated a deleted key can be used again, so expect {@link NotFound}
   */
  @Deprecated
  public record GetDataDeleted<A extends ReplicatedData>(Key<A> key) implements GetResponse<A> {}

  /** A request to delete a key. It can be used again, and a concurrent update survives. */
  public record Delete<A extends ReplicatedData>(
      Key<A> key, WriteConsistency consistency, ActorRef<DeleteResponse<A>> replyTo)
      implements Command {
    public Delete {
      requireAll(key, consistency, replyTo);
    }
  }

  /** The response to a {@link Delete}. */
  public sealed interface DeleteResponse<A extends ReplicatedData> {
    Key<A> key();
  }

  /** The deletion is stored on as many nodes as requested. */
  public record DeleteSuccess<A extends ReplicatedData>(Key<A> key) implements DeleteResponse<A> {}

  /** Too few nodes responded in time. The deletion is still replicated. */
  public record DeleteFailure<A extends ReplicatedData>(Key<A> key) implements DeleteResponse<A> {}

  /**
   * Never sent.
   *
   * @deprecated a deleted key can be used again, so expect {@link DeleteSuccess}
   */
  @Deprecated
  public record DataDeleted<A extends ReplicatedData>(Key<A> key) implements DeleteResponse<A> {}

  /** A request for a key's value and its changes, until the subscriber stops. */
  public record Subscribe<A extends ReplicatedData>(
      Key<A> key, ActorRef<SubscribeResponse<A>> subscriber) implements Command {
    public Subscribe {
      requireAll(key, subscriber);
    }
  }

  /** A request to end a subscription. */
  public record Unsubscribe<A extends ReplicatedData>(
      Key<A> key, ActorRef<SubscribeResponse<A>> subscriber) implements Command {
    public Unsubscribe {
      requireAll(key, subscriber);
    }
  }

  /** A message to a subscriber. */
  public sealed interface SubscribeResponse<A extends ReplicatedData> {
    Key<A> key();
  }

  /** The new value of a key. Rapid changes may be coalesced. */
  public record Changed<A extends ReplicatedData>(Key<A> key, A dataValue)
      implements SubscribeResponse<A> {
    /** Returns the value, with the type of {@code expected}, which must be this message's key. */
    public <T extends ReplicatedData> T get(Key<T> expected) {
      return valueFor(expected, key, dataValue);
    }
  }

  /** The value was deleted, or has expired. */
  public record Deleted<A extends ReplicatedData>(Key<A> key) implements SubscribeResponse<A> {}

  /** A request for the number of replicas, including this one. */
  public record GetReplicaCount(ActorRef<ReplicaCount> replyTo) implements Command {
    public GetReplicaCount {
      requireAll(replyTo);
    }
  }

  /** The size of the replica set, including unreachable nodes; 0 if the system has no node. */
  public record ReplicaCount(int n) {}

  /** Returns a message without effect, because subscribers are always notified at once. */
  public static Command flushChanges() {
    return new ViewActor.Task(() -> {});
  }

  @SuppressWarnings("unchecked") // the keys have the same type
  private static <T extends ReplicatedData> T valueFor(Key<T> expected, Key<?> key, Object value) {
    if (!expected.equals(key)) {
      throw new IllegalArgumentException("the message is about " + key + ", not " + expected);
    }
    return (T) value;
  }
}
