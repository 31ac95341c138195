package dev.converge.node.replicator;

import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.DotConflictException;
import dev.converge.engine.internal.fold.UserCode;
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
import dev.converge.node.replicator.Replicator.ReadMajority;
import dev.converge.node.replicator.Replicator.StoreFailure;
import dev.converge.node.replicator.Replicator.Update;
import dev.converge.node.replicator.Replicator.UpdateResponse;
import dev.converge.node.replicator.Replicator.UpdateSuccess;
import dev.converge.node.replicator.Replicator.UpdateTimeout;
import dev.converge.node.replicator.Replicator.WriteAll;
import dev.converge.node.replicator.Replicator.WriteConsistency;
import dev.converge.node.replicator.Replicator.WriteLocal;
import dev.converge.node.replicator.Replicator.WriteMajority;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Key;
import dev.converge.node.store.KeyTypeMismatchException;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.NoRightsException;
import dev.converge.node.store.QuorumNotReachedException;
import dev.converge.node.store.StoreLimitException;
import dev.converge.node.store.internal.CheckedUpdate;
import dev.converge.node.store.internal.Takeover;
import dev.converge.replica.threads.Failures;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a replicator's requests on the store, and turns their outcomes into responses. Called by the
 * actor; the responses are sent from the store's threads.
 */
final class StoreRequests {
  static final int MAX_IN_FLIGHT = 10_000;

  private final Supplier<DistributedData> store;
  private final AtomicInteger inFlight = new AtomicInteger();

  /** The last local write in flight for each key. In a region, a read would overtake it. */
  private final Map<String, CompletableFuture<?>> writing = new ConcurrentHashMap<>();

  /** Marks an exception as that of the caller's function, which means that nothing was changed. */
  private static final class ModifyException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Throwable thrown;

    ModifyException(Throwable thrown) {
      super(thrown.toString(), null, false, false);
      this.thrown = thrown;
    }
  }

  StoreRequests(Supplier<DistributedData> store) {
    this.store = store;
  }

  <V extends CausalCrdt<V>> void update(Update<V> update) {
    Key<V> key = update.key();
    write(
        key,
        update.writeConsistency(),
        () ->
            store
                .get()
                .update(key, marking(key, update.modify()), levelOf(update.writeConsistency())),
        (_, error) ->
            update.replyTo().tell(error == null ? new UpdateSuccess<>(key) : failed(key, error)));
  }

  private static <V extends CausalCrdt<V>> Mutation<V> marking(Key<V> key, Mutation<V> modify) {
    if (modify instanceof Takeover) {
      return modify; // the store recognizes it by its class
    }
    return (value, writer) -> {
      try {
        // The store checks too, but its refusal would look like a failure of the database.
        return CheckedUpdate.deltaOf(
            key.name(), value, writer.replica(), it -> modify.apply(it, writer));
      } catch (Throwable e) {
        UserCode.rethrowIfFatal(e);
        throw new ModifyException(e);
      }
    };
  }

  private static <V extends CausalCrdt<V>> UpdateResponse<V> failed(Key<V> key, Throwable error) {
    if (error instanceof ModifyException modify) {
      return new ModifyFailure<>(key, modify.thrown.toString(), modify.thrown);
    }
    if (error instanceof KeyTypeMismatchException
        || error instanceof DotConflictException
        || error instanceof StoreLimitException
        || error instanceof NoRightsException) {
      return new ModifyFailure<>(key, String.valueOf(error.getMessage()), error);
    }
    return isStoredLocally(error) ? new UpdateTimeout<>(key) : new StoreFailure<>(key, error);
  }

  private static boolean isStoredLocally(Throwable error) {
    return error instanceof QuorumNotReachedException quorum && quorum.stands();
  }

  <V extends CausalCrdt<V>> void delete(Delete<V> delete) {
    Key<V> key = delete.key();
    write(
        key,
        delete.consistency(),
        () -> store.get().delete(key.name(), levelOf(delete.consistency())),
        (_, error) -> {
          if (error == null) {
            delete.replyTo().tell(new DeleteSuccess<>(key));
          } else if (isStoredLocally(error)) {
            delete.replyTo().tell(new DeleteFailure<>(key));
          } else {
            delete.replyTo().tell(new StoreFailure<>(key, error));
          }
        });
  }

  <V extends CausalCrdt<V>> void get(Get<V> get) {
    Key<V> key = get.key();
    CompletableFuture<?> earlier = writing.get(key.name());
    Supplier<CompletionStage<Optional<V>>> read =
        () -> store.get().get(key, levelOf(get.consistency()));
    run(
        earlier == null ? read : () -> earlier.thenCompose(_ -> read.get()),
        (value, error) -> {
          if (error != null) {
            get.replyTo().tell(new GetFailure<>(key, error));
          } else if (value.isPresent()) {
            get.replyTo().tell(new GetSuccess<>(key, value.get()));
          } else {
            get.replyTo().tell(new NotFound<>(key));
          }
        });
  }

  private <T> void write(
      Key<?> key,
      WriteConsistency consistency,
      Supplier<CompletionStage<T>> request,
      BiConsumer<T, @Nullable Throwable> respond) {
    CompletableFuture<?> responded = run(request, respond);
    if (consistency instanceof WriteLocal && !responded.isDone()) {
      writing.put(key.name(), responded);
      responded.thenRun(() -> writing.remove(key.name(), responded));
    }
  }

  /** Returns a future that completes once the response is sent. */
  private <T> CompletableFuture<?> run(
      Supplier<CompletionStage<T>> request, BiConsumer<T, @Nullable Throwable> respond) {
    CompletionStage<T> outcome =
        inFlight.incrementAndGet() <= MAX_IN_FLIGHT
            ? Failures.attempt(request)
            : CompletableFuture.failedFuture(
                new RejectedExecutionException(
                    "the replicator has "
                        + MAX_IN_FLIGHT
                        + " requests in flight, so it did not run this one; retry later"));
    return outcome
        .handle((value, error) -> {
          inFlight.decrementAndGet();
          respond.accept(value, error == null ? null : Failures.cause(error));
          return true;
        })
        .toCompletableFuture();
  }

  private static Consistency levelOf(WriteConsistency level) {
    if (level instanceof WriteMajority majority) {
      return Consistency.majority(majority.timeout());
    }
    return level instanceof WriteAll all ? Consistency.all(all.timeout()) : Consistency.LOCAL;
  }

  private static Consistency levelOf(ReadConsistency level) {
    if (level instanceof ReadMajority majority) {
      return Consistency.majority(majority.timeout());
    }
    return level instanceof ReadAll all ? Consistency.all(all.timeout()) : Consistency.LOCAL;
  }
}
