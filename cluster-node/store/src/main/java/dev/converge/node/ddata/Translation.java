package dev.converge.node.ddata;

import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.node.replicator.Replicator.Changed;
import dev.converge.node.replicator.Replicator.Command;
import dev.converge.node.replicator.Replicator.Delete;
import dev.converge.node.replicator.Replicator.DeleteFailure;
import dev.converge.node.replicator.Replicator.DeleteSuccess;
import dev.converge.node.replicator.Replicator.Get;
import dev.converge.node.replicator.Replicator.GetFailure;
import dev.converge.node.replicator.Replicator.GetSuccess;
import dev.converge.node.replicator.Replicator.ModifyFailure;
import dev.converge.node.replicator.Replicator.NotFound;
import dev.converge.node.replicator.Replicator.ReadAll;
import dev.converge.node.replicator.Replicator.ReadConsistency;
import dev.converge.node.replicator.Replicator.ReadLocal;
import dev.converge.node.replicator.Replicator.ReadMajority;
import dev.converge.node.replicator.Replicator.Subscribe;
import dev.converge.node.replicator.Replicator.Update;
import dev.converge.node.replicator.Replicator.UpdateSuccess;
import dev.converge.node.replicator.Replicator.UpdateTimeout;
import dev.converge.node.replicator.Replicator.WriteAll;
import dev.converge.node.replicator.Replicator.WriteConsistency;
import dev.converge.node.replicator.Replicator.WriteLocal;
import dev.converge.node.replicator.Replicator.WriteMajority;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.QuorumNotReachedException;
import dev.converge.replica.logging.Loggers;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;

/**
 * Translates the requests for one key to those of the store's replicator, and its responses back.
 */
final class Translation<A extends ReplicatedData, V extends CausalCrdt<V>> {
  private static final Logger LOG = Loggers.of(DistributedData.class);

  private final Key<A> key;
  private final Kind<V> kind;
  private final dev.converge.node.store.Key<V> stored;
  private final ValueCodec codec;

  Translation(Key<A> key, Kind<V> kind, ValueCodec codec) {
    this.key = key;
    this.kind = kind;
    this.stored = dev.converge.node.store.Key.of(key.id(), kind.type());
    this.codec = codec;
  }

  @SuppressWarnings("unchecked") // each class of key has the kind of its values
  private A view(V value) {
    return (A) kind.view().apply(value, codec);
  }

  /** Returns whether an update must tell a missing key from an empty value; a mutation cannot. */
  boolean dependsOnExistence(A initial) {
    return !(initial instanceof LWWRegister) && !initial.equals(view(kind.type().causal().empty()));
  }

  /** What a read before an update has found. */
  enum Existence {
    FOUND,
    MISSING,
    UNKNOWN;

    static Existence of(Object response) {
      if (response instanceof GetSuccess) {
        return FOUND;
      }
      return response instanceof NotFound ? MISSING : UNKNOWN;
    }
  }

  @SuppressWarnings("unchecked") // see view
  Command update(
      Replicator.Update<A> update,
      Existence existence,
      Consistency level,
      ActorRef<Object> replyTo) {
    return new Update<>(
        stored,
        writing(level),
        replyTo.narrow(),
        (value, writer) -> {
          Write write = new Write(writer, codec, Stamp.nextNumber());
          A given =
              existence == Existence.FOUND || !value.causal().store().isEmpty()
                  ? view(value)
                  : update.initial();
          A result =
              Objects.requireNonNull(update.modify().apply(given), "the function returned null");
          return ((View<V>) result).writeTo(value, existence == Existence.MISSING, write);
        });
  }

  Command get(Consistency level, ActorRef<Object> replyTo) {
    ReadConsistency reading =
        switch (level.level()) {
          case LOCAL -> new ReadLocal();
          case MAJORITY -> new ReadMajority(level.timeout());
          case ALL -> new ReadAll(level.timeout());
        };
    return new Get<>(stored, reading, replyTo.narrow());
  }

  Command delete(Consistency level, ActorRef<Object> replyTo) {
    return new Delete<>(stored, writing(level), replyTo.narrow());
  }

  Command subscribe(ActorRef<Object> subscriber) {
    return new Subscribe<>(stored, subscriber.narrow());
  }

  private static WriteConsistency writing(Consistency level) {
    return switch (level.level()) {
      case LOCAL -> new WriteLocal();
      case MAJORITY -> new WriteMajority(level.timeout());
      case ALL -> new WriteAll(level.timeout());
    };
  }

  // An outcome is a response of the store's replicator, or the exception that prevented one.

  /** Translates an outcome; {@code isMet} is false if the request asked for too many nodes. */
  Replicator.UpdateResponse<A> updated(Object outcome, boolean isMet) {
    if (outcome instanceof UpdateSuccess && isMet) {
      return new Replicator.UpdateSuccess<>(key);
    }
    if (outcome instanceof UpdateSuccess || outcome instanceof UpdateTimeout) {
      return new Replicator.UpdateTimeout<>(key);
    }
    // Many programs ignore the response, and Pekko accepts some updates that the store refuses.
    warn(outcome);
    return outcome instanceof ModifyFailure<?> failure
        ? new Replicator.ModifyFailure<>(
            key, "Update failed: " + failure.cause().getMessage(), failure.cause())
        : new Replicator.StoreFailure<>(key);
  }

  Replicator.GetResponse<A> read(Object outcome, boolean isMet) {
    if (!isMet) {
      return new Replicator.GetFailure<>(key);
    }
    if (outcome instanceof GetSuccess<?> found) {
      return new Replicator.GetSuccess<>(key, view(found.get(stored)));
    }
    if (outcome instanceof NotFound) {
      return new Replicator.NotFound<>(key);
    }
    if (!(outcome instanceof GetFailure<?> failure
        && failure.cause() instanceof QuorumNotReachedException)) {
      warn(outcome);
    }
    return new Replicator.GetFailure<>(key);
  }

  Replicator.DeleteResponse<A> deleted(Object outcome, boolean isMet) {
    if (outcome instanceof DeleteSuccess && isMet) {
      return new Replicator.DeleteSuccess<>(key);
    }
    if (outcome instanceof DeleteSuccess || outcome instanceof DeleteFailure) {
      return new Replicator.DeleteFailure<>(key);
    }
    warn(outcome);
    return new Replicator.StoreFailure<>(key);
  }

  Replicator.SubscribeResponse<A> changed(Object change) {
    return change instanceof Changed<?> changed
        ? new Replicator.Changed<>(key, view(changed.get(stored)))
        : new Replicator.Deleted<>(key);
  }

  void warn(Object outcome) {
    LOG.warn("A request for the key '{}' failed: {}", key, outcome.toString());
  }
}
