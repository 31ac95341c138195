package dev.converge.pekko;

import static dev.converge.pekko.Deploys.deploy;
import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.pekko.Deploys.Balance;
import dev.converge.pekko.Deploys.Paid;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.replica.wire.CborRecords;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hooks across deploys, restarts, retirements and failures. */
@Tag("integration")
class HooksTest {
  private static final EntityType<Paid, Paid, Balance> PLAIN = Deploys.balance("ledger", 1);

  @TempDir Path folder;
  private TestCluster cluster;

  /** The successful calls, such as {@code a:3} for three cents paid to the entity a. */
  private final List<String> mails = new CopyOnWriteArrayList<>();

  /** What the hook does instead of sending the mail, by entity. */
  private final Map<String, Supplier<CompletionStage<?>>> faults = new ConcurrentHashMap<>();

  private final EntityType<Paid, Paid, Balance> hooked = PLAIN.withFinalHook(this::send);

  private CompletionStage<?> send(FinalEvent<Paid> event) {
    Supplier<CompletionStage<?>> fault = faults.get(event.id());
    if (fault != null) {
      return fault.get();
    }
    mails.add(event.id() + ":" + event.outcome().event().payload().cents());
    return CompletableFuture.completedFuture(null);
  }

  @BeforeEach
  void start() {
    cluster = new TestCluster(folder);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void fail(String id) {
    faults.put(id, () -> CompletableFuture.failedFuture(new IllegalStateException("no mailbox")));
  }

  /** Pays 1, 2, … cents, so that each event can be told from the others. */
  private static void pay(Node node, EntityType<Paid, ?, ?> type, String id, long from, long to) {
    List<CompletionStage<?>> written = new ArrayList<>();
    for (long cents = from; cents <= to; cents++) {
      written.add(node.get(type, id).run(new Paid(cents)));
      if (written.size() == 500 || cents == to) {
        written.forEach(TestCluster::join);
        written.clear();
      }
    }
  }

  private static List<String> mails(String id, long from, long to) {
    return LongStream.rangeClosed(from, to).mapToObj(cents -> id + ":" + cents).toList();
  }

  private List<String> mailsOf(String id) {
    return mails.stream().filter(mail -> mail.startsWith(id + ":")).toList();
  }

  @Test
  void a_new_hook_ignores_the_past_of_all_logs_and_delivers_what_a_retired_replica_left() {
    Node n1 = cluster.start("n1", PLAIN);
    Node n2 = cluster.start("n2", PLAIN);
    Node n3 = cluster.start("n3", PLAIN);
    pay(n2, PLAIN, "past", 1, 40);
    pay(n3, PLAIN, "past", 41, 45);
    cluster.settle();
    cluster.retire(n2);

    deploy(cluster, n1, hooked);
    n3 = deploy(cluster, n3, hooked);
    pay(n3, hooked, "left", 1, 2);
    cluster.shipAll();
    cluster.retire(n3);
    cluster.settle();
    eventually(() -> assertThat(mails).contains("left:2"));
    assertThat(mails).containsExactly("left:1", "left:2");
  }

  @Test
  void a_hook_that_is_added_again_or_to_another_type_ignores_the_past() {
    var other = Deploys.balance("other", 1);
    var otherHooked = other.withFinalHook(this::send);
    Node node = cluster.start("n1", hooked, other);
    pay(node, hooked, "pending", 1, 1);
    pay(node, other, "past", 1, 3);
    node = deploy(cluster, node, hooked, otherHooked);
    pay(node, otherHooked, "new", 1, 1);
    cluster.settle();
    eventually(() -> assertThat(mails).contains("pending:1", "new:1"));

    node = deploy(cluster, node, PLAIN, other);
    pay(node, PLAIN, "past", 1, 3);
    node = deploy(cluster, node, hooked, other);
    pay(node, hooked, "past", 4, 4);
    cluster.settle();
    eventually(() -> assertThat(mails).contains("past:4"));
    assertThat(mails).containsExactlyInAnyOrder("pending:1", "new:1", "past:4");
  }

  @Test
  void a_backlog_is_not_read_again_for_every_call() {
    LongAdder rowsRead = new LongAdder();
    cluster.logs = log -> RowCounting.of(log, "log", rowsRead);
    Node node = cluster.start("n1", hooked);
    pay(node, hooked, "busy", 1, 2_000);

    cluster.settle();

    await().atMost(Duration.ofMinutes(2)).until(() -> mails.size() >= 2_000);
    assertThat(mails).isEqualTo(mails("busy", 1, 2_000));
    assertThat(rowsRead.sum()).isBetween(1_000L, 20_000L);
  }

  @Test
  void a_clean_restart_repeats_nothing_while_one_entity_fails() {
    fail("bad");
    Node node = cluster.start("n1", hooked);
    pay(node, hooked, "bad", 1, 2);
    pay(node, hooked, "good", 1, 200);
    cluster.settle();
    eventually(() -> assertThat(mails).hasSize(200));

    Node again = deploy(cluster, node, hooked);
    assertThat(again.entities.status().hookFailures().values())
        .singleElement()
        .asString()
        .contains("no mailbox");
    pay(again, hooked, "good", 201, 201);
    faults.clear();
    cluster.settle();
    eventually(() -> assertThat(mails).contains("good:201", "bad:2"));
    assertThat(mailsOf("good")).isEqualTo(mails("good", 1, 201));
    assertThat(mailsOf("bad")).isEqualTo(mails("bad", 1, 2));
    eventually(() -> assertThat(again.entities.status().hookFailures()).isEmpty());
  }

  @Test
  void calls_that_hang_block_or_throw_count_as_failures_and_the_others_continue() {
    // Only here, because a successful call that exceeds the timeout is repeated.
    cluster = new TestCluster(folder, "converge.entities.hook-timeout = 1s");
    CountDownLatch interrupted = new CountDownLatch(1);
    Node node = cluster.start("n1", hooked);
    for (int i = 0; i < 32; i++) {
      faults.put("hangs" + i, CompletableFuture::new);
    }
    faults.put(
        "blocks",
        () -> {
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            interrupted.countDown();
          }
          return new CompletableFuture<>();
        });
    for (String how : Fragile.FAILURES) {
      faults.put(
          how,
          () -> {
            Fragile.fail(how);
            return CompletableFuture.completedFuture(null);
          });
    }
    faults.keySet().forEach(id -> pay(node, hooked, id, 1, 1));
    pay(node, hooked, "good", 1, 1);
    cluster.settle();
    eventually(() -> assertThat(mails).containsExactly("good:1"));
    eventually(() -> assertThat(node.entities.status().hookFailures()).hasSameSizeAs(faults));
    assertThat(node.entities.status().hookFailures().values())
        .anyMatch(error -> error.contains("converge.entities.hook-timeout"))
        .anyMatch(error -> error.contains("StackOverflowError"));
    eventually(() -> assertThat(interrupted.getCount()).isZero());
  }

