package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.EntityRef.Outcome;
import dev.converge.pekko.Notes.Append;
import dev.converge.pekko.Notes.Appended;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Final writes on two nodes whose rows and watermarks travel only when the test says so. */
class FinalWritesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final RunOptions FINAL =
      RunOptions.DEFAULT.withLevel(WriteLevel.finality()).withLimit(LIMIT);
  private static final EntityType<Append, Appended, String> TYPE =
      EntityType.of("letters", Appended.class, id -> new Letters());

  private static final AtomicInteger HANDLED = new AtomicInteger();

  @TempDir static Path folder;
  private static TestCluster cluster;
  private static TestCluster.Node a;
  private static TestCluster.Node b;

  /** Stores an event for each letter. Of concurrent events with one letter, the first wins. */
  private static final class Letters extends ReplicatedEntity<Append, Appended, String> {
    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public Effect<Appended> onCommand(String state, Append command) {
      return command.text().isEmpty()
          ? Effect.none()
          : new Effect.Persist<>(Stream.of(command.text().split("")).map(Appended::new).toList());
    }

    @Override
    public String onEvent(String state, Appended event, EventContext context) {
      HANDLED.incrementAndGet();
      return state + event.text();
    }

    @Override
    public ConflictResolver<String, Appended> conflicts() {
      return Resolvers.firstWriterWins(Appended::text);
    }
  }

  @BeforeAll
  static void start() {
    cluster = new TestCluster(folder);
    a = cluster.start("a", TYPE);
    b = cluster.start("b", TYPE);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Writes later than all earlier writes of both nodes. */
  private static EntityAnswer<String> write(
      TestCluster.Node node, String id, String letters, String request) {
    node.clock.observe(a.clock.now().max(b.clock.now()));
    RunOptions options = RunOptions.DEFAULT.withRequest(new OriginId(request));
    return join(node.get(TYPE, id).run(new Append(letters), options));
  }

  @Test
  void the_outcome_has_the_earlier_events_of_other_nodes_and_no_later_ones() {
    write(b, "order", "x", "1");
    EntityAnswer<String> written = write(a, "order", "yz", "2");
    write(a, "order", "w", "3");
    var waiting = a.get(TYPE, "order").awaitOutcome(written, LIMIT);
    cluster.settle();

    EntityAnswer<String> answer = join(waiting).answer();
    assertThat(written.state()).isEqualTo("yz");
    assertThat(answer.state()).isEqualTo("xyz");
    assertThat(answer.isFinal()).isTrue();
    assertThat(answer.version().get(a.database.self())).isEqualTo(2);
    assertThat(answer.token().positions().get(a.database.self()))
        .isEqualTo(written.token().positions().get(a.database.self()));
    assertThat(answer.token().positions().get(b.database.self())).isPositive();
  }

  @Test
  void a_final_write_does_not_fold_the_history_again_although_the_type_has_no_snapshots() {
    for (int i = 0; i < 5; i++) {
      write(a, "long", "x".repeat(200), "old " + i);
    }
    cluster.settle();
    for (int i = 1; i <= 3; i++) {
      int before = HANDLED.get();
      var waiting = a.get(TYPE, "long").awaitOutcome(write(a, "long", "yz", "new " + i), LIMIT);
      cluster.settle();
      assertThat(join(waiting).answer().state()).hasSize(1_000 + 2 * i);
      assertThat(HANDLED.get() - before).isLessThan(200);
    }
    TestCluster.eventually(() -> assertThat(a.entities.status().notSettled()).isZero());
  }

  @Test
  void a_write_that_loses_reports_the_decision() {
    write(b, "lost", "x", "1");
    var waiting = a.get(TYPE, "lost").awaitOutcome(write(a, "lost", "yx", "2"), LIMIT);
    cluster.settle();

    Outcome<Appended, String> outcome = join(waiting);
    assertThat(outcome.answer().state()).isEqualTo("xy");
    assertThat(outcome.decision()).containsInstanceOf(Decision.Discard.class);
    assertThat(outcome.answer().lost()).isNotBlank();
  }

  @Test
  void a_retry_has_the_outcome_of_the_execution_that_counts_also_after_eviction() {
    EntityAnswer<String> counted = write(a, "retry", "pq", "once");
    write(a, "retry", "r", "other");
    var waiting = b.get(TYPE, "retry").awaitOutcome(write(b, "retry", "pq", "once"), LIMIT);
    cluster.settle();
    EntityAnswer<String> answer = join(waiting).answer();
    assertThat(answer.state()).isEqualTo("pq");
    assertThat(answer.written()).isEqualTo(counted.written());

    var ref = b.get(TYPE, "retry");
    eventually(() -> assertThat(join(ref.awaitFinal(counted.written().get(1), LIMIT))).isEmpty());
    assertThat(join(ref.run(new Append("pq"), FINAL.withRequest(new OriginId("once")))))
        .isEqualTo(answer);
  }

  @Test
  void a_command_without_events_is_not_final() {
    write(a, "none", "x", "1");
    cluster.settle();
    eventually(() -> assertThat(join(a.get(TYPE, "none").get()).isFinal()).isTrue());

    assertThat(join(a.get(TYPE, "none").run(new Append(""), FINAL)).isFinal()).isFalse();
  }

  @Test
  void a_timeout_says_that_the_write_is_committed() {
    EntityAnswer<String> written = write(a, "late", "x", "1");

    assertThatThrownBy(() -> join(a.get(TYPE, "late").awaitOutcome(written, Duration.ofMillis(20))))
        .cause()
        .isInstanceOfSatisfying(
            WriteLevelNotReachedException.class,
            late -> assertThat(late.answer()).isEqualTo(written));
  }

  @Test
  void a_thousand_waiting_writes_occupy_no_threads() {
    int before = ManagementFactory.getThreadMXBean().getThreadCount();
    List<CompletableFuture<EntityAnswer<String>>> waiting =
        IntStream.range(0, 1_000)
            .mapToObj(i ->
                a.get(TYPE, "many-" + i % 50).run(new Append("x"), FINAL).toCompletableFuture())
            .toList();
    for (int i = 0; i < 50; i++) {
      assertThat(join(a.get(TYPE, "many-" + i).get()).state()).hasSize(20);
    }

    assertThat(waiting).noneMatch(CompletableFuture::isDone);
    assertThat(ManagementFactory.getThreadMXBean().getThreadCount()).isLessThan(before + 100);
    assertThat(write(a, "beside", "x", "1").state()).as("no pool is exhausted").isEqualTo("x");
    cluster.settle();
    for (int i = 0; i < waiting.size(); i++) {
      assertThat(join(waiting.get(i)).state()).hasSize(1 + i / 50);
    }
  }
}
