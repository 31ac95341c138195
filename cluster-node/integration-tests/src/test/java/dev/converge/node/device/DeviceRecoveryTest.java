package dev.converge.node.device;

import static dev.converge.node.device.OneGateway.await;
import static dev.converge.node.device.OneGateway.offline;
import static dev.converge.node.device.OneGateway.settle;
import static dev.converge.node.lifecycle.ClockedCluster.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigUtil;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.EdgeEntity;
import dev.converge.edge.client.Query;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.edge.client.RefusedException;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.SetAside;
import dev.converge.edge.client.core.Status;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.entity.HostedType;
import dev.converge.node.features.OfflineRestore;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.testing.NodeFixture;
import dev.converge.node.testing.Requests;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Java devices at a real node whose scopes, users, types and history change. */
@Tag("integration")
@Timeout(300)
@Tag("any-partitions")
class DeviceRecoveryTest {
  private static final JsonNode ADD = Json.object().put("command", "add").put("items", 1);
  private static final EntityType<Add, Add, Plain> PLAIN =
      EntityType.of("shelf", PlainShelf::new).withStates();
  private static final EntityType<Add, Add, Labelled> LABELLED =
      EntityType.of("shelf", LabelledShelf::new).withStates();

  @RegisterExtension
  static final NodeFixture NODE =
      new NodeFixture()
          .settings("converge.documents.job.resolver = field-merge")
          .building(node -> node.serve(LABELLED))
          .token("token-of-operator");

  @TempDir static Path folder;

  record Add(int items) {}

  record Plain(int count) {}

  record Labelled(int count, Optional<String> label) {}

  private static final class PlainShelf extends ReplicatedEntity<Add, Add, Plain> {
    @Override
    public Plain emptyState() {
      return new Plain(0);
    }

    @Override
    public Effect<Add> onCommand(Plain state, Add command) {
      return Effect.persist(command);
    }

    @Override
    public Plain onEvent(Plain state, Add event, EventContext context) {
      return new Plain(state.count() + event.items());
    }
  }

  private static final class LabelledShelf extends ReplicatedEntity<Add, Add, Labelled> {
    @Override
    public Labelled emptyState() {
      return new Labelled(0, Optional.empty());
    }

    @Override
    public Effect<Add> onCommand(Labelled state, Add command) {
      return Effect.persist(command);
    }

    @Override
    public Labelled onEvent(Labelled state, Add event, EventContext context) {
      return new Labelled(state.count() + event.items(), Optional.of("stocked"));
    }
  }

  @BeforeAll
  static void startFirst() throws Exception {
    Files.write(
        folder.resolve("tokens"),
        Stream.of("operator", "ada")
            .map(name -> new Principal(name, Role.OPERATE, Scopes.ALL, Optional.empty()))
            .map(who -> Token.of(who, "token-of-" + who.name()).line())
            .toList());
    NODE.settings(
        "converge.security.tokens-file = %s"
            .formatted(ConfigUtil.quoteString(folder.resolve("tokens").toString())));
    NODE.start(folder.resolve("first"));
  }

  private static JsonNode post(String path, String body) {
    Requests.Response response = NODE.post(path, json(body));
    assertThat(response.status()).as(path).isBetween(200, 204);
    return response.body();
  }

  private static void patch(String id, String title) throws Exception {
    post(path(id), "{'command':'patch','fields':{'title':'" + title + "'}}");
  }

  private static String path(String id) {
    return "/v1/entities/job/" + id.replace("/", "%2F");
  }

  private static JsonNode atNode(String id) throws Exception {
    return NODE.get(path(id)).expect(200).body().get("state");
  }

  private static EdgeConfig device(String name) {
    return EdgeConfig.in(folder.resolve(name).toFile())
        .device(name)
        .documents("job")
        .credential("token-of-ada")
        .gateway(NODE.url());
  }

  private static EdgeConfig enrol(String name, String scopes) throws Exception {
    String body = "{'device':'" + name + "','types':[" + scopes + "]}";
    return device(name).credential(post("/v1/devices", body).get("token").asText());
  }

