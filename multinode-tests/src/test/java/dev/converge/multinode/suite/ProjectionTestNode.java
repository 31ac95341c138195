package dev.converge.multinode.suite;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.entity.internal.builtin.CounterType.Added;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.NodeContext;
import dev.converge.multinode.TestNode;
import dev.converge.node.ConvergeNode;
import dev.converge.node.actors.ActorCluster;
import dev.converge.pekko.Entities;
import dev.converge.projection.Change;
import dev.converge.projection.ConvergeSource;
import dev.converge.projection.JdbcProjections;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.jspecify.annotations.Nullable;

/**
 * A node that projects counters into a table with one row for each change. The table has no unique
 * key, so a change that is applied twice shows.
 */
public final class ProjectionTestNode implements TestNode {
  /** The projection that every node runs from its start. */
  static final String EARLY = "early";

  /** {@code amount} is what a change adds, and {@code state} what the counter is after it. */
  static final String TABLE =
      "CREATE TABLE applied (n BIGSERIAL, projection TEXT, node TEXT, id TEXT, is_event BOOLEAN,"
          + " amount BIGINT, state BIGINT)";

  private static final Config FAST_FAILOVER =
      ConfigFactory.parseString(
          """
          pekko.fail-mixed-versions = off
          pekko.projection.restart-backoff.max-backoff = 2s
          pekko.cluster {
            gossip-interval = 300ms
            leader-actions-interval = 300ms
            split-brain-resolver { stable-after = 3s, down-all-when-unstable = off }
          }
          """);

  private final ConvergeTestNode node = new ConvergeTestNode();
  private final Set<String> singletons = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Entities entities;
  private volatile @Nullable NodeContext context;
  private volatile @Nullable ActorCluster actors;

  /** Made by the harness. */
  public ProjectionTestNode() {}

  private static Path urlFile(Path dataFolder, String name) {
    return dataFolder.resolveSibling(name + ".jdbc");
  }

  /** Names the database. Until then, the nodes cannot connect and must retry. */
  static void useDatabase(MultiNode group, String url) throws IOException {
    for (String name : group.names()) {
      Files.writeString(urlFile(group.dataFolder(name), name), url);
    }
  }

  @Override
  public void start(NodeContext started) throws Exception {
    context = started;
    node.start(started);
    singletons.add(EARLY);
    node.restarting().onStart(running -> startActors(running, started.name()));
  }

  private void startActors(ConvergeNode running, String nodeName) {
    entities = running.entities();
    actors =
        running.startActors(
            FAST_FAILOVER.withFallback(JdbcProjections.settings("postgres-dialect")),
            system -> {
              singletons.forEach(name -> startSingleton(system, name));
              StockProjection.start(system, nodeName, this::connect);
            });
  }

  /** Adds a projection to a running node. */
  void addSingleton(String name) {
    singletons.add(name);
    startSingleton(Objects.requireNonNull(actors).system(), name);
  }

  private void startSingleton(org.apache.pekko.actor.typed.ActorSystem<Void> system, String name) {
    JdbcProjections.startSingleton(system, name, source(), this::connect, handler(name));
  }

  /** Starts a second runner, as a minority does whose singleton has not been stopped yet. */
  void addRival() {
    var system = Objects.requireNonNull(actors).system();
    Behavior<Void> rival =
        JdbcProjections.behavior(system, EARLY, source(), this::connect, handler(EARLY));
    system.systemActorOf(rival, "rival", Props.empty());
  }

  /** Returns whether every entity in memory has noticed that its events are final and stable. */
  boolean isSettled() {
    return node.running().entities().status().notSettled() == 0;
  }

  private ConvergeSource<Added, BigInteger> source() {
    return ConvergeSource.of(Objects.requireNonNull(entities), new CounterType().type());
  }

  private Connection connect() throws IOException, SQLException {
    NodeContext own = Objects.requireNonNull(context);
    return DriverManager.getConnection(Files.readString(urlFile(own.dataFolder(), own.name())));
  }

  private JdbcProjections.Handler<Added, BigInteger> handler(String name) {
    return (connection, change) -> {
      if (change instanceof Change.FirstState<Added, BigInteger> first) {
        insert(connection, name, first.id(), false, first.state(), first.state());
      } else if (change instanceof Change.Event<Added, BigInteger> event) {
        insert(connection, name, event.id(), true, event.event().by(), event.state());
      }
    };
  }

  private void insert(
      Connection connection,
      String name,
      String id,
      boolean isEvent,
      BigInteger amount,
      BigInteger state)
      throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement(
            "INSERT INTO applied (projection, node, id, is_event, amount, state)"
                + " VALUES (?, ?, ?, ?, ?, ?)")) {
      insert.setString(1, name);
      insert.setString(2, Objects.requireNonNull(context).name());
      insert.setString(3, id);
      insert.setBoolean(4, isEvent);
      insert.setLong(5, amount.longValueExact());
      insert.setLong(6, state.longValueExact());
      insert.executeUpdate();
    }
  }

  @Override
  public Optional<ActorSystem> system() {
    return node.system();
  }

  @Override
  public boolean isWithoutSystem() {
    return node.isWithoutSystem();
  }

  @Override
  public void cut(String peer, boolean cut) {
    node.cut(peer, cut);
  }

  @Override
  public void stop() {
    node.stop();
  }
}
