package dev.converge.projection.query;

import dev.converge.node.ConvergeNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.PagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.PersistenceIdsQuery;
import org.apache.pekko.persistence.query.typed.javadsl.CurrentEventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventTimestampQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.LoadEventQuery;
import org.apache.pekko.stream.javadsl.Source;

/**
 * A Pekko Persistence Query read journal over a node's replicated entities. Thread-safe.
 *
 * <pre>{@code
 * ConvergeReadJournal journal =
 *     PersistenceQuery.get(system)
 *         .getReadJournalFor(ConvergeReadJournal.class, ConvergeReadJournal.IDENTIFIER);
 * }</pre>
 *
 * <p>A persistence id is {@code TYPE|ID}. Queries emit only final events that have an effect, so
 * every node emits the same events in the same order. The sequence number is an event's position in
 * its entity's history, from 1; discarded events and duplicates leave gaps.
 *
 * <p>A stream fails with a {@link dev.converge.pekko.feed.FeedGoneException} if compaction has
 * removed events that it wants, unless the plugin's setting {@code skip-compacted} is on.
 */
public final class ConvergeReadJournal
    implements PersistenceIdsQuery,
        CurrentPersistenceIdsQuery,
        PagedPersistenceIdsQuery,
        EventsByPersistenceIdQuery,
        CurrentEventsByPersistenceIdQuery,
        EventsBySliceQuery,
        CurrentEventsBySliceQuery,
        EventsByTagQuery,
        CurrentEventsByTagQuery,
        EventTimestampQuery,
        LoadEventQuery {
  /** The plugin id, which is also the name of its section in the configuration. */
  public static final String IDENTIFIER = "converge-read-journal";

  private final Queries queries;

  ConvergeReadJournal(Queries queries) {
    this.queries = queries;
  }

  /**
   * Lets the read journal of an application's own actor system read an embedded node, in place of
   * any earlier one. Actor systems that a node starts, or that start a node with the {@code
   * Converge} extension, need no such call.
   */
  public static void bind(ClassicActorSystemProvider system, ConvergeNode node) {
    node.attach(system);
  }

  /** Emits the id of each entity once, when its first event is final. It reads every entity. */
  @Override
  public Source<String, NotUsed> persistenceIds() {
    return queries.liveIds();
  }

  /** Emits the ids of the entities that this node has, by type and then by id. */
  @Override
  public Source<String, NotUsed> currentPersistenceIds() {
    return queries.currentIds(Optional.empty(), Long.MAX_VALUE);
  }

  @Override
  public Source<String, NotUsed> currentPersistenceIds(Optional<String> afterId, long limit) {
    return queries.currentIds(afterId, limit);
  }

  /** Emits an entity's events as they become final. Fails if the entity is erased. */
  @Override
  public Source<EventEnvelope, NotUsed> eventsByPersistenceId(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return queries.byId(persistenceId, fromSequenceNr, toSequenceNr, true);
  }

  /** Emits the events that this node has of an entity, and waits until they are final. */
  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return queries.byId(persistenceId, fromSequenceNr, toSequenceNr, false);
  }

  /** Emits events in the order of the feed, after {@code NoOffset} or a {@link FeedOffset}. */
  @Override
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed> eventsBySlices(
          String entityType, int minSlice, int maxSlice, Offset offset) {
    return queries.<E>bySlices(entityType, minSlice, maxSlice, offset, true);
  }

  /**
   * Works like {@link #eventsBySlices} for the events that this node has, and waits until they are
   * final.
   */
  @Override
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed>
          currentEventsBySlices(String entityType, int minSlice, int maxSlice, Offset offset) {
    return queries.<E>bySlices(entityType, minSlice, maxSlice, offset, false);
  }

  /** Works like {@link #eventsBySlices}, for the events of all types that have a tag. */
  @Override
  public Source<EventEnvelope, NotUsed> eventsByTag(String tag, Offset offset) {
    return queries.byTag(tag, offset, true);
  }

  /** Works like {@link #currentEventsBySlices}, for the events of all types that have a tag. */
  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByTag(String tag, Offset offset) {
    return queries.byTag(tag, offset, false);
  }

  @Override
  public int sliceForPersistenceId(String persistenceId) {
    return queries.slices().sliceForPersistenceId(persistenceId);
  }

  @Override
  public List<Pair<Integer, Integer>> sliceRanges(int numberOfRanges) {
    return queries.slices().getSliceRanges(numberOfRanges);
  }

  @Override
  public CompletionStage<Optional<Instant>> timestampOf(String persistenceId, long sequenceNr) {
    return queries.timestampOf(persistenceId, sequenceNr);
  }

  /**
   * Loads one event. Its offset is its sequence number, from which no query by slice can resume.
   */
  @Override
  public <E>
      CompletionStage<org.apache.pekko.persistence.query.typed.EventEnvelope<E>> loadEnvelope(
          String persistenceId, long sequenceNr) {
    return queries.load(persistenceId, sequenceNr);
  }
}
