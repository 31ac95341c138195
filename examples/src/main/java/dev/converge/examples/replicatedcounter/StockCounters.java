package dev.converge.examples.replicatedcounter;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.examples.JdbcJournal;
import dev.converge.examples.NodesInJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.typed.ReplicaId;
import org.apache.pekko.persistence.typed.ReplicationId;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * A {@link StockTally} in three actor systems, without any Converge node. Each has its own H2
 * database, and polls those of the other two with Pekko Persistence JDBC.
 */
final class StockCounters implements Counters {
  private static final List<String> NAMES = List.of("node-1", "node-2", "node-3");

  private static final String SETTINGS =
      """
      pekko {
        loglevel = WARNING
        stdout-loglevel = OFF
        coordinated-shutdown.run-by-jvm-shutdown-hook = off
        actor.serializers.tally = "%s"
        actor.serialization-bindings { "%s" = tally }
        persistence.journal.plugin = jdbc-journal
        persistence.snapshot-store.plugin = pekko.persistence.no-snapshot-store
      }
      jdbc-journal.use-shared-db = %s
      """;

  /** The database of the replica NAME, its read journal, and the link in front of that. */
  private static final String DATABASE =
      """
      pekko-persistence-jdbc.shared-databases.NAME {
        profile = "slick.jdbc.H2Profile$"
        db { driver = "org.h2.Driver", user = "%s", password = "" }
        db { numThreads = 2, maxConnections = 2, minConnections = 1 }
      }
      jdbc-NAME = ${jdbc-read-journal} { use-shared-db = NAME }
      link-NAME { class = "%s", replica = NAME, read-journal = jdbc-NAME }
      """;

  private final Path directory;
  private final JournalLink.Network network = new JournalLink.Network();
  private final List<ActorSystem<Tally.Command>> systems = new ArrayList<>();

  StockCounters() throws IOException {
    directory = Files.createTempDirectory("converge-example-");
  }

  /** Creates the databases, and starts the replicas. */
  void start() throws IOException, SQLException {
    Config databases = ConfigFactory.load();
    for (String name : NAMES) {
      String url = "jdbc:h2:file:" + directory.resolve(name);
      JdbcJournal.createTables(url);
      String settings = DATABASE.formatted(JdbcJournal.USER, JournalLink.class.getName());
      databases =
          ConfigFactory.parseMap(
                  Map.of("pekko-persistence-jdbc.shared-databases." + name + ".db.url", url))
              .withFallback(ConfigFactory.parseString(settings.replace("NAME", name)))
              .withFallback(databases)
              .resolve();
    }
    Map<ReplicaId, String> journals =
        NAMES.stream().collect(Collectors.toMap(ReplicaId::new, name -> "link-" + name));
    for (String name : NAMES) {
      String own =
          SETTINGS.formatted(TallySerializer.class.getName(), Tally.Event.class.getName(), name);
      Config config = ConfigFactory.parseString(own).withFallback(databases);
      systems.add(
          ActorSystem.create(
              StockTally.create(idAt(name), journals),
              name,
              ActorSystemSetup.create(BootstrapSetup.create(config), network)));
    }
  }

  private static ReplicationId idAt(String name) {
    return new ReplicationId("tally", ID, new ReplicaId(name));
  }

  @Override
  public <R> CompletionStage<R> ask(int node, Function<ActorRef<R>, Tally.Command> command) {
    ActorSystem<Tally.Command> system = systems.get(node - 1);
    return AskPattern.ask(system, command, LIMIT, system.scheduler());
  }

  /** Reads the replica's own journal, which has all events in the order of their arrival. */
  @Override
  public List<String> history(int node) {
    ActorSystem<Tally.Command> system = systems.get(node - 1);
    return PersistenceQuery.get(system)
        .getReadJournalFor(CurrentEventsByPersistenceIdQuery.class, "jdbc-" + system.name())
        .currentEventsByPersistenceId(idAt(system.name()).persistenceId().id(), 0, Long.MAX_VALUE)
        .map(envelope -> envelope.event().toString())
        .runWith(Sink.seq(), system)
        .toCompletableFuture()
        .join();
  }

  @Override
  public void isolateThird() {
    network.isolate("node-3");
  }

  @Override
  public void heal() {
    network.heal();
  }

  @Override
  public void close() {
    systems.forEach(ActorSystem::terminate);
    systems.forEach(system -> system.getWhenTerminated().toCompletableFuture().join());
    try {
      NodesInJvm.delete(directory);
    } catch (IOException e) {
      // Ignored: the operating system eventually removes temporary directories.
    }
  }
}
