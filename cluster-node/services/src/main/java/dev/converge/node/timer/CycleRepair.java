package dev.converge.node.timer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.Chain.Link;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.RunOptions;
import dev.converge.replica.Partition;
import dev.converge.replica.entity.LocalRef;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One attempt to end a cycle of parents, by undoing the latest move that leads out of it. A state
 * depends only on its own entity's events, so that takes a write. Nodes with the same events make
 * the same request, which is deduplicated. Single-threaded; blocks.
 */
final class CycleRepair {
  private static final Logger LOG = Loggers.of(CycleRepair.class);
  private static final int PAGE = 100;

  private record Row(HybridTimestamp time, ReplicaId origin, long lsn) {}

  /** The change of a parent by the row at {@code index}, with the state before it. */
  private record Move(String key, List<Row> rows, int index, Document.State before) {
    HybridTimestamp time() {
      return rows.get(index).time();
    }
  }

  private final Partition partition;
  private final AccessRules rules;
  private final Map<String, EntityType<?, ?, ?>> types;
  private final VersionVector held;
  private final Map<String, Optional<EntityAnswer<?>>> reads = new HashMap<>();
  private final Set<String> visited = new HashSet<>();
  private final Queue<Move> latestFirst =
      new PriorityQueue<>(Comparator.comparing(Move::time).thenComparing(Move::key).reversed());

  CycleRepair(Partition partition, AccessRules rules, Map<String, EntityType<?, ?, ?>> types) {
    this.partition = partition;
    this.rules = rules;
    this.types = types;
    this.held = partition.database().held();
  }

  /** Undoes one move if an entity is still its own ancestor; throws if it cannot. */
  void run(String key) {
    if (!leadsTo(key, link(key).parent())) {
      return;
    }
    addLastMoves(key);
    Move toDeleted = null;
    while (!latestFirst.isEmpty()) {
      Move move = latestFirst.remove();
      Link former = link(move.key(), move.before());
      Chain chain = Chain.of(former).complete(this::link);
      if (chain.isWhole()) {
        undo(move);
        return;
      }
      if (leadsTo(key, former.parent())) {
        addLastMoves(former.parent()); // the former parent has moved below the cycle
        addMove(move.key(), move.rows(), move.index(), former);
      } else if (leadsTo(move.key(), key)) {
        if (toDeleted != null) {
          break; // a third move may be an old one, which took the tree from its former readers
        }
        toDeleted = move;
      }
    }
    if (toDeleted == null) {
      throw new IllegalStateException("the history has no move of a document to undo");
    }
    undo(toDeleted);
  }

  /** Follows parents, including deleted ones. */
  private boolean leadsTo(String ancestor, @Nullable String from) {
    Set<String> path = new HashSet<>();
    String key = from;
    while (key != null && path.add(key)) {
      key = link(key).parent();
    }
    return path.contains(ancestor);
  }

  private void addLastMoves(@Nullable String from) {
    for (String key = from; key != null && visited.add(key); key = link(key).parent()) {
      if (read(key).orElseThrow().state() instanceof Document.State state
          && state.status() == Status.LIVE) {
        List<Row> rows = rows(key);
        addMove(key, rows, rows.size(), link(key));
      }
    }
  }

  /** Finds the move to the place that an entity has after {@code count} rows, in O(log n) folds. */
  private void addMove(String key, List<Row> rows, int count, Link place) {
    int there = count;
    int elsewhere = -1;
    Document.State before = null;
    for (int stride = 1; there - elsewhere > 1; stride = Math.min(2 * stride, count)) {
      int probe = Math.max(there - stride, (there + elsewhere) / 2);
      Document.State state = stateAfter(key, rows, probe);
      if (state != null && Objects.equals(link(key, state).parent(), place.parent())) {
        there = probe;
      } else {
        elsewhere = probe;
        before = state;
      }
    }
    if (before != null) {
      latestFirst.add(new Move(key, rows, elsewhere, before));
    }
  }

