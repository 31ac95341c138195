package dev.converge.node.lifecycle;

import dev.converge.edge.client.Platform;
import dev.converge.edge.client.internal.store.SqlDatabase;
import java.io.File;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** A clock for nodes and devices that runs in real time and that a test can move forward. */
public final class TestClock implements Platform {
  private final AtomicLong offset;

  private TestClock(long offset) {
    this.offset = new AtomicLong(offset);
  }

  /** Starts a year ago, so that offline tools, which read the system clock, are always later. */
  public static TestClock inThePast() {
    return new TestClock(-Duration.ofDays(365).toMillis());
  }

  /** Returns the difference from the system clock. */
  public long offsetMillis() {
    return offset.get();
  }

  public void advance(Duration by) {
    offset.addAndGet(by.toMillis());
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis() + offset.get();
  }

  @Override
  public long steadyMillis() {
    return Platform.JVM.steadyMillis() + offset.get();
  }

  @Override
  public SqlDatabase openDatabase(File file) {
    return Platform.JVM.openDatabase(file);
  }
}
