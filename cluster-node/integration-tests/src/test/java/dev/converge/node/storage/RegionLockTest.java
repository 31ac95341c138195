package dev.converge.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.converge.node.region.TestPostgres;
import dev.converge.replica.journal.DatabaseAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("integration")
class RegionLockTest {
  @Test
  void theLockOfAFrozenWorkerExpiresAndTheWaitingOneLogsItsHolder() {
    String url = TestPostgres.newDatabase();
    DatabaseAddress first = DatabaseAddress.postgresql(url, "postgres", "");
    Logger logger = (Logger) LoggerFactory.getLogger(RegionLock.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.INFO);
    try (RegionLock frozen = RegionLock.ofWorker(first, "eu-1")) {
      // The monitor stops its heartbeat.
      synchronized (frozen) {
        RegionLock.ofWorker(first, "eu-2").close();
      }

      assertThat(log.list)
          .anySatisfy(it -> assertThat(it.getFormattedMessage()).contains("\"converge eu-1\" at"));
      assertThatThrownBy(
              () -> frozen.transaction((it, schema) -> Sql.update(it, "CREATE TABLE late ()")))
          .hasMessageContaining("has lost the region's lock");
      assertThat(RegionDatabasesTest.query(url, "SELECT to_regclass('late')")).containsOnlyNulls();
    } finally {
      logger.detachAppender(log);
      logger.setLevel(null);
    }
  }
}
