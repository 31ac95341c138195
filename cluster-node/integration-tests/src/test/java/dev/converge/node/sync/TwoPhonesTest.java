package dev.converge.node.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.Query;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.edge.client.ReadLevel;
import dev.converge.edge.client.View;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.protocol.internal.Decision;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.json.Json;
import dev.converge.node.testkit.internal.NodeGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real clients at a real node. */
@Tag("integration")
@Tag("any-partitions")
class TwoPhonesTest {
  private static final int SECONDS = 60;

  @TempDir static Path folder;
  private static Endpoint at;
  private static ConvergeNode node;

  @BeforeAll
  static void start() throws Exception {
    NodeGroup group = new NodeGroup(1);
    at = group.peers().get(0).http();
    node =
        ConvergeNode.start(
            group
                .config(0)
                .dataDir(folder.resolve("node"))
                .documents(
                    Map.of(
                        "note",
                        new DocumentTypeConfig(
                            Resolver.FIELD_MERGE, OnDeleteUpdate.UPDATE_WINS, OnCreateCreate.MERGE),
                        "plan",
                        new DocumentTypeConfig(
                            Resolver.MANUAL, OnDeleteUpdate.UPDATE_WINS, OnCreateCreate.MERGE)))
                .build(),
            ConfigFactory.empty());
  }

  @AfterAll
  static void stop() {
    node.stop();
  }

  private static EdgeClient phone(String name) {
    return EdgeClient.open(
        EdgeConfig.in(folder.resolve(name).toFile())
            .device(name)
            .documents("note")
            .documents("plan")
            .gateway("http://127.0.0.1:" + at.port()));
  }

  private static void sync(EdgeClient phone) throws Exception {
    News.Synced came = phone.sync().get(SECONDS, TimeUnit.SECONDS);
    assertThat(came.error()).isNull();
  }

  private static String fields(View view) {
    return String.valueOf(view.value().get("fields")).replace('"', '\'');
  }

  @Test
  void what_two_write_unplugged_is_the_same_at_both_once_they_are_plugged_in() throws Exception {
    try (EdgeClient one = phone("one");
        EdgeClient other = phone("other")) {
      EdgeDocument mine = one.document("note", "n1");
      EdgeDocument theirs = other.document("note", "n1");
      one.pause();
      other.pause();
      mine.patch(Map.of("title", "tea"));
      mine.patch(Map.of("cups", 2));
      theirs.patch(Map.of("place", "north"));
      one.entity("counter", "c1").write(Json.object().put("command", "increment").put("by", 2));
      other.entity("counter", "c1").write(Json.object().put("command", "increment").put("by", 3));
      assertThat(fields(mine.view())).isEqualTo("{'cups':2,'title':'tea'}");

      one.resume();
      other.resume();
      sync(one);
      sync(other);
      sync(one);
      for (EdgeClient phone : List.of(one, other)) {
        assertThat(fields(phone.document("note", "n1").view()))
            .isEqualTo("{'cups':2,'place':'north','title':'tea'}");
        assertThat(phone.entity("counter", "c1").view().value()).hasToString("{\"value\":5}");
        assertThat(phone.document("note", "n1").view().pending()).isZero();
        assertThat(phone.queue().statistics().synced()).isPositive();
      }
    }
  }

  @Test
  void a_phone_that_stays_connected_hears_of_others_by_itself() throws Exception {
    try (EdgeClient one = phone("live");
        EdgeClient other = phone("writer")) {
      EdgeDocument mine = one.document("note", "n2");
      BlockingQueue<View> seen = new LinkedBlockingQueue<>();
      mine.watch(seen::add);
      sync(one);
      other.document("note", "n2").patch(Map.of("title", "news"));
      sync(other);
      View view = seen.poll(SECONDS, TimeUnit.SECONDS);
      while (view != null && !fields(view).contains("news")) {
        view = seen.poll(SECONDS, TimeUnit.SECONDS);
      }
      assertThat(view).isNotNull();
      assertThat(fields(mine.read(ReadLevel.strong()).get(SECONDS, TimeUnit.SECONDS)))
          .isEqualTo("{'title':'news'}");
    }
  }

