package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.ReplicaId;
import org.apache.pekko.persistence.typed.ReplicationId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcing;
import org.apache.pekko.persistence.typed.javadsl.ReplicationContext;

/**
 * Carts on stock Pekko Replicated Event Sourcing, with three replicas that each have their own H2
 * database. A removal cancels the additions that its replica has seen.
 */
final class OldReplicas implements AutoCloseable {
  static final List<String> NAMES = List.of("dc-a", "dc-b", "dc-c");
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Counts the events that Pekko has found to be concurrent with a replica's state. */
  final AtomicLong concurrent = new AtomicLong();

  private final Path directory;
  private final ActorSystem<Void> system;
  private final Map<String, ActorRef<Change>> carts = new HashMap<>();

  /** Each step is "+ITEM" or "-ITEM". The reply is the state after all of them. */
  private record Change(List<String> steps, ActorRef<State> replyTo) {}

  /** For each item and replica, how many additions exist, and how many of them are removed. */
  record State(long events, Map<String, Long> added, Map<String, Long> removed) {
    /** An event is "+ITEM", or "-ITEM" followed by the number of additions seen of each replica. */
    State after(String event, String origin) {
      String[] parts = event.substring(1).split(" ");
      Map<String, Long> adds = new HashMap<>(added);
      Map<String, Long> removals = new HashMap<>(removed);
      if (event.startsWith("+")) {
        adds.merge(parts[0] + " " + origin, 1L, Long::sum);
      }
      for (int i = 1; i < parts.length; i++) {
        removals.merge(parts[0] + " " + NAMES.get(i - 1), Long.parseLong(parts[i]), Math::max);
      }
      return new State(events + 1, adds, removals);
    }

    SortedMap<String, Long> quantities() {
      SortedMap<String, Long> sums = new TreeMap<>();
      added.forEach((key, count) ->
          sums.merge(key.split(" ")[0], count - removed.getOrDefault(key, 0L), Long::sum));
      sums.values().removeIf(sum -> sum == 0);
      return sums;
    }
  }

  private final class Cart extends ReplicatedEventSourcedBehavior<Change, String, State> {
    Cart(ReplicationContext context) {
      super(context);
    }

    @Override
    public String journalPluginId() {
      return "journal-" + getReplicationContext().replicaId().id();
    }

    @Override
    public State emptyState() {
      return new State(0, Map.of(), Map.of());
    }

    @Override
    public CommandHandler<Change, String, State> commandHandler() {
      return (state, change) -> {
        List<String> events = new ArrayList<>();
        State now = state;
        for (String step : change.steps()) {
          StringBuilder event = new StringBuilder(step);
          for (String name : step.startsWith("-") ? NAMES : List.<String>of()) {
            event.append(' ').append(now.added().getOrDefault(step.substring(1) + " " + name, 0L));
          }
          events.add(event.toString());
          now = now.after(event.toString(), getReplicationContext().replicaId().id());
        }
        return Effect().persist(events).thenRun(change.replyTo()::tell);
      };
    }

    @Override
    public EventHandler<State, String> eventHandler() {
      return (state, event) -> {
        concurrent.addAndGet(getReplicationContext().concurrent() ? 1 : 0);
        return state.after(event, getReplicationContext().origin().id());
      };
    }
  }

  OldReplicas(Path directory) throws IOException, SQLException {
    this.directory = directory;
    Config defaults = ConfigFactory.load();
    Config config =
        ConfigFactory.parseString("pekko.loglevel = WARNING, pekko.log-dead-letters = off");
    for (String name : NAMES) {
      createTables(url(name));
      String database = "pekko-persistence-jdbc.shared-databases." + name;
      config =
          config
              .withFallback(
                  ConfigFactory.parseString(
                      """
                      %1$s { profile = "slick.jdbc.H2Profile$", db { driver = org.h2.Driver, url = "%2$s", numThreads = 2, maxConnections = 2, minConnections = 1 } }
                      journal-%3$s.use-shared-db = %3$s
                      query-%3$s { use-shared-db = %3$s, write-plugin = journal-%3$s, refresh-interval = 100ms }
                      """
                          .formatted(database, url(name), name)))
              .withFallback(defaults.getConfig("jdbc-journal").atKey("journal-" + name))
              .withFallback(defaults.getConfig("jdbc-read-journal").atKey("query-" + name));
    }
    system = ActorSystem.create(Behaviors.empty(), "old", config.withFallback(defaults));
  }

  String url(String replica) {
    return "jdbc:h2:file:" + directory.resolve(replica);
  }

  private static void createTables(String url) throws IOException, SQLException {
    try (InputStream script =
            OldReplicas.class.getResourceAsStream("/schema/h2/h2-create-schema.sql");
        Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(new String(script.readAllBytes(), UTF_8));
    }
  }

  /** Sends a command to one replica of a cart, and starts it if necessary. */
  CompletableFuture<State> change(String cart, String replica, List<String> steps) {
    Map<ReplicaId, String> queries = new HashMap<>();
    NAMES.forEach(name -> queries.put(new ReplicaId(name), "query-" + name));
    ReplicationId id = new ReplicationId("Cart", cart, new ReplicaId(replica));
    ActorRef<Change> actor =
        carts.computeIfAbsent(
            cart + "-" + replica,
            name ->
                system.systemActorOf(
                    ReplicatedEventSourcing.perReplicaJournalConfig(id, queries, Cart::new),
                    name,
                    Props.empty()));
    return AskPattern.<Change, State>ask(
            actor, replyTo -> new Change(steps, replyTo), LIMIT, system.scheduler())
        .toCompletableFuture();
  }

  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }
}
