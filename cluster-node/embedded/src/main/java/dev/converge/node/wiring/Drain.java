package dev.converge.node.wiring;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Drains a node before it stops. It serves normally while clients move to other nodes and peers
 * receive its writes.
 *
 * @param time for load balancers to notice; streams are ended one by one in its second half
 * @param features their HTTP API already reports that the node is not ready
 * @param writes the writes that peers have not confirmed
 */
public record Drain(Duration time, NodeFeatures features, PendingWrites writes) {
  /**
   * Blocks until the node may stop.
   *
   * @param ended completes if the node cannot continue, which cuts the drain short
   */
  public void await(Future<?> ended) throws InterruptedException {
    features.leave();
    long end = System.nanoTime() + time.toNanos();
    Duration half = time.dividedBy(2);
    if (!endsWithin(ended, half.toNanos())) {
      features.moveStreams(half); // returns at once if no stream is open
      if (!endsWithin(ended, end - System.nanoTime())) {
        writes.await();
      }
    }
  }

  private static boolean endsWithin(Future<?> ended, long nanos) throws InterruptedException {
    try {
      ended.get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException stillRunning) {
      return false;
    } catch (ExecutionException | CancellationException e) {
      return true; // the node has ended as well
    }
  }
}
