package dev.converge.sharding;

import dev.converge.node.region.Leases;
import dev.converge.replica.threads.Daemon;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Pekko's lease, in the region's first database. The split brain resolver lets the side that gets
 * it survive. Pekko creates it by name; it is not part of the API.
 */
public final class DatabaseLease extends Lease {
  private final LeaseSettings settings;
  private final Leases leases;
  private final Executor blocking;
  private volatile Leases.@Nullable Held held;

  /** Gives an actor system the worker's leases. */
  static final class Source extends Setup {
    private final Leases leases;

    Source(Leases leases) {
      this.leases = leases;
    }
  }

  /** Creates a lease that is not held. */
  public DatabaseLease(LeaseSettings settings, ExtendedActorSystem system) {
    this.settings = settings;
    this.leases = system.settings().setup().get(Source.class).orElseThrow().leases;
    this.blocking = task -> Daemon.thread("converge-cluster-lease", task).start();
    // The worker's next actor system must not keep it alive.
    system.registerOnTermination((Runnable) this::release);
  }

  @Override
  public LeaseSettings getSettings() {
    return settings;
  }

  @Override
  public CompletionStage<Boolean> acquire() {
    return acquire(_ -> {});
  }

  @Override
  public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> onLost) {
    return CompletableFuture.supplyAsync(() -> take(onLost), blocking)
        .orTimeout(
            settings.timeoutSettings().getOperationTimeout().toMillis(), TimeUnit.MILLISECONDS);
  }

  private synchronized boolean take(Consumer<Optional<Throwable>> onLost) {
    try {
      Optional<Leases.Held> lease = leases.acquire(settings.leaseName());
      lease.ifPresent(it -> it.lost().thenRun(() -> onLost.accept(Optional.empty())));
      held = lease.orElse(null);
      return lease.isPresent();
    } catch (SQLException e) {
      throw new CompletionException(e);
    }
  }

  @Override
  public CompletionStage<Boolean> release() {
    return CompletableFuture.supplyAsync(this::free, blocking);
  }

  private synchronized boolean free() {
    Leases.Held lease = held;
    held = null;
    if (lease != null) {
      lease.release();
    }
    return true;
  }

  @Override
  public boolean checkLease() {
    Leases.Held lease = held;
    return lease != null && lease.isValid();
  }
}
