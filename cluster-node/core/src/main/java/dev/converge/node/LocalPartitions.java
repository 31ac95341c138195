package dev.converge.node;

import dev.converge.node.OpenPartitions.State;
import dev.converge.node.region.PartitionLeases;
import dev.converge.pekko.Partition;
import dev.converge.pekko.Partitions;
import dev.converge.pekko.ReplicaHome;
import dev.converge.pekko.journal.FencedException;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.partition.PartitionId;
import dev.converge.pekko.partition.PartitionLayout;
import dev.converge.pekko.region.Region;
import dev.converge.pekko.threads.Failures;
import dev.converge.pekko.threads.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions that a node hosts: all of them, or on a worker those that are assigned to it. One
 * that fails is closed and opened again, with backoff, while the others serve. Except on a worker,
 * the end of a single partition is the node's.
 *
 * <p>Call {@link #openJournals}, {@link #start}, {@link #stop} and {@link #close} in this order.
 * The journals have steps of their own because the actor system runs in between. Thread-safe; locks
 * are taken in the order slot, listeners, this.
 */
final class LocalPartitions implements Partitions {
  private static final Logger LOG = LoggerFactory.getLogger(ConvergeNode.class);

  /** Opening and closing mostly wait for the disk or the database server. */
  private static final int THREADS = 8;

  private static final Duration LEASE_RETRY = Duration.ofMillis(250);
  private static final State ELSEWHERE = State.closed("this worker does not host it");
  private static final String EXPIRED =
      "its lease has expired, because its database does not respond";

  private final String node;
  private final PartitionLayout layout;
  private final List<PartitionSlot> slots;
  private final CompletableFuture<Void> over;
  private final CompletableFuture<Throwable> ended;
  private final Worker worker;

  /** Null except on a worker. */
  private final @Nullable PartitionLeases leases;

  /** Whether a partition can close while the node runs. */
  private final boolean reopens;

  /** The partitions that belong here. Changed while holding this. */
  private final Set<Integer> assigned = ConcurrentHashMap.newKeySet();

  private volatile Optional<Region> region = Optional.empty();

  /** Guarded by itself, also while they run. */
  private final List<Consumer<Partition>> listeners = new ArrayList<>();

  /** The latest restart of each partition; it completes with the first attempt to open it. */
  private final Map<Integer, CompletableFuture<Void>> restarts = new ConcurrentHashMap<>();

  private volatile OpenPartitions states;
  private volatile boolean isStopping;
  private volatile @Nullable HostContext context;

  /**
   * Creates the partitions, all closed.
   *
   * @param journals opens a partition's journal
   * @param over is completed when the incarnation of a single partition is over
   * @param ended is completed when the node cannot continue
   */
  LocalPartitions(
      String node,
      PartitionLayout layout,
      Function<PartitionId, ReplicaHome> journals,
      @Nullable PartitionLeases leases,
      CompletableFuture<Void> over,
      CompletableFuture<Throwable> ended) {
    this.leases = leases;
    this.reopens = layout.isPartitioned() || leases != null;
    if (leases == null) {
      IntStream.range(0, layout.count()).forEach(assigned::add);
    }
    this.node = node;
    this.layout = layout;
    this.over = over;
    this.ended = ended;
    slots =
        IntStream.range(0, layout.count())
            .mapToObj(
                number -> new PartitionSlot(layout.id(number), journals, () -> release(number)))
            .toList();
    states =
        OpenPartitions.none(
            layout.count(), leases == null ? "the node is starting" : ELSEWHERE.reason());
    worker = new Worker("converge-partitions", THREADS, ended);
    worker.setKeepAliveTime(1, TimeUnit.SECONDS);
    worker.allowCoreThreadTimeOut(true);
  }

  private void release(int number) {
    if (leases != null) {
      leases.release(number);
    }
  }

  void belongTo(Region owner) {
    region = Optional.of(owner);
  }

  /** See {@link Hosting#assign}. */
  synchronized void assign(int number) {
    if (assigned.add(number)) {
      PartitionSlot slot = slots.get(number);
      set(slot.id, State.closed("it is opening"));
      later(Duration.ZERO, () -> reopen(slot));
    }
  }

  /** See {@link Hosting#revoke}. */
  synchronized CompletionStage<Void> revoke(int number) {
    PartitionSlot slot = slots.get(number);
    set(slot.id, ELSEWHERE);
    assigned.remove(number);
    Runnable close =
        () -> {
          synchronized (slot) {
            // It may have been assigned again, and then keeps a host that has opened since.
            if (states.get(number).partition().isEmpty()) {
              slot.close();
            }
          }
          later(Duration.ZERO, () -> reopen(slot));
        };
    return isStopping ? done() : CompletableFuture.runAsync(close, worker);
  }

  /** Opens and returns the journals that can be opened; throws the first failure if none can. */
  List<JournalDatabase> openJournals() {
    List<JournalDatabase> opened = new CopyOnWriteArrayList<>();
    forAll(slot -> opened.add(slot.openJournal().database()));
    return opened;
  }

  /** Starts the hosts; throws the first failure if none starts. */
  void start(HostContext parts) {
    context = parts;
    forAll(this::openOrRetry);
  }

  /** Stops the hosts, and opens none again. */
  void stop() {
    synchronized (this) {
      isStopping = true;
      // A single partition stays visible, so that a stopped node still reports its last state.
      if (reopens) {
        states = OpenPartitions.none(layout.count(), "the node is stopping");
      }
    }
    // A worker has no actors on its journals, and other workers are waiting for the leases.
    forAll(leases == null ? PartitionSlot::stopHost : PartitionSlot::close);
  }

  /** Closes the journals. */
  void close() {
    try {
      forAll(PartitionSlot::close);
    } finally {
      worker.shutdownNow();
    }
  }

  /** Runs a step for all partitions, several at a time. Throws only if it fails for all. */
  private void forAll(Consumer<PartitionSlot> step) {
    Executor executor = layout.isPartitioned() ? worker : Runnable::run;
    List<CompletableFuture<Void>> steps =
        slots.stream()
            .map(slot -> CompletableFuture.runAsync(() -> step.accept(slot), executor))
            .toList();
    List<Throwable> failures = new ArrayList<>();
    for (CompletableFuture<Void> one : steps) {
      try {
        one.join();
      } catch (CompletionException e) {
        failures.add(Failures.cause(e));
      }
    }
    for (Throwable failure : failures) {
      if (failure instanceof Error error) {
        throw error;
      }
    }
    if (failures.size() == slots.size()) {
      Throwable first = failures.get(0);
      throw first instanceof RuntimeException e ? e : new IllegalStateException(first);
    }
  }

  private void openOrRetry(PartitionSlot slot) {
    synchronized (slot) {
      if (isStopping || !assigned.contains(slot.id.number()) || slot.hasHost()) {
        return;
      }
      try {
        PartitionHost host = slot.startHost(Objects.requireNonNull(context));
        publish(host);
        host.over().thenRun(() -> hostOver(host));
        host.ended().thenAccept(cause -> hostEnded(host, cause));
        if (leases != null) {
          LOG.info("{}: {} is open", node, slot.id);
          State lost = State.closed("another worker or a move has taken its lease");
          leases.lost(slot.id.number()).thenRun(() -> withdraw(host, lost, it -> LEASE_RETRY));
        }
      } catch (PartitionLeases.TakenException e) {
        set(slot.id, State.closed(String.valueOf(e.getMessage())));
        later(LEASE_RETRY, () -> reopen(slot));
        throw e;
      } catch (RuntimeException e) {
        slot.close();
        if (reopens) {
          retry(slot, e);
        }
        throw e;
      }
    }
  }

  private void publish(Partition host) {
    synchronized (listeners) {
      // A listener may add another.
      for (int i = 0; i < listeners.size(); i++) {
        listeners.get(i).accept(host);
      }
      set(host.id(), State.open(host));
    }
  }

  private synchronized void set(PartitionId id, State state) {
    if (!isStopping && assigned.contains(id.number())) {
      states = states.with(id.number(), state);
    }
  }

  private void retry(PartitionSlot slot, RuntimeException cause) {
    State failed = State.failed("it cannot be opened", cause);
    if (!failed.detail().equals(detail(slot.id.number()))) {
      LOG.error("{}: {} is unavailable and will be retried: {}", node, slot.id, failed.detail());
      LOG.debug("the cause was", cause);
    }
    set(slot.id, failed);
    if (endsNode(cause)) {
      ended.complete(cause);
    } else {
      later(slot.nextDelay(), () -> reopen(slot));
    }
  }

  private void reopen(PartitionSlot slot) {
    CompletableFuture<Void> restart = restarts.getOrDefault(slot.id.number(), done());
    try {
      openOrRetry(slot);
      if (!isStopping && leases == null) {
        LOG.info("{}: {} is open again", node, slot.id);
      }
      restart.complete(null);
    } catch (RuntimeException e) {
      restart.completeExceptionally(e);
    }
  }

  private static CompletableFuture<Void> done() {
    return CompletableFuture.completedFuture(null);
  }

  private synchronized void later(Duration delay, Runnable task) {
    if (!isStopping) {
      worker.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private void hostOver(Partition host) {
    if (reopens) {
      String reason = "it is restarting, because its incarnation has ended or has lost data";
      withdraw(host, State.closed(reason), PartitionSlot::nextDelay);
    } else {
      over.complete(null);
    }
  }

  private void hostEnded(Partition host, Throwable cause) {
    if (reopens && !endsNode(cause)) {
      withdraw(host, State.failed("it has failed", cause), PartitionSlot::nextDelay);
    } else {
      ended.complete(cause);
    }
  }

  /**
   * Returns whether a failure concerns the whole node. After an error the state of the JVM is
   * unknown, and a process that has taken over one journal is about to take all of them, unless it
   * is another worker.
   */
  private boolean endsNode(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof Error
        || (failure instanceof FencedException && leases == null)
        || (cause != null && endsNode(cause));
  }

  /** Takes a host out of service at once, and replaces it in the background. Does not block. */
  private synchronized CompletionStage<Void> withdraw(
      Partition host, State closed, Function<PartitionSlot, Duration> delay) {
    int number = host.id().number();
    if (states.get(number).partition().orElse(null) == host) {
      LOG.warn("{}: closing {}: {}", node, host.id(), closed.detail());
      restarts.put(number, new CompletableFuture<>());
      set(host.id(), closed);
      PartitionSlot slot = slots.get(number);
      later(
          Duration.ZERO,
          () -> {
            slot.close(host);
            later(delay.apply(slot), () -> reopen(slot));
          });
    }
    return restarts.getOrDefault(number, done());
  }

  /** Closes one of several partitions, and completes when it is open again. */
  CompletionStage<Void> restart(int number) {
    return withdraw(get(number), State.closed("it is restarting"), slot -> Duration.ZERO);
  }

  /** Returns whether a partition was closed and has not tried to open again yet. */
  boolean isRestarting() {
    return restarts.values().stream().anyMatch(restart -> !restart.isDone());
  }

  @Override
  public PartitionLayout layout() {
    return layout;
  }

  @Override
  public Optional<Region> region() {
    return region;
  }

  @Override
  public Optional<Partition> find(int number) {
    Optional<Partition> partition = states.get(number).partition();
    return isLeased(number) ? partition : Optional.empty();
  }

  private boolean isLeased(int number) {
    return leases == null || leases.isValid(number);
  }

  private State state(int number) {
    State state = states.get(number);
    return state.partition().isEmpty() || isLeased(number) ? state : State.closed(EXPIRED);
  }

  @Override
  public List<Partition> open() {
    List<Partition> open = states.open();
    return leases == null ? open : open.stream().filter(it -> isLeased(it.id().number())).toList();
  }

  @Override
  public String closedBecause(int number) {
    return state(number).reason();
  }

  /** Works like {@link #closedBecause}, for operators: it may name paths and hosts. */
  String detail(int number) {
    return state(number).detail();
  }

  @Override
  public void onOpen(Consumer<Partition> listener) {
    synchronized (listeners) {
      listeners.add(listener);
      for (Partition host : states.open()) {
        try {
          listener.accept(host);
        } catch (RuntimeException e) {
          if (!reopens) {
            throw e;
          }
          hostEnded(host, e);
        }
      }
    }
  }
}
