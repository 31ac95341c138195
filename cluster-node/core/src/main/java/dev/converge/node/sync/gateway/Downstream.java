package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Digest;
import dev.converge.edge.protocol.Frame;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.sync.gateway.ChangeLists.Request;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.session.GatewaySession;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.ScopedFilters;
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
  private static final Duration LONGEST_DELAY = Duration.ofSeconds(50);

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
  CompletionStage<Frame.Changes> live(OpenSession open, Frame.Got got, SyncCursor from) {
    long until = deadline(got);
    LivePolls live = LivePolls.of(node, states, metrics, open);
    return live.poll(got.ask(), from, responseLimits.room(got), until)
        .thenCompose(
            changes ->
                changes != null
                    ? completedFuture(changes)
                    : live.isReplaced()
                        ? completedFuture(
                            new Frame.Changes(got.ask(), List.of(), from.text(), 0, false))
                        : changes(open, got, from, null, until));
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
    SelectedPartitions wanted =
        new SelectedPartitions(node, open.with(GatewaySession::want), named);
    if (!wanted.isComplete()
        && (held != null || open.waits().hasWaitedForPartition(LONGEST_OUTAGE, node.now()))) {
      return CompletableFuture.failedFuture(wanted.unavailable());
    }
    long behind = LogPositions.rowsBetween(from.token().positions(), wanted.upTo());
    metrics.behind(behind);
    open.activity().behind(behind);
    return poll(new Request(open, wanted, got, from, held), until);
  }

  /** Works like {@link DigestCheck#differs}; a busy gateway does not compare. */
  CompletionStage<Boolean> differs(OpenSession open, SyncCursor from, Digest digest) {
    return isBusy.getAsBoolean() ? completedFuture(false) : digests.differs(open, from, digest);
  }

  private CompletionStage<Frame.Changes> poll(Request request, long until) {
    OpenSession open = request.open();
    SelectedPartitions wanted = request.wanted();
    KeySelection want = wanted.want();
    long began = System.nanoTime();
    return lists
        .next(request)
        .thenCompose(
            page -> {
              Frame.Changes changes = page.changes();
              if (page.lacksPartition()) {
                // The device asks again at once.
                return afterDeferral(began).thenApply(later -> changes);
              }
              if (page.isDeferred()) {
                return afterDeferral(began)
                    .thenCompose(
                        later ->
                            until - System.nanoTime() > 0
                                    && changes.items().isEmpty()
                                    && !open.state().hasNotifications()
                                    && !open.state().hasReplaced(want)
                                ? poll(request, until)
                                : completedFuture(changes));
              }
              if (!changes.more()) {
                open.activity().behind(0);
              }
              long left = until - System.nanoTime();
              if (left <= 0 || hasContent(changes) || open.state().hasNotifications()) {
                return completedFuture(changes);
              }
              UserPage user = page.user();
              CompletableFuture<Void> wake =
                  page.isOutdated()
                      ? CompletableFuture.allOf()
                      : user != null
                          ? user.nextChange()
                          : wanted.nextChange(SyncCursor.parse(changes.from()).token().positions());
              open.state().wakeOnNotification(wake);
              if (open.state().hasReplaced(want)) {
                wake.complete(null);
              }
              return wake.completeOnTimeout(null, left, TimeUnit.NANOSECONDS)
                  .thenCompose(
                      woken -> {
                        boolean isDisplaced = !open.state().forget(wake);
                        // After the last page of a list, the device must send a request with its
                        // new cursor.
                        return request.from().page() != null
                                || isDisplaced
                                || open.state().hasReplaced(want)
                            ? completedFuture(changes)
                            : poll(request, until);
                      });
            });
  }

  private static boolean hasContent(Frame.Changes changes) {
    return changes.more()
        || !changes.items().isEmpty()
        || changes.access() != null
        || changes.sums() != null;
  }

  private CompletionStage<Boolean> afterDeferral(long began) {
    metrics.deferred("reads", 1);
    long left = began + responseLimits.deferral().toNanos() - System.nanoTime();
    return left <= 0
        ? completedFuture(true)
        : new CompletableFuture<Boolean>().completeOnTimeout(true, left, TimeUnit.NANOSECONDS);
  }
}
