package dev.converge.edge.client.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeEntity;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.edge.client.View;
import dev.converge.edge.client.core.Status;
import dev.converge.entity.internal.telemetry.Segment;
import dev.converge.telemetry.Reading;
import dev.converge.telemetry.TelemetrySummary;
import dev.converge.telemetry.TelemetryType;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The hand-over of sealed segments to the client's queue, a few at a time, so that a backlog stays
 * on the disk. Sending a segment twice does no harm. Confined to one thread.
 */
final class SegmentUploader {
  private static final int WINDOW = 16;

  private final EdgeClient client;
  private final EdgeEntity entity;
  private final TelemetryLog log;
  private final LongSupplier steady;
  private final long retryMillis;
  private final Deque<Flight> flights = new ArrayDeque<>();
  private boolean hasTime;
  private long pausedUntil = Long.MIN_VALUE;
  private @Nullable String refusal;

  private record Flight(long last, CompletableFuture<QueuedWrite> verdict) {}

  SegmentUploader(EdgeClient client, TelemetryLog log, LongSupplier steady, long retryMillis) {
    this.client = client;
    this.entity = client.entity(TelemetryType.NAME, client.device());
    this.log = log;
    this.steady = steady;
    this.retryMillis = retryMillis;
  }

  void mergeRemovals() {
    JsonNode cluster = entity.view().value();
    if (!cluster.isNull()) { // null once it is erased
      log.mergeRemovals(TelemetrySummary.of(cluster));
    }
  }

  /**
   * Goes as far as it can without waiting, and returns why the last segment was refused, if it was.
   */
  @Nullable String step() throws IOException {
    OptionalLong now = client.clusterTime();
    if (now.isPresent()) {
      log.learnTime(now.getAsLong() - steady.getAsLong());
      hasTime = true;
    }
    collectVerdicts();
    // A command cannot be changed once it is queued, so its times must be corrected before.
    if (hasTime && steady.getAsLong() >= pausedUntil) {
      fillWindow();
    }
    return refusal;
  }

  private void collectVerdicts() throws IOException {
    while (!flights.isEmpty() && flights.getFirst().verdict().isDone()) {
      Flight flight = flights.removeFirst();
      QueuedWrite write = flight.verdict().join();
      if (write.status() == Status.SAFE) {
        refusal = null;
        log.deliver(flight.last());
      } else {
        refusal = "a segment was not accepted: " + write.why();
        flights.clear();
        pausedUntil = steady.getAsLong() + retryMillis;
      }
    }
  }

  private void fillWindow() throws IOException {
    while (flights.size() < (refusal == null ? WINDOW : 1)) {
      List<Reading> next =
          log.segmentAfter(flights.isEmpty() ? log.delivered() : flights.getLast().last());
      if (next.isEmpty()) {
        return;
      }
      if (flights.isEmpty()) {
        dropFailedWrites();
        // An earlier run may have queued the segment. If each run queued it again, a device with
        // short runs on a thin link would send nothing but copies.
        View view = entity.view();
        if (!view.value().isNull() && TelemetrySummary.of(view.value()).covers(next)) {
          if (view.pending() > 0) {
            return;
          }
          refusal = null;
          log.deliver(TelemetryLog.lastOf(next));
          continue;
        }
      }
      flights.add(
          new Flight(
              TelemetryLog.lastOf(next), entity.write(Segment.of(next).command()).verdict()));
    }
  }

  /** Clears the queue of segments that would wait for a person: the log sends them again. */
  private void dropFailedWrites() {
    for (QueuedWrite write : client.queue().refused()) {
      if (write.type().equals(TelemetryType.NAME) && write.id().equals(client.device())) {
        if (write.status() == Status.REFUSED) {
          client.queue().drop(write.number());
        } else {
          // A copy may have been passed over in favour of this write, so it must get through.
          client.queue().again(write.number());
        }
      }
    }
  }
}
