package dev.converge.client.pekko;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.typesafe.config.Config;
import dev.converge.client.ConvergeClient;
import dev.converge.client.HeldLease;
import dev.converge.client.LeaseClient;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Pekko's {@link Lease} on the built-in {@code lease} type, for Cluster Singleton, Cluster Sharding
 * and the split brain resolver. Name this class as the {@code lease-class} of a section that has
 * the URLs in {@code nodes}, and optionally a bearer {@code token} and a file of CA certificates in
 * {@code trust}. The duration is the section's {@code heartbeat-timeout}. Thread-safe.
 *
 * <p>Unlike Pekko's contract, only the instance that holds the lease can acquire it again. Another
 * one with the same owner is refused, because the first may still be running.
 */
public final class ConvergeLease extends Lease {
  /** Cluster Sharding has a lease for each shard, and they share their connections. */
  private static final Map<Section, ConvergeClient> CLIENTS = new ConcurrentHashMap<>();

  private record Section(ExtendedActorSystem system, Config config) {}

  private final LeaseSettings settings;
  private final LeaseClient client;
  private volatile @Nullable HeldLease held;
  private volatile Consumer<Optional<Throwable>> onLoss = _ -> {};

  /** The latest call. Each waits for the one before, so that a release follows an acquisition. */
  private CompletionStage<?> last = completedFuture(true);

  /** Creates a lease that is not held. Pekko calls this. */
  public ConvergeLease(LeaseSettings settings, ExtendedActorSystem system) {
    this.settings = settings;
    Section section = new Section(system, settings.leaseConfig());
    this.client =
        CLIENTS
            .computeIfAbsent(section, ConvergeLease::connect)
            .within(settings.timeoutSettings().getOperationTimeout())
            .lease(
                settings.leaseName(),
                settings.ownerName(),
                settings.timeoutSettings().getHeartbeatTimeout());
  }

  private static ConvergeClient connect(Section section) {
    Config config = section.config();
    ConvergeClient.Builder builder =
        ConvergeClient.builder()
            .nodes(config.getStringList("nodes").stream().map(URI::create).toList());
    if (config.hasPath("token")) {
      builder.token(config.getString("token"));
    }
    if (config.hasPath("trust")) {
      builder.trust(Path.of(config.getString("trust")));
    }
    ConvergeClient client = builder.build();
    // Before the system counts as terminated, so that its leases are handed over before an exit.
    Runnable close =
        () -> {
          CLIENTS.remove(section);
          client.close();
        };
    section.system().registerOnTermination(close);
    return client;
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
  public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> leaseLostCallback) {
    return inOrder(() -> {
      onLoss = leaseLostCallback;
      return checkLease()
          ? completedFuture(true)
          : client.acquire(this::lost).thenApply(this::hold);
    });
  }

  private boolean hold(Optional<HeldLease> lease) {
    // A lease that was lost is kept for a release, because the nodes may still have it.
    lease.ifPresent(acquired -> held = acquired);
    return lease.isPresent();
  }

  private void lost(Throwable cause) {
    onLoss.accept(Optional.of(cause));
  }

  @Override
  public CompletionStage<Boolean> release() {
    return inOrder(() -> {
      HeldLease lease = held;
      CompletionStage<Void> released = lease == null ? completedFuture(null) : lease.release();
      return released.thenCombine(client.abandon(), (_, _) -> true);
    });
  }

  private synchronized CompletionStage<Boolean> inOrder(Supplier<CompletionStage<Boolean>> call) {
    CompletableFuture<Boolean> result =
        last.handle((_, _) -> true).thenCompose(_ -> call.get()).toCompletableFuture();
    last = result;
    return result.copy();
  }

  @Override
  public boolean checkLease() {
    HeldLease lease = held;
    return lease != null && lease.isHeld();
  }
}
