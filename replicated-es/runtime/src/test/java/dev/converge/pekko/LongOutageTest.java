package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.snapshot.SnapshotHeader;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One entity takes many times more events than fit its share of memory while a node is cut off. */
@Tag("integration")
@SuppressWarnings("NullAway.Init") // the loop of the set-up runs at least once
class LongOutageTest {
  private static final int ROUNDS = 16;
  private static final int BATCH = 500;
  private static final int EVENTS = ROUNDS * BATCH;

  /**
   * An event.
   *
   * @param saw the number of events in the state that its author saw
   * @param rival the last concurrent event before it, which the resolver fills in
   */
  record Entry(long saw, String rival) {}

  record Chain(long events, int hash) {
    Chain with(Dot dot, Entry entry) {
      return new Chain(events + 1, Objects.hash(hash, dot.toString(), entry.saw(), entry.rival()));
    }
  }

  /** A hash chain, which shows any difference in the order of events or in their rivals. */
  private final class Chained extends ReplicatedEntity<String, Entry, Chain> {
    @Override
    public Chain emptyState() {
      return new Chain(0, 0);
    }

    @Override
    public Effect<Entry> onCommand(Chain state, String command) {
      return Effect.persist(new Entry(state.events(), ""));
    }

    @Override
    public Effect<Entry> onCommand(Chain state, String command, CommandAuthor<Chain> author) {
      return onCommand(author.state(), command);
    }

    @Override
    public Chain onEvent(Chain state, Entry event, EventContext context) {
      applied.incrementAndGet();
      handlerMayGoOn.join();
      if (Thread.currentThread().getName().equals("converge-fold")) {
        foldBegan.complete(null);
        foldMayGoOn.join();
      }
      return state.with(context.dot(), event);
    }

    @Override
    public ConflictResolver<Chain, Entry> conflicts() {
      return Resolvers.custom(
          event -> Set.of("all"),
          conflict ->
              Decision.replace(
                  new Entry(
                      conflict.event().payload().saw(), conflict.latestRival().dot().toString()),
                  "concurrent"));
    }
  }

  private final AtomicInteger applied = new AtomicInteger();
  private final CompletableFuture<Void> foldBegan = new CompletableFuture<>();
  private final CompletableFuture<Void> foldMayGoOn = new CompletableFuture<>();
  private volatile CompletableFuture<Void> handlerMayGoOn = CompletableFuture.completedFuture(null);
  private final EntityType<String, Entry, Chain> type =
      EntityType.<String, Entry, Chain>of("chain", Entry.class, id -> new Chained())
          .withStates(Chain.class);

  private TestCluster cluster;
  private TestCluster.Node survivor;
  private TestCluster.Node absent;
  private SessionToken early;
  private SessionToken ofAbsent;

  @BeforeEach
  void writeOnBothSides(@TempDir Path folder) {
    cluster = new TestCluster(folder, "converge.memory.budget = 1 MiB");
    survivor = cluster.start("n1", type);
    absent = cluster.start("n2", type);
    early = join(at(survivor).run("first")).token();
    cluster.settle();
    for (int round = 0; round < ROUNDS; round++) {
      ofAbsent = join(at(absent).run("alone")).token();
      writeBatch();
    }
  }

  private void writeBatch() {
    IntStream.range(0, BATCH)
        .mapToObj(i -> at(survivor).run("x"))
        .toList()
        .forEach(TestCluster::join);
  }

  @AfterEach
  void stop() {
    handlerMayGoOn.complete(null);
    foldMayGoOn.complete(null);
    cluster.close();
  }

  private EntityRef<String, Entry, Chain> at(TestCluster.Node node) {
    return node.get(type, "c");
  }

  private Chain stateOfAllRows(TestCluster.Node node) {
    return join(at(node).get(ReadLevel.session(SessionToken.of(node.database.held())), null))
        .state();
  }