  @Test
  void a_phone_finds_what_others_create_where_it_wants_everything() throws Exception {
    try (EdgeClient one = phone("all");
        EdgeClient other = phone("creator")) {
      other.document("note", "north/1").patch(Map.of("title", "old"));
      other.document("note", "south/1").patch(Map.of("title", "elsewhere"));
      sync(other);
      one.want("note", "north/");
      sync(one);
      assertThat(one.entities("note", "")).containsExactly(new EntityName("note", "north/1"));

      BlockingQueue<News> news = new LinkedBlockingQueue<>();
      one.listen(news::add);
      other.document("note", "north/2").patch(Map.of("title", "new"));
      sync(other);
      News.Changed created = new News.Changed(new EntityName("note", "north/2"));
      News came = news.poll(SECONDS, TimeUnit.SECONDS);
      while (came != null && !came.equals(created)) {
        came = news.poll(SECONDS, TimeUnit.SECONDS);
      }
      assertThat(came).isNotNull();
      EdgeDocument note = one.document("note", "north/2");
      assertThat(fields(note.view())).isEqualTo("{'title':'new'}");
      while (!note.view().isFinal()) {
        sync(one); // each tells how far the order of events is settled
      }
      note.patch(Map.of("title", "newer"));
      assertThat(note.view().isFinal()).isFalse();
    }
    try (EdgeClient one = phone("all")) {
      assertThat(one.entities("note", "north/")).as("after a restart").hasSize(2);
      one.leaveAll("note", "north/1");
      assertThat(one.entities("note", "")).as("that was not wanted by itself").hasSize(2);
      one.leaveAll("note", "north/");
      sync(one);
    }
  }

  @Test
  void a_conflict_is_settled_by_a_rule_of_the_device_that_made_it() throws Exception {
    try (EdgeClient one = phone("first");
        EdgeClient other = phone("second")) {
      EdgeDocument mine = one.document("plan", "p1");
      EdgeDocument theirs = other.document("plan", "p1");
      mine.patch(Map.of("at", "noon"));
      sync(one);
      sync(other);
      one.pause();
      other.pause();
      mine.patch(Map.of("at", "one"));
      theirs.patch(Map.of("at", "two"));
      other.decide(
          "plan",
          (write, now) ->
              Json.object()
                  .put("command", "patch")
                  .set("fields", Json.object().put("at", "half past one")));
      one.resume();
      sync(one);
      other.resume();
      sync(other);
      sync(other);
      sync(one);
      assertThat(fields(theirs.view())).isEqualTo("{'at':'half past one'}");
      assertThat(fields(mine.view())).isEqualTo("{'at':'half past one'}");
      assertThat(other.queue().all()).extracting(QueuedWrite::conflict).containsOnlyNulls();
    }
  }

  @Test
  void a_rule_keeps_two_creations_of_one_id_under_two_ids() throws Exception {
    try (EdgeClient one = phone("early");
        EdgeClient other = phone("late")) {
      other.pause();
      other.document("plan", "twice").patch(Map.of("at", "two"));
      other.decide(
          "plan",
          (write, now) -> {
            other.entity("plan", other.newId(write.id() + "-")).write(write.command());
            return Decision.AS_IT_IS;
          });
      one.want("plan", "twice");
      one.document("plan", "twice")
          .patch(Map.of("at", "one"))
          .verdict()
          .get(SECONDS, TimeUnit.SECONDS);
      other.resume();
      await()
          .atMost(SECONDS, TimeUnit.SECONDS)
          .untilAsserted(() ->
              assertThat(one.query(Query.of("plan")))
                  .extracting(row -> fields(row.view()))
                  .containsExactly("{'at':'one'}", "{'at':'two'}"));
    }
  }

  @Test
  void a_queue_outlives_its_process() throws Exception {
    long number;
    try (EdgeClient phone = phone("old")) {
      phone.pause();
      number = phone.document("note", "n3").patch(Map.of("title", "kept")).number();
    }
    try (EdgeClient phone = phone("old")) {
      sync(phone);
      assertThat(phone.queue().all())
          .filteredOn(write -> write.number() == number)
          .extracting(QueuedWrite::status)
          .containsAnyOf(Status.APPLIED, Status.SAFE);
      assertThat(fields(phone.document("note", "n3").view())).isEqualTo("{'title':'kept'}");
    }
  }
}
