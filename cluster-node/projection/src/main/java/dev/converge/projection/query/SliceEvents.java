package dev.converge.projection.query;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.FinalFeed.Result;
import dev.converge.pekko.FinalFeed.Unreadable;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.replica.feed.rows.MergedRows;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The final events of some entities, from the feed.
 *
 * <p>The feed rejects a cursor after which any event is compacted. Pekko stores an offset only with
 * an event, so that is the fate of every rarely written slice, and of every new reader of an old
 * journal. This class then checks the entities of its slices, and fails only if they have lost an
 * event that it has not emitted.
 */
final class SliceEvents<E> implements Pager<EventEnvelope<E>> {
  private static final Logger LOG = Loggers.of(ConvergeReadJournal.class);
  private static final int PAGE = 500;
  private static final int MOST_LOGGED = 1_000;

  /** The time after which a request for finality is repeated. */
  private static final long RETRY_MILLIS = 1_000;

  private final FinalFeed feed;
  private final FinalFeed.Control control;
  private final SlicePages<E> pages;
  private final boolean skipsCompacted;

  private FeedOffset offset;

  /** Whether the offset's count may come from a node that has compacted other events. */
  private boolean isUnchecked;

  /** Offsets before this time may precede compacted events that their count includes. */
  private HybridTimestamp provisionalUntil = HybridTimestamp.ZERO;

  /** The time of the newest event when a current query began. */
  private @Nullable HybridTimestamp end;

  private CompletionStage<?> more = CompletableFuture.allOf();
  private @Nullable String blocked;
  private boolean isDone;

  /** The first event that was omitted, because its entity's code fails. */
  private @Nullable Unreadable firstOmitted;

  private final Set<EntityKey> omitted = new HashSet<>();

  /** Prepares a query that begins after {@code from}, or at the start if that is null. */
  SliceEvents(
      FinalFeed feed,
      SlicePages<E> pages,
      @Nullable FeedOffset from,
      boolean isLive,
      boolean skipsCompacted) {
    this.feed = feed;
    this.control = feed.control();
    this.pages = pages;
    this.skipsCompacted = skipsCompacted;
    this.offset = from == null ? new FeedOffset(control.start(), false, true) : from;
    this.isUnchecked = offset.isProvisional();
    if (!isLive) {
      more = control.newest().thenAccept(time -> end = time);
    }
  }

  @Override
  public boolean isDone() {
    return isDone;
  }

  @Override
  public CompletionStage<List<EventEnvelope<E>>> next() {
    return more.thenCompose(_ -> {
      // Both before the read, so that no notification and no event is missed.
      CompletionStage<Void> moved = feed.moved();
      CompletionStage<Boolean> isEndFinal =
          end == null ? CompletableFuture.completedFuture(false) : control.makeFinal(end);
      return isEndFinal.thenCompose(
          isLast -> read().thenCompose(page -> emit(page, isLast, moved)));
    });
  }

  private CompletionStage<Result> read() {
    if (isUnchecked) {
      return readPastCompaction();
    }
    return feed.read(offset.cursor(), PAGE, pages::wants)
        .exceptionallyCompose(error ->
            Failures.cause(error) instanceof FeedGoneException
                ? readPastCompaction()
                : CompletableFuture.failedFuture(error));
  }

  /** Checks after the read, so that a later compaction changes the count again. */
  private CompletionStage<Result> readPastCompaction() {
    FeedCursor from = MergedRows.recounting(offset.cursor(), offset.isProvisional());
    return feed.read(from, PAGE, pages::wants)
        .thenCompose(read -> {
          if (read.page().next().equals(from)) {
            // This node is behind the offset, or blocked at it, so nothing was counted.
            var empty = new FinalFeed.Page(List.of(), offset.cursor(), true, false);
            return CompletableFuture.completedFuture(new Result(empty, List.of(), read.blocked()));
          }
          return requireEvents()
              .thenCompose(_ -> control.newest())
              .thenApply(newest -> {
                isUnchecked = false;
                provisionalUntil = newest;
                return read;
              });
        });
  }

  private CompletionStage<Void> requireEvents() {
    if (skipsCompacted) {
      if (provisionalUntil.equals(HybridTimestamp.ZERO)) {
        LOG.warn("the query of {} may skip events that compaction has removed", pages);
      }
      return CompletableFuture.allOf();
    }
    CompletionStage<Void> intact = CompletableFuture.allOf();
    for (String type : pages.types().keySet()) {
      intact =
          intact.thenCompose(
              _ -> control.requireEventsAfter(offset.completeUpTo(), type, pages::wants));
    }
    return intact.exceptionallyCompose(error ->
        CompletableFuture.failedFuture(
            Failures.cause(error) instanceof FeedGoneException gone
                ? pages.compacted(gone)
                : error));
  }

  private CompletionStage<List<EventEnvelope<E>>> emit(
      Result read, boolean isLast, CompletionStage<Void> moved) {
    FinalFeed.Page page = read.page();
    if (read.blocked() != null && !read.blocked().equals(blocked)) {
      LOG.warn("the query of {} is waiting: {}", pages, read.blocked());
    }
    blocked = read.blocked();
    boolean isAll = page.atEnd() && blocked == null;
    if (!page.next().equals(offset.cursor())) {
      offset = offsetAt(page.next(), isAll);
    }
    HybridTimestamp reached = FeedOffset.timeOf(page.next());
    isDone = (isLast && isAll) || (end != null && reached.compareTo(end) > 0);
    more = !page.atEnd() ? CompletableFuture.allOf() : end == null ? moved : orRetry(moved);
    return pages
        .convert(read, end, this::omit, this::offsetAt)
        .thenApply(converted -> {
          RuntimeException failure = converted.failure();
          if (failure == null
              && isDone
              && firstOmitted != null
              && !pages.settings().skipsUnreadable()) {
            failure = pages.unreadable(firstOmitted);
          }
          if (failure != null) {
            // The events before the failure are emitted first.
            isDone = false;
            more = CompletableFuture.failedFuture(failure);
          }
          return converted.envelopes();
        });
  }

  private void omit(Unreadable event) {
    firstOmitted = firstOmitted == null ? event : firstOmitted;
    if (omitted.size() < MOST_LOGGED && omitted.add(event.entity())) {
      LOG.error(
          "the query of {} omits the events of {}: {}", pages, event.entity(), event.reason());
    }
  }

  private FeedOffset offsetAt(FeedCursor cursor, boolean endsTime) {
    return new FeedOffset(
        cursor, FeedOffset.timeOf(cursor).compareTo(provisionalUntil) < 0, endsTime);
  }

  private static CompletionStage<Boolean> orRetry(CompletionStage<Void> moved) {
    return moved
        .thenApply(_ -> true)
        .toCompletableFuture()
        .completeOnTimeout(false, RETRY_MILLIS, TimeUnit.MILLISECONDS);
  }
}
