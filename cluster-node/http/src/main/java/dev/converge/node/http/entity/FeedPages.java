package dev.converge.node.http.entity;

import dev.converge.node.http.EventStream;
import dev.converge.node.http.Problem;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.FinalFeed.Result;
import dev.converge.pekko.FirstStates;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.feed.rows.WholeBatches;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rendered pages of one request to the feed: first states or events, as the cursor says.
 *
 * @param type an entity type, or an empty string for all types
 * @param withStates whether each event has the state after it
 */
record FeedPages(
    FeedHost feed,
    FeedEntries entries,
    String type,
    Predicate<EntityKey> wanted,
    boolean withStates) {

  /** A page; see {@link FinalFeed.Page}. Each entry has its cursor as the id. */
  record Page(
      List<EventStream.Event> entries,
      String next,
      boolean atEnd,
      boolean truncated,
      @Nullable String blocked) {}

  static Problem badCursor(IllegalArgumentException cause) {
    return Problem.badParameter(
        "from",
        "'from' must be start, oldest, states, end, or a cursor from this feed: "
            + cause.getMessage());
  }

  CompletionStage<Page> read(String from, int limit) {
    if (FirstStates.isCursor(from)) {
      return firstStates(from, limit).thenApply(this::page);
    }
    FeedCursor cursor = feed.cursor(from);
    if (withStates) {
      return feed.readWithStates(cursor, limit, wanted)
          .thenApply(read -> page(read.result(), read.states()));
    }
    return feed.read(cursor, limit, wanted).thenApply(result -> page(result, List.of()));
  }

  /** Reads as little as it takes to learn whether the feed can be read from a cursor. */
  CompletionStage<?> probe(String from) {
    if (FirstStates.isCursor(from)) {
      return firstStates(from, 1);
    }
    return feed.read(feed.cursor(from), 1, _ -> false);
  }

  private CompletionStage<FirstStates> firstStates(String from, int limit) {
    try {
      return feed.firstStates(from, limit, type, wanted);
    } catch (IllegalArgumentException e) {
      throw badCursor(e);
    }
  }

  private Page page(FirstStates states) {
    Page empty = new Page(List.of(), states.next(), states.atEnd(), false, states.blocked());
    return filled(empty, entries.of(states), true);
  }

  private Page page(Result result, List<Object> states) {
    FinalFeed.Page page = result.page();
    Page empty =
        new Page(List.of(), page.next().text(), page.atEnd(), page.truncated(), result.blocked());
    return filled(empty, entries.of(result, states), withStates);
  }

  /** The feed bounds the size of a page's events, but only this class knows that of its states. */
  private static Page filled(Page empty, List<Supplier<EventStream.Event>> all, boolean hasStates) {
    List<EventStream.Event> shown = new ArrayList<>();
    PageBudget budget = new PageBudget();
    for (Supplier<EventStream.Event> next : all) {
      if (budget.isSpent()) {
        shown = withoutOpenBatch(shown, all);
        return new Page(shown, shown.getLast().id(), false, empty.truncated(), null);
      }
      EventStream.Event entry = next.get();
      shown.add(entry);
      if (hasStates) {
        budget.spend(Objects.requireNonNull(entry.json()));
      }
    }
    return new Page(shown, empty.next(), empty.atEnd(), empty.truncated(), empty.blocked());
  }

  /** Drops the last entries if the page would end inside a batch, unless that leaves none. */
  private static List<EventStream.Event> withoutOpenBatch(
      List<EventStream.Event> shown, List<Supplier<EventStream.Event>> all) {
    int whole =
        WholeBatches.endBefore(
            shown.size(),
            all.size(),
            i -> all.get(i) instanceof FeedEntries.InBatch entry ? entry.batch() : null);
    return whole == 0 ? shown : shown.subList(0, whole);
  }
}