  private static List<String> jobs(EdgeClient device) {
    return device.query(Query.of("job")).stream().map(Query.Row::id).toList();
  }

  private static void settleSafely(EdgeClient device) {
    settle(device);
    await(() -> device.queue().unsent().isEmpty() && device.sync().join().error() == null);
  }

  /** Returns whether a device's files hold a text, as it is or within the Base64 of a state. */
  private static boolean filesHold(String device, String text) throws Exception {
    StringBuilder all = new StringBuilder();
    try (Stream<Path> files = Files.list(folder.resolve(device))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        all.append(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return all.indexOf(text) >= 0
        || IntStream.range(0, 3)
            .mapToObj(shift -> text.substring(shift, shift + 12).getBytes(StandardCharsets.UTF_8))
            .anyMatch(part -> all.indexOf(Base64.getEncoder().encodeToString(part)) >= 0);
  }

  @Test
  void what_is_outside_a_narrowed_scope_is_refused_and_removed_while_the_rest_syncs()
      throws Exception {
    String secret = "the plans of the south";
    try (EdgeClient van = EdgeClient.open(enrol("van", "'job:north/','job:south/'"))) {
      van.want("job", "north/");
      van.want("job", "south/");
      van.document("job", "south/1").patch(Map.of("title", secret));
      settleSafely(van);
    }
    assertThat(filesHold("van", secret)).isTrue();
    try (EdgeClient van = offline(enrol("van", "'job:north/'"))) {
      van.document("job", "south/2").patch(Map.of("title", "too late"));
      van.document("job", "north/1").patch(Map.of("title", "in time"));
      EdgeDocument foreign = van.document("job", "west/1");
      foreign.join("me", peers -> {});
      van.resume();
      assertThat(van.sync().join().error()).isNull();
      assertThat(atNode("north/1").at("/fields/title").asText()).isEqualTo("in time");
      assertThat(jobs(van)).containsExactly("north/1");
      assertThat(foreign.error().orElseThrow().code()).isEqualTo("not-allowed");
      assertThat(van.status().setAside())
          .extracting(SetAside::id)
          .containsExactly("south/", "west/1");
      assertThat(van.queue().refused())
          .extracting(QueuedWrite::id, QueuedWrite::rule)
          .containsExactly(tuple("south/2", "not-allowed"));
      assertThat(filesHold("van", secret)).isFalse();
    }
    try (EdgeClient van = EdgeClient.open(enrol("van", "'job:north/','job:south/'"))) {
      van.queue().again(van.queue().refused().get(0).number());
      settle(van);
      assertThat(jobs(van)).containsExactly("north/1", "south/1", "south/2");
    }
  }

  @Test
  void an_application_without_a_new_field_of_the_node_reads_and_writes() {
    try (EdgeClient till = EdgeClient.open(device("till").type(HostedType.of(PLAIN)))) {
      EdgeEntity shelf = till.entity("shelf", "s");
      shelf.write(ADD);
      settleSafely(till);
      shelf.write(ADD);
      settleSafely(till);
      assertThat(shelf.view().pending()).isZero();
      assertThat(shelf.view().value()).hasToString("{\"count\":2}");
    }
  }

  @Test
  void a_write_to_a_document_that_is_not_loaded_has_its_effect_or_is_refused() throws Exception {
    patch("unloaded/live", "here");
    patch("unloaded/deleted", "gone");
    post(path("unloaded/deleted"), "{'command':'delete'}");
    try (EdgeClient phone = offline(device("blind"))) {
      phone.document("job", "unloaded/live").delete();
      Written late = phone.document("job", "unloaded/deleted").patch(Map.of("title", "again"));
      settle(phone);
      assertThat(atNode("unloaded/live").get("deleted").asBoolean()).isTrue();
      if (late.verdict().join().status() == Status.REFUSED) {
        assertThat(late.verdict().join().rule()).isEqualTo("not-loaded");
        phone.queue().again(late.number());
        settle(phone);
      }
      assertThat(atNode("unloaded/deleted").at("/fields/title").asText()).isEqualTo("again");
    }
  }

  @Test
  void a_sync_covers_a_want_that_came_after_the_running_one_began() throws Exception {
    patch("wanted/1", "here");
    for (int i = 0; i < 6; i++) {
      try (EdgeClient phone = EdgeClient.open(device("eager-" + i))) {
        Phase moment = i % 2 == 0 ? Phase.HANDSHAKE : Phase.SYNCING;
        while (phone.status().phase() != moment && !phone.status().phase().isQuiet()) {
          Thread.onSpinWait();
        }
        phone.want("job", "wanted/");
        assertThat(phone.sync().join().error()).isNull();
        assertThat(jobs(phone)).containsExactly("wanted/1");
      }
    }
  }

  @Test
  void erased_contents_leave_the_queue_and_the_files() throws Exception {
    String name = "Augusta Ada Lovelace";
    try (EdgeClient phone = EdgeClient.open(device("clinic"))) {
      EdgeDocument patient = phone.document("job", "patient");
      patient.patch(Map.of("name", name));
      settleSafely(phone);
      phone.pause();
      Written unsent = patient.patch(Map.of("alias", name));
      assertThat(filesHold("clinic", name)).isTrue();
      post(path("patient") + "/erase", "{'reason':'on request'}");
      settle(phone);
      assertThat(patient.error().orElseThrow().code()).isEqualTo("erased");
      assertThat(unsent.verdict().join().status()).isEqualTo(Status.REFUSED);
      assertThat(phone.queue().all().toString()).doesNotContain(name);
      assertThat(filesHold("clinic", name)).isFalse();
      assertThatThrownBy(() -> patient.set("name", name)).isInstanceOf(RefusedException.class);
    }
  }

  @Test
  void after_each_kind_of_restore_a_device_reloads_and_its_lost_writes_count_once()
      throws Exception {
    try (EdgeClient phone = EdgeClient.open(device("witness"))) {
      phone.want("job", "restored/");
      EdgeDocument tally = phone.document("job", "restored/tally");
      tally.increment("n", 1);
      settleSafely(phone);
      Instant afterFirst = Instant.now();
      Path backup = folder.resolve("backup");
      assertThat(
              Requests.HTTP
                  .send(
                      NODE.request("/v1/backup").build(), HttpResponse.BodyHandlers.ofFile(backup))
                  .statusCode())
          .isEqualTo(200);
      NODE.stop();
      copy(folder.resolve("first"), folder.resolve("copy"));
      NODE.start(folder.resolve("first"));
      for (int i = 0; i < 20; i++) {
        tally.increment("n", 1);
      }
      patch("restored/of-another", "lost for good");
      settleSafely(phone);

      phone.pause();
      NODE.stop();
      NODE.start(folder.resolve("copy"));
      for (int i = 0; i < 30; i++) {
        patch("restored/" + i, "at a position that was used before");
      }
      settleSafely(phone);
      assertThat(jobs(phone)).hasSize(31).doesNotContain("restored/of-another");
      assertTally(tally, 21);

      restore(phone, backup, "from-backup", null);
      assertThat(jobs(phone)).containsExactly("restored/tally");
      assertTally(tally, 21);

      restore(phone, backup, "rolled-back", afterFirst);
      assertTally(tally, 1);
      assertThat(phone.queue().refused()).hasSize(20).allMatch(w -> "rolled-back".equals(w.rule()));
      phone.queue().again(phone.queue().refused().get(0).number());
      settle(phone);
      assertTally(tally, 2);
    }
  }

  private static void restore(EdgeClient phone, Path backup, String into, @Nullable Instant until)
      throws Exception {
    phone.pause();
    NODE.stop();
    OfflineRestore.run(
        NODE.config(folder.resolve(into)).node(), backup, BackupContents.check(backup), until);
    NODE.start(folder.resolve(into));
    settle(phone);
  }

  private static void assertTally(EdgeDocument tally, int expected) throws Exception {
    assertThat(atNode(tally.id()).at("/fields/n").asInt()).isEqualTo(expected);
    assertThat(tally.view().value().at("/fields/n").asInt()).isEqualTo(expected);
    assertThat(tally.view().pending()).isZero();
  }

  private static void copy(Path from, Path to) throws Exception {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
