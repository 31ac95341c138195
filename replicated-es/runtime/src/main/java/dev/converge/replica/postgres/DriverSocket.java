package dev.converge.replica.postgres;

import dev.converge.replica.logging.Loggers;
import java.io.IOException;
import java.lang.reflect.Field;
import java.sql.Connection;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.PGStream;
import org.postgresql.core.QueryExecutorBase;

/** Access to the socket of a connection, which the driver does not offer. */
final class DriverSocket {
  private DriverSocket() {}

  /** Lets a TLS socket close while a write is blocked. By default, closing waits for that write. */
  static void dropUnsentData(Connection driver) {
    try {
      Field stream = QueryExecutorBase.class.getDeclaredField("pgStream");
      stream.setAccessible(true);
      ((PGStream) stream.get(((BaseConnection) driver).getQueryExecutor()))
          .getSocket()
          .setSoLinger(true, 0);
    } catch (ReflectiveOperationException | IOException | RuntimeException e) {
      Loggers.of(DriverSocket.class).debug("cannot reach the driver's socket", e);
    }
  }
}
