package dev.converge.replica.entity;

import dev.converge.entity.internal.EntityLifetime;
import dev.converge.pekko.EntityQuery;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.batch.Batch;
import dev.converge.replica.entity.storage.OptionalSteps;
import dev.converge.replica.entity.storage.ReaderStates;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.memory.SharedAccount;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Daemon;
import dev.converge.replica.threads.TaskGroup;
import dev.converge.replica.threads.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;

/**
 * The threads, timers, caches and limits that the entity runtimes of one actor system share.
 * Threads start on demand, and end when they are idle. Thread-safe.
 */
public final class EntityResources implements AutoCloseable {
  /** The hook calls in flight that the partitions of a node divide among them. */
  public static final int HOOK_CALLS = 40;

  /** The most long folds of a partition on one executor; each has buffers of several MB. */
  private static final int LONG_FOLDS = 3;

  /** The most threads of the blocking dispatcher, which has 16, for one of several partitions. */
  private static final int BLOCKING_CALLS = 8;

  private static final long HEAP_PER_LARGE_LOAD = 200 << 20;

  private final MemoryBudget budget;
  private final int largeLoadLimit;
  private final ExecutorService foldPool;
  private final ExecutorService longLoadPool;
  private final ExecutorService largeLoadPool;
  private final ExecutorService hookPool = Daemon.onDemand("converge-hooks");
  private final SharedAccount hookAccount = new SharedAccount();
  private final ReaderStates readerStates;
  private final OptionalSteps optionalSteps = new OptionalSteps(System::nanoTime);
  private final EntityCacheGroup caches = new EntityCacheGroup();
  private final Map<Duration, Ticker> tickers = new ConcurrentHashMap<>();
  private final AtomicLong openings = new AtomicLong();
  private final CompletableFuture<Finder> finder = new CompletableFuture<>();
  private volatile @Nullable Router router;
  private volatile List<ChangeReceiver> receivers = List.of();
  private volatile Map<String, EntityLifetime<?, ?>> lifetimes = Map.of();
  private volatile PartitionLayout layout = PartitionLayout.SINGLE;

  /** The entities of all partitions of a node. */
  public interface Router {
    /** Returns a reference to an entity in any partition. */
    <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id);

