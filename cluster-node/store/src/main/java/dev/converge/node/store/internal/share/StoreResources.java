package dev.converge.node.store.internal.share;

import dev.converge.node.store.internal.bucket.BucketRange;
import dev.converge.replica.threads.SerialExecutor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The buckets that a {@code ReplicatedStore} holds, and what it runs on. */
public interface StoreResources {
  /** Those of an undivided store, which has its own threads. */
  StoreResources OWN = new StoreResources() {};

  default BucketRange buckets() {
    return BucketRange.ALL;
  }

  /** Returns the check for a full heap; null if the store makes its own. */
  default @Nullable BooleanSupplier heap() {
    return null;
  }

  /** Returns a serial executor for tasks that do not block. */
  default SerialExecutor exchange(String name, CompletableFuture<Throwable> ended) {
    return SerialExecutor.withOwnThread(name, ended);
  }

  /** Returns a serial executor for tasks that block on the database. */
  default SerialExecutor database(String name, CompletableFuture<Throwable> ended) {
    return SerialExecutor.withOwnThread(name, ended);
  }

  /** Returns how often an idle store checks that the database still has its data. */
  default Duration checkInterval() {
    return Duration.ZERO; // at every idle round
  }

  /** Returns the number after which requests to peers are numbered. */
  default long firstRequest() {
    return 0;
  }
}
