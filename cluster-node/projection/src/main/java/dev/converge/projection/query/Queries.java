package dev.converge.projection.query;

import com.typesafe.config.Config;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.store.internal.binding.EntitiesBinding;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.replica.threads.Failures;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.NoOffset;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;

/** The queries behind the Java and the Scala read journal. Thread-safe. */
final class Queries {
  private final EntitiesBinding binding;
  private final Persistence persistence;
  private final Executor blocking;
  private final Settings settings;

  /**
   * Ends the streams of a node that stops, which would otherwise wait for ever. Guarded by this.
   */
  private final Map<EntitiesBinding.Node, SharedKillSwitch> switches = new WeakHashMap<>();

  /** The plugin's settings; see {@code reference.conf}. */
  record Settings(boolean skipsCompacted, boolean skipsUnreadable, boolean deliversErasures) {}

  Queries(ExtendedActorSystem system, Config config) {
    this.binding = EntitiesBinding.of(system);
    this.persistence = Persistence.get(system);
    this.blocking = system.dispatchers().lookup("pekko.actor.default-blocking-io-dispatcher");
    this.settings =
        new Settings(
            config.getBoolean("skip-compacted"),
            config.getBoolean("skip-unreadable"),
            config.getBoolean("deliver-erasures"));
  }

  /** Returns the extension that defines the slices. */
  Persistence slices() {
    return persistence;
  }

  Source<String, NotUsed> liveIds() {
    return source(LiveIds::new);
  }

  Source<String, NotUsed> currentIds(Optional<String> after, long limit) {
    return this.<String>source(entities -> new CurrentIds(entities, after.orElse(""), blocking))
        .take(limit);
  }

  Source<org.apache.pekko.persistence.query.EventEnvelope, NotUsed> byId(
      String persistenceId, long from, long to, boolean isLive) {
    return source(entities ->
        new EntityEvents(
            entities,
            typeOf(entities, persistenceId),
            Keys.idOf(persistenceId),
            from,
            to,
            isLive,
            settings.skipsCompacted()));
  }

  <E> Source<EventEnvelope<E>, NotUsed> bySlices(
      String type, int minSlice, int maxSlice, Offset offset, boolean isLive) {
    if (minSlice < 0 || minSlice > maxSlice || maxSlice >= persistence.numberOfSlices()) {
      throw new IllegalArgumentException(
          "the slices must be a range within 0 to %s, but were %s to %s"
              .formatted(persistence.numberOfSlices() - 1, minSlice, maxSlice));
    }
    return fromFeed(
        offset,
        isLive,
        entities ->
            new SlicePages<E>(
                entities,
                Map.of(type, hosted(entities, type)),
                null,
                minSlice,
                maxSlice,
                persistence::sliceForPersistenceId,
                settings));
  }

  Source<org.apache.pekko.persistence.query.EventEnvelope, NotUsed> byTag(
      String tag, Offset offset, boolean isLive) {
    // Pekko's JDBC journal starts from this offset, so ported programs pass it.
    Offset from = offset.equals(Offset.sequence(0)) ? Offset.noOffset() : offset;
    return fromFeed(
            from,
            isLive,
            entities ->
                new SlicePages<>(
                    entities,
                    tagged(entities),
                    tag,
                    0,
                    persistence.numberOfSlices() - 1,
                    persistence::sliceForPersistenceId,
                    settings))
        .map(it ->
            new org.apache.pekko.persistence.query.EventEnvelope(
                it.offset(), it.persistenceId(), it.sequenceNr(), it.event(), it.timestamp()));
  }

  private static Map<String, EntityType<?, ?, ?>> tagged(Entities entities) {
    Map<String, EntityType<?, ?, ?>> types = new TreeMap<>(entities.hostedTypes());
    types.values().removeIf(type -> !ReplicatedEventSourcing.declaresTags(type));
    if (types.isEmpty()) {
      throw new IllegalArgumentException(
          "no entity type of this node has tags; override tagsFor in its ReplicatedEventSourcedBehavior");
    }
    return types;
  }