  @Test
  void many_events_behind_a_failing_one_wait_in_the_journal_and_are_not_compacted() {
    fail(Deploys.ID);
    Node node = cluster.start("n1", hooked);
    pay(node, hooked, Deploys.ID, 1, 1_200);
    pay(node, hooked, "good", 1, 1);
    cluster.settle();
    eventually(() -> assertThat(mails).containsExactly("good:1"));
    assertThat(node.entities.status().hooksWaiting()).isBetween(1_200L, 1_201L);
    Deploys.checkpoint(cluster, node, hooked, 1_200);
    assertThat(Deploys.compact(node)).isZero();

    faults.clear();
    assertThat(node.entities.hooks().retry(new EntityKey("ledger", Deploys.ID))).isTrue();
    eventually(() -> assertThat(mailsOf(Deploys.ID)).isEqualTo(mails(Deploys.ID, 1, 1_200)));
    eventually(() -> assertThat(Deploys.compact(node)).isPositive());
  }

  @Test
  void an_operator_skips_events_for_good_and_erasure_removes_an_entity_from_the_list() {
    List<String> ids = List.of("all", "erased", "one");
    ids.forEach(this::fail);
    Node node = cluster.start("n1", hooked);
    ids.forEach(id -> pay(node, hooked, id, 1, 3));
    cluster.settle();
    FinalHooks hooks = node.entities.hooks();
    eventually(
        () -> assertThat(hooks.failures()).extracting(one -> one.entity().id()).isEqualTo(ids));
    assertThat(hooks.failures()).allMatch(one -> one.waiting() == 3);

    assertThat(join(hooks.skip(new EntityKey("ledger", "one")))).isEqualTo(1);
    assertThat(join(hooks.skipAll(new EntityKey("ledger", "all")))).isEqualTo(3);
    assertThat(join(hooks.skip(new EntityKey("ledger", "unknown")))).isZero();
    join(node.entities.erase(hooked, "erased", "test", RunOptions.DEFAULT));
    assertThat(hooks.failures()).allMatch(one -> one.entity().id().equals("one"));

    node.close(); // a crash
    faults.clear();
    Node again = cluster.start("n1", hooked);
    pay(again, hooked, "all", 4, 4);
    cluster.settle();
    eventually(() -> assertThat(mails).contains("all:4", "one:3"));
    assertThat(mails).containsExactlyInAnyOrder("one:2", "one:3", "all:4");
    eventually(() -> assertThat(again.entities.status().hooksWaiting()).isZero());
  }

