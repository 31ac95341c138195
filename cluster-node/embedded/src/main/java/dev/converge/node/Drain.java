package dev.converge.node;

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
record Drain(Duration time, NodeFeatures features, PendingWrites writes) {
  /**
   * Blocks until the node may stop.
   *
   * @param ended completes if the node cannot continue, which cuts the drain short
   */
  void await(Future<?> ended) throws InterruptedException {
    features.leave();
    Duration half = time.dividedBy(2);
    try {
      ended.get(half.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException stillRunning) {
      features.moveStreams(half);
      writes.await();
    } catch (ExecutionException | CancellationException e) {
      // The node has ended as well.
    }
  }
}
