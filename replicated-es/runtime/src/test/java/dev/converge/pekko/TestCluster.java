package dev.converge.pekko;

import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.replica.NodeParts;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.replication.ReplicaState;
import dev.converge.replica.snapshot.CheckpointStore;
import dev.converge.replica.wire.LogRow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Nodes of one JVM, each with its own actor system and database. Rows go from one to another, and
 * promises are given, when the test says so.
 */
public final class TestCluster implements AutoCloseable {
  private static final AtomicLong INCARNATIONS = new AtomicLong(1_000);

  public static final Entities.Settings SETTINGS =
      new Entities.Settings(
          Duration.ofMinutes(1), Duration.ofSeconds(20), 10_000, 10, Duration.ZERO);

  private final Path folder;
  private final Map<String, Node> nodes = new ConcurrentHashMap<>();
  private final Map<String, ReplicaId> ids = new ConcurrentHashMap<>();

  private final String config;

  /** Wraps the log that the entities of each further node use. */
  UnaryOperator<ReplicaLog> logs = UnaryOperator.identity();

  public TestCluster(Path folder) {
    this(folder, "");
  }

  /** Creates a cluster whose actor systems have further settings, in HOCON. */
  public TestCluster(Path folder, String config) {
    this.folder = folder;
    this.config = config;
  }

  /** A node with a database of its own, without HTTP and cluster. */
  public final class Node implements ReplicaState, PeerQuestions, AutoCloseable {
    public final String name;
    public final JournalDatabase database;
    public final ActorSystem<Void> system;
    public final NodeClock clock;
    public final List<EntityType<?, ?, ?>> types;
    public final Entities entities;
    public volatile @Nullable String refusal;

    /** Whether a write that waits for other nodes ships its rows to them. */
    volatile boolean shipsAwaitedRows;

    final AtomicInteger majorityReads = new AtomicInteger();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    final Map<String, PeerQuestions.Answerer> answerers = new ConcurrentHashMap<>();
    private final Map<ReplicaId, Promise> promises = new ConcurrentHashMap<>();
    private volatile Frontier frontier = Frontier.NONE;

    Node(String name, Collection<EntityType<?, ?, ?>> types, Entities.Settings settings) {
      this.name = name;
      this.types = List.copyOf(types);
      this.database =
          JournalDatabase.open(folder.resolve(name), name, INCARNATIONS::incrementAndGet);
      Config config =
          ConfigFactory.parseString(
                  "pekko { loglevel = WARNING, loggers ="
                      + " [org.apache.pekko.event.slf4j.Slf4jLogger],"
                      + " coordinated-shutdown.run-by-jvm-shutdown-hook = off }")
              .withFallback(ConfigFactory.parseString(TestCluster.this.config))
              .withFallback(Entities.config(database))
              .withFallback(ConfigFactory.load());
      this.system = ActorSystem.create(Behaviors.empty(), name, config);
      this.clock = new NodeClock(System::currentTimeMillis);
      try {
        NodeParts parts =
            new NodeParts(
                logs.apply(database),
                CheckpointStore.in(database),
                NodeParts.Rows.in(database),
                this,
                this,
                clock);
        this.entities = Entities.on(system, database, parts, types, settings);
      } catch (RuntimeException refused) {
        system.terminate();
        database.close();
        throw refused;
      }
    }

    public <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id) {
      return entities.get(type, id);
    }

    @Override
    public Frontier frontier() {
      return frontier;
    }

    @Override
    public void onFrontier(Runnable listener) {
      listeners.add(listener);
    }

    @Override
    public @Nullable String refusesWrites() {
      return refusal;
    }

    @Override
    public @Nullable ReplicaSet set() {
      return ids.isEmpty() ? null : ReplicaSet.first(ids.values());
    }

    @Override
    public CompletionStage<Void> heldBy(int replicas, VersionVector rows, Duration limit) {
      if (shipsAwaitedRows) {
        return CompletableFuture.runAsync(() -> {
          synchronized (nodes) {
            shipAll();
          }
        });
      }
      int wanted = replicas == 0 ? ids.size() / 2 + 1 : replicas;
      long have = nodes.values().stream().filter(n -> n.database.held().covers(rows)).count();
      return have >= wanted
          ? CompletableFuture.completedFuture(null)
          : CompletableFuture.failedFuture(new TimeoutException());
    }

