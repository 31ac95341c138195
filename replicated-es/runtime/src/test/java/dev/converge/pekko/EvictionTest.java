package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.pekko.Notes.Append;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.entity.StateReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EvictionTest {
  @TempDir Path folder;

  /** The number of times that each entity was loaded. */
  private final Map<String, Integer> loads = new ConcurrentHashMap<>();

  private final EntityType<Append, Notes.Appended, List<String>> type =
      EntityType.of(
          "notes",
          Notes.Appended.class,
          id -> {
            loads.merge(id, 1, Integer::sum);
            return new Notes();
          });

  @Test
  void a_bulk_load_neither_fills_memory_nor_evicts_hot_entities() {
    try (TestCluster cluster = new TestCluster(folder)) {
      TestCluster.Node node = cluster.start("n1", type);
      for (int i = 0; i < 3; i++) {
        join(node.get(type, "hot").run(new Append("t" + i)));
      }
      for (int first = 0; first < 3_000; first += 100) {
        IntStream.range(first, first + 100)
            .mapToObj(i -> node.get(type, "cold-" + i).run(new Append("x")))
            .toList()
            .forEach(TestCluster::join);
        assertThat(node.entities.status().live()).as("during the load").isLessThan(1_000);
      }
      eventually(() -> assertThat(node.entities.status().live()).isLessThan(400));
      assertThat(join(node.get(type, "hot").get()).state()).hasSize(3);
      assertThat(loads).containsEntry("hot", 1);
      assertThat(join(node.get(type, "cold-0").get()).state()).containsExactly("x");
      assertThat(loads).containsEntry("cold-0", 2);
    }
  }

  @Test
  void only_a_repeated_read_makes_an_entity_live() {
    try (TestCluster cluster = new TestCluster(folder)) {
      TestCluster.Node writer = cluster.start("n1", type);
      TestCluster.Node node = cluster.start("n2", type);
      TestCluster.Node third = cluster.start("n3", type);
      List<String> ids = IntStream.range(0, 50).mapToObj(i -> "e" + i).toList();
      ids.forEach(id -> join(writer.get(type, id).run(new Append(id))));
      cluster.settle();
      join(third.get(type, "e0").run(new Append("not final")));
      cluster.shipAll();

      for (String id : ids) {
        assertThat(join(node.get(type, id).get())).isEqualTo(join(writer.get(type, id).get()));
      }
      assertThat(join(node.get(type, "missing").get()).state()).isEmpty();
      assertThat(join(node.entities.feed().page(FeedCursor.START, 100)).events()).hasSize(50);
      assertThat(node.entities.status().live()).isZero();

      join(node.get(type, "e49").get());
      assertThat(node.entities.status().live()).isOne();
    }
  }

  @Test
  void an_entity_that_is_read_after_each_remote_update_is_loaded_once() {
    try (TestCluster cluster = new TestCluster(folder)) {
      TestCluster.Node writer = cluster.start("n1", type);
      TestCluster.Node node = cluster.start("n2", type);
      List<String> ids = List.of("followed", "indexed", "unread");
      ids.forEach(id -> join(writer.get(type, id).run(new Append("created"))));
      for (int events = 2; events <= 4; events++) {
        Append update = new Append("update " + events);
        ids.forEach(id -> join(writer.get(type, id).run(update)));
        cluster.shipAll();
        assertThat(join(node.get(type, "followed").get()).state()).hasSize(events);
        var indexed = join(writer.get(type, "indexed").get());
        eventually(() ->
            assertThat(node.entities.stateReader().readLive(List.of(type.key("indexed"))))
                .containsValue(
                    new StateReader.Reading<>(indexed.state(), true, indexed.time().millis())));
      }
      assertThat(loads)
          .as("at both nodes")
          .isEqualTo(Map.of("followed", 2, "indexed", 2, "unread", 1));
    }
  }

  @Test
  void a_read_sees_the_command_that_its_sender_did_not_wait_for() {
    try (TestCluster cluster = new TestCluster(folder)) {
      TestCluster.Node node = cluster.start("n1", type);
      for (int i = 0; i < 200; i++) {
        node.get(type, "e" + i).run(new Append("x"));
        assertThat(join(node.get(type, "e" + i).get()).state()).containsExactly("x");
      }
    }
  }

  @Test
  void a_burst_for_more_entities_than_fit_the_budget_is_served_in_order() {
    try (TestCluster cluster = new TestCluster(folder, "converge.memory.budget = 1 MiB")) {
      TestCluster.Node node = cluster.start("n1", type);
      List<CompletionStage<?>> answers = new ArrayList<>();
      for (String text : List.of("a", "b", "c")) {
        for (int i = 0; i < 1_000; i++) {
          answers.add(node.get(type, "e" + i).run(new Append(text)));
        }
      }
      answers.forEach(TestCluster::join);
      eventually(() -> assertThat(node.entities.status().live()).isLessThan(200));
      for (int i = 0; i < 1_000; i += 7) {
        assertThat(join(node.get(type, "e" + i).get()).state()).containsExactly("a", "b", "c");
      }
    }
  }

  @Test
  void one_idle_entity_among_many_busy_ones_makes_room() {
    Entities.Settings settings =
        new Entities.Settings(
            Duration.ofMinutes(1), Duration.ofSeconds(20), 301, 10, Duration.ZERO);
    try (TestCluster cluster = new TestCluster(folder)) {
      TestCluster.Node node = cluster.start("n1", settings, type);
      for (int i = 0; i < 300; i++) {
        var entity = node.get(type, "busy-" + i);
        entity.awaitFinal(join(entity.run(new Append("x"))).version(), Duration.ofMinutes(1));
      }
      for (int i = 0; i < 20; i++) {
        assertThat(join(node.get(type, "new-" + i).run(new Append("x"))).state()).hasSize(1);
      }
    }
  }
}
