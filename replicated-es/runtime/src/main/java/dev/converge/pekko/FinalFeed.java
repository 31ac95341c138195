package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.TypesStatus.Difference;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.entity.command.PendingBatch;
import dev.converge.replica.feed.FeedReaders;
import dev.converge.replica.feed.FeedReplica;
import dev.converge.replica.feed.FeedSource;
import dev.converge.replica.feed.FirstStatesReader;
import dev.converge.replica.feed.ReplicaFeed;
import dev.converge.replica.feed.rows.LowestFinalTime;
import dev.converge.replica.feed.rows.MergedRows;
import dev.converge.replica.wire.BatchMark;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A change feed of all final events of all entities, for projections, search indexes and data
 * warehouses. The order is the same on every node and never changes. A reader that follows its
 * cursor receives each event exactly once, with its permanent outcome. A cursor is valid on every
 * node and across restarts.
 *
 * <p>Events are ordered by hybrid timestamp, replica and log sequence number, which is the fold
 * order within an entity. The feed pauses at an event that this node cannot read until the node is
 * upgraded: an event written by newer code, or one of a type that only other nodes host. The feed
 * has no copy of the events. It reads the journal, so it reaches back only as far as compaction
 * allows; a new read model begins with {@link #firstStates}.
 *
 * <p>With several partitions, the feed merges their events in the same order, up to the lowest
 * final time. It can therefore lag a second or two behind the feed of one {@link #partition}, and
 * reads fail with {@link EntityUnavailableException} while any partition is unavailable.
 *
 * <p>Thread-safe and non-blocking. Reading a page reads its rows and their outcomes, which the
 * first reader computes and stores. The first page after a node starts also reads the timestamps of
 * all rows.
 */
public final class FinalFeed {
  private final Pages pages;

  private final FeedSource source;
  private final FeedReaders readers;

  /**
   * An event, and the cursor from which to resume after it.
   *
   * @param event the event with its outcome
   */
  public record FeedEvent(FeedCursor cursor, FinalEvent<?> event) {
    /**
     * Returns the name of the event's all-or-nothing batch, if it is in one. A page has either all
     * events of a batch that its filter selects, or none of them, unless their states exceed it.
     */
    public Optional<String> batch() {
      return Optional.ofNullable(BatchMark.nameOf(event.outcome().event()));
    }
  }

  /**
   * A notice that an entity is erased. Consumers must delete their data about it; its events no
   * longer appear.
   *
   * @param before the number of events in the page that precede the notice
   */
  public record FeedErasure(FeedCursor cursor, int before, EntityKey entity, Erasure erasure) {}

  /**
   * A page of the feed.
   *
   * @param events the events, in feed order
   * @param erasures the erasures, in feed order
   * @param next the cursor for the next page
   * @param atEnd whether this node currently has nothing more to deliver
   * @param truncated whether compaction has removed events that this reader, which began at {@link
   *     FeedCursor#OLDEST}, has not received. Once the reader has caught up, it must load the
   *     entities' states
   */
  public record Page(
      List<FeedEvent> events,
      List<FeedErasure> erasures,
      FeedCursor next,
      boolean atEnd,
      boolean truncated) {
    public Page {
      events = List.copyOf(events);
      erasures = List.copyOf(erasures);
    }

    /** Creates a page without erasures. */
    public Page(List<FeedEvent> events, FeedCursor next, boolean atEnd, boolean truncated) {
      this(events, List.of(), next, atEnd, truncated);
    }
  }

  /**
   * An event that cannot be delivered and is skipped. Data that the reader has derived from the
   * entity is incomplete until the reader loads the entity's state.
   *
   * @param cursor its {@link FeedCursor#last} orders the event among the events and erasures of the
   *     page
   */
  public record Unreadable(FeedCursor cursor, EntityKey entity, Dot dot, String reason) {}

  /**
   * A page, and the events that are missing from it.
   *
   * @param unreadable the skipped events, in feed order
   * @param blocked the reason why this node cannot read the next final event; null if the feed is
   *     not blocked
   */
  public record Result(Page page, List<Unreadable> unreadable, @Nullable String blocked) {
    public Result {
      unreadable = List.copyOf(unreadable);
    }
  }

  /**
   * A page with the entities' states.
   *
   * @param states for each of the page's events, the state of its entity immediately after it
   */
  public record ResultWithStates(Result result, List<Object> states) {
    public ResultWithStates {
      states = List.copyOf(states);
    }
  }

  /** The reader of pages. */
  @InternalApi
  public interface Pages {
    CompletionStage<ResultWithStates> read(
        FeedSource source,
        FeedCursor from,
        int limit,
        Predicate<EntityKey> filter,
        boolean reportsUnreadable,
        boolean needsStates);
  }

  @InternalApi
  public FinalFeed(FeedSource source, Pages pages) {
    this(source, pages, new FeedReaders());
  }

  private FinalFeed(FeedSource source, Pages pages, FeedReaders readers) {
    this.source = source;
    this.pages = pages;
    this.readers = readers;
  }

  @InternalApi
  public FeedReaders readers() {
    return readers;
  }

  /** Returns the source of a feed that a partition's own entities have created. */
  @InternalApi
  public ReplicaFeed replica() {
    return (ReplicaFeed) source;
  }

  /**
   * Returns the feed of one partition, for readers that work in parallel. It has its own cursors,
   * and does not depend on the other partitions. On a node with one partition, partition 0 is the
   * whole feed.
   *
   * @throws IllegalArgumentException if the partition does not exist
   */
  public FinalFeed partition(int number) {
    return new FinalFeed(source.partition(number), pages, readers);
  }

  /**
   * Parses the {@linkplain FeedCursor#text string form} of one of this feed's cursors.
   *
   * @throws IllegalArgumentException if the string is not a valid cursor, or if it belongs to
   *     another partition or partition count
   */
  public FeedCursor cursor(String text) {
    FeedCursor cursor = FeedCursor.parse(text);
    source.scope().require(cursor);
    return cursor;
  }

  /**
   * Returns the next events after a cursor. A page may have fewer than {@code limit} events even if
   * more follow. This method cannot advance past an entity whose code fails, and it omits types
   * that no node hosts; {@link #read} reports both cases and continues.
   *
   * @param limit the number of events, at least 1; a page exceeds it only to complete a batch
   * @return the page. Fails with {@link dev.converge.pekko.feed.FeedGoneException} if events after
   *     the cursor were compacted, with {@link HistoryGivenUpException} if the cluster was restored
   *     to a point before the cursor, and like an {@link EntityRef} if the next event's entity
   *     cannot be read
   * @throws IllegalArgumentException if the cursor belongs to another partition or partition count
   */
  public CompletionStage<Page> page(FeedCursor from, int limit) {
    return read(from, limit, _ -> true, false, false).thenApply(read -> read.result().page());
  }

  /**
   * Works like {@link #page} for selected entities, and reports the events that cannot be
   * delivered. Other entities are not loaded, so they cannot delay or fail the page.
   *
   * @param limit the number of events to examine, whether selected or not; see {@link #page}
   * @param wanted selects the entities; must not block
   */
  public CompletionStage<Result> read(FeedCursor from, int limit, Predicate<EntityKey> wanted) {
    return read(from, limit, wanted, true, false).thenApply(ResultWithStates::result);
  }

  /** Works like {@link #read}, and adds the state after each event. Its pages may be shorter. */
  public CompletionStage<ResultWithStates> readWithStates(
      FeedCursor from, int limit, Predicate<EntityKey> wanted) {
    return read(from, limit, wanted, true, true);
  }

  /**
   * Returns the next of the states with which a new read model begins, also after compaction. The
   * first page cuts the feed at its end. Each entity that exists there is delivered once, with the
   * state that it has exactly there, and the last page returns the cursor of the events after the
   * cut. That cursor, and those that follow from it, have at most 255 characters.
   *
   * <p>The cursors are valid on every node. A page folds its entities from the journal, without
   * loading them into memory.
   *
   * @param from {@link FirstStates#START}, or a cursor from an earlier page
   * @param limit the maximum number of entities, at least 1
   * @param type an entity type, or an empty string for all types
   * @param wanted selects the entities; must not block
   * @return the page. Fails like {@link #page}, in particular if events after the cut were
   *     compacted
   * @throws IllegalArgumentException if the cursor is invalid, or belongs to another partition or
   *     partition count
   */
  public CompletionStage<FirstStates> firstStates(
      String from, int limit, String type, Predicate<EntityKey> wanted) {
    requirePositive(limit);
    return new FirstStatesReader(source, limit, type, shown(wanted)).read(from);
  }

  private static void requirePositive(int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit must be at least 1, but was " + limit);
    }
  }

  private CompletionStage<ResultWithStates> read(
      FeedCursor from,
      int limit,
      Predicate<EntityKey> filter,
      boolean reportsUnreadable,
      boolean needsStates) {
    requirePositive(limit);
    source.scope().require(from);
    return pages.read(source, from, limit, shown(filter), reportsUnreadable, needsStates);
  }

  /** The parts of a batch must not show before they are written to their own entities. */
  private static Predicate<EntityKey> shown(Predicate<EntityKey> wanted) {
    return entity -> !entity.type().equals(PendingBatch.TYPE.name()) && wanted.test(entity);
  }

  /** Returns whether this node hosts an entity type. */
  public boolean isHosted(String type) {
    return source.isHosted(type);
  }

  /** Returns whether an entity type is hosted by a reachable member but not by this node. */
  public CompletionStage<Boolean> isOnlyElsewhere(String type) {
    return source
        .differingTypes()
        .thenApply(all -> !isHosted(type) && !type.equals(Difference.ALL) && all.contains(type));
  }

  /**
   * Returns the members that have delayed finality, and therefore the feed, for a second or more.
   * With several partitions, each id has the name of a node and no incarnation.
   */
  public CompletionStage<List<ReplicaId>> heldBackBy() {
    return source.heldBackBy();
  }

  /** Returns a cursor for reading only events that become final from now on. */
  public CompletionStage<FeedCursor> end() {
    return source.end();
  }

  /**
   * Completes when more events may have become final since this call. To avoid missing a
   * notification, call it before reading a page, and wait for it afterwards.
   */
  public CompletionStage<Void> moved() {
    return source.moved();
  }

  /** Returns the operations that the read journal needs in addition. */
  @InternalApi
  public Control control() {
    return new Control(source);
  }

  /** Finality and compaction, for a reader that wants only some entities. Nothing blocks. */
  @InternalApi
  public static final class Control {
    private static final int KEYS = 200;

    private final FeedSource source;

    private Control(FeedSource source) {
      this.source = source;
    }

    /** Returns whether compaction, and not the entity's code, has made an event unreadable. */
    public static boolean isCompacted(Unreadable event) {
      return event.reason().equals(compacted(event.entity()));
    }

    /** Returns the reason for an event whose history is gone. */
    public static String compacted(EntityKey entity) {
      return "the history of "
          + entity
          + " was compacted, so the outcome of this event is unknown; read the entity's state";
    }

    /** Returns the start, as a cursor of bounded size that accepts the loss of no event. */
    public FeedCursor start() {
      return MergedRows.strictStart(source.scope());
    }

    /** Returns a time at or after all events that are stored now. */
    public CompletionStage<HybridTimestamp> newest() {
      return source.progress().thenApply(LowestFinalTime::newest);
    }

    /** Returns whether a time is final, and otherwise requests that. The request may be lost. */
    public CompletionStage<Boolean> makeFinal(HybridTimestamp time) {
      return source
          .progress()
          .thenApply(all -> {
            var late = all.stream().filter(one -> one.finalTime().compareTo(time) < 0).toList();
            late.forEach(one -> one.requestFinality(time));
            return late.isEmpty();
          });
    }

    /**
     * Fails with a {@link dev.converge.pekko.feed.FeedGoneException} if compaction has removed an
     * event of the wanted entities that is later than a final time. Reads each from the journal.
     */
    public CompletionStage<Void> requireEventsAfter(
        HybridTimestamp time, String type, Predicate<EntityKey> wanted) {
      return source.withReplicas(all -> {
        CompletionStage<Void> done = CompletableFuture.allOf();
        for (FeedReplica replica : all) {
          Consumer<String> check =
              key -> {
                if (wanted.test(new EntityKey(type, Keys.idOf(key)))) {
                  replica.stateAt(key, time);
                }
              };
          done = done.thenCompose(_ -> eachKey(replica, Keys.key(type, ""), "", check));
        }
        return done;
      });
    }

    private static CompletionStage<Void> eachKey(
        FeedReplica replica, String prefix, String after, Consumer<String> action) {
      return CompletableFuture.supplyAsync(
              () -> {
                List<String> keys = replica.keys(prefix, after, KEYS);
                keys.forEach(action);
                return keys;
              },
              replica.blocking())
          .thenCompose(keys ->
              keys.size() < KEYS
                  ? CompletableFuture.allOf()
                  : eachKey(replica, prefix, keys.get(KEYS - 1), action));
    }
  }
}