    @Override
    public CompletionStage<VersionVector> majorityHolds(Duration limit) {
      majorityReads.incrementAndGet();
      VersionVector[] all = {VersionVector.empty()};
      nodes.values().forEach(node -> all[0] = all[0].merge(node.database.held()));
      return CompletableFuture.completedFuture(all[0]);
    }

    @Override
    public Set<String> peers() {
      Set<String> others = new TreeSet<>(nodes.keySet());
      others.remove(name);
      return others;
    }

    @Override
    public CompletionStage<byte[]> ask(String peer, String topic, byte[] question, Duration limit) {
      Node asked = nodes.get(peer);
      PeerQuestions.Answerer answerer = asked == null ? null : asked.answerers.get(topic);
      return answerer == null
          ? CompletableFuture.failedFuture(new IllegalStateException("nobody answers"))
          : answerer.answer(question);
    }

    @Override
    public void answer(String topic, PeerQuestions.Answerer answerer) {
      answerers.put(topic, answerer);
    }

    void promise() {
      promises.put(database.self(), join(database.promise(clock.promisable())));
    }

    private void moveFrontier() {
      HybridTimestamp time = new HybridTimestamp(HybridTimestamp.MAX_MILLIS, 0);
      VersionVector stable = database.held();
      for (Map.Entry<String, ReplicaId> member : ids.entrySet()) {
        Node node = nodes.get(member.getKey());
        Promise promise = promises.get(member.getValue());
        if (node == null || promise == null) {
          return; // somebody is away
        }
        stable = stable.meet(node.database.held());
        time = promise.time().compareTo(time) < 0 ? promise.time() : time;
      }
      frontier =
          new Frontier(
              time.max(frontier.finalTime()), stable.merge(frontier.stable()), frontier.floor());
      listeners.forEach(Runnable::run);
    }

    /** Ends without a word to the entities, as a process does that is killed. */
    @Override
    public void close() {
      nodes.remove(name, this);
      system.terminate();
      try {
        system.getWhenTerminated().toCompletableFuture().get(20, TimeUnit.SECONDS);
      } catch (Exception e) {
        throw new IllegalStateException("node " + name + " does not end", e);
      }
      database.close();
    }
  }

  public static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
  }

  public Node start(String name, EntityType<?, ?, ?>... types) {
    return start(name, SETTINGS, types);
  }

  public Node start(String name, Entities.Settings settings, EntityType<?, ?, ?>... types) {
    Node node = new Node(name, List.of(types), settings);
    nodes.put(name, node);
    ids.put(name, node.database.self());
    return node;
  }

  /** Stops a node and removes it from the set of replicas. */
  public void retire(Node node) {
    node.close();
    ids.remove(node.name);
  }

  /** Carries all rows that the other lacks. */
  public void ship(Node from, Node to) {
    boolean more = true;
    while (more) {
      List<LogRow> rows = new ArrayList<>();
      VersionVector held = to.database.held();
      for (boolean found = true; found; ) {
        found = false;
        for (ReplicaId origin : from.database.held().entries().keySet()) {
          for (LogRow row : from.database.log(origin, held.get(origin), 500, 1 << 20)) {
            if (row.lsn() == held.get(origin) + 1 && held.covers(row.after())) {
              rows.add(row);
              held = held.with(origin, row.lsn());
              found = true;
            }
          }
        }
      }
      join(to.database.store(rows));
      more = !rows.isEmpty();
    }
  }

  /** Delivers all rows to all nodes. */
  public void shipAll() {
    for (Node from : nodes.values()) {
      for (Node to : nodes.values()) {
        if (from != to) {
          ship(from, to);
        }
      }
    }
  }

  /** Delivers all rows to all nodes and makes them final and stable. */
  public void settle() {
    shipAll();
    shipAll();
    // Otherwise a promise made in the same millisecond as a peer's event could precede that event.
    for (Node from : nodes.values()) {
      nodes.values().forEach(to -> to.clock.observe(from.clock.now()));
    }
    nodes.values().forEach(Node::promise);
    for (Node from : nodes.values()) {
      Promise promise = from.promises.get(from.database.self());
      if (promise != null) { // its own: of others it may know an older one
        nodes.values().forEach(to -> to.promises.put(from.database.self(), promise));
      }
    }
    nodes.values().forEach(Node::moveFrontier);
  }

  /** Waits until something holds. */
  public static void eventually(org.awaitility.core.ThrowingRunnable assertion) {
    await().atMost(Duration.ofSeconds(20)).untilAsserted(assertion);
  }

  @Override
  public void close() {
    List.copyOf(nodes.values()).forEach(Node::close);
  }
}