  @Test
  void the_successor_of_a_retired_replica_takes_over_its_failing_entities_and_repeats_nothing() {
    fail("bad");
    Node n1 = cluster.start("n1", hooked);
    Node n2 = cluster.start("n2", hooked);
    pay(n2, hooked, "bad", 1, 2);
    pay(n2, hooked, "good", 1, 5);
    cluster.settle();
    eventually(() -> assertThat(mails).hasSize(5));
    join(n2.entities.stop());
    cluster.retire(n2);
    eventually(() -> assertThat(n1.entities.status().hookFailures()).hasSize(1));
    faults.clear();
    eventually(() -> assertThat(mailsOf("bad")).isEqualTo(mails("bad", 1, 2)));
    assertThat(mailsOf("good")).isEqualTo(mails("good", 1, 5));
  }

  @Test
  void a_node_that_hands_over_a_log_reports_its_progress_after_its_running_calls() {
    CompletableFuture<Void> sent = new CompletableFuture<>();
    faults.put(
        "slow",
        () -> {
          mails.add("slow:1");
          return sent;
        });
    Node n2 = cluster.start("n2", hooked);
    Node n3 = cluster.start("n3", hooked);
    pay(n3, hooked, "slow", 1, 1);
    cluster.shipAll();
    cluster.retire(n3);
    cluster.settle();
    eventually(() -> assertThat(mails).containsExactly("slow:1"));

    Node n1 = cluster.start("n1", hooked);
    byte[] nothingDone = CborRecords.write(Map.of("done", Map.of()));
    CompletionStage<byte[]> report = n1.ask(n2.name, "final-hooks", nothingDone, Duration.ZERO);
    assertThat(report).isNotDone();
    sent.complete(null);
    join(report);
    pay(n1, hooked, "last", 1, 1);
    cluster.settle();
    eventually(() -> assertThat(mails).contains("last:1"));
    assertThat(mails).containsExactly("slow:1", "last:1");
  }

  @Test
  void the_mark_that_the_second_release_stored_stays_valid() {
    Node node = cluster.start("n1", PLAIN);
    pay(node, PLAIN, "a", 1, 5);
    join(node.database.putState("final-hooks", ByteBuffer.allocate(8).putLong(3).array()));
    deploy(cluster, node, hooked);
    cluster.settle();
    eventually(() -> assertThat(mails).contains("a:5"));
    assertThat(mails).containsExactly("a:4", "a:5");
  }
}