  /** Returns null if the document had no place then, or that history is compacted. */
  private Document.@Nullable State stateAfter(String key, List<Row> rows, int count) {
    Map<ReplicaId, Long> upTo = new HashMap<>(held.entries());
    rows.subList(count, rows.size())
        .forEach(later -> upTo.merge(later.origin(), later.lsn() - 1, Math::min));
    upTo.values().removeIf(lsn -> lsn == 0);
    return ref(key)
        .getAt(VersionVector.of(upTo))
        .toCompletableFuture()
        .join()
        .map(answer -> (Document.State) answer.state())
        .filter(state -> link(key, state).status() != Status.ABSENT)
        .orElse(null);
  }

  private List<Row> rows(String key) {
    List<Row> rows = new ArrayList<>();
    List<LogRow> page = partition.database().entityRows(key, 0, PAGE);
    while (!page.isEmpty()) {
      for (LogRow row : page) {
        if (row.entry() instanceof LogEntry.Event event) {
          rows.add(new Row(event.record().time(), row.origin(), row.lsn()));
        }
      }
      page = partition.database().entityRows(key, page.getLast().position(), PAGE);
    }
    rows.sort(Comparator.comparing(Row::time).thenComparing(Row::origin));
    return rows;
  }

  /** Writes the former place, and then the undone one as a side of a conflict with that write. */
  private void undo(Move move) {
    String key = move.key();
    EntityAnswer<?> read = read(key).orElseThrow();
    Document.State present = (Document.State) read.state();
    boolean isTop = link(key, move.before()).parent() == null;
    Set<String> names = new TreeSet<>(present.fields().keySet());
    names.addAll(move.before().fields().keySet());
    names.removeIf(name -> !rules.isPlaceField(Keys.typeOf(key), name, isTop));
    String writers =
        names.stream()
            .map(name -> present.fields().get(name))
            .filter(Objects::nonNull)
            .map(Document.Field::dot)
            .toList()
            .toString();
    UUID request = UUID.nameUUIDFromBytes(writers.getBytes(StandardCharsets.UTF_8));
    ref(key)
        .runIf(
            now -> now.parked() == 0 && now.version().equals(read.version()),
            new Document.Command.Patch(values(move.before(), names)),
            RunOptions.LOCAL.withRequest(new OriginId("undo-move-" + request)))
        .toCompletableFuture()
        .join();
    LOG.info("undid a move of {}, because concurrent moves had formed a cycle", Keys.shown(key));
    ref(key)
        .run(
            new Document.Command.Propose(values(present, names)),
            RunOptions.LOCAL
                .withRequest(new OriginId("undone-move-" + request))
                .withSeen(read.token()))
        .toCompletableFuture()
        .join();
  }

  private static Map<String, JsonNode> values(Document.State state, Set<String> names) {
    Map<String, JsonNode> values = new TreeMap<>();
    for (String name : names) {
      Document.Field field = state.fields().get(name);
      values.put(name, field == null ? NullNode.getInstance() : field.value());
    }
    return values;
  }

  private Link link(String key) {
    return read(key)
        .filter(it -> !it.version().isEmpty())
        .map(it -> link(key, it.state()))
        .orElse(Link.none(key));
  }

  private Link link(String key, Object state) {
    return rules.link(Keys.typeOf(key), Keys.idOf(key), state);
  }

  /** Reads all entities as of one moment, or moves in between could look like a cycle. */
  private Optional<EntityAnswer<?>> read(String key) {
    return reads.computeIfAbsent(
        key,
        _ ->
            partition.database().isErased(key)
                ? Optional.empty()
                : Optional.of(
                    ref(key)
                        .getAt(held)
                        .toCompletableFuture()
                        .join()
                        .orElseThrow(() ->
                            new IllegalStateException(
                                Keys.shown(key) + " cannot be read in full"))));
  }

  @SuppressWarnings("unchecked") // only documents get commands
  private LocalRef<Document.Command, ?, ?> ref(String key) {
    EntityType<?, ?, ?> type = Objects.requireNonNull(types.get(Keys.typeOf(key)));
    return (LocalRef<Document.Command, ?, ?>) partition.entities().get(type, Keys.idOf(key));
  }
}
