package dev.converge.node.wiring;

import dev.converge.node.ConvergeNode;
import dev.converge.node.region.Hosting;
import dev.converge.node.region.PartitionLeases;
import dev.converge.node.wiring.OpenPartitions.State;
import dev.converge.replica.Partition;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.remote.Region;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * The partitions that a worker hosts: those that are assigned to it, while their leases are valid.
 * Even a single partition closes and opens again. Thread-safe.
 */
final class WorkerPartitions extends LocalPartitions {
  private static final Logger LOG = Loggers.of(ConvergeNode.class);
  private static final Duration LEASE_RETRY = Duration.ofMillis(250);
  private static final State ELSEWHERE = State.closed("this worker does not host it");
  private static final State LOST = State.closed("another worker or a move has taken its lease");
  private static final String EXPIRED =
      "its lease has expired, because its database does not respond";

  private final PartitionLeases leases;

  /** Changed while holding this. */
  private final Set<Integer> assigned = ConcurrentHashMap.newKeySet();

  private volatile Optional<Region> member = Optional.empty();

  /**
   * Creates the partitions, none assigned; {@code journals} takes the lease before it opens one.
   */
  WorkerPartitions(
      String worker,
      PartitionLayout layout,
      Function<PartitionId, ReplicaHome> journals,
      PartitionLeases leases,
      CompletableFuture<Void> over,
      CompletableFuture<Throwable> ended) {
    super(worker, layout, journals, true, ELSEWHERE.reason(), over, ended);
    this.leases = leases;
  }

  /** Cannot be a constructor argument, because the region is created to host these partitions. */
  void belongTo(Region owner) {
    member = Optional.of(owner);
  }

  @Override
  public Optional<Region> region() {
    return member;
  }

  /** See {@link Hosting#assign}. */
  synchronized void assign(int number) {
    if (assigned.add(number)) {
      openLater(number, State.closed("it is opening"), Duration.ZERO);
    }
  }

  /** See {@link Hosting#revoke}. */
  synchronized CompletionStage<Void> revoke(int number) {
    CompletionStage<Void> closed = closeLater(number, ELSEWHERE);
    assigned.remove(number);
    return closed;
  }

  @Override
  boolean isAssigned(int number) {
    return assigned.contains(number);
  }

  @Override
  void opened(Partition host) {
    LOG.info("{}: {} is open", node, host.id());
    leases.lost(host.id().number()).thenRun(() -> withdraw(host, LOST, _ -> LEASE_RETRY));
  }

  @Override
  void reopened(PartitionId id) {
    // Every opening is in the background, and has been logged.
  }

  @Override
  void failedToOpen(PartitionSlot slot, RuntimeException cause) {
    if (cause instanceof PartitionLeases.TakenException) {
      openLater(slot.id.number(), State.closed(String.valueOf(cause.getMessage())), LEASE_RETRY);
    } else {
      super.failedToOpen(slot, cause);
    }
  }

  @Override
  void closed(int number) {
    leases.release(number);
  }

  @Override
  void stopSlot(PartitionSlot slot) {
    slot.close(); // no actors use the journal, and other workers are waiting for the lease
  }

  @Override
  boolean isFatal(Throwable failure) {
    return failure instanceof Error; // another worker takes only the journals assigned to it
  }

  @Override
  State state(int number) {
    State state = super.state(number);
    return state.partition().isEmpty() || leases.isValid(number) ? state : expired(number);
  }

  private State expired(int number) {
    String server = leases.serverOf(number).map(url -> " at " + url).orElse("");
    return new State(Optional.empty(), EXPIRED, EXPIRED + server, true);
  }

  PartitionLeases leases() {
    return leases;
  }

  @Override
  public List<Partition> open() {
    return super.open().stream().filter(it -> leases.isValid(it.id().number())).toList();
  }
}
