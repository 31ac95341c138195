package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Digest;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.sync.gateway.ChangeLists.Request;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.ScopedFilters;
import dev.converge.node.sync.session.SessionState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Responds to the polls of devices with pages from {@link ChangeLists}, and keeps a poll waiting
 * while there is nothing to send. Thread-safe.
 */
final class Downstream {
  /** Below the 60 s after which proxies give up by default. */
  static final Duration LONGEST_DELAY = Duration.ofSeconds(50);

  /** A device that has waited this many milliseconds for a partition should try another gateway. */
  static final long LONGEST_OUTAGE = 30_000;

  private final GatewayNode node;
  private final ChangeLists lists;
  private final EncodedStates states;
  private final DigestCheck digests;
  private final SyncMetrics metrics;
  private final ResponseLimits responseLimits;
  private final BooleanSupplier isBusy;

  Downstream(
      GatewayNode node,
      DeviceTypes types,
      EncodedStates states,
      SyncMetrics metrics,
      ResponseLimits responseLimits,
      BooleanSupplier isBusy) {
    this.node = node;
    this.lists = new ChangeLists(node, types, states, metrics, responseLimits, isBusy);
    this.states = states;
    this.digests = new DigestCheck(node, types, states);
    this.metrics = metrics;
    this.responseLimits = responseLimits;
    this.isBusy = isBusy;
  }

  /**
   * Responds as soon as there are changes, or when the delay has passed. A busy gateway responds
   * with some or none of the changes, and indicates that there are more. Fails if an entity cannot
   * be read for another reason and the device does not support problem reports.
   *
   * @param held the rest of the cursor of a user under access rules; null for other callers
   */
  CompletionStage<Frame.Changes> changes(
      OpenSession open, Frame.Got got, SyncCursor from, @Nullable GroupCursor held) {
    return changes(open, got, from, held, deadline(got));
  }

  /**
   * Works like {@link #changes} for a long poll that asks only for what is after a fresh cursor.
   */
  CompletionStage<Frame.Changes> live(OpenSession open, Frame.Got got, SessionFeed.Sent from) {
    long until = deadline(got);
    SessionFeed feed = SessionFeed.of(node, states, open);
    metrics.behind(LogPositions.rowsBetween(from.cursor().token().positions(), feed.wanted.upTo()));
    open.activity().behind(0);
    return new RoutedPoll(node, states, open, feed, from, got, responseLimits, until)
        .run()
        .thenCompose(changes -> {
          if (changes != null) {
            metrics.lookup("memory");
            return completedFuture(changes);
          }
          SessionFeed.Access access = from.access();
          return open.state().hasReplaced(feed.wanted.want()) || open.state().end() != null
              ? completedFuture(
                  new Frame.Changes(got.ask(), List.of(), from.text(), from.finalTo(), false))
              : changes(open, got, from.cursor(), access == null ? null : access.held(), until);
        });
  }

  private static long deadline(Frame.Got got) {
    long delay = Math.min(got.delay(), LONGEST_DELAY.toMillis());
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delay);
  }

  private CompletionStage<Frame.Changes> changes(
      OpenSession open, Frame.Got got, SyncCursor from, @Nullable GroupCursor held, long until) {
    // Ids outside the scopes are kept, so that the response reports their problem.
    KeySelection named =
        new KeySelection(
            KeySelection.of(got.behind()).keys(),
            KeySelection.of(ScopedFilters.of(open.who().scopes(), got.behind()).granted())
                .prefixes());
    SessionFeed feed = SessionFeed.of(node, states, open);
    SelectedPartitions wanted = new SelectedPartitions(node, feed.wanted.want(), named);
    if (!wanted.isComplete()
        && (held != null || open.waits().hasWaitedForPartition(LONGEST_OUTAGE, node.now()))) {
      return CompletableFuture.failedFuture(wanted.unavailable());
    }
    long behind = LogPositions.rowsBetween(from.token().positions(), wanted.upTo());
    metrics.behind(behind);
    open.activity().behind(behind);
    return poll(new Request(open, feed, wanted, got, from, held), until);
  }

  /** Works like {@link DigestCheck#differs}; a busy gateway does not compare. */
  CompletionStage<Boolean> differs(OpenSession open, SyncCursor from, Digest digest) {
    return isBusy.getAsBoolean() ? completedFuture(false) : digests.differs(open, from, digest);
  }

  private CompletionStage<Frame.Changes> poll(Request request, long until) {
    long began = System.nanoTime();
    CompletableFuture<Void> wake =
        request.got().delay() > 0 ? request.feed().next(request.from()) : CompletableFuture.allOf();
    return lists
        .next(request)
        .thenCompose(page -> {
          if (!page.lacksPartition() && !page.isDeferred()) {
            return sendOrWait(request, page, wake, until);
          }
          wake.complete(null);
          // Without a partition, the device asks again at once.
          boolean mayRetry = !page.lacksPartition() && page.changes().items().isEmpty();
          return afterDeferral(began)
              .thenCompose(_ ->
                  mayRetry && mayWait(request, until)
                      ? poll(request, until)
                      : completedFuture(page.changes()));
        })
        .whenComplete((_, _) -> wake.complete(null));
  }

  private static boolean mayWait(Request request, long until) {
    SessionState state = request.open().state();
    return until - System.nanoTime() > 0
        && !state.hasNotifications()
        && !state.hasReplaced(request.wanted().want());
  }

  private CompletionStage<Frame.Changes> sendOrWait(
      Request request, ChangeLists.Page page, CompletableFuture<Void> wake, long until) {
    OpenSession open = request.open();
    SessionFeed feed = request.feed();
    if (page.user() != null) {
      feed.regroup(page.user().user().groups());
    }
    if (!page.changes().more()) {
      open.activity().behind(0);
    }
    // After the last page of a list, the device must send a request with its new cursor.
    if (page.hasContent() || !mayWait(request, until) || request.from().page() != null) {
      return completedFuture(feed.sent(page));
    }
    if (page.isOutdated()) {
      wake.complete(null);
    }
    open.state().wakeOnNotification(wake);
    return wake.completeOnTimeout(null, until - System.nanoTime(), TimeUnit.NANOSECONDS)
        .thenCompose(_ ->
            open.state().forget(wake) && open.state().attachment() == feed
                ? poll(request, until)
                : completedFuture(page.changes()));
  }

  private CompletionStage<Boolean> afterDeferral(long began) {
    metrics.deferred("reads", 1);
    long left = began + responseLimits.deferral().toNanos() - System.nanoTime();
    return left <= 0
        ? completedFuture(true)
        : new CompletableFuture<Boolean>().completeOnTimeout(true, left, TimeUnit.NANOSECONDS);
  }
}
