package dev.converge.examples.ported;

import com.typesafe.config.Config;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.LightArrayRevolverScheduler;
import org.apache.pekko.event.LoggingAdapter;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * A scheduler whose delays below a second elapse only on request. Pekko's {@code ManualTime} sleeps
 * at each step, and cannot wait for an actor between two tasks.
 */
public final class VirtualTime extends LightArrayRevolverScheduler {
  private record Task(long due, long delay, long number, Runnable action) {}

  private final NavigableSet<Task> tasks =
      new ConcurrentSkipListSet<>(
          Comparator.comparingLong(Task::due)
              .thenComparingLong(Task::delay)
              .thenComparingLong(Task::number));
  private final AtomicLong numbers = new AtomicLong();
  private volatile long now;

  public VirtualTime(Config config, LoggingAdapter log, ThreadFactory threads) {
    super(config, log, threads);
  }

  @Override
  public Cancellable scheduleOnce(
      FiniteDuration delay, Runnable action, ExecutionContext executor) {
    if (delay.toSeconds() > 0) {
      return super.scheduleOnce(delay, action, executor);
    }
    Task task =
        new Task(now + delay.toMillis(), delay.toMillis(), numbers.incrementAndGet(), action);
    tasks.add(task);
    return new Cancellable() {
      @Override
      public boolean cancel() {
        return tasks.remove(task);
      }

      @Override
      public boolean isCancelled() {
        return !tasks.contains(task);
      }
    };
  }

  void elapse(long millis, Runnable afterEachTask) {
    long end = now + millis;
    while (!tasks.isEmpty() && tasks.first().due() <= end) {
      Task task = tasks.pollFirst();
      now = task.due();
      task.action().run();
      afterEachTask.run();
    }
    now = end;
  }
}
