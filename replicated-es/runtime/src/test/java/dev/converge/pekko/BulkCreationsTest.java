package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.OriginId;
import dev.converge.pekko.Notes.Append;
import dev.converge.replica.entity.command.BulkRef;
import dev.converge.replica.entity.command.Observation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first command to a new entity in a bulk write, and all that can happen meanwhile. */
class BulkCreationsTest {
  /** The number of times that each entity was loaded. */
  private static final Map<String, Integer> LOADS = new ConcurrentHashMap<>();

  private static final EntityType<Append, Notes.Appended, List<String>> NOTES =
      EntityType.of(
          "notes",
          Notes.Appended.class,
          id -> {
            LOADS.merge(id, 1, Integer::sum);
            return new Notes();
          });

  @TempDir static Path folder;
  private static TestCluster cluster;
  private static TestCluster.Node node;
  private static TestCluster.Node peer;

  @BeforeAll
  static void start() {
    cluster = new TestCluster(folder);
    node = cluster.start("n1", NOTES, Board.TYPE, Fragile.TYPE);
    peer = cluster.start("n2", NOTES, Board.TYPE, Fragile.TYPE);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static CompletionStage<EntityAnswer<List<String>>> inBulk(String id, String text) {
    return BulkRef.of(node.get(NOTES, id)).run(new Append(text));
  }

  private static List<String> notes(String id) {
    return join(node.get(NOTES, id).get()).state();
  }

  /** A precondition that holds its command back, after the entity was loaded. */
  private static final class Gate<S> implements Observation<S> {
    final CompletableFuture<Boolean> reached = new CompletableFuture<>();
    final CompletableFuture<Boolean> open = new CompletableFuture<>();

    @Override
    public boolean test(EntityAnswer<S> present) {
      reached.complete(true);
      return join(open);
    }
  }

  @Test
  void a_new_entity_is_kept_in_memory_neither_here_nor_at_a_peer() {
    // The filter of stored keys takes a few new ones for known, and those are loaded as usual.
    List<String> ids =
        IntStream.range(0, 600)
            .mapToObj(i -> "new-" + i)
            .filter(id -> !node.database.mayHave(NOTES.key(id)))
            .toList();
    for (CompletionStage<EntityAnswer<List<String>>> written :
        ids.stream().map(id -> inBulk(id, id)).toList()) {
      EntityAnswer<List<String>> answer = join(written);
      assertThat(answer.state()).containsExactly(answer.id());
      assertThat(answer.token()).isNotEqualTo(SessionToken.EMPTY);
    }
    cluster.settle();
    assertThat(ids).allSatisfy(id -> assertThat(LOADS).containsEntry(id, 1));

    List<String> newest = ids.subList(ids.size() - 100, ids.size());
    assertThat(newest).allSatisfy(id -> assertThat(notes(id)).containsExactly(id));
    assertThat(newest.stream().filter(id -> LOADS.getOrDefault(id, 0) == 2)).hasSizeGreaterThan(80);
  }

  @Test
  void concurrent_writers_get_distinct_dots_and_keep_their_order() throws Exception {
    int writers = 4;
    int entities = 400;
    CyclicBarrier together = new CyclicBarrier(writers);
    ExecutorService threads = Executors.newFixedThreadPool(writers);
    List<Future<List<CompletionStage<EntityAnswer<List<String>>>>>> sent = new ArrayList<>();
    for (int w = 0; w < writers; w++) {
      int writer = w;
      sent.add(
          threads.submit(() -> {
            List<CompletionStage<EntityAnswer<List<String>>>> answers = new ArrayList<>();
            for (int i = 0; i < entities; i++) {
              together.await(20, TimeUnit.SECONDS);
              EntityRef<Append, ?, List<String>> plain = node.get(NOTES, "raced-" + i);
              for (int step = 0; step < 2; step++) {
                boolean isBulk = ((writer + i % 2) >> step & 1) == 0 || i % 3 == 0;
                answers.add(
                    (isBulk ? BulkRef.of(plain) : plain).run(new Append(writer + "." + step)));
              }
              if (i % 20 == 0) {
                answers.forEach(TestCluster::join);
              }
            }
            return answers;
          }));
    }
    threads.shutdown();
    List<String> dots = new ArrayList<>();
    for (var answers : sent) {
      for (var written : answers.get()) {
        EntityAnswer<List<String>> answer = join(written);
        answer.written().forEach(dot -> dots.add(answer.id() + " " + dot));
      }
    }
    assertThat(dots).hasSize(2 * writers * entities).doesNotHaveDuplicates();
    for (int i = 0; i < entities; i++) {
      List<String> state = notes("raced-" + i);
      assertThat(state).hasSize(2 * writers);
      for (int writer = 0; writer < writers; writer++) {
        assertThat(state).containsSubsequence(writer + ".0", writer + ".1");
      }
    }
  }

  @Test
  void a_retry_a_read_and_an_erasure_wait_for_the_creation() {
    Gate<List<String>> gate = new Gate<>();
    RunOptions named = RunOptions.DEFAULT.withRequest(new OriginId("once"));
    EntityRef<Append, ?, List<String>> ref = node.get(NOTES, "waited-for");
    var first = BulkRef.of(ref).runIf(gate, new Append("a"), named);
    join(gate.reached);
    var retry = BulkRef.of(ref).run(new Append("b"), named);
    var read = ref.get();
    gate.open.complete(true);

    List<Dot> written = join(first).written();
    assertThat(written).hasSize(1);
    assertThat(join(retry).written()).isEqualTo(written);
    assertThat(join(read).state()).containsExactly("a");

    gate = new Gate<>();
    var doomed = BulkRef.of(node.get(NOTES, "erased")).runIf(gate, new Append("a"), named);
    join(gate.reached);
    var erasure = node.entities.erase(NOTES, "erased", "a test", RunOptions.DEFAULT);
    gate.open.complete(true);
    assertThat(join(erasure).dot().sequence())
        .isEqualTo(join(doomed).written().get(0).sequence() + 1);
    assertThatThrownBy(() -> join(inBulk("erased", "b")))
        .hasCauseInstanceOf(EntityErasedException.class);
  }

  @Test
  void a_conflict_with_a_row_that_arrives_meanwhile_is_listed() {
    Board.Command pin = Board.Command.pin("east", "note");
    join(peer.get(Board.TYPE, "both").run(pin));
    Gate<Board.State> gate = new Gate<>();
    var written = BulkRef.of(node.get(Board.TYPE, "both")).runIf(gate, pin, RunOptions.DEFAULT);
    join(gate.reached);
    cluster.ship(peer, node);
    gate.open.complete(true);
    join(written);

    eventually(() -> assertThat(node.entities.conflicted()).hasSize(1));
    assertThat(join(node.get(Board.TYPE, "both").conflicts())).hasSize(1);
  }

  @Test
  void a_failure_affects_only_its_command_and_stores_nothing() {
    List<String> words = List.of("onCommand:assert", "encode:runtime", "onEvent:runtime");
    var failed = words.stream().map(it -> BulkRef.of(node.get(Fragile.TYPE, it)).run(it)).toList();
    var unloadable = BulkRef.of(node.get(Fragile.TYPE, "factory:linkage")).run("word");
    var refused = inBulk("refused", " ");
    var last = inBulk("refused", "text");

    failed.forEach(it -> assertThatThrownBy(() -> join(it)).hasMessageContaining("threw"));
    assertThatThrownBy(() -> join(unloadable)).hasMessageContaining("cannot be loaded");
    assertThatThrownBy(() -> join(refused)).hasCauseInstanceOf(CommandRefusedException.class);
    assertThat(join(last).state()).containsExactly("text");
    for (String id : words) {
      assertThat(join(node.get(Fragile.TYPE, id).run("word")).state()).containsExactly("word");
    }
  }

  @Test
  void a_stop_answers_every_creation() {
    TestCluster.Node leaving = cluster.start("n3", NOTES);
    var answers =
        IntStream.range(0, 500)
            .mapToObj(i -> BulkRef.of(leaving.get(NOTES, "last-" + i)).run(new Append("x")))
            .toList();
    join(leaving.entities.stop());
    for (var answer : answers) {
      Throwable error = join(answer.handle((done, failure) -> failure));
      if (error != null) {
        assertThat(error).hasMessageContaining("stopping");
      }
    }
    assertThat(leaving.entities.status().live()).isZero();
    cluster.retire(leaving);
  }
}
