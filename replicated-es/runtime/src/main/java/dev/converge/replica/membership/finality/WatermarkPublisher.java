package dev.converge.replica.membership.finality;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.state.MembershipContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Publishes a new watermark whenever a stored event is later than the newest one, at most once per
 * interval unless a final write waits for it. A node without changes therefore writes nothing to
 * its database.
 */
final class WatermarkPublisher {
  private static final Duration AFTER_ERROR = Duration.ofSeconds(1);
  private static final Duration AFTER_COMMAND = Duration.ofMillis(1);
  private static final Logger LOG = Loggers.of(WatermarkPublisher.class);

  private final MembershipContext context;
  private final Runnable onPublished;
  private HybridTimestamp latest = HybridTimestamp.ZERO;

  /** The times that nodes wait for, by their names. */
  private final Map<String, HybridTimestamp> waiting = new HashMap<>();

  /** Whether a peer has requested an urgent watermark since the last one was anticipated. */
  private boolean isInDemand;

  private boolean isStoringUrgent;
  private boolean planned;
  private boolean active;

  /**
   * Creates an inactive publisher.
   *
   * @param onPublished called after a newer watermark is stored
   */
  WatermarkPublisher(MembershipContext context, Runnable onPublished) {
    this.context = context;
    this.onPublished = onPublished;
  }

  /**
   * Enables or disables watermarks, which are made while this replica is a member and accepts
   * writes.
   */
  void setActive(boolean yes) {
    active = yes;
    plan(context.settings.promiseInterval());
  }

  /** Schedules a watermark after an event with this time was stored. */
  void stored(HybridTimestamp time) {
    if (time.compareTo(latest) > 0) {
      latest = time;
      plan(context.settings.promiseInterval());
    }
  }

  /**
   * Schedules a watermark of this time for waiting peers, although no such event is stored here.
   */
  void wanted(HybridTimestamp time, @Nullable String node) {
    stored(time);
    if (node != null) {
      isInDemand |= !node.equals(context.self().name());
      waiting.merge(node, time, HybridTimestamp::max);
      publishIfUrgent();
    }
  }

  /** Stores a watermark ahead of the schedule, which remains as the fallback. */
  private void publishIfUrgent() {
    HybridTimestamp published = context.log.promise().time();
    waiting.entrySet().removeIf(it -> isSent(it.getKey(), it.getValue(), published));
    if (!waiting.isEmpty()) {
      publishNow();
    }
  }

  /** Stores a watermark beside a peer's rows, if its last ones needed one. That saves a flush. */
  void anticipate() {
    if (isInDemand) {
      isInDemand = false;
      publishNow();
    }
  }

  private void publishNow() {
    if (!active || isStoringUrgent) {
      return;
    }
    HybridTimestamp published = context.log.promise().time();
    HybridTimestamp time = context.clock.promisable();
    isStoringUrgent = true;
    if (time.compareTo(published) <= 0) {
      // A command of an earlier time is still on its way.
      context.later(
          AFTER_COMMAND,
          () -> {
            isStoringUrgent = false;
            publishIfUrgent();
          });
    } else {
      context.then(
          context.log.promise(time),
          _ -> {
            isStoringUrgent = false;
            onPublished.run();
            publishIfUrgent();
          },
          _ -> isStoringUrgent = false);
    }
  }

  /** Sends a node the watermark that it waits for; returns false if there is none yet. */
  private boolean isSent(String node, HybridTimestamp wanted, HybridTimestamp published) {
    if (published.compareTo(wanted) < 0) {
      return false;
    }
    context.link.report(node);
    return true;
  }

  private boolean isOwed() {
    return active && context.log.promise().time().compareTo(latest) < 0;
  }

  private void plan(Duration delay) {
    if (!planned && isOwed()) {
      planned = true;
      context.later(delay, this::publish);
    }
  }

  private void publish() {
    planned = false;
    if (!isOwed()) {
      return;
    }
    HybridTimestamp time = context.clock.promisable();
    if (time.compareTo(context.log.promise().time()) <= 0) {
      // A command of an earlier time is still on its way.
      plan(context.settings.promiseInterval());
      return;
    }
    planned = true;
    context.then(
        context.log.promise(time),
        _ -> {
          planned = false;
          onPublished.run();
          if (!planned && isOwed()) {
            // Under load, the watermarks of all partitions then share one flushed commit.
            planned = true;
            context.aligned(context.settings.promiseInterval(), this::publish);
          }
        },
        error -> {
          // The journal logs the cause, once.
          LOG.debug("cannot store a watermark; retrying: {}", error.toString());
          context.later(AFTER_ERROR, this::publish);
        });
  }
}
