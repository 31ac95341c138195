package dev.converge.projection;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.pekko.EntityKey;
import dev.converge.projection.FencedSource.Batch;
import dev.converge.replica.threads.ScalaStages;
import java.sql.Connection;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.projection.HandlerRecoveryStrategy;
import org.apache.pekko.projection.Projection;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;

/**
 * Applies a {@link ConvergeSource} to a JDBC database exactly once. Each transaction holds a page
 * of changes, its offset and a fencing token, so neither a crash nor a second runner can lose or
 * duplicate a change.
 *
 * <pre>{@code
 * node.startActors(
 *     JdbcProjections.settings("postgres-dialect"),
 *     system ->
 *         JdbcProjections.startSingleton(
 *             system,
 *             "orders",
 *             ConvergeSource.of(node.entities(), Order.TYPE),
 *             dataSource::getConnection,
 *             OrderTable::apply));
 * }</pre>
 *
 * <p>A projection creates Pekko's offset tables and {@code converge_projection_runner} if they are
 * missing. Its {@code ProjectionId} has the given name, and the key {@code all} or the number of
 * the source's partition.
 */
public final class JdbcProjections {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,100}");
  private static final String DISPATCHER = "pekko.projection.jdbc.use-dispatcher";

  private JdbcProjections() {}

  /**
   * Updates a read model.
   *
   * @param <E> the event type
   * @param <S> the state type
   */
  @FunctionalInterface
  public interface Handler<E, S> {
    /**
     * Applies a change within the projection's transaction. It may block, and must neither commit
     * nor close the connection. If it throws, the transaction is rolled back and retried after a
     * backoff, so effects outside the database can be repeated.
     */
    void apply(Connection connection, Change<E, S> change) throws Exception;
  }

  /**
   * Returns the settings that the actor system needs: the dialect, four threads for JDBC, and a
   * restart backoff that begins at one second.
   *
   * @param dialect {@code postgres-dialect}, {@code h2-dialect} or {@code mysql-dialect}
   */
  public static Config settings(String dialect) {
    return ConfigFactory.parseMap(
        Map.of(
            "pekko.projection.jdbc.dialect",
            dialect,
            "pekko.projection.jdbc.blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size",
            "4",
            "pekko.projection.restart-backoff.min-backoff",
            "1s"));
  }

  /**
   * Runs a projection on one member of a Pekko cluster, and on another if that one leaves or fails.
   * Call it on every node, from the function given to {@code ConvergeNode.startActors} or from an
   * {@code ActorPlugin}. Does not block; the database may still be unavailable.
   *
   * @param name 1 to 100 letters, digits, hyphens or underscores. A new name begins with the first
   *     states
   * @param connections called for each transaction, which closes the connection; use a pool
   * @throws IllegalArgumentException if the name is invalid, or the system lacks the {@link
   *     #settings}
   */
  public static <E, S> void startSingleton(
      ActorSystem<?> system,
      String name,
      ConvergeSource<E, S> source,
      Callable<Connection> connections,
      Handler<E, S> handler) {
    Behavior<Void> runner = behavior(system, name, source, connections, handler);
    String actor = "projection-" + name + "." + source.key();
    ClusterSingleton.get(system).init(SingletonActor.of(runner, actor));
  }

  /**
   * Returns an actor that runs a projection, for a system without a cluster; see {@link
   * #startSingleton} for the parameters. Several runners of one projection are safe but slow,
   * because each one that starts makes the others fail and restart.
   */
  public static <E, S> Behavior<Void> behavior(
      ActorSystem<?> system,
      String name,
      ConvergeSource<E, S> source,
      Callable<Connection> connections,
      Handler<E, S> handler) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "a projection name must have 1 to 100 characters from [A-Za-z0-9_-], but was '"
              + name
              + "'");
    }
    Config config = system.settings().config();
    if (config.getString("pekko.projection.jdbc.dialect").isEmpty()) {
      throw new IllegalArgumentException(
          "projection '"
              + name
              + "' has no SQL dialect; start the actor system with JdbcProjections.settings");
    }
    Executor blocking =
        system.dispatchers().lookup(DispatcherSelector.fromConfig(config.getString(DISPATCHER)));
    Fence fence = new Fence(name + "." + source.key(), connections);
    ProjectionWatch<E, S> watch =
        new ProjectionWatch<>(source.readers(), name + "." + source.key());
    Supplier<Session> sessions = () -> Session.open(connections);
    Supplier<JdbcHandler<Batch<E, S>, Session>> handlers =
        () -> new BatchHandler<E, S>(fence, source.type(), handler);
    Projection<Batch<E, S>> projection =
        JdbcProjection.<String, Batch<E, S>, Session>exactlyOnce(
                ProjectionId.of(name, source.key()),
                new FencedSource<E, S>(source, fence, blocking, watch),
                sessions,
                handlers,
                system)
            // A strategy that skips would let a fenced runner store its offset.
            .withRecoveryStrategy(HandlerRecoveryStrategy.fail())
            .withStatusObserver(watch);
    return Runner.create(projection, watch, () -> createTables(system, sessions, fence, blocking));
  }

  private static CompletionStage<Void> createTables(
      ActorSystem<?> system, Supplier<Session> sessions, Fence fence, Executor blocking) {
    return ScalaStages.plain(JdbcProjection.<Session>createTablesIfNotExists(sessions, system))
        .thenRunAsync(fence::createTable, blocking)
        .exceptionallyAsync(
            error -> {
              // The database user may lack the right to create tables that already exist.
              try {
                fence.requireTable();
              } catch (IllegalStateException missing) {
                throw new IllegalStateException(error.getMessage(), error);
              }
              return null;
            },
            blocking);
  }

  private static final class BatchHandler<E, S> extends JdbcHandler<Batch<E, S>, Session> {
    private final Fence fence;
    private final String type;
    private final Handler<E, S> handler;

    BatchHandler(Fence fence, String type, Handler<E, S> handler) {
      this.type = type;
      this.fence = fence;
      this.handler = handler;
    }

    @Override
    public void process(Session session, Batch<E, S> batch) throws Exception {
      fence.require(session.connection(), batch.token());
      for (Change<E, S> change : batch.changes()) {
        switch (change) {
          case Change.FirstState<E, S> first ->
              apply(session, change, first.id(), "the first state");
          case Change.Event<E, S> event ->
              apply(session, change, event.id(), "event " + event.dot());
          case Change.Erased<E, S> erased -> apply(session, change, erased.id(), "the erasure");
          case Change.Progress<?, ?> _ -> {}
        }
      }
    }

    private void apply(Session session, Change<E, S> change, String id, String what) {
      try {
        handler.apply(session.connection(), change);
      } catch (Exception e) {
        String message = "the handler cannot apply %s of %s/%s: %s".formatted(what, type, id, e);
        throw new StuckAtEntityException(new EntityKey(type, id), message, e);
      }
    }
  }
}
