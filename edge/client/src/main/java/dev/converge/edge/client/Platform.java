package dev.converge.edge.client;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.edge.client.internal.store.JdbcDatabase;
import dev.converge.edge.client.internal.store.SqlDatabase;
import java.io.File;
import java.util.concurrent.TimeUnit;

/** The services that differ between the JVM and Android. */
public interface Platform {
  /** The JVM, with sqlite-jdbc. */
  Platform JVM = JdbcDatabase::new;

  /** Opens or creates an SQLite database file. */
  @InternalApi
  SqlDatabase openDatabase(File file);

  /**
   * Returns the time of a monotonic clock, in milliseconds. Writes are timestamped with this clock,
   * so it should keep running while the device sleeps.
   */
  default long steadyMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /** Returns whether the application may connect to a host without TLS. */
  default boolean allowsCleartext(String host) {
    return true;
  }

  /** Returns the device's wall-clock time, in milliseconds since the Unix epoch. */
  default long wallMillis() {
    return System.currentTimeMillis();
  }
}
