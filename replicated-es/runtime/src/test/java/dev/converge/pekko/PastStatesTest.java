package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.replica.snapshot.SnapshotHeader;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares past states with a plain fold of the journal's events. */
@Tag("integration")
class PastStatesTest {
  private static final String ID = "c";

  record Entry(int value) {}

  /** Shows any difference in the order of events, or in the decisions on them. */
  record Chain(int events, int hash) {
    Chain with(Dot dot, int value) {
      return new Chain(events + 1, Objects.hash(hash, dot.toString(), value));
    }
  }

  /** Negates an event that is concurrent with an earlier one. */
  private final class Chained extends ReplicatedEntity<Entry, Entry, Chain> {
    @Override
    public Chain emptyState() {
      return new Chain(0, 0);
    }

    @Override
    public Effect<Entry> onCommand(Chain state, Entry command) {
      return Effect.persist(command);
    }

    @Override
    public Chain onEvent(Chain state, Entry event, EventContext context) {
      applied.incrementAndGet();
      return state.with(context.dot(), event.value());
    }

    @Override
    public ConflictResolver<Chain, Entry> conflicts() {
      return Resolvers.custom(
          _ -> Set.of("all"),
          conflict ->
              Decision.replace(new Entry(-conflict.event().payload().value()), "concurrent"));
    }
  }

  /** The entity after an event. */
  private record Step(
      Dot dot, long millis, VersionVector version, Chain state, boolean isInConflict) {}

  private final AtomicInteger applied = new AtomicInteger();
  private final EntityType<Entry, Entry, Chain> type =
      EntityType.<Entry, Entry, Chain>of("chain", Entry.class, _ -> new Chained())
          .withStates(Chain.class)
          .withDeleteEventsOnSnapshot();

  private TestCluster cluster;

