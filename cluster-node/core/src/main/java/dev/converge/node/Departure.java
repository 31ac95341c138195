package dev.converge.node;

import dev.converge.node.http.HttpApi;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The steps before a node stops, during which it serves normally: clients move elsewhere and peers
 * receive its writes.
 *
 * @param time for balancers to notice; in the second half of it streams are ended, one by one
 * @param http has said already that it is not ready
 * @param rows what others are to have
 */
record Departure(Duration time, Optional<HttpApi> http, LastRows rows) {
  /**
   * Blocks until the node may stop.
   *
   * @param trouble completes if the node cannot go on, and has no time to lose
   */
  void await(Future<?> trouble) throws InterruptedException {
    http.ifPresent(HttpApi::leave);
    Duration half = time.dividedBy(2);
    try {
      trouble.get(half.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException stillWell) {
      if (http.isPresent()) {
        http.get().moveStreams(half);
      }
      rows.await();
    } catch (ExecutionException | CancellationException e) {
      // Trouble as well.
    }
  }
}