  private <E> Source<EventEnvelope<E>, NotUsed> fromFeed(
      Offset offset, boolean isLive, Function<Entities, SlicePages<E>> pages) {
    if (!(offset instanceof FeedOffset) && !offset.equals(NoOffset.getInstance())) {
      throw new IllegalArgumentException(
          "the offset "
              + offset
              + " is not from a query by slice of Converge's read journal; clear it, or rename the projection");
    }
    FeedOffset from = offset instanceof FeedOffset own ? own : null;
    return source(entities ->
        new SliceEvents<>(
            entities.feed(), pages.apply(entities), from, isLive, settings.skipsCompacted()));
  }

  CompletionStage<Optional<Instant>> timestampOf(String persistenceId, long sequence) {
    return find(persistenceId, sequence)
        .thenApply(found -> found.map(it -> Instant.ofEpochMilli(it.event().time().millis())));
  }

  @SuppressWarnings("unchecked") // as in every read journal, the caller names the event type
  <E> CompletionStage<EventEnvelope<E>> load(String persistenceId, long sequence) {
    return find(persistenceId, sequence)
        .thenApply(found -> {
          Folded<?> outcome =
              found.orElseThrow(() ->
                  new NoSuchElementException(
                      "%s has no final event with an effect at sequence number %s"
                          .formatted(persistenceId, sequence)));
          return EventEnvelope.create(
              Offset.sequence(sequence),
              persistenceId,
              sequence,
              (E) outcome.effect().orElseThrow(),
              outcome.event().time().millis(),
              Keys.typeOf(persistenceId),
              persistence.sliceForPersistenceId(persistenceId));
        });
  }

  /** Returns the event that a query would emit with this sequence number. */
  private CompletionStage<Optional<Folded<?>>> find(String persistenceId, long sequence) {
    if (sequence < 1 || sequence > Integer.MAX_VALUE) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    int position = (int) sequence - 1;
    CompletionStage<Optional<Folded<?>>> found =
        node()
            .thenCompose(node ->
                node.entities()
                    .get(typeOf(node.entities(), persistenceId), Keys.idOf(persistenceId))
                    .history(position, 1)
                    .thenApply(page ->
                        page.events().stream()
                            .<Folded<?>>map(one -> one)
                            .filter(one ->
                                page.from() == position && one.isFinal() && Histories.counts(one))
                            .findFirst()));
    return Histories.unlessErased(found, Optional.empty());
  }

  private static EntityType<?, ?, ?> typeOf(Entities entities, String persistenceId) {
    String type = Keys.typeOf(persistenceId);
    if (type.isEmpty()) {
      throw new IllegalArgumentException(
          "a persistence id must have the form TYPE|ID, but was '" + persistenceId + "'");
    }
    return hosted(entities, type);
  }

  private static EntityType<?, ?, ?> hosted(Entities entities, String name) {
    EntityType<?, ?, ?> type = entities.hostedTypes().get(name);
    if (type == null) {
      throw new IllegalArgumentException(
          "entity type '%s' is not hosted on this node, which has %s"
              .formatted(name, entities.hostedTypes().keySet()));
    }
    return type;
  }

  private CompletionStage<EntitiesBinding.Node> node() {
    CompletionStage<EntitiesBinding.Node> node = binding.node();
    return node != null
        ? node
        : CompletableFuture.failedFuture(
            new IllegalStateException(
                "this actor system belongs to no Converge node; call ConvergeReadJournal.bind(system, node)"));
  }

  /** Returns a source that creates a pager each time that it is run. */
  private <T> Source<T, NotUsed> source(Function<Entities, Pager<T>> open) {
    return Source.<T, NotUsed>lazyCompletionStageSource(() ->
            node()
                .thenApply(
                    node -> pages(open.apply(node.entities())).via(switchOf(node).<T>flow())))
        .mapError(CompletionException.class, Failures::cause)
        .mapMaterializedValue(_ -> NotUsed.getInstance());
  }

  private static <T> Source<T, NotUsed> pages(Pager<T> pager) {
    return Source.<Pager<T>, List<T>>unfoldAsync(
            pager,
            it ->
                it.isDone()
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : it.next().thenApply(page -> Optional.of(Pair.create(it, page))))
        .mapConcat(page -> page);
  }

  private synchronized SharedKillSwitch switchOf(EntitiesBinding.Node node) {
    return switches.computeIfAbsent(
        node,
        _ -> {
          SharedKillSwitch streams = KillSwitches.shared("converge-node");
          node.terminated()
              .whenComplete((_, error) ->
                  streams.abort(new IllegalStateException("the Converge node has stopped", error)));
          return streams;
        });
  }
}
