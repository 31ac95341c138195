package dev.converge.edge.client.core;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridLogicalClock;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.internal.replica.EntityReplica;
import dev.converge.engine.internal.sync.SyncLimits;
import dev.converge.pekko.SessionToken;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A node with real replicas of entities, and a log of its own. An entity is the list of what was
 * written to it, in the order of the fold.
 */
final class ModelNode {
  static final EntityModel<List<String>, String> MODEL =
      new EntityModel<>() {
        @Override
        public List<String> emptyState() {
          return List.of();
        }

        @Override
        public List<String> apply(List<String> state, String event, EventContext context) {
          List<String> next = new ArrayList<>(state);
          next.add(event);
          return next;
        }

        @Override
        public ConflictResolver<List<String>, String> conflicts() {
          return Resolvers.none();
        }
      };

  /** An event in a log. */
  record Row(ReplicaId origin, long lsn, EntityName entity, ReplicatedEvent<String> event) {}

  final ReplicaId id;
  final long skew;
  private final List<Row> journal = new ArrayList<>();
  private final Map<EntityName, EntityReplica<List<String>, String>> replicas = new HashMap<>();
  private final Map<EntityName, Map<Dot, Row>> rows = new HashMap<>();
  private final Set<OriginId> requests = new HashSet<>();
  private final Map<ReplicaId, HybridTimestamp> promises = new HashMap<>();
  private VersionVector vector = VersionVector.empty();
  private HybridLogicalClock clock = HybridLogicalClock.START;

  ModelNode(String name, long skew) {
    this.id = ReplicaId.of(name);
    this.skew = skew;
  }

  EntityReplica<List<String>, String> replica(EntityName entity) {
    return replicas.computeIfAbsent(
        entity, e -> new EntityReplica<>(id, MODEL, 1_000, SyncLimits.events(10_000)));
  }

  VersionVector vector() {
    return vector;
  }

  long time(long now) {
    return now + skew;
  }

  /** The time of an event that is made now. */
  long next(long now) {
    return clock.tick(time(now)).last().millis();
  }

  ReplicatedEvent<String> mint(
      EntityName entity, String payload, OriginId request, CausalContext seen, long now) {
    EntityReplica<List<String>, String> replica = replica(entity);
    clock = clock.observe(replica.latestTime()).tick(time(now));
    ReplicatedEvent<String> event =
        replica.mint(
            payload, payload.getBytes(StandardCharsets.UTF_8), clock.last(), 1, request, seen);
    store(new Row(id, vector.get(id) + 1, entity, event));
    replica.applied(List.of(event));
    return event;
  }

  private void store(Row row) {
    journal.add(row);
    if (row.event().originId() != null) {
      requests.add(row.event().originId());
    }
    vector = vector.with(row.origin(), row.lsn());
    rows.computeIfAbsent(row.entity(), e -> new HashMap<>()).put(row.event().dot(), row);
  }

  /** Goes back to a backup, and so gives out its log positions again. */
  void restore(List<Row> backup) {
    journal.clear();
    replicas.clear();
    rows.clear();
    requests.clear();
    promises.clear();
    vector = VersionVector.empty();
    for (Row row : backup) {
      replica(row.entity()).load(List.of(row.event()));
      store(row);
      clock = clock.observe(row.event().time());
    }
  }

  /** Takes what another node has and this lacks, or the first rows of it. */
  void pull(ModelNode other, int most, long now) {
    int taken = 0;
    List<Row> theirs = vector.covers(other.vector) ? List.of() : List.copyOf(other.journal);
    for (Row row : theirs) {
      if (row.lsn() <= vector.get(row.origin())) {
        continue;
      }
      if (taken++ == most) {
        return;
      }
      EntityReplica<List<String>, String> replica = replica(row.entity());
      replica.applied(replica.admit(List.of(row.event())).toPersist());
      store(row);
      clock = clock.observe(row.event().time());
    }
    // All is here, so what the other knows of everybody holds here as well.
    other.clock = other.clock.tick(other.time(now));
    other.promises.put(other.id, other.clock.last());
    other.promises.forEach((origin, time) -> promises.merge(origin, time, HybridTimestamp::max));
  }

  /** No event up to this time can come any more. */
  long finalTo(List<ModelNode> all, long now) {
    clock = clock.tick(time(now));
    promises.put(id, clock.last());
    long least = Long.MAX_VALUE;
    for (ModelNode each : all) {
      HybridTimestamp promise = promises.getOrDefault(each.id, HybridTimestamp.ZERO);
      least = Math.min(least, promise.millis() - 1);
    }
    return Math.max(0, least);
  }

  /** Which events are in the state. */
  SessionToken token(EntityName entity) {
    VersionVector token = VersionVector.empty();
    for (Row row : rows.getOrDefault(entity, Map.of()).values()) {
      if (row.lsn() > token.get(row.origin())) {
        token = token.with(row.origin(), row.lsn());
      }
    }
    return SessionToken.of(token);
  }

  /** The entity's events below a token. */
  CausalContext context(EntityName entity, SessionToken seen) {
    CausalContext context = CausalContext.empty();
    for (Row row : rows.getOrDefault(entity, Map.of()).values()) {
      if (row.lsn() <= seen.positions().get(row.origin())) {
        context = context.with(row.event().dot());
      }
    }
    return context;
  }

  SessionToken place(EntityName entity, Dot dot) {
    Row row = rows.getOrDefault(entity, Map.of()).get(dot);
    if (row == null) {
      throw new AssertionError(dot + " is not at " + id);
    }
    return SessionToken.of(VersionVector.empty().with(row.origin(), row.lsn()));
  }

  boolean has(OriginId request) {
    return requests.contains(request);
  }

  List<Row> journal() {
    return journal;
  }
}
