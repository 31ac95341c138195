package dev.converge.multinode.suite;

import dev.converge.entity.internal.builtin.CounterType.Added;
import dev.converge.projection.query.ConvergeReadJournal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.Projection;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;

/** A projection of the counters that uses nothing of Converge but the id of its read journal. */
final class StockProjection {
  /**
   * Pekko does not fence a runner that outlives its singleton, so the table has a key. An event
   * that the journal emits twice then stops the projection for good, which the test notices.
   */
  static final String TABLE =
      "CREATE TABLE stock (id TEXT, sequence BIGINT, node TEXT, amount BIGINT, PRIMARY KEY (id, sequence))";

  private StockProjection() {}

  private record Session(Connection connection) implements JdbcSession {
    static Session open(Callable<Connection> connections) {
      try {
        Connection connection = connections.call();
        connection.setAutoCommit(false);
        return new Session(connection);
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public <R> R withConnection(Function<Connection, R> action) throws Exception {
      return action.apply(connection);
    }

    @Override
    public void commit() throws SQLException {
      connection.commit();
    }

    @Override
    public void rollback() throws SQLException {
      connection.rollback();
    }

    @Override
    public void close() throws SQLException {
      connection.close();
    }
  }

  static void start(ActorSystem<Void> system, String node, Callable<Connection> connections) {
    Projection<EventEnvelope<Added>> projection =
        JdbcProjection.<Offset, EventEnvelope<Added>, Session>exactlyOnce(
            ProjectionId.of("stock", "0-1023"),
            EventSourcedProvider.<Added>eventsBySlices(
                system, ConvergeReadJournal.IDENTIFIER, "counter", 0, 1023),
            () -> Session.open(connections),
            () -> new Insert(node),
            system);
    ClusterSingleton.get(system)
        .init(
            SingletonActor.of(ProjectionBehavior.create(projection), "stock")
                .withStopMessage(ProjectionBehavior.stopMessage()));
  }

  private static final class Insert extends JdbcHandler<EventEnvelope<Added>, Session> {
    private final String node;

    Insert(String node) {
      this.node = node;
    }

    @Override
    public void process(Session session, EventEnvelope<Added> envelope) throws SQLException {
      try (PreparedStatement insert =
          session.connection().prepareStatement("INSERT INTO stock VALUES (?, ?, ?, ?)")) {
        insert.setString(1, envelope.persistenceId().substring("counter|".length()));
        insert.setLong(2, envelope.sequenceNr());
        insert.setString(3, node);
        insert.setLong(4, envelope.event().by().longValueExact());
        insert.executeUpdate();
      }
    }
  }
}
