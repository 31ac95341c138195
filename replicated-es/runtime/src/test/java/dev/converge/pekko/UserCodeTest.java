package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.pekko.Deploys.Balance;
import dev.converge.pekko.Deploys.Paid;
import dev.converge.pekko.Fragile.Said;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A failure in an entity type's code fails one request, stores nothing and ends no process. */
class UserCodeTest {
  @TempDir static Path folder;
  private static TestCluster cluster;
  private static TestCluster.Node node;
  private static TestCluster.Node corrected;

  @BeforeAll
  static void start() {
    cluster = new TestCluster(folder);
    node = cluster.start("n1", Fragile.TYPE);
    corrected = cluster.start("n2", Fragile.CORRECTED);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static EntityRef<String, Said, List<String>> entity(String id) {
    return node.get(Fragile.TYPE, id);
  }

  private static int rows(String id) {
    return node.database.entityRows(Fragile.TYPE.key(id), 0, 1_000).size();
  }

  @Test
  void a_command_that_fails_anywhere_stores_nothing_and_the_entity_continues() {
    for (String place : List.of("onEvent", "resolver", "decode", "encode", "onCommand")) {
      for (String how : Fragile.FAILURES) {
        String id = place + "-" + how;
        join(entity(id).run("before"));
        assertThatThrownBy(() -> join(entity(id).run(place + ":" + how)))
            .as(id)
            .hasCauseInstanceOf(
                id.equals("onCommand-runtime")
                    ? ArithmeticException.class
                    : UserCodeException.class);
        assertThat(rows(id)).as(id).isEqualTo(1);
        assertThat(join(entity(id).run("after")).state()).containsExactly("before", "after");
        assertThat(node.entities.status().damaged()).doesNotContainKey("fragile/" + id);
      }
    }
  }

  @Test
  void the_other_commands_of_a_batch_succeed_once_and_in_order() {
    List<String> good = new ArrayList<>();
    List<CompletionStage<?>> succeeding = new ArrayList<>();
    List<CompletionStage<?>> failing = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      if (i % 10 == 3 || i % 50 == 4) {
        failing.add(entity("batch").run("onEvent:runtime"));
      } else {
        good.add("word " + i);
        succeeding.add(entity("batch").run("word " + i));
      }
    }
    succeeding.forEach(TestCluster::join);
    failing.forEach(
        one -> assertThatThrownBy(() -> join(one)).hasMessageContaining("nothing was stored"));
    assertThat(join(entity("batch").get()).state()).isEqualTo(good);
    assertThat(rows("batch")).isEqualTo(good.size());
  }

  @Test
  void the_writing_node_folds_what_its_peers_decode() {
    assertThat(join(entity("bytes").run(" padded ")).state()).containsExactly("padded");
  }

  @Test
  void an_entity_that_cannot_be_created_fails_its_requests_and_raises_an_alarm() {
    for (String place : List.of("factory", "emptyState")) {
      for (String how : Fragile.FAILURES) {
        String id = place + ":" + how;
        assertThatThrownBy(() -> join(entity(id).run("word")))
            .hasCauseInstanceOf(EntityUnavailableException.class)
            .hasMessageContaining("fragile/" + id)
            .hasMessageContaining("threw");
        assertThat(node.entities.status().damaged()).containsKey("fragile/" + id);
      }
    }
  }

  @Test
  void a_peers_event_that_cannot_be_decoded_stops_only_its_entity() {
    for (String how : Fragile.FAILURES) {
      String id = "undecodable-" + how;
      join(entity(id).run("before"));
      join(corrected.get(Fragile.CORRECTED, id).run("decode:" + how));
      cluster.shipAll();
      for (int i = 0; i < 2; i++) { // in memory, then from the journal
        assertThatThrownBy(() -> join(entity(id).get()))
            .hasCauseInstanceOf(EntityUnavailableException.class)
            .hasMessageContaining("fragile/" + id);
      }
      Map<String, String> alarms = new HashMap<>(node.entities.status().damaged());
      alarms.putAll(node.entities.types().incompatible());
      assertThat(alarms).containsKey("fragile/" + id);
    }
  }

  @Test
  void a_merge_that_throws_raises_an_alarm_until_erasure_and_the_history_can_be_read() {
    join(entity("merged").run("before"));
    cluster.shipAll();
    for (String word : List.of("onEvent:stack", "after")) {
      join(corrected.get(Fragile.CORRECTED, "merged").run(word));
    }
    cluster.shipAll();
    eventually(() ->
        assertThat(node.entities.status().damaged().get("fragile/merged"))
            .contains("StackOverflowError"));
    assertThatThrownBy(() -> join(entity("merged").get())).hasCauseInstanceOf(FoldException.class);
    assertThatThrownBy(() -> join(entity("merged").run("more")))
        .hasCauseInstanceOf(FoldException.class);

    List<Folded<Said>> history = join(entity("merged").history(0, 10)).events();
    assertThat(history)
        .extracting(one -> one.event().payload().word())
        .containsExactly("before", "onEvent:stack", "after");
    assertThat(history)
        .extracting(one -> one.effect().isPresent())
        .containsExactly(true, false, false);
    assertThat(history.get(1).decision().why().orElseThrow()).contains("StackOverflowError");

    join(node.entities.erase(Fragile.TYPE, "merged", "test", RunOptions.DEFAULT));
    assertThat(node.entities.status().damaged()).doesNotContainKey("fragile/merged");
  }

  @Test
  void compaction_passes_over_an_entity_whose_code_fails(@TempDir Path own) {
    var ledger = Deploys.balance("ledger", 1);
    var failing =
        new EntityType<Paid, Paid, Balance>(
                "ledger",
                ledger.events(),
                id -> {
                  throw new NoClassDefFoundError("com/example/Missing");
                })
            .withStates(Balance.class)
            .withDeleteEventsOnSnapshot();
    try (TestCluster alone = new TestCluster(own)) {
      TestCluster.Node first = alone.start("n1", ledger);
      Deploys.pay(first, ledger, 10);
      Deploys.checkpoint(alone, first, ledger, 10);
      assertThat(Deploys.compact(Deploys.deploy(alone, first, failing))).isZero();
    }
  }

  @Test
  void a_subscriber_that_throws_is_told_so_and_unsubscribed() {
    for (String how : Fragile.FAILURES) {
      CompletableFuture<Throwable> told = new CompletableFuture<>();
      entity("watched")
          .changes()
          .subscribe(
              new Flow.Subscriber<>() {
                @Override
                public void onSubscribe(Flow.Subscription subscription) {
                  subscription.request(Long.MAX_VALUE);
                }

                @Override
                public void onNext(EntityAnswer<List<String>> answer) {
                  Fragile.fail(how);
                }

                @Override
                public void onError(Throwable error) {
                  told.complete(error);
                  Fragile.fail(how);
                }

                @Override
                public void onComplete() {}
              });
      assertThat(join(told)).isInstanceOf(UserCodeException.class);
    }
    assertThat(join(entity("watched").run("word")).state()).containsExactly("word");
  }
}
