package dev.converge.projection;

import dev.converge.engine.fold.Folded;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalFeed.FeedErasure;
import dev.converge.pekko.FinalFeed.FeedEvent;
import dev.converge.pekko.FinalFeed.Page;
import dev.converge.pekko.FinalFeed.ResultWithStates;
import dev.converge.pekko.FinalFeed.Unreadable;
import dev.converge.pekko.FirstStates;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedPlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A page of the feed of one entity type, as envelopes. Pure.
 *
 * @param next the cursor for the next page
 * @param atEnd whether the reader must wait for the feed to move
 * @param blocked why this node cannot read further, or null
 * @param failure why the projection must not continue after these changes, or null
 * @param unreadable the entity that causes the failure, or null
 */
record ChangePage<E, S>(
    List<Change<E, S>> changes,
    String next,
    boolean atEnd,
    @Nullable String blocked,
    @Nullable String failure,
    @Nullable EntityKey unreadable) {

  /** Converts a page of first states that was read from the cursor {@code from}. */
  @SuppressWarnings("unchecked") // the feed was read for one type
  static <E, S> ChangePage<E, S> ofStates(String from, FirstStates page) {
    List<Change<E, S>> changes = new ArrayList<>();
    for (FirstStates.Entry entry : page.entries()) {
      Object state = entry.state();
      if (state == null) {
        return failed(from, changes, entry.entity(), String.valueOf(entry.unreadable()));
      }
      changes.add(new Change.FirstState<E, S>(entry.cursor(), entry.entity().id(), (S) state));
    }
    return completed(from, changes, page.next(), page.atEnd(), page.blocked());
  }

  /** Converts a page of events that was read from the cursor {@code from}. */
  @SuppressWarnings("unchecked") // the feed was read for one type
  static <E, S> ChangePage<E, S> ofEvents(String from, ResultWithStates read) {
    Page page = read.result().page();
    SortedMap<FeedPlace, Change<E, S>> changes = new TreeMap<>();
    for (int i = 0; i < page.events().size(); i++) {
      FeedEvent one = page.events().get(i);
      Folded<E> outcome = (Folded<E>) one.event().outcome();
      Optional<E> effect = outcome.effect();
      if (effect.isPresent() && outcome.duplicateOf() == null) {
        changes.put(
            place(one.cursor()),
            new Change.Event<E, S>(
                one.cursor().text(),
                one.event().id(),
                effect.get(),
                (S) read.states().get(i),
                outcome.dot(),
                outcome.event().time()));
      }
    }
    for (FeedErasure one : page.erasures()) {
      changes.put(
          place(one.cursor()),
          new Change.Erased<E, S>(one.cursor().text(), one.entity().id(), one.erasure()));
    }
    if (!read.result().unreadable().isEmpty()) {
      Unreadable first = read.result().unreadable().get(0);
      List<Change<E, S>> before = new ArrayList<>(changes.headMap(place(first.cursor())).values());
      return failed(from, before, first.entity(), first.reason());
    }
    List<Change<E, S>> all = new ArrayList<>(changes.values());
    return completed(from, all, page.next().text(), page.atEnd(), read.result().blocked());
  }

  private static FeedPlace place(FeedCursor cursor) {
    return Objects.requireNonNull(cursor.last(), "a feed entry must not have the start cursor");
  }

  /** Ends the page before an entry that cannot be read; skipping it would corrupt the model. */
  private static <E, S> ChangePage<E, S> failed(
      String from, List<Change<E, S>> before, EntityKey entity, String reason) {
    String failure =
        "the projection cannot read "
            + entity
            + ": "
            + reason
            + ". It resumes when corrected code is deployed or the entity is erased; if events"
            + " were compacted, rebuild the read model";
    return new ChangePage<E, S>(before, from, true, null, failure, entity);
  }

  private static <E, S> ChangePage<E, S> completed(
      String from,
      List<Change<E, S>> changes,
      String next,
      boolean atEnd,
      @Nullable String blocked) {
    String last = changes.isEmpty() ? from : changes.getLast().offset();
    // Among the first states, only the cursors of entries have a bounded length.
    if (!next.equals(last) && !FirstStates.isCursor(next)) {
      changes.add(new Change.Progress<E, S>(next));
    }
    return new ChangePage<E, S>(changes, next, atEnd, blocked, null, null);
  }
}
