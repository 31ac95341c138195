package dev.converge.pekko.batch;

import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.node.json.Json;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.RequestReusedException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.TestCluster;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.pekko.batch.Account.Add;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.replication.LostWrite;
import dev.converge.replica.wire.BatchMark;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Batches on real databases; rows go from node to node when the test says so. */
class EntityBatchTest {
  @TempDir Path folder;
  private TestCluster cluster;

  @BeforeEach
  void begin() {
    cluster = new TestCluster(folder);
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  /** Returns a batch of ids and their commands, in turn. */
  private static Batch batch(Object... parts) {
    Batch batch = new Batch();
    for (int i = 0; i < parts.length; i += 2) {
      Add add = parts[i + 1] instanceof Integer amount ? new Add(amount) : (Add) parts[i + 1];
      batch.add(Account.TYPE, (String) parts[i], add);
    }
    return batch;
  }

  private static CompletionStage<Batch.Result> run(Node node, Object... parts) {
    return node.entities.run(batch(parts), RunOptions.DEFAULT);
  }

  private static RunOptions keyed(String key) {
    return RunOptions.DEFAULT.withRequest(new OriginId(key));
  }

  private static List<Long> balances(Node node, String... ids) {
    return List.of(ids).stream().map(id -> join(node.get(Account.TYPE, id).get()).state()).toList();
  }

  private static List<LogRow> log(Node node) {
    return node.database.log(node.database.self(), 0, 10_000, Long.MAX_VALUE);
  }

  private static EventRecord event(LogRow row) {
    return ((LogEntry.Event) row.entry()).record();
  }

  private static BatchRefusedException refusal(CompletionStage<?> batch) {
    Throwable error = catchThrowable(() -> join(batch));
    assertThat(error).hasCauseInstanceOf(BatchRefusedException.class);
    return (BatchRefusedException) error.getCause();
  }

  @Test
  void the_parts_get_adjacent_rows_that_begin_at_one_time() {
    Node node = cluster.start("n1", Account.TYPE);
    Batch batch = batch("b", new Add(-5, 2), "c", new Add(1, 0));
    Batch.Part<Add, Long> a = batch.add(Account.TYPE, "a", new Add(10));

    Batch.Result result = join(node.entities.run(batch, RunOptions.DEFAULT));

    assertThat(result.of(a).state()).isEqualTo(110);
    assertThat(result.answers()).extracting(it -> it.written().size()).containsExactly(2, 0, 1);
    assertThat(result.token().positions()).isEqualTo(node.database.held());
    List<LogRow> rows = log(node);
    assertThat(rows)
        .extracting(BatchMark::of)
        .containsExactly(new BatchMark(2, 0, 0), new BatchMark(1, 0, 0), new BatchMark(0, 0, 0));
    assertThat(event(rows.get(1)).time()).isEqualTo(event(rows.get(0)).time());
    assertThat(event(rows.get(2)).time()).isEqualTo(event(rows.get(0)).time());
    assertThat(HexFormat.of().formatHex(event(rows.get(1)).fields().values().get(6)))
        .as("the stored format")
        .isEqualTo("000100000000");
    node.close();
    assertThat(balances(cluster.start("n1", Account.TYPE), "a", "b", "c"))
        .containsExactly(110L, 90L, 100L);
  }

  @Test
  void a_part_that_is_refused_or_cannot_be_folded_or_is_erased_leaves_no_trace_of_the_others() {
    Node node = cluster.start("n1", Account.TYPE);
    join(node.entities.erase(Account.TYPE, "gone", "test", RunOptions.DEFAULT));

    BatchRefusedException refused = refusal(run(node, "z", 1, "a", -101, "m", 1));
    assertThat(refused.part()).isEqualTo(1);
    assertThat(refused).hasMessageContainingAll("account/a", "too low", "nothing was written");
    assertThat(refused.getCause()).isExactlyInstanceOf(CommandRefusedException.class);
    assertThat(refusal(run(node, "z", 1, "m", 1, "a", (int) Account.UNFOLDABLE)).part())
        .isEqualTo(2);
    assertThat(refusal(run(node, "a", 1, "gone", 1)).getCause())
        .isInstanceOf(EntityErasedException.class);
    assertThat(refusal(run(node, "a", new Add(1, 6_000), "z", new Add(1, 6_000))))
        .hasMessageContaining("split it");

    assertThat(balances(node, "a", "m", "z")).containsOnly(100L);
    assertThat(log(node)).hasSize(1);
    join(run(node, "z", 1, "m", 1, "a", -2));
    assertThat(balances(node, "a", "m", "z")).containsExactly(98L, 101L, 101L);
  }

  @Test
  void a_batch_that_cannot_be_one_is_rejected_with_the_remedy() {
    Node node = cluster.start("n1", Account.TYPE);
    assertThatThrownBy(() -> run(node)).hasMessageContaining("1 to 100");
    assertThatThrownBy(() -> run(node, "a", 1, "a", 2)).hasMessageContaining("combine them");
    List<String> keys = List.of("account|shop-1/a", "account|shop-2/a");
    LocalBatch.check(keys, new PartitionLayout(1, 1));
    assertThatThrownBy(() -> LocalBatch.check(keys, new PartitionLayout(4, 1)))
        .hasMessageContainingAll("'shop-1' and 'shop-2'", "key-segments");
  }

  @Test
  void a_retry_has_no_effect_even_on_a_part_that_changed_nothing_or_would_now_be_refused() {
    Node node = cluster.start("n1", Account.TYPE);
    RunOptions key = RunOptions.DEFAULT.withRequest(new OriginId("k"), new byte[] {1});
    Batch.Result first = join(node.entities.run(batch("a", -100, "b", new Add(1, 0)), key));

    Batch.Result again = join(node.entities.run(batch("a", -100, "b", 5), key));

    assertThat(again.answers().get(0).place()).isEqualTo(first.answers().get(0).place());
    assertThat(balances(node, "a", "b")).containsExactly(0L, 100L);
    RunOptions other = RunOptions.DEFAULT.withRequest(new OriginId("k"), new byte[] {2});
    assertThat(refusal(node.entities.run(batch("a", 1, "b", 1), other)).getCause())
        .isInstanceOf(RequestReusedException.class);
  }

  @Test
  void a_key_that_another_request_has_used_does_not_swallow_a_batch() {
    Node node = cluster.start("n1", Account.TYPE);
    join(node.get(Account.TYPE, "a").run(new Add(1), keyed("k")));
    join(node.entities.run(batch("a", 1, "b", 1), keyed("k")));
    join(node.entities.run(batch("a", 1, "c", 1), keyed("k")));
    assertThat(balances(node, "a", "b", "c")).containsExactly(103L, 101L, 101L);
  }

  @Test
  void a_part_that_times_out_releases_the_others() {
    Node node = cluster.start("n1", Account.TYPE);
    SessionToken missing =
        SessionToken.of(node.database.held().with(new ReplicaId("elsewhere", 1), 5));
    RunOptions options = RunOptions.DEFAULT.withSeen(missing).withLimit(Duration.ofMillis(20));
    assertThatThrownBy(() -> join(node.entities.run(batch("a", 1, "b", 1), options)))
        .hasCauseInstanceOf(EntityUnavailableException.class);
    join(run(node, "a", 1, "b", 1));
    assertThat(balances(node, "a", "b")).containsOnly(101L);
  }

  @Test
  void an_entity_that_is_still_loading_holds_up_no_other() {
    CompletableFuture<Void> mayLoad = new CompletableFuture<>();
    CompletableFuture<Void> isLoading = new CompletableFuture<>();
    EntityType<Add, Account.Added, Long> slow =
        EntityType.of(
            "slow",
            Account.Added.class,
            id -> {
              isLoading.complete(null);
              mayLoad.join();
              return new Account();
            });
    Node node = cluster.start("n1", Account.TYPE, slow);
    CompletionStage<?> loading = node.get(slow, "z").run(new Add(1));
    isLoading.join();
    Batch batch = batch("a", 1);
    batch.add(slow, "z", new Add(1));
    CompletionStage<Batch.Result> waiting = node.entities.run(batch, RunOptions.DEFAULT);
    try {
      assertThat(join(node.get(Account.TYPE, "a").run(new Add(10))).state()).isEqualTo(110);
    } finally {
      mayLoad.complete(null);
    }
    join(loading);
    assertThat(join(waiting).answers().get(0).state()).isEqualTo(111L);
  }

  @Test
  void a_batch_with_an_old_context_gets_the_events_that_have_left_memory() {
    Node node = cluster.start("n1", Account.TYPE);
    SessionToken old = join(run(node, "a", 1, "b", 1)).token();
    for (int i = 0; i < 15; i++) {
      join(run(node, "a", new Add(1, 100), "b", new Add(1, 100)));
      cluster.settle();
    }
    join(node.entities.run(batch("a", -1, "b", -1), RunOptions.DEFAULT.withSeen(old)));
    assertThat(balances(node, "a", "b")).containsOnly(1_600L);
    assertThat(event(log(node).get(log(node).size() - 1)).context().vector().entries().values())
        .containsExactly(1L);
  }

  @Test
  void a_hundred_cold_entities_fit_one_batch_while_memory_is_scarce() {
    Entities.Settings few =
        new Entities.Settings(
            Duration.ofMinutes(1), Duration.ofSeconds(30), 110, 10, Duration.ZERO);
    Node node = cluster.start("n1", few, Account.TYPE);
    for (int round = 0; round < 6; round++) {
      Batch batch = new Batch();
      for (int i = 0; i < Batch.MAX_PARTS; i++) {
        batch.add(Account.TYPE, round % 3 + "-" + i, new Add(1));
      }
      assertThat(join(node.entities.run(batch, RunOptions.DEFAULT)).answers())
          .extracting(it -> (Long) it.state())
          .containsOnly(101L + round / 3);
    }
  }

  /** Crossing batches, single commands, retries at two nodes at once, evictions and reloads. */
  @Test
  void concurrent_transfers_keep_the_sum_and_every_entity_counts_the_same_execution() {
    long seed = Long.getLong("converge.seed", 20_261_229L);
    Random random = new Random(seed);
    List<Node> nodes =
        List.of(cluster.start("n1", Account.TYPE), cluster.start("n2", Account.TYPE));
    String[] ids = IntStream.range(0, 6).mapToObj(i -> "a" + i).toArray(String[]::new);
    for (int round = 0; round < 8; round++) {
      List<CompletableFuture<?>> running = new ArrayList<>();
      for (int i = 0; i < 30; i++) {
        int from = random.nextInt(ids.length);
        String to = ids[(from + 1 + random.nextInt(ids.length - 1)) % ids.length];
        int amount = 2 * random.nextInt(30);
        Object credit =
            random.nextInt(15) == 0 ? (Object) (int) Account.UNFOLDABLE : new Add(amount / 2, 2);
        Batch transfer = batch(ids[from], -amount, to, credit);
        for (Node node : random.nextBoolean() ? nodes : List.of(nodes.get(random.nextInt(2)))) {
          running.add(node.entities.run(transfer, keyed(round + "-" + i)).toCompletableFuture());
          running.add(node.get(Account.TYPE, to).run(new Add(0)).toCompletableFuture());
        }
        if (random.nextInt(20) == 0) {
          nodes.get(0).entities.reload();
          cluster.shipAll();
        }
      }
      for (CompletableFuture<?> each : running) {
        Throwable error = catchThrowable(each::join);
        assertThat(error == null || error.getCause() instanceof CommandRefusedException)
            .as("seed %d: %s", seed, error)
            .isTrue();
      }
      for (Node node : nodes) {
        assertThat(balances(node, ids).stream().mapToLong(it -> it).sum()).isEqualTo(600);
      }
      cluster.shipAll();
    }
    assertThat(balances(nodes.get(0), ids)).isEqualTo(balances(nodes.get(1), ids));
    Set<String> requests = new HashSet<>();
    Set<String> executions = new HashSet<>();
    int duplicates = 0;
    for (String id : ids) {
      for (Folded<?> it : join(nodes.get(0).get(Account.TYPE, id).history(0, 10_000)).events()) {
        OriginId request = it.event().originId();
        duplicates += it.duplicateOf() == null ? 0 : 1;
        if (request != null && it.duplicateOf() == null) {
          requests.add(request.request().value());
          executions.add(request.request().value() + " at " + it.dot().replica());
        }
      }
    }
    assertThat(duplicates).isGreaterThan(20);
    assertThat(executions).hasSameSizeAs(requests);
  }

  @Test
  void no_page_of_the_feed_ends_inside_a_batch() {
    Node n1 = cluster.start("n1", Account.TYPE);
    Node n2 = cluster.start("n2", Account.TYPE);
    for (int i = 0; i < 10; i++) {
      CompletionStage<?> other = run(n2, "c", new Add(-1, 2), "d", 1, "e", 1);
      join(run(n1, "a", new Add(-1, i == 5 ? 90 : 1), "b", new Add(1, i == 5 ? 90 : 1)));
      join(n1.get(Account.TYPE, "a").run(new Add(0)));
      join(other);
    }
    cluster.settle();
    for (int limit : List.of(1, 2, 7)) {
      Set<String> batches = new HashSet<>();
      int events = 0;
      FinalFeed.Page page = new FinalFeed.Page(List.of(), FeedCursor.START, false, false);
      while (!page.atEnd()) {
        page = join(n1.entities.feed().page(page.next(), limit));
        assertThat(page.events().stream().mapToLong(EntityBatchTest::amount).sum()).isZero();
        List<String> names = page.events().stream().flatMap(it -> it.batch().stream()).toList();
        assertThat(names).noneMatch(batches::contains);
        batches.addAll(names);
        events += page.events().size();
      }
      assertThat(events).isEqualTo(log(n1).size() + log(n2).size());
      assertThat(batches).hasSize(20);
    }
  }

  private static long amount(FinalFeed.FeedEvent event) {
    return ((Account.Added) event.event().outcome().event().payload()).amount();
  }

  @Test
  void an_erased_part_keeps_its_place_in_the_batch() {
    Node node = cluster.start("n1", Account.TYPE);
    join(run(node, "a", -1, "b", 1));
    join(node.entities.erase(Account.TYPE, "a", "test", RunOptions.DEFAULT));
    EventRecord erased = event(log(node).get(0));
    assertThat(erased.payload()).isEmpty();
    assertThat(erased.hasItsHash()).isTrue();
    assertThat(BatchMark.of(erased.fields())).isEqualTo(new BatchMark(1, 0, 0));
  }

  @Test
  void a_lost_batch_is_recovered_once_and_as_a_batch() {
    Node lost = cluster.start("n1", Account.TYPE);
    join(run(lost, "a", new Add(-5, 2), "b", 10, "c", 1));
    List<EventRecord> events = log(lost).stream().map(EntityBatchTest::event).toList();
    CausalContext none = events.get(0).context();
    List<LostWrite> parts =
        List.of(
            new LostWrite("account|a", events.subList(0, 2), new OriginId("a"), none),
            new LostWrite("account|b", events.subList(2, 3), new OriginId("b"), none),
            new LostWrite("account|c", events.subList(3, 4), new OriginId("c"), none));
    Node next = cluster.start("n2", Account.TYPE);
    join(next.entities.erase(Account.TYPE, "c", "test", RunOptions.DEFAULT));

    assertThat(join(next.entities.side().bring(parts)))
        .isEqualTo(join(next.entities.side().bring(parts)))
        .containsOnlyKeys("account|a", "account|b");

    assertThat(balances(next, "a", "b")).containsExactly(90L, 110L);
    assertThat(log(next)).extracting(BatchMark::following).containsExactly(0, 2, 1, 0);

    List<EventRecord> recovered =
        log(next).subList(1, 3).stream().map(EntityBatchTest::event).toList();
    Node third = cluster.start("n3", Account.TYPE);
    join(
        third
            .entities
            .side()
            .bring(List.of(new LostWrite("account|a", recovered, new OriginId("a"), none))));
    assertThat(log(third))
        .extracting(row -> event(row).fields().originalTime())
        .containsExactly(events.get(0).time(), events.get(1).time());
  }

  @Test
  void a_recovered_patch_keeps_its_time_and_replaces_no_later_value() {
    var notes =
        new DocumentType(
                "note",
                new DocumentPolicy(
                    DocumentPolicy.Resolver.FIELD_MERGE,
                    DocumentPolicy.OnDeleteUpdate.DELETE_WINS,
                    DocumentPolicy.OnCreateCreate.MERGE))
            .type();
    JsonNode older = Json.text("older");
    JsonNode newer = Json.text("newer");
    Node lost = cluster.start("n1", notes);
    join(
        lost.entities
            .get(notes, "n")
            .run(new Document.Command.Patch(Map.of("a", older, "b", older))));
    Node other = cluster.start("n2", notes);
    join(other.entities.get(notes, "n").run(new Document.Command.Patch(Map.of("a", newer))));
    Node next = cluster.start("n3", notes);
    join(next.database.store(log(other)));

    EventRecord patch = event(log(lost).get(0));
    join(next.entities.side().bring("note|n", patch, new OriginId("r"), patch.context()));

    assertThat(event(log(next).get(0)).fields().originalTime()).isEqualTo(patch.time());
    assertThat(join(next.entities.get(notes, "n").get()).state().values())
        .isEqualTo(Map.of("a", newer, "b", older));
  }
}
