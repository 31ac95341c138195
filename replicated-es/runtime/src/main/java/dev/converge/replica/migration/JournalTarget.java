package dev.converge.replica.migration;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ContentHash;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.entity.internal.StoredEvents;
import dev.converge.entity.internal.codec.LoggedWarnings;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Writes migrated events as local events into the database of a stopped node. A target entity must
 * have no history, or only events from an earlier run of the same migration, so that migrated
 * events never follow other writes. Each event is first folded with the preceding ones, so that
 * nothing is stored that the entity cannot fold. Single-threaded; blocks on the database.
 *
 * @param <E> the event type
 * @param <S> the state type
 */
public final class JournalTarget<E, S> implements MigrationTarget<E> {
  private static final int PAGE = 1_000;

  /** A context stores each dot after its first gap, so a run of n such events stores n²/2 dots. */
  private static final int MAX_CLOUD = 10_000;

  private final JournalDatabase database;
  private final LoggedWarnings warnings = new LoggedWarnings();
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
    private final Map<OriginId, Dot> counted = new HashMap<>();
    private final List<EventRecord> unsaved = new ArrayList<>();
    private long sequence;
    private HybridTimestamp latest = HybridTimestamp.ZERO;

    /** Null once a stored event has a schema version that this code cannot fold. */
    private @Nullable IndexedFold<S, E> fold;

    /** A description of data that no migration wrote; null if there is none. */
    private @Nullable String foreign;

    Entity(String id) {
      this.id = id;
      this.code = type.factory().apply(id);
      this.fold = new IndexedFold<>(code.model());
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
        counted.put(new OriginId(origin), stored.dot());
      }
      if (isMigrated && stored.dot().replica().equals(database.self())) {
        sequence = stored.dot().sequence();
        latest = latest.max(stored.time());
        int version = stored.schemaVersion();
        int newest = Math.max(code.schemaVersion(), type.events().newestVersion());
        if (foreign != null || version < code.schemaVersion() || version > newest) {
          fold = null;
        }
        insert(stored);
      } else if (foreign == null) {
        foreign = "event " + stored.dot();
      }
    }

    private void insert(EventRecord stored) {
      if (fold != null) {
        fold.insert(
            List.of(
                new ReplicatedEvent<>(
                    stored.dot(),
                    stored.time(),
                    stored.context(),
                    stored.schemaVersion(),
                    null,
                    ContentHash.ofBytes(stored.hash()),
                    type.events().decode(stored.payload()))));
      }
    }

    private VersionVector all() {
      return sequence == 0
          ? VersionVector.empty()
          : VersionVector.empty().with(database.self(), sequence);
    }

    Dot add(MigratedEvent<E> migrated, @Nullable CausalContext seen) {
      Dot known = counted.get(migrated.request());
      if (known != null) {
        return known;
      }
      if (foreign != null) {
        throw new MigrationException(
            "entity '%s' of type '%s' already has a history (%s), and old events cannot be inserted before it; migrate into a new cluster, or use another id"
                .formatted(id, type.name(), foreign),
            null);
      }
      CausalContext context = seen == null || !code.usesContext() ? CausalContext.of(all()) : seen;
      if (context.size() - context.vector().get(database.self()) > MAX_CLOUD) {
        throw new MigrationException(
            "%s follows over %s events that were written without having seen an earlier one; skip events in an adapter, or migrate the journal of one replica as an ordinary one"
                .formatted(migrated.request(), MAX_CLOUD),
            null);
      }
      EventRecord record = next(migrated, context);
      unsaved.add(record);
      counted.put(migrated.request(), record.dot());
      return record.dot();
    }

    private EventRecord next(MigratedEvent<E> migrated, CausalContext context) {
      HybridTimestamp floor = latest.max(database.promise().time());
      clock.observe(floor);
      HybridTimestamp time = migrated.time(floor, clock.now());
      Dot dot = Dot.of(database.self(), sequence + 1);
      int version = Math.max(code.schemaVersion(), type.events().versionOf(migrated.event()));
      try {
        byte[] payload = type.events().encode(migrated.event());
        var unused = StoredEvents.readBack(type, migrated.event(), payload, warnings);
        ContentHash hash = ContentHash.of(dot, time, context, version, migrated.request(), payload);
        EventRecord record =
            new EventRecord(
                dot, time, context, version, migrated.request().value(), hash.bytes(), payload);
        insert(record);
        if (fold != null) {
          fold.state(); // throws if the event cannot be folded
        }
        sequence++;
        latest = time;
        return record;
      } catch (RuntimeException e) {
        present = null; // its state is not what is stored
        throw new MigrationException(
            migrated.request() + " cannot be applied to entity '" + id + "': " + e, e);
      }
    }

    CompletionStage<Integer> save(Collection<CausalContext> coming) {
      List<EventRecord> fresh = List.copyOf(unsaved);
      unsaved.clear();
      if (fresh.isEmpty()) {
        return CompletableFuture.completedFuture(0);
      }
      if (fold != null) {
        fold.markFinal(latest);
        fold.release(all(), coming);
      }
      return database
          .write(type.key(id), fresh)
          .whenComplete((_, error) -> {
            if (error != null) {
              present = null; // what is stored is read again
            }
          })
          .thenApply(_ -> fresh.size());
    }
  }

  private Entity entity(String id) {
    Entity entity = present;
    if (entity == null || !entity.id.equals(id)) {
      entity = new Entity(id);
      present = entity;
    }
    return entity;
  }

  @Override
  public CompletionStage<Integer> append(String id, List<MigratedEvent<E>> events) {
    Entity entity = entity(id);
    events.forEach(event -> entity.add(event, null));
    return entity.save(List.of());
  }

  /**
   * Adds an event for the next {@link #save}, unless the entity has it, and returns its dot.
   *
   * @param seen the events that its author had seen, which this method has returned
   */
  Dot add(String id, MigratedEvent<E> event, CausalContext seen) {
    return entity(id).add(event, seen);
  }

  /**
   * Stores the added events atomically, and returns their number.
   *
   * @param coming contexts of which every later event will have seen at least one
   */
  CompletionStage<Integer> save(String id, Collection<CausalContext> coming) {
    return entity(id).save(coming);
  }
}
