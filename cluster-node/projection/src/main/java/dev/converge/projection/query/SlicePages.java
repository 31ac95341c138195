package dev.converge.projection.query;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.FinalFeed.FeedErasure;
import dev.converge.pekko.FinalFeed.FeedEvent;
import dev.converge.pekko.FinalFeed.Result;
import dev.converge.pekko.FinalFeed.Unreadable;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.jspecify.annotations.Nullable;

/**
 * Selects a query's entities, and turns pages of the feed into envelopes. Immutable.
 *
 * @param types the entity types, by name
 * @param tag the tag that events must have; null for all events
 * @param slices returns the slice of a persistence id
 */
record SlicePages<E>(
    Entities entities,
    Map<String, EntityType<?, ?, ?>> types,
    @Nullable String tag,
    int minSlice,
    int maxSlice,
    ToIntFunction<String> slices,
    Queries.Settings settings) {
  /** The position of an erased entity's events, which are not emitted. */
  private static final OptionalInt ERASED = OptionalInt.of(-1);

  /** The envelopes of a page, and the reason why the query must not continue after them. */
  record Converted<E>(List<EventEnvelope<E>> envelopes, @Nullable RuntimeException failure) {}

  /** An entry of a page: a {@link FeedEvent}, a {@link FeedErasure} or an {@link Unreadable}. */
  private record Entry(FeedCursor cursor, Object content) {
    FeedPlace place() {
      return Objects.requireNonNull(cursor.last());
    }
  }

  private EntityType<?, ?, ?> typeOf(String key) {
    return Objects.requireNonNull(types.get(Keys.typeOf(key)));
  }

  boolean wants(EntityKey entity) {
    if (!types.containsKey(entity.type())) {
      return false;
    }
    int slice = slices.applyAsInt(Keys.key(entity.type(), entity.id()));
    return slice >= minSlice && slice <= maxSlice;
  }

  /**
   * Converts a page.
   *
   * @param end the time after which entries are dropped, or null
   * @param omitted gets the entries that the query passes, because their entity's code fails
   * @param offsets returns the offset of a cursor, given whether it is the last of its time
   */
  CompletionStage<Converted<E>> convert(
      Result read,
      @Nullable HybridTimestamp end,
      Consumer<Unreadable> omitted,
      BiFunction<FeedCursor, Boolean, FeedOffset> offsets) {
    // An entity's events follow each other without gaps, so only its first needs a search.
    Map<String, CompletableFuture<OptionalInt>> firsts = new HashMap<>();
    for (FeedEvent one : read.page().events()) {
      firsts.computeIfAbsent(
          Keys.key(one.event().type(), one.event().id()),
          key ->
              Histories.unlessErased(
                      Histories.positionOf(
                          entities.get(typeOf(key), one.event().id()),
                          one.event().outcome().event()),
                      ERASED)
                  .toCompletableFuture());
    }
    return CompletableFuture.allOf(firsts.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> {
          Map<String, OptionalInt> positions = new HashMap<>();
          firsts.forEach((key, first) -> positions.put(key, first.join()));
          return envelopes(read, positions, end, omitted, offsets);
        });
  }

  private Converted<E> envelopes(
      Result read,
      Map<String, OptionalInt> positions,
      @Nullable HybridTimestamp end,
      Consumer<Unreadable> omitted,
      BiFunction<FeedCursor, Boolean, FeedOffset> offsets) {
    List<Entry> entries = entries(read);
    boolean isAll = read.page().atEnd() && read.blocked() == null;
    List<EventEnvelope<E>> envelopes = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      HybridTimestamp time = entry.place().time();
      if (end != null && time.compareTo(end) > 0) {
        break;
      }
      boolean isLast = i + 1 == entries.size();
      FeedCursor next = isLast ? read.page().next() : entries.get(i + 1).cursor();
      FeedOffset offset =
          offsets.apply(entry.cursor(), (isLast && isAll) || !FeedOffset.timeOf(next).equals(time));
      switch (entry.content()) {
        case FeedEvent one -> {
          String key = Keys.key(one.event().type(), one.event().id());
          OptionalInt position = Objects.requireNonNull(positions.get(key));
          if (position.isEmpty()) {
            return new Converted<>(
                envelopes,
                new IllegalStateException(
                    key + " was compacted while it was read; restart the query"));
          }
          Folded<?> outcome = one.event().outcome();
          if (!position.equals(ERASED)) {
            int sequence = position.getAsInt() + 1;
            positions.put(key, OptionalInt.of(sequence));
            if (Histories.counts(outcome) && isTagged(key, outcome)) {
              envelopes.add(envelope(offset, key, sequence, outcome.effect().orElseThrow()));
            }
          }
        }
        case FeedErasure one when settings.deliversErasures() ->
            envelopes.add(
                envelope(
                    offset,
                    Keys.key(one.entity().type(), one.entity().id()),
                    Long.MAX_VALUE,
                    one.erasure()));
        case Unreadable one -> {
          boolean isCompacted = FinalFeed.Control.isCompacted(one);
          // A live query has no end at which it could report what it has passed.
          if (isCompacted
              ? !settings.skipsCompacted()
              : end == null && !settings.skipsUnreadable()) {
            return new Converted<>(envelopes, unreadable(one));
          } else if (!isCompacted) {
            omitted.accept(one);
          }
        }
        default -> {}
      }
    }
    return new Converted<>(envelopes, null);
  }

  private boolean isTagged(String key, Folded<?> outcome) {
    return tag == null
        || ReplicatedEventSourcing.tagsAtOrigin(typeOf(key), Keys.idOf(key), outcome).contains(tag);
  }

  private static List<Entry> entries(Result read) {
    List<Entry> entries = new ArrayList<>();
    read.page().events().forEach(one -> entries.add(new Entry(one.cursor(), one)));
    read.page().erasures().forEach(one -> entries.add(new Entry(one.cursor(), one)));
    read.unreadable().forEach(one -> entries.add(new Entry(one.cursor(), one)));
    entries.sort(Comparator.comparing(Entry::place));
    return entries;
  }

  @SuppressWarnings("unchecked") // as in every read journal, the caller names the event type
  private EventEnvelope<E> envelope(FeedOffset offset, String key, long sequence, Object event) {
    long millis = FeedOffset.timeOf(offset.cursor()).millis();
    return EventEnvelope.create(
        offset, key, sequence, (E) event, millis, Keys.typeOf(key), slices.applyAsInt(key));
  }

  RuntimeException unreadable(Unreadable one) {
    return FinalFeed.Control.isCompacted(one)
        ? compacted(new FeedGoneException(one.reason()))
        : new IllegalStateException(
            "the query of %s cannot read event %s of %s: %s; deploy corrected code, erase the entity, or set skip-unreadable = on"
                .formatted(this, one.dot(), one.entity(), one.reason()));
  }

  /** Returns the failure of a query that has lost events; the cause names their entity. */
  FeedGoneException compacted(FeedGoneException cause) {
    FeedGoneException gone =
        new FeedGoneException(
            "compaction has removed events that the query of %s has not emitted (converge.entities.retention); rebuild the read model with a ConvergeSource, or set skip-compacted = on"
                .formatted(this));
    gone.initCause(cause);
    return gone;
  }

  @Override
  public String toString() {
    return tag != null
        ? "the tag '" + tag + "'"
        : "slices %s to %s of entity type '%s'"
            .formatted(minSlice, maxSlice, String.join(", ", types.keySet()));
  }
}
