package dev.converge.node.lifecycle;

import dev.converge.edge.client.Platform;
import dev.converge.edge.client.internal.store.SqlDatabase;
import dev.converge.edge.client.internal.store.SqlFailure;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A device's clocks and disk, which a test can make misbehave. */
final class FaultyPlatform implements Platform {
  private final TestClock clock;
  private final AtomicLong asleep = new AtomicLong();
  private final AtomicLong wallError = new AtomicLong();
  volatile boolean isDiskFull;

  FaultyPlatform(TestClock clock) {
    this.clock = clock;
  }

  /** Lets time pass while the monotonic clock stands still, as on a laptop that sleeps. */
  void suspend(Duration time) {
    asleep.addAndGet(time.toMillis());
    clock.advance(time);
  }

  void stepWallClock(Duration by) {
    wallError.addAndGet(by.toMillis());
  }

  @Override
  public long steadyMillis() {
    return clock.steadyMillis() - asleep.get();
  }

  @Override
  public long wallMillis() {
    return clock.wallMillis() + wallError.get();
  }

  @Override
  public SqlDatabase openDatabase(File file) {
    SqlDatabase real = clock.openDatabase(file);
    return new SqlDatabase() {
      @Override
      public void execute(String sql, @Nullable Object... values) {
        if (isDiskFull && sql.equals("COMMIT")) {
          throw SqlFailure.FULL.at(file, new IOException("No space left on device"));
        }
        real.execute(sql, values);
      }

      @Override
      public void query(String sql, Consumer<Row> action, Object... values) {
        real.query(sql, action, values);
      }

      @Override
      public void close() {
        real.close();
      }
    };
  }
}