  /** Folds a node's journal by the definition. */
  private Chain expected(TestCluster.Node node) {
    List<EventRecord> events = new ArrayList<>();
    List<LogRow> page = node.database.entityRows(type.key("c"), 0, 500);
    while (!page.isEmpty()) {
      page.forEach(row -> events.add(((LogEntry.Event) row.entry()).record()));
      page = node.database.entityRows(type.key("c"), page.get(page.size() - 1).position(), 500);
    }
    events.sort(Comparator.comparing(EventRecord::time).thenComparing(EventRecord::dot));
    Map<ReplicaId, EventRecord> last = new TreeMap<>();
    Chain chain = new Chain(0, 0);
    for (EventRecord event : events) {
      String rival =
          last.values().stream()
              .filter(other -> !event.context().contains(other.dot()))
              .max(Comparator.comparing(EventRecord::time).thenComparing(EventRecord::dot))
              .map(other -> other.dot().toString())
              .orElse("");
      chain =
          chain.with(event.dot(), new Entry(type.events().decode(event.payload()).saw(), rival));
      last.put(event.dot().replica(), event);
    }
    return chain;
  }

  @Test
  void a_killed_survivor_starts_from_a_tentative_checkpoint_and_serves_old_contexts() {
    foldMayGoOn.complete(null);
    survivor.close();
    survivor = cluster.start("n1", type);
    applied.set(0);
    assertThat(join(at(survivor).get()).state()).isEqualTo(expected(survivor));
    assertThat(applied.get()).isLessThan(EVENTS * 3 / 4);

    EntityAnswer<Chain> late = join(at(survivor).run("old", RunOptions.DEFAULT.withSeen(early)));
    assertThat(late.state()).isEqualTo(expected(survivor));
    Folded<Entry> written = join(at(survivor).history(EVENTS + 1, 1)).events().get(0);
    assertThat(written.effect())
        .contains(new Entry(1, new Dot(survivor.database.self(), EVENTS + 1).toString()));
    assertThat(join(at(survivor).history(0, 3)).events())
        .extracting(Folded::isFinal)
        .doesNotContainSequence(true, true);
  }

  @Test
  void an_entity_that_falls_behind_its_rows_keeps_taking_writes() {
    IntStream.range(0, 2 * ROUNDS).forEach(round -> writeBatch());
    join(at(absent).get());
    handlerMayGoOn = new CompletableFuture<>();
    applied.set(0);
    var slow = at(absent).run("slow");
    eventually(() -> assertThat(applied.get()).isPositive());
    cluster.ship(survivor, absent);
    handlerMayGoOn.complete(null);
    join(slow);

    join(foldBegan);
    assertThat(join(at(absent).run("during")).state().events()).isEqualTo(1 + ROUNDS + 2);

    foldMayGoOn.complete(null);
    Chain all = expected(absent);
    assertThat(all.events()).isEqualTo(3 * EVENTS + 1 + ROUNDS + 2);
    assertThat(stateOfAllRows(absent)).isEqualTo(all);
  }

  @Test
  void the_entity_takes_writes_while_it_merges_the_late_events() {
    cluster.ship(absent, survivor);
    var withToken = at(survivor).get(ReadLevel.session(ofAbsent), null).toCompletableFuture();
    join(foldBegan);
    EntityAnswer<Chain> during = join(at(survivor).run("during"));
    assertThat(during.isFinal()).isFalse();
    assertThat(join(at(survivor).get()).state().events()).isEqualTo(EVENTS + 2);
    assertThat(withToken).isNotDone();

    foldMayGoOn.complete(null);
    assertThat(join(withToken).state().events()).isEqualTo(EVENTS + 2 + ROUNDS);

    join(at(absent).run("still behind"));
    cluster.settle();
    Chain all = expected(survivor);
    assertThat(stateOfAllRows(survivor)).isEqualTo(all);
    assertThat(stateOfAllRows(absent)).isEqualTo(all);
    join(at(survivor).awaitFinal(during.version(), Duration.ofSeconds(20)));
    eventually(() ->
        assertThat(survivor.database.checkpoints(type.key("c")))
            .anyMatch(one -> SnapshotHeader.read(one.bytes()).size() == all.events()));

    Chain replayed = new Chain(0, 0);
    for (int from = 0; from < all.events(); from += 1_000) {
      for (Folded<Entry> event : join(at(survivor).history(from, 1_000)).events()) {
        assertThat(event.isFinal()).isTrue();
        replayed = replayed.with(event.dot(), event.effect().orElseThrow());
      }
    }
    assertThat(replayed).isEqualTo(all);
  }
}
