package dev.converge.replica.feed;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.FinalFeed.FeedErasure;
import dev.converge.pekko.FinalFeed.FeedEvent;
import dev.converge.pekko.FinalFeed.Page;
import dev.converge.pekko.FinalFeed.Result;
import dev.converge.pekko.FinalFeed.ResultWithStates;
import dev.converge.pekko.FinalFeed.Unreadable;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.replica.entity.Outcomes;
import dev.converge.replica.feed.rows.FinalRows;
import dev.converge.replica.feed.rows.FinalRows.FinalRow;
import dev.converge.replica.feed.rows.WholeBatches;
import dev.converge.replica.wire.BatchMark;
import dev.converge.replica.wire.Erased;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides for each row of a page whether its event is delivered, is reported as unreadable, or ends
 * the page. Pure; not thread-safe.
 */
public final class FeedPageBuilder {
  /** What this node can tell about the events of an entity. */
  public sealed interface Lookup {}

  /**
   * The entity was folded.
   *
   * @param states the state after each event; empty unless the reader wants them
   * @param stateBytes their estimated heap
   */
  public record Known(Outcomes.Found<?> found, Map<Dot, ?> states, long stateBytes)
      implements Lookup {}

  /** The page has no room or time for the entity, and ends before its first event. */
  record Deferred() implements Lookup {}

  /** The entity could not be read. */
  public record Failed(Throwable error) implements Lookup {}

  /**
   * This node lacks the entity's type.
   *
   * @param isElsewhere whether another member has it, or may have it
   */
  public record NotHosted(boolean isElsewhere) implements Lookup {}

  /** The entity is erased. */
  public record Gone() implements Lookup {}

  /** A row that the reader wants. */
  public record Wanted(FinalRow row, EntityKey entity, EventRecord record) {
    @Nullable String batch() {
      BatchMark mark = BatchMark.of(record.fields());
      return mark == null ? null : mark.name(record.dot().replica(), record.time());
    }
  }

  private final FinalRows.Page rows;
  private final boolean reportsUnreadable;
  private final FeedCursor from;
  private final List<FeedEvent> events = new ArrayList<>();
  private final List<Object> states = new ArrayList<>();
  private final List<FeedErasure> erasures = new ArrayList<>();
  private final List<Unreadable> unreadable = new ArrayList<>();
  private FeedCursor next;
  private boolean truncated;
  private boolean isCut;
  private @Nullable String blocked;
  private @Nullable Throwable failure;

  /**
   * Creates an empty page.
   *
   * @param reportsUnreadable false if the reader gets a bare {@link Page}, which has no room for
   *     unreadable events; the page then fails at them
   */
  public FeedPageBuilder(FeedCursor from, FinalRows.Page rows, boolean reportsUnreadable) {
    this.from = from;
    this.next = from;
    this.rows = rows;
    this.reportsUnreadable = reportsUnreadable;
    this.truncated = rows.truncated();
  }

  /**
   * Builds the page from the first {@code count} rows. If it ends early, it ends before a batch,
   * unless the states of the first batch alone exceed it.
   */
  public ResultWithStates build(List<Wanted> all, int count, Function<Wanted, Lookup> lookups) {
    int added = 0;
    while (added < count && !isCut) {
      add(all.get(added), lookups.apply(all.get(added)));
      added += isCut ? 0 : 1;
    }
    isCut |= count < all.size();
    int whole = isCut ? WholeBatches.endBefore(added, all.size(), i -> all.get(i).batch()) : added;
    if (whole == added || (whole == 0 && blocked == null && failure == null)) {
      return build();
    }
    if (whole == 0 && failure != null) {
      throw new CompletionException(failure);
    }
    FeedPageBuilder shorter = new FeedPageBuilder(from, rows, reportsUnreadable);
    all.subList(0, whole).forEach(one -> shorter.add(one, lookups.apply(one)));
    shorter.isCut = true;
    shorter.blocked = blocked;
    return shorter.build();
  }

  /** Adds the next row, unless the page has ended before it. */
  void add(Wanted one, Lookup lookup) {
    if (isCut) {
      return;
    }
    if (Erased.isRecord(one.record())) {
      Erasure erasure = Erasure.of(one.record());
      erasures.add(new FeedErasure(one.row().cursor(), events.size(), one.entity(), erasure));
    } else if (lookup instanceof Known known) {
      addKnown(one, known);
    } else if (lookup instanceof Failed failed) {
      add(one, failed.error());
    } else if (lookup instanceof NotHosted missing) {
      add(one, missing);
    } else if (lookup instanceof Deferred) {
      isCut = true;
    }
    if (!isCut) {
      next = one.row().cursor();
    }
  }

  private void addKnown(Wanted one, Known known) {
    Outcomes.Found<?> found = known.found();
    Dot dot = one.record().dot();
    Folded<?> outcome = found.outcomes().get(dot);
    if (found.parked().contains(dot) || (outcome != null && !outcome.isFinal())) {
      block(needsUpgrade(one.entity()));
    } else if (outcome != null) {
      FinalEvent<?> event = new FinalEvent<>(one.entity().type(), one.entity().id(), outcome);
      events.add(new FeedEvent(one.row().cursor(), event));
      Object state = known.states().get(dot);
      if (state != null) {
        states.add(state);
      }
    } else if (rows.accepts(one.row())) {
      truncated = true;
    } else {
      String why = FinalFeed.Control.compacted(one.entity());
      reportOrFail(one, why, new FeedGoneException(why));
    }
  }

  /** Returns whether only other code can end a failure, so that a retry is useless. */
  static boolean isCausedByCode(Throwable error) {
    return error instanceof FoldException
        || error instanceof UserCodeException
        || error instanceof IncompatibleDataException
        || error.getCause() instanceof UserCodeException;
  }

  static String needsUpgrade(EntityKey entity) {
    return entity + " has events that were written by newer code; upgrade this node";
  }

  static String hostedElsewhere(String type) {
    return "this node does not host entity type '"
        + type
        + "', which other nodes may host; deploy it on this node";
  }

  static String nowhereHosted(String type) {
    return "no node hosts entity type '" + type + "'";
  }

  private void add(Wanted one, Throwable error) {
    if (isCausedByCode(error)) {
      reportOrFail(one, String.valueOf(error.getMessage()), error);
    } else {
      fail(error); // a retry, a repair or another node delivers it
    }
  }

  private void add(Wanted one, NotHosted missing) {
    String type = one.entity().type();
    if (missing.isElsewhere()) {
      block(hostedElsewhere(type));
    } else {
      report(one, nowhereHosted(type));
    }
  }

  private void reportOrFail(Wanted one, String why, Throwable error) {
    if (reportsUnreadable) {
      report(one, why);
    } else {
      fail(error);
    }
  }

  private void report(Wanted one, String why) {
    unreadable.add(new Unreadable(one.row().cursor(), one.entity(), one.record().dot(), why));
  }

  private void block(String why) {
    isCut = true;
    blocked = why;
  }

  /** Delivers the rows before a failure first; the next page then begins with it, and fails. */
  private void fail(Throwable error) {
    if (next.equals(from)) {
      throw new CompletionException(error);
    }
    failure = error;
    isCut = true;
  }

  ResultWithStates build() {
    boolean atEnd = isCut ? blocked != null : rows.atEnd();
    // A reader that has not moved keeps its choice between the start and the oldest event.
    FeedCursor end = isCut || rows.next().last() == null ? next : rows.next();
    Page page = new Page(events, erasures, end, atEnd, truncated);
    return new ResultWithStates(new Result(page, unreadable, blocked), states);
  }
}