    /** Runs a batch in any partition. */
    CompletionStage<Batch.Result> run(Batch batch, RunOptions options);
  }

  /** The secondary indexes of a node. */
  public interface Finder {
    /** Returns a page, once the index includes the node's journal. */
    <P> CompletionStage<P> find(EntityType<?, ?, ?> type, EntityQuery<P> query);
  }

  /** Creates the resources of a node with so many partitions. */
  public EntityResources(MemoryBudget budget, int partitions) {
    this.budget = budget;
    Runtime jvm = Runtime.getRuntime();
    long byHeap = jvm.maxMemory() / HEAP_PER_LARGE_LOAD;
    this.largeLoadLimit = (int) Math.max(1, Math.min(jvm.availableProcessors(), byHeap));
    // One thread more than a partition may use, so that one with a stalled database leaves it free.
    int spare = partitions > 1 ? 1 : 0;
    this.foldPool = Daemon.pool("converge-fold", LONG_FOLDS + spare);
    this.longLoadPool = Daemon.pool("converge-fold", LONG_FOLDS + spare);
    this.largeLoadPool = Daemon.pool("converge-load", largeLoadLimit + spare);
    this.readerStates =
        new ReaderStates(System::nanoTime, budget.bytes(MemoryBudget.Cache.OLD_EVENTS));
  }

  /** Sets how reactions reach other partitions. Call it before a partition opens. */
  public void routeBy(Router all, PartitionLayout placement) {
    layout = placement;
    router = all;
  }

  /** Sets how reactions query. The indexes start after the partitions, so queries wait for this. */
  public void findWith(Finder indexes) {
    finder.complete(indexes);
  }

  /** Sets the reactions of the node's configuration. Call it before a partition opens. */
  public void deliverTo(List<? extends ChangeReceiver> all) {
    receivers = List.copyOf(all);
  }

  /** Sets the lifetimes by type name. Call it before a partition opens. */
  public void useLifetimes(Map<String, EntityLifetime<?, ?>> all) {
    lifetimes = Map.copyOf(all);
  }

  public Map<String, EntityLifetime<?, ?>> lifetimes() {
    return lifetimes;
  }

  /** Lowers the limit of the live entities by the bytes that other data needs; 0 restores it. */
  public void displace(long bytes) {
    caches.displace(bytes);
  }

  MemoryBudget budget() {
    return budget;
  }

  ReaderStates readerStates() {
    return readerStates;
  }

  OptionalSteps optionalSteps() {
    return optionalSteps;
  }

  EntityCacheGroup caches() {
    return caches;
  }

  /** Returns the number of periodic tasks of all runtimes. */
  public int timers() {
    return tickers.values().stream().mapToInt(Ticker::size).sum();
  }

  /** Returns the view for one opening of a partition. It holds nothing until it is used. */
  View open(ActorSystem<?> system, PartitionId partition) {
    return new View(system, partition, openings.incrementAndGet());
  }

  /** Lets the threads end. Stop every runtime first. */
  @Override
  public void close() {
    List.of(foldPool, longLoadPool, largeLoadPool, hookPool).forEach(ExecutorService::shutdown);
  }

  /** One runtime's part of the resources. */
  public final class View {
    /** Unique in the actor system, where the previous registry may still be stopping. */
    final String registryName;

    final Executor blocking;
    final TaskGroup longFolds;
    final TaskGroup longLoads;
    final TaskGroup largeLoads;
    public final TaskGroup hookThreads;

    /** The number of hook calls in flight. */
    public final AtomicLong hookCalls = new AtomicLong();

    private final ActorSystem<?> system;
    private final PartitionId partition;
    private final List<Runnable> cancellations = new CopyOnWriteArrayList<>();

    private View(ActorSystem<?> system, PartitionId partition, long opening) {
      this.system = system;
      this.partition = partition;
      String name =
          partition.isWhole() && opening == 1
              ? "entities"
              : "entities-" + partition.number() + "-" + opening;
      this.registryName = name;
      Executor dispatcher = system.dispatchers().lookup(DispatcherSelector.blocking());
      this.blocking = partition.isWhole() ? dispatcher : group(name, dispatcher, BLOCKING_CALLS);
      this.longFolds = group(name, foldPool, LONG_FOLDS);
      this.longLoads = group(name, longLoadPool, LONG_FOLDS);
      this.largeLoads = group(name, largeLoadPool, largeLoadLimit);
      this.hookThreads = group(name, hookPool, HOOK_CALLS);
    }

    /** Returns the reactions of the node's configuration. */
    public List<ChangeReceiver> receivers() {
      return receivers;
    }

    /** Returns the number of the cluster's partitions. */
    public int partitions() {
      return partition.count();
    }

    /** Runs a task periodically until {@link #close}; it must not block. */
    void every(Duration interval, Runnable task) {
      Ticker ticker = tickers.computeIfAbsent(interval, pause -> ticker(system, pause));
      cancellations.add(ticker.add(task));
    }

    /** Counts this runtime's hook calls against the node's limit until {@link #close}. */
    void countHookCalls() {
      hookAccount.join(hookCalls);
    }

    /**
     * Returns how many of the node's {@link EntityResources#HOOK_CALLS} calls this runtime may make
     * now.
     */
    public int hookAllowance() {
      return (int) hookAccount.allowance(hookCalls, HOOK_CALLS);
    }

    /** Returns the target of a command from a reaction of {@code own}. */
    public <C, E, S> EntityRef<C, E, S> target(
        EntityRuntime own, EntityType<C, E, S> type, String id) {
      // A closing partition waits for its reactions, and is no longer found by the router.
      if (isInPartition(id)) {
        return new LocalRef<>(own, partition, type, id);
      }
      return router().get(type, id);
    }

    /** Returns the way to the other partitions. */
    public Router router() {
      return Objects.requireNonNull(router, "commands are not routed");
    }

    public CompletionStage<Finder> finder() {
      return finder;
    }

    public PartitionLayout layout() {
      return layout;
    }

    public PartitionId partition() {
      return partition;
    }

    /** Returns whether an entity belongs to this view's partition. */
    public boolean isInPartition(String id) {
      return partition.isWhole()
          || (layout.isPartitioned() && layout.partitionOf(id) == partition.number());
    }

    /** Releases everything. Blocking calls still run, so that their callers get a response. */
    void close() {
      cancellations.forEach(Runnable::run);
      List.of(longFolds, longLoads, largeLoads, hookThreads).forEach(TaskGroup::close);
      hookAccount.leave(hookCalls);
    }
  }

  /** Creates a group for tasks that report their failures through futures of their own. */
  private static TaskGroup group(String name, Executor pool, int limit) {
    return new TaskGroup(name, pool, limit, new CompletableFuture<>());
  }

  private static Ticker ticker(ActorSystem<?> system, Duration interval) {
    return new Ticker(task -> {
      Cancellable timer =
          system
              .scheduler()
              .scheduleWithFixedDelay(interval, interval, task, system.executionContext());
      return timer::cancel;
    });
  }
}