  @BeforeEach
  void start(@TempDir Path folder) {
    cluster = new TestCluster(folder, "converge.memory.budget = 1 MiB");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private EntityRef<Entry, Entry, Chain> at(Node node) {
    return node.get(type, ID);
  }

  private void write(Node node, int count) {
    IntStream.rangeClosed(1, count)
        .mapToObj(i -> at(node).run(new Entry(i)))
        .toList()
        .forEach(TestCluster::join);
  }

  /** Makes all events final, and their millisecond too. */
  private void settle(Node node) {
    cluster.shipAll();
    Instant last = Instant.ofEpochMilli(plainFold(node).getLast().millis());
    eventually(() -> {
      cluster.settle();
      assertThat(join(at(node).stateAt(last)).isFinal()).isTrue();
    });
  }

  private List<Step> plainFold(Node node) {
    List<EventRecord> events = new ArrayList<>();
    for (List<LogRow> page = node.database.entityRows(type.key(ID), 0, 500);
        !page.isEmpty();
        page = node.database.entityRows(type.key(ID), page.getLast().position(), 500)) {
      page.forEach(row -> events.add(((LogEntry.Event) row.entry()).record()));
    }
    events.sort(Comparator.comparing(EventRecord::time).thenComparing(EventRecord::dot));
    List<Step> steps = new ArrayList<>();
    Chain state = new Chain(0, 0);
    VersionVector version = VersionVector.empty();
    for (EventRecord event : events) {
      boolean isInConflict = !event.context().vector().covers(version);
      int value = type.events().decode(event.payload()).value();
      state = state.with(event.dot(), isInConflict ? -value : value);
      version = version.with(event.dot().replica(), event.dot().sequence());
      steps.add(new Step(event.dot(), event.time().millis(), version, state, isInConflict));
    }
    return steps;
  }

  private static Chain stateAt(List<Step> steps, long millis) {
    return steps.stream()
        .filter(it -> it.millis() <= millis)
        .map(Step::state)
        .reduce(new Chain(0, 0), (_, later) -> later);
  }

  private void assertPast(Node node, List<Step> steps, Step step, boolean mustBeFinal) {
    EntityAnswer<Chain> after = join(at(node).stateAfter(step.dot())).orElseThrow();
    assertThat(after.state()).as("after %s", step).isEqualTo(step.state());
    assertThat(after.version()).isEqualTo(step.version());
    assertThat(after.isFinal() || !mustBeFinal).as("final after %s", step).isTrue();
    for (long millis : List.of(step.millis() - 1, step.millis())) {
      EntityAnswer<Chain> then = join(at(node).stateAt(Instant.ofEpochMilli(millis)));
      assertThat(then.state()).as("at %s", millis).isEqualTo(stateAt(steps, millis));
      assertThat(then.isFinal() || !mustBeFinal).as("final at %s", millis).isTrue();
    }
  }

  private List<Chain> pagedStates(Node node, int limit) {
    List<Chain> states = new ArrayList<>();
    for (int from = 0, total = 1; from < total; ) {
      HistoryWithStates<Entry, Chain> history = join(at(node).historyWithStates(from, limit));
      assertThat(history.states()).hasSameSizeAs(history.page().events()).hasSizeBetween(1, limit);
      states.addAll(history.states());
      from = history.page().next();
      total = history.page().total();
    }
    return states;
  }

  private void awaitRows(Node node) {
    join(at(node).get(ReadLevel.session(SessionToken.of(node.database.held())), null));
  }

  static LongStream seeds() {
    Long chosen = Long.getLong("converge.seed");
    return chosen == null ? LongStream.rangeClosed(1, 3) : LongStream.of(chosen);
  }

  @ParameterizedTest(name = "-Dconverge.seed={0}")
  @MethodSource("seeds")
  void each_past_state_equals_a_plain_fold_of_the_events_up_to_it(long seed) {
    Random random = new Random(seed);
    List<Node> nodes =
        List.of(cluster.start("n1", type), cluster.start("n2", type), cluster.start("n3", type));
    List<EntityAnswer<Chain>> saidToBeFinal = new ArrayList<>();
    for (int round = 0; round < 40; round++) {
      Node node = nodes.get(random.nextInt(3));
      write(node, 1 + random.nextInt(12));
      switch (random.nextInt(6)) {
        case 0 -> cluster.settle();
        case 1, 2 -> cluster.ship(nodes.get(random.nextInt(3)), node);
        default -> {}
      }
      awaitRows(node);
      List<Step> steps = plainFold(node);
      Step step = steps.get(random.nextInt(steps.size()));
      assertPast(node, steps, step, false);
      join(at(node).stateAfter(step.dot()))
          .filter(EntityAnswer::isFinal)
          .ifPresent(saidToBeFinal::add);
    }
    settle(nodes.getFirst());
    List<Step> steps = plainFold(nodes.getFirst());
    List<Chain> states = steps.stream().map(Step::state).toList();
    assertThat(steps).anyMatch(Step::isInConflict);
    assertThat(saidToBeFinal).isNotEmpty().allMatch(it -> states.contains(it.state()));
    awaitSnapshot(nodes.getFirst(), steps.size() - 20);

    Node restarted = Deploys.deploy(cluster, nodes.getFirst(), type);
    write(restarted, 3);
    settle(restarted);
    List<Step> all = plainFold(restarted);
    all.forEach(step -> assertPast(restarted, all, step, true));
    assertThat(pagedStates(restarted, 1 + random.nextInt(100)))
        .isEqualTo(all.stream().map(Step::state).toList());
  }

  private void awaitSnapshot(Node node, long events) {
    eventually(() -> {
      join(at(node).history(Integer.MAX_VALUE, 1));
      assertThat(node.database.checkpoints(type.key(ID)))
          .anyMatch(one -> SnapshotHeader.read(one.bytes()).size() >= events);
    });
  }

  @Test
  void a_state_is_not_final_while_a_late_event_can_change_it() {
    Node one = cluster.start("n1", type);
    Node late = cluster.start("n2", type);
    write(late, 1);
    one.clock.observe(late.clock.now());
    write(one, 3_000);
    List<Step> alone = plainFold(one);
    Step middle = alone.get(1_000);
    Instant time = Instant.ofEpochMilli(middle.millis());

    assertPast(one, alone, middle, false);
    assertThat(join(at(one).stateAt(time)).isFinal()).isFalse();
    assertThat(join(at(one).stateAfter(middle.dot())).orElseThrow().isFinal()).isFalse();

    settle(one);
    List<Step> all = plainFold(one);
    assertThat(all.get(1_001).dot()).isEqualTo(middle.dot());
    assertPast(one, all, all.get(1_001), true);
    assertThat(join(at(one).stateAt(Instant.MAX)))
        .returns(false, EntityAnswer::isFinal)
        .returns(all.getLast().state(), EntityAnswer::state);
    assertThat(join(at(one).stateAt(Instant.MIN)).version().isEmpty()).isTrue();
    assertThat(join(at(one).stateAfter(new Dot(ReplicaId.of("other"), 1)))).isEmpty();

    applied.set(0);
    assertPast(one, all, all.get(1_001), true);
    assertThat(applied.get()).as("events folded by three repeated reads").isLessThan(100);
  }

  @Test
  void a_compacted_time_is_an_error_and_the_time_after_it_has_the_state_of_the_snapshot() {
    Node node = cluster.start("n1", type);
    write(node, 1);
    settle(node);
    write(node, 19);
    settle(node);
    awaitSnapshot(node, 20);
    List<Step> compacted = plainFold(node);
    long end = compacted.getLast().millis();
    assertThat(Deploys.compact(node)).isEqualTo(20);
    Chain present = join(at(node).get()).state();
    assertThat(join(at(node).stateAt(Instant.ofEpochMilli(end))).state()).isEqualTo(present);

    List<EntityAnswer<Chain>> later = new ArrayList<>();
    for (int i = 0; i < 25; i++) {
      later.add(join(at(node).run(new Entry(i))));
    }
    for (int round = 0; round < 2; round++) {
      assertThat(join(at(node).stateAt(Instant.ofEpochMilli(end))))
          .returns(present, EntityAnswer::state)
          .returns(true, EntityAnswer::isFinal);
      for (long millis : List.of(end - 1, compacted.getFirst().millis(), 1L)) {
        assertThatThrownBy(() -> join(at(node).stateAt(Instant.ofEpochMilli(millis))))
            .hasCauseInstanceOf(HistoryCompactedException.class)
            .hasMessageContainingAll(
                "chain", "known from " + Instant.ofEpochMilli(end), "retention");
      }
      assertThatThrownBy(() -> join(at(node).stateAfter(compacted.get(5).dot())))
          .hasCauseInstanceOf(HistoryCompactedException.class);
      assertThat(pagedStates(node, 7)).isEqualTo(later.stream().map(EntityAnswer::state).toList());
      cluster.settle();
      awaitSnapshot(node, 40);
    }
  }

  @Test
  void an_erased_entity_has_no_past() {
    Node node = cluster.start("n1", type);
    write(node, 30);
    settle(node);
    List<Step> steps = plainFold(node);
    Step step = steps.get(3);
    assertPast(node, steps, step, true);

    join(node.entities.erase(type, ID, "asked for", RunOptions.DEFAULT));

    assertThatThrownBy(() -> join(at(node).stateAt(Instant.ofEpochMilli(step.millis()))))
        .hasCauseInstanceOf(EntityErasedException.class);
    assertThatThrownBy(() -> join(at(node).stateAfter(step.dot())))
        .hasCauseInstanceOf(EntityErasedException.class);
    assertThatThrownBy(() -> join(at(node).historyWithStates(0, 10)))
        .hasCauseInstanceOf(EntityErasedException.class);
  }
}
