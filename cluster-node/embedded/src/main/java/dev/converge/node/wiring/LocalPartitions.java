package dev.converge.node.wiring;

import dev.converge.node.ConvergeNode;
import dev.converge.node.wiring.OpenPartitions.State;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.journal.FencedException;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

/**
 * The partitions that a node hosts: all of them, unless they are {@link WorkerPartitions}. One of
 * several that fails is closed and opened again, with backoff, while the others serve. The end of a
 * single partition is the node's.
 *
 * <p>Call {@link #openJournals}, {@link #start}, {@link #stop} and {@link #close} in this order.
 * The journals have steps of their own because the actor system runs in between. Thread-safe; locks
 * are taken in the order slot, listeners, this.
 */
public sealed class LocalPartitions implements Partitions permits WorkerPartitions {
  private static final Logger LOG = Loggers.of(ConvergeNode.class);

  /** Opening and closing mostly wait for the disk or the database server. */
  private static final int THREADS = 8;

  final String node;
  private final PartitionLayout layout;
  private final List<PartitionSlot> slots;
  private final CompletableFuture<Void> over;
  private final CompletableFuture<Throwable> ended;
  private final ThreadScheduler worker;

  /** Whether a partition can close while the node runs. */
  private final boolean reopens;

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
      CompletableFuture<Void> over,
      CompletableFuture<Throwable> ended) {
    this(node, layout, journals, layout.isPartitioned(), "the node is starting", over, ended);
  }

  /** Creates the partitions, all closed for {@code reason}. */
  LocalPartitions(
      String node,
      PartitionLayout layout,
      Function<PartitionId, ReplicaHome> journals,
      boolean reopens,
      String reason,
      CompletableFuture<Void> over,
      CompletableFuture<Throwable> ended) {
    this.reopens = reopens;
    this.node = node;
    this.layout = layout;
    this.over = over;
    this.ended = ended;
    slots =
        IntStream.range(0, layout.count())
            .mapToObj(
                number -> new PartitionSlot(layout.id(number), journals, () -> closed(number)))
            .toList();
    states = OpenPartitions.none(layout.count(), reason);
    worker = new ThreadScheduler("converge-partitions", THREADS, ended);
    worker.setKeepAliveTime(1, TimeUnit.SECONDS);
    worker.allowCoreThreadTimeOut(true);
  }

  /** Returns whether a partition belongs here. The result changes only while holding this. */
  boolean isAssigned(int number) {
    return true;
  }

  /** Runs after a partition's journal has closed, or has failed to open. */
  void closed(int number) {}

  /** Opens a partition in the background; until then it has the state {@code meanwhile}. */
  final void openLater(int number, State meanwhile, Duration delay) {
    PartitionSlot slot = slots.get(number);
    set(slot.id, meanwhile);
    later(delay, () -> reopen(slot));
  }

  /** Takes a partition out of service at once, and completes when its journal has closed. */
  final synchronized CompletionStage<Void> closeLater(int number, State closed) {
    PartitionSlot slot = slots.get(number);
    set(slot.id, closed);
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

  /** Starts the hosts; throws the first failure if none starts, or if a migration is missing. */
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
    forAll(this::stopSlot);
  }

  /** Stops a host, but leaves its journal to the actor system, which stops later. */
  void stopSlot(PartitionSlot slot) {
    slot.stopHost();
  }

  /** Closes the journals. */
  void close() {
    try {
      forAll(PartitionSlot::close);
    } finally {
      worker.shutdownNow();
    }
  }

  /** Runs a step for all partitions, several at a time. Throws if it fails for all, or fatally. */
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
      if (failure instanceof IncompatibleDataException incompatible) {
        throw incompatible;
      }
    }
    if (failures.size() == slots.size()) {
      Throwable first = failures.get(0);
      throw first instanceof RuntimeException e ? e : new IllegalStateException(first);
    }
  }

  private void openOrRetry(PartitionSlot slot) {
    synchronized (slot) {
      if (isStopping || !isAssigned(slot.id.number()) || slot.hasHost()) {
        return;
      }
      try {
        PartitionHost host = slot.startHost(Objects.requireNonNull(context));
        publish(host);
        host.over().thenRun(() -> hostOver(host));
        host.ended().thenAccept(cause -> hostEnded(host, cause));
        opened(host);
      } catch (RuntimeException e) {
        failedToOpen(slot, e);
        throw e;
      }
    }
  }

  /** Runs when a host has begun to serve, while holding its slot. */
  void opened(Partition host) {}

  /** Runs after an attempt in the background to open a partition has succeeded. */
  void reopened(PartitionId id) {
    LOG.info("{}: {} is open again", node, id);
  }

  /** Runs when a partition has failed to open, while holding its slot. */
  void failedToOpen(PartitionSlot slot, RuntimeException cause) {
    slot.close();
    if (cause instanceof IncompatibleDataException) {
      // Only other code can open it, so a rolling deploy must stop here.
      set(slot.id, State.failed("it cannot be opened", cause));
      ended.complete(cause);
    } else if (reopens) {
      retry(slot, cause);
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
    if (!isStopping && isAssigned(id.number())) {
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
      if (!isStopping) {
        reopened(slot.id);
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
      worker.later(delay, task);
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

  private boolean endsNode(Throwable failure) {
    Throwable cause = failure.getCause();
    return isFatal(failure) || (cause != null && endsNode(cause));
  }

  /**
   * Returns whether a failure concerns the whole node. After an error the state of the JVM is
   * unknown, and a process that has taken over one journal is about to take all of them.
   */
  boolean isFatal(Throwable failure) {
    return failure instanceof Error || failure instanceof FencedException;
  }

  /** Takes a host out of service at once, and replaces it in the background. Does not block. */
  final synchronized CompletionStage<Void> withdraw(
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
  public CompletionStage<Void> restart(int number) {
    return withdraw(get(number), State.closed("it is restarting"), _ -> Duration.ZERO);
  }

  /** Returns whether a partition was closed and has not tried to open again yet. */
  boolean isRestarting() {
    return restarts.values().stream().anyMatch(restart -> !restart.isDone());
  }

  @Override
  public PartitionLayout layout() {
    return layout;
  }

  /** Returns the state of a partition as requests see it. */
  State state(int number) {
    return states.get(number);
  }

  @Override
  public Optional<Partition> find(int number) {
    return state(number).partition();
  }

  @Override
  public List<Partition> open() {
    return states.open();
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
