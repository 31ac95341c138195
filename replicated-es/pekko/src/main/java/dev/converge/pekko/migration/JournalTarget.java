package dev.converge.pekko.migration;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.ContentHash;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.wire.EventRecord;
import dev.converge.pekko.wire.EventRecordCodec;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Writes migrated events as local events into the database of a stopped node. A target entity must
 * have no history, or only events from an earlier run of the same migration, so that migrated
 * events never follow other writes. Each event is first applied to the preceding state, so that
 * nothing is stored that the entity cannot fold. Single-threaded; blocks on the database.
 *
 * @param <E> the event type
 * @param <S> the state type
 */
public final class JournalTarget<E, S> implements MigrationTarget<E> {
  private static final int PAGE = 1_000;

  private final JournalDatabase database;
  private final EntityType<?, E, S> type;
  private final NodeClock clock;
  private @Nullable Entity present;

  /** Creates a target that writes to {@code database}. */
  public JournalTarget(JournalDatabase database, EntityType<?, E, S> type, NodeClock clock) {
    this.database = database;
    this.type = type;
    this.clock = clock;
    clock.observe(database.promise().time());
  }

  /** The stored state of the entity being appended to. */
  private final class Entity {
    private final String id;
    private final ReplicatedEntity<?, E, S> code;
    private final EntityModel<S, E> model;
    private final Set<OriginId> counted = new HashSet<>();
    private long sequence;
    private HybridTimestamp latest = HybridTimestamp.ZERO;
    private S state;

    /** A description of data that no migration wrote; null if there is none. */
    private @Nullable String foreign;

    Entity(String id) {
      this.id = id;
      this.code = type.factory().apply(id);
      this.model = code.model();
      this.state = model.emptyState();
      read();
    }

    private void read() {
      if (!database.checkpoints(type.key(id)).isEmpty()) {
        foreign = "a snapshot";
      }
      long position = 0;
      List<LogRow> page = database.entityRows(type.key(id), position, PAGE);
      while (!page.isEmpty()) {
        for (LogRow row : page) {
          position = row.position();
          if (row.entry() instanceof LogEntry.Event event) {
            take(EventRecordCodec.decode(event.encoded()));
          }
        }
        page = database.entityRows(type.key(id), position, PAGE);
      }
    }

    private void take(EventRecord stored) {
      String origin = stored.originId() == null ? "" : stored.originId();
      boolean isMigrated = origin.startsWith(MigratedEvent.NAMED);
      if (isMigrated) {
        counted.add(new OriginId(origin));
      }
      if (isMigrated && stored.dot().replica().equals(database.self())) {
        sequence = stored.dot().sequence();
        latest = latest.max(stored.time());
        int version = stored.schemaVersion();
        int newest = Math.max(code.schemaVersion(), type.events().newestVersion());
        if (foreign == null && version >= code.schemaVersion() && version <= newest) {
          E event = type.events().decode(stored.payload());
          apply(event(stored, event));
        }
      } else if (foreign == null) {
        foreign = "event " + stored.dot();
      }
    }

    private ReplicatedEvent<E> event(EventRecord stored, E payload) {
      return new ReplicatedEvent<>(
          stored.dot(),
          stored.time(),
          stored.context(),
          stored.schemaVersion(),
          null,
          ContentHash.ofBytes(stored.hash()),
          payload);
    }

    private void apply(ReplicatedEvent<E> event) {
      state =
          model.apply(state, event.payload(), EventContext.of(event, Decision.apply(), List.of()));
    }

    EventRecord next(MigratedEvent<E> migrated) {
      HybridTimestamp floor = latest.max(database.promise().time());
      clock.observe(floor);
      HybridTimestamp time = migrated.time(floor, clock.now());
      Dot dot = Dot.of(database.self(), sequence + 1);
      CausalContext context =
          sequence == 0
              ? CausalContext.empty()
              : CausalContext.of(VersionVector.empty().with(database.self(), sequence));
      int version = Math.max(code.schemaVersion(), type.events().versionOf(migrated.event()));
      try {
        byte[] payload = type.events().encode(migrated.event());
        ContentHash hash = ContentHash.of(dot, time, context, version, migrated.request(), payload);
        EventRecord record =
            new EventRecord(
                dot, time, context, version, migrated.request().value(), hash.bytes(), payload);
        apply(event(record, type.events().decode(payload)));
        sequence++;
        latest = time;
        return record;
      } catch (RuntimeException e) {
        present = null; // its state is not what is stored
        throw new MigrationException(
            migrated.request() + " cannot be applied to entity '" + id + "': " + e, e);
      }
    }
  }

  @Override
  public CompletionStage<Integer> append(String id, List<MigratedEvent<E>> events) {
    Entity entity = present;
    if (entity == null || !entity.id.equals(id)) {
      entity = new Entity(id);
      present = entity;
    }
    List<EventRecord> fresh = new ArrayList<>();
    for (MigratedEvent<E> event : events) {
      if (!entity.counted.contains(event.request())) {
        if (entity.foreign != null) {
          throw new MigrationException(
              "entity '"
                  + id
                  + "' of type '"
                  + type.name()
                  + "' already has a history ("
                  + entity.foreign
                  + "), and old events cannot be inserted before it; migrate into a new"
                  + " cluster, or use another id",
              null);
        }
        fresh.add(entity.next(event));
        entity.counted.add(event.request());
      }
    }
    if (fresh.isEmpty()) {
      return CompletableFuture.completedFuture(0);
    }
    return database
        .write(type.key(id), fresh)
        .whenComplete(
            (done, error) -> {
              if (error != null) {
                present = null; // what is stored is read again
              }
            })
        .thenApply(done -> fresh.size());
  }
}
