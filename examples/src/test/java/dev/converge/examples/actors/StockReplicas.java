package dev.converge.examples.actors;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.ReadJournalProvider;
import org.apache.pekko.persistence.query.javadsl.ReadJournal;
import org.apache.pekko.persistence.query.scaladsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.typed.PublishedEvent;
import org.apache.pekko.persistence.typed.ReplicaId;
import org.apache.pekko.persistence.typed.internal.ReplicatedEventMetadata;
import org.apache.pekko.stream.javadsl.Source;
import scala.Option;

/**
 * Two replicas of Pekko's Replicated Event Sourcing on its in-memory journal. That has no read
 * journal, so this class makes one from the published events, and holds them back during a network
 * partition.
 */
public final class StockReplicas {
  public static final List<ReplicaId> IDS =
      List.of(new ReplicaId("node-1"), new ReplicaId("node-2"));

  public static final String SETTINGS =
      """
      pekko.persistence.journal.plugin = pekko.persistence.journal.inmem
      pekko.persistence.snapshot-store.plugin = pekko.persistence.no-snapshot-store
      read-journal.class = "%s"
      """
          .formatted(PublishedJournal.class.getName());

  /** The readable events, by persistence id and index. Static, because Pekko creates the plugin. */
  private static final Map<String, CompletableFuture<EventEnvelope>> EVENTS =
      new ConcurrentHashMap<>();

  private final ActorTestKit kit;

  // Guarded by this:
  private final Map<String, Integer> counts = new HashMap<>();
  private final List<PublishedEvent> held = new ArrayList<>();
  private boolean isPartitioned;

  public StockReplicas(ActorTestKit kit) {
    this.kit = kit;
    ActorRef<PublishedEvent> link =
        kit.spawn(
            Behaviors.receiveMessage(event -> {
              if (event.getReplicatedMetaData().isPresent()) {
                append(event);
              }
              return Behaviors.same();
            }));
    kit.system()
        .classicSystem()
        .eventStream()
        .subscribe(Adapter.toClassic(link), PublishedEvent.class);
  }

  <C> List<ActorRef<C>> spawn(Function<ReplicaId, Behavior<C>> behavior) {
    return IDS.stream().map(replica -> kit.spawn(behavior.apply(replica))).toList();
  }

  private static CompletableFuture<EventEnvelope> eventAt(String id, int index) {
    return EVENTS.computeIfAbsent(id + "/" + index, key -> new CompletableFuture<>());
  }

  private synchronized void append(PublishedEvent event) {
    if (isPartitioned) {
      held.add(event);
      return;
    }
    String id = event.persistenceId().id();
    long number = event.sequenceNumber();
    var origin = event.getReplicatedMetaData().orElseThrow();
    var metadata = new ReplicatedEventMetadata(origin.replicaId(), number, origin.version(), false);
    eventAt(id, counts.merge(id, 1, Integer::sum))
        .complete(
            new EventEnvelope(
                Offset.sequence(number),
                id,
                number,
                event.event(),
                event.timestamp(),
                Option.apply(metadata)));
  }

  public synchronized void partition(boolean begins) {
    isPartitioned = begins;
    if (!begins) {
      held.forEach(this::append);
      held.clear();
    }
  }

  /** The read journal through which a replica follows the other. */
  public static final class PublishedJournal implements ReadJournalProvider {
    @Override
    public EventsByPersistenceIdQuery scaladslReadJournal() {
      return (id, from, to) ->
          Source.<Integer, EventEnvelope>unfoldAsync(
                  1,
                  index ->
                      eventAt(id, index)
                          .thenApply(event -> Optional.of(Pair.create(index + 1, event))))
              .filter(event -> event.sequenceNr() >= from)
              .asScala();
    }

    @Override
    public ReadJournal javadslReadJournal() {
      return new ReadJournal() {};
    }
  }
}
