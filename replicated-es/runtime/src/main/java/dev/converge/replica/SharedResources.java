package dev.converge.replica;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.entity.EntityResources;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.journal.JournalLease;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.peer.LinkGroup;
import dev.converge.replica.threads.BlockingPool;
import dev.converge.replica.threads.SerialExecutor;
import dev.converge.replica.threads.TaskGroup;
import dev.converge.replica.threads.ThreadScheduler;
import dev.converge.replica.threads.Ticker;
import dev.converge.replica.trace.WriteTraces;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The threads, timers and memory that the partitions of a node share. A partition gets views of
 * them, which it closes without affecting the others. Threads start on demand. Thread-safe.
 */
public final class SharedResources implements AutoCloseable {
  private static final String LOOP = "converge-replication";
  private static final int IO_THREADS = 4;
  private static final int IO_THREADS_PER_PARTITION = 3;
  private static final Duration SLOW_IO = Duration.ofMillis(100);
  private static final int HOUSEKEEPING_THREADS = 2;
  private static final Duration SLOW_HOUSEKEEPING = Duration.ofMillis(500);
  private static final long POLL_MILLIS = 250;

  private final PartitionLayout layout;
  private final boolean isWorker;
  private final MemoryBudget budget;
  private final JournalGroup journals;
  private final EntityResources entities;
  private final LinkGroup links;
  private final Supplier<WriteTraces> traces;

  private final List<ThreadScheduler> loops = new ArrayList<>();
  private final AtomicInteger nextLoop = new AtomicInteger();
  private final ThreadScheduler timer;
  private final Ticker polls;
  private final BlockingPool io;
  private final BlockingPool housekeeping;

  /**
   * Creates the resources of a node.
   *
   * @param ended gets an {@link Error} on a shared thread that belongs to no partition
   */
  public SharedResources(
      PartitionLayout layout, MemoryBudget budget, CompletableFuture<Throwable> ended) {
    this(layout, budget, Optional.empty(), System::currentTimeMillis, () -> WriteTraces.OFF, ended);
  }

  /**
   * Creates the resources of a node, which is a worker if its journals need a lease.
   *
   * @param wallMillis dates snapshots
   * @param traces creates the tracer of a replica's writes
   */
  public SharedResources(
      PartitionLayout layout,
      MemoryBudget budget,
      Optional<? extends JournalLease> lease,
      LongSupplier wallMillis,
      Supplier<WriteTraces> traces,
      CompletableFuture<Throwable> ended) {
    this.isWorker = lease.isPresent();
    this.layout = layout;
    this.budget = budget;
    this.journals =
        isWorker
            ? JournalGroup.leased(layout, lease.orElseThrow(), wallMillis)
            : new JournalGroup(layout, wallMillis);
    this.traces = traces;
    this.entities = new EntityResources(budget, layout.count());
    this.links = new LinkGroup(layout.count());
    ThreadScheduler timers = new ThreadScheduler("converge-timer", 1, ended);
    long origin = timers.nanoTime(); // differs between nodes, so that their work is not in step
    int cores = Runtime.getRuntime().availableProcessors();
    for (int i = 0; i < Math.min(cores, layout.count()); i++) {
      loops.add(new ThreadScheduler(LOOP, 1, origin, ended));
    }
    this.timer = timers;
    this.polls = new Ticker(task -> startPolling(timers, task));
    this.io = new BlockingPool("converge-replication-io", IO_THREADS, SLOW_IO, timers);
    this.housekeeping =
        new BlockingPool("converge-housekeeping", HOUSEKEEPING_THREADS, SLOW_HOUSEKEEPING, timers);
  }

  /** Returns whether the node is a worker, on which even a single partition comes and goes. */
  public boolean isWorker() {
    return isWorker;
  }

  private static Runnable startPolling(ThreadScheduler timer, Runnable task) {
    Future<?> polling =
        timer.scheduleWithFixedDelay(task, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    return () -> polling.cancel(false);
  }

  /** Returns the node's layout. */
  public PartitionLayout layout() {
    return layout;
  }

  /** Returns the memory budget of the whole node. */
  public MemoryBudget budget() {
    return budget;
  }

  /** Returns what the journals share. It closes with this instance. */
  public JournalGroup journals() {
    return journals;
  }

  /** Returns what the entity runtimes share. */
  public EntityResources entities() {
    return entities;
  }

  public WriteTraces newTraces() {
    return traces.get();
  }

  public LinkGroup links() {
    return links;
  }

  /** Returns a replica's loop, on the next thread in turn. */
  public SerialExecutor loop(ReplicaId replica, CompletableFuture<Throwable> ended) {
    ThreadScheduler thread = loops.get(Math.floorMod(nextLoop.getAndIncrement(), loops.size()));
    return new SerialExecutor(LOOP + label(replica), thread, thread, ended);
  }

  /** Returns a replica's executor for the database calls of replication. */
  public TaskGroup io(ReplicaId replica, CompletableFuture<Throwable> ended) {
    return new TaskGroup(
        "converge-replication-io" + label(replica), io, IO_THREADS_PER_PARTITION, ended);
  }

  /** Returns a replica's executor for housekeeping, which runs one task at a time. */
  public TaskGroup housekeeping(ReplicaId replica, CompletableFuture<Throwable> ended) {
    return new TaskGroup("converge-housekeeping" + label(replica), housekeeping, 1, ended);
  }

  /** Runs a task, which must not block, four times a second; returns the action that ends this. */
  public Runnable poll(Runnable task) {
    return polls.add(task);
  }

  /** Returns the suffix that tells partitions apart in the log; empty if there is only one. */
  public String label(ReplicaId replica) {
    return layout.isPartitioned() ? " (replica " + replica.name() + ")" : "";
  }

  /** Returns the number of tasks and timers that wait for a loop or the timer thread. */
  int scheduled() {
    return timer.getQueue().size() + loops.stream().mapToInt(loop -> loop.getQueue().size()).sum();
  }

  /** Stops all threads. Close every partition first. */
  @Override
  public void close() {
    loops.forEach(ThreadScheduler::shutdownNow);
    io.close();
    housekeeping.close();
    timer.shutdownNow();
    entities.close();
    journals.close();
  }
}
