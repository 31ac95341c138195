package dev.converge.escrow;

import static java.util.stream.Collectors.toSet;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.replica.EntityReplica;
import dev.converge.engine.internal.sync.SyncLimits;
import dev.converge.entity.internal.escrow.Distribution;
import dev.converge.entity.internal.escrow.HolderCommand;
import dev.converge.entity.internal.escrow.HolderCommand.Members;
import dev.converge.entity.internal.types.AuthorOnNode;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/** One node's journal and fold of an escrow, with the real entity and codecs. */
final class SimulatedNode {
  static final EntityType<EscrowCommand, EscrowEvent, EscrowState> TYPE = Escrow.TYPE;
  static final ReplicatedEntity<EscrowCommand, EscrowEvent, EscrowState> ENTITY =
      TYPE.factory().apply("x");

  /** An event, with the name that all executions and recoveries of its command share. */
  record Row(String name, ReplicatedEvent<EscrowEvent> event) {}

  final String name;
  final String holder;
  final List<Row> rows = new ArrayList<>();
  final Set<String> names = new HashSet<>();

  /** The writes that it has yet to write again; it serves nobody meanwhile. */
  final List<Row> tail = new ArrayList<>();

  /** The change that has suspended it, or 0. Only nodes of the same one exchange rows. */
  int suspension;

  Members members =
      new Members(
          IntStream.rangeClosed(1, 5).mapToObj(n -> "node:node-" + n).collect(toSet()), null);

  HybridTimestamp finalTime = HybridTimestamp.ZERO;
  HybridTimestamp clock = HybridTimestamp.ZERO;
  private ReplicaId self;
  private EntityReplica<EscrowState, EscrowEvent> replica;

  SimulatedNode(String name) {
    this.name = name;
    this.holder = Escrow.node(name);
    this.self = new ReplicaId(name, 1);
    this.replica = replica(FoldCheckpoint.empty(ENTITY.model()));
  }

  private EntityReplica<EscrowState, EscrowEvent> replica(
      FoldCheckpoint<EscrowState, EscrowEvent> start) {
    return new EntityReplica<>(
        self, ENTITY.model(), 1, SyncLimits.events(1), FoldOptions.DEFAULT, start);
  }

  boolean isSuspended() {
    return suspension != 0;
  }

  EscrowState state() {
    return replica.state();
  }

  VersionVector version() {
    return replica.vector();
  }

  List<Row> rowsInOrder() {
    return rows.stream()
        .sorted(Comparator.comparing(Row::event, ReplicatedEvent.TOTAL_ORDER))
        .toList();
  }

  Distribution view() {
    return Distribution.of(state(), version(), holder, name, finalTime.packed());
  }

  private record Author(EscrowState state, VersionVector version)
      implements CommandAuthor<EscrowState>, AuthorOnNode {
    @Override
    public Now now() {
      return new Now(0, 0);
    }
  }

  Effect<EscrowEvent> decide(EscrowCommand command, String device, boolean isKeyed) {
    var at =
        new HolderCommand.AtNode(
            holder, name, device, isKeyed, finalTime.packed(), members, command);
    return ENTITY.onCommand(state(), at, new Author(state(), version()));
  }

  void write(String command, boolean isKeyed, EscrowEvent event, long millis) {
    clock = clock.millis() < millis ? new HybridTimestamp(millis, 0) : clock.next();
    byte[] bytes = TYPE.events().encode(event);
    OriginId request = isKeyed ? new OriginId(command) : null;
    CausalContext seen = replica.context();
    ReplicatedEvent<EscrowEvent> made =
        replica.mint(TYPE.events().decode(bytes), bytes, clock, 1, request, EventFields.NONE, seen);
    replica.applied(List.of(made));
    rows.add(new Row(command, made));
    names.add(command);
  }

  /** Takes the first rows that it lacks, in the order of a peer's journal, which is causal. */
  void receive(SimulatedNode from, int most) {
    VersionVector held = version();
    List<Row> lacking =
        from.rows.stream().filter(row -> !held.contains(row.event().dot())).limit(most).toList();
    for (Row row : lacking) {
      rows.add(row);
      names.add(row.name());
      clock = clock.compareTo(row.event().time()) < 0 ? row.event().time() : clock;
    }
    replica.load(lacking.stream().map(Row::event).toList());
  }

  /** Continues as a new incarnation with a member's journal, and sets its own tail aside. */
  void comeBack(SimulatedNode sponsor) {
    VersionVector kept = sponsor.version();
    List<Row> own = new ArrayList<>(rows);
    own.removeIf(row -> !row.event().replica().equals(self) || kept.contains(row.event().dot()));
    tail.addAll(0, own);
    self = new ReplicaId(name, self.incarnation() + 1);
    replica = replica(FoldCheckpoint.empty(ENTITY.model()));
    rows.clear();
    names.clear();
    receive(sponsor, Integer.MAX_VALUE);
    clock = clock.compareTo(sponsor.clock) < 0 ? sponsor.clock : clock;
    suspension = 0;
  }

  void recoverNext(long millis) {
    Row row = tail.remove(0);
    if (!names.contains(row.name())) {
      write(row.name(), true, row.event().payload(), millis);
    }
  }

  /** Replaces the events that are final and stable with an encoded snapshot; returns how many. */
  long compact(VersionVector stable) {
    replica.fold().markFinal(finalTime);
    replica.fold().release(stable, List.of());
    FoldCheckpoint<EscrowState, EscrowEvent> snapshot = replica.checkpoint();
    var states = Objects.requireNonNull(TYPE.states());
    replica =
        replica(
            new FoldCheckpoint<>(
                states.decode(states.encode(snapshot.state())),
                snapshot.size(),
                snapshot.time(),
                snapshot.last(),
                snapshot.vector(),
                snapshot.dropped(),
                snapshot.kept(),
                snapshot.requests(),
                snapshot.conflicts(),
                snapshot.repeated(),
                snapshot.numbered()));
    replica.load(
        rows.stream().map(Row::event).filter(it -> !snapshot.vector().contains(it.dot())).toList());
    return replica.fold().released();
  }
}
