package dev.converge.client;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leases that a client gives up when it closes, before it aborts its calls. Thread-safe. */
final class Handovers {
  private static final Logger LOG = LoggerFactory.getLogger(Handovers.class);

  private final Set<HeldLease> held = ConcurrentHashMap.newKeySet();
  private final Map<Object, CompletableFuture<?>> inFlight = new ConcurrentHashMap<>();
  private final AtomicBoolean hasBegun = new AtomicBoolean();

  /** Registers a lease; returns false if the client is closing. */
  boolean add(HeldLease lease) {
    held.add(lease);
    return !hasBegun.get();
  }

  void remove(HeldLease lease) {
    held.remove(lease);
  }

  /** Lets {@link #close} wait for a call that frees a lease. */
  CompletionStage<Void> awaited(CompletionStage<Void> call) {
    CompletableFuture<?> ended = call.handle((_, _) -> true).toCompletableFuture();
    Object key = new Object();
    inFlight.put(key, ended);
    ended.thenRun(() -> inFlight.remove(key));
    return ended.thenCompose(_ -> call);
  }

  /**
   * Runs the holders' callbacks, and waits until the nodes know that the leases have been given up.
   *
   * @param limit the timeout, which starts after the callbacks
   * @return false if an earlier call does so, for example the one that runs the calling callback
   */
  boolean close(Duration limit) {
    if (hasBegun.getAndSet(true)) {
      return false;
    }
    held.forEach(HeldLease::handOver);
    try {
      CompletableFuture.allOf(inFlight.values().toArray(CompletableFuture<?>[]::new))
          .get(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("No node confirmed the handover of a lease within {}; it expires by itself", limit);
    }
    return true;
  }
}
