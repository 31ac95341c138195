package dev.converge.node.device;

import static dev.converge.node.device.OneGateway.offline;
import static dev.converge.node.device.OneGateway.settle;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.Query;
import dev.converge.edge.client.ReadLevel;
import dev.converge.edge.client.RefusedException;
import dev.converge.edge.client.View;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.crypto.Keyring;
import dev.converge.edge.client.crypto.Unreadable;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Requests;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Encrypted fields between devices and a node. All of their values contain {@link #SECRET}. */
class SealedFieldsTest {
  private static final String SECRET = "hush hush";
  private static final SecretKey FIRST = AesGcm.newKey();
  private static final SecretKey SECOND = AesGcm.newKey();
  private static final Keyring KEYS = Keyring.of("k1", FIRST);
  private static final Peer SELF = Loopback.peer("node-1");

  @TempDir static Path folder;
  private static ConvergeNode node;

  private static LoadedConfig config(String sealedFields) throws Exception {
    return ConfigLoader.load(
        ConfigFactory.parseString(
            Loopback.settings(SELF, folder.resolve("node"))
                + """
                converge {
                  documents.patient { resolver = field-merge, sealed = [%s] }
                  documents.will { resolver = manual, sealed = "*" }
                  documents.legacy { resolver = field-merge }
                }
                """
                    .formatted(sealedFields)));
  }

  @BeforeAll
  static void start() throws Exception {
    node = ConvergeNode.builder(config("name, chart")).start();
  }

  @AfterAll
  static void stop() {
    node.stop();
  }

  private static EdgeConfig unaware(String name) {
    return EdgeConfig.in(folder.resolve(name).toFile())
        .documents("patient")
        .documents("will")
        .documents("legacy")
        .gateway("http://" + SELF.http());
  }

  private static EdgeClient device(String name, Keyring keys) {
    return offline(
        unaware(name)
            .sealed("patient", keys, "name", "chart")
            .sealed("will", keys, "*")
            .sealed("legacy", keys, "name"));
  }

  private static HttpResponse<String> call(String path, @Nullable String body) throws Exception {
    return body == null
        ? Requests.text(SELF.http(), "GET", "/v1/" + path, "")
        : Requests.text(SELF.http(), "POST", "/v1/" + path, body);
  }

  private static View fetch(EdgeClient device, String type, String id) {
    EdgeDocument document = device.document(type, id);
    settle(device);
    return document.read(ReadLevel.strong()).join();
  }

  private static void assertFields(View view, Map<String, ?> expected) {
    assertThat(view.value().get("fields")).isEqualTo(Json.tree(expected));
  }

  private static List<Path> nodeFilesWith(String text) throws IOException {
    return filesWith(folder.resolve("node"), text);
  }

  private static List<Path> filesWith(Path path, String text) throws IOException {
    String[] names = path.toFile().list();
    if (names == null) {
      try {
        return Files.readString(path, ISO_8859_1).contains(text) ? List.of(path) : List.of();
      } catch (NoSuchFileException removedByTheRunningNode) {
        return List.of();
      }
    }
    List<Path> found = new ArrayList<>();
    for (String name : names) {
      found.addAll(filesWith(path.resolve(name), text));
    }
    return found;
  }

  @Test
  void concurrent_edits_merge_by_field_and_the_node_has_no_plaintext() throws Exception {
    try (EdgeClient ada = device("ada", KEYS);
        EdgeClient bob = device("bob", KEYS)) {
      ada.document("patient", "p1")
          .patch(Map.of("name", SECRET, "chart", Map.of("note", SECRET), "ward", "east wing"));
      settle(ada);
      fetch(bob, "patient", "p1");
      List.of(ada, bob).forEach(EdgeClient::pause);
      ada.document("patient", "p1").update(fields -> fields.put("name", SECRET + " Ada"));
      bob.document("patient", "p1").increment("chart.visits", 2);
      settle(bob);
      for (EdgeClient device : List.of(ada, bob)) {
        assertFields(
            fetch(device, "patient", "p1"),
            Map.of(
                "name",
                SECRET + " Ada",
                "chart",
                Map.of("note", SECRET, "visits", 2),
                "ward",
                "east wing"));
      }
      assertThat(bob.query(Query.of("patient").equal("fields.name", SECRET + " Ada"))).hasSize(1);
      assertThatThrownBy(() -> bob.want("patient", "", Map.of("fields.name", SECRET)))
          .hasMessageContaining("sealed");
    }
    for (String path : List.of("entities/patient/p1", "entities/patient/p1/history")) {
      assertThat(call(path, null).body())
          .contains("east wing", "sealed:1:k1:")
          .doesNotContain(SECRET);
    }
    assertThat(nodeFilesWith("east wing")).as("a plain field can be found").isNotEmpty();
    assertThat(nodeFilesWith(SECRET)).isEmpty();
  }

  @Test
  void the_node_refuses_plaintext_without_quoting_or_keeping_it() throws Exception {
    for (String command :
        List.of(
            "'patch','fields':{'name':'?'}",
            "'replace','fields':{'chart':{'note':'?'}}",
            "'patch','fields':{'name':'sealed:1:k1:?'}",
            "'edit','edits':[{'op':'set','path':'name','value':'?'}]",
            "'edit','edits':[{'op':'push','path':'chart','value':'?'}]",
            "'edit','edits':[{'op':'unset','path':'chart.?'}]")) {
      HttpResponse<String> answer =
          call("entities/patient/p2", "{'command':" + command.replace("?", SECRET) + "}");
      assertThat(answer.statusCode()).as(command).isEqualTo(422);
      assertThat(answer.body()).contains("is sealed").doesNotContain(SECRET);
    }
    try (EdgeClient old = offline(unaware("old"))) {
      Written written = old.document("patient", "p2").set("name", SECRET);
      settle(old);
      assertThat(written.verdict().join().why()).contains("does not accept plaintext");
    }
    assertThat(nodeFilesWith(SECRET)).isEmpty();
  }

  @Test
  void keys_rotate_and_devices_without_the_right_one_are_told() {
    try (EdgeClient before = device("before", KEYS);
        EdgeClient during = device("during", Keyring.of("k2", SECOND).reading("k1", FIRST));
        EdgeClient after = device("after", Keyring.of("k2", SECOND));
        EdgeClient wrong = device("wrong", Keyring.of("k2", FIRST))) {
      before.document("patient", "p3").patch(Map.of("name", SECRET, "ward", 1));
      settle(before);
      assertThat(fetch(after, "patient", "p3").unreadable())
          .isEqualTo(Map.of("name", Unreadable.NO_KEY));
      assertThatThrownBy(() -> after.document("patient", "p3").replace(Map.of()))
          .isInstanceOf(RefusedException.class);
      fetch(during, "patient", "p3");
      assertThat(during.document("patient", "p3").reseal()).isPresent();
      assertThat(during.document("patient", "p3").reseal()).isEmpty();
      settle(during);
      assertFields(fetch(after, "patient", "p3"), Map.of("name", SECRET, "ward", 1));
      View view = fetch(wrong, "patient", "p3");
      assertFields(view, Map.of("ward", 1));
      assertThat(view.unreadable()).isEqualTo(Map.of("name", Unreadable.WRONG_KEY));
    }
  }

  @Test
  void a_decision_of_a_conflict_is_encrypted_too() throws Exception {
    try (EdgeClient one = device("one", KEYS);
        EdgeClient two = device("two", KEYS)) {
      one.document("will", "w1").set("heir", SECRET);
      settle(one);
      fetch(two, "will", "w1");
      two.pause();
      one.document("will", "w1").set("heir", SECRET + 1);
      Written late = two.document("will", "w1").set("heir", SECRET + 2);
      List.of(one, two).forEach(OneGateway::settle);
      assertThat(call("entities/will/w1/conflicts", null).body())
          .contains("sealed:1:")
          .doesNotContain(SECRET);
      two.queue()
          .decide(
              late.number(),
              Json.tree(Map.of("command", "patch", "fields", Map.of("heir", SECRET + 3))));
      settle(two);
      assertFields(fetch(one, "will", "w1"), Map.of("heir", SECRET + 3));
    }
  }

  @Test
  void earlier_plaintext_is_shown_only_once_the_app_has_accepted_it() throws Exception {
    call("entities/legacy/l1", "{'command':'patch','fields':{'name':'Ada L.'}}");
    try (EdgeClient phone = device("phone", KEYS)) {
      assertThat(fetch(phone, "legacy", "l1").unreadable())
          .isEqualTo(Map.of("name", Unreadable.NOT_ENCRYPTED));
      assertThat(phone.document("legacy", "l1").reseal()).isEmpty();
      phone.document("legacy", "l1").sealPlaintext();
      assertFields(fetch(phone, "legacy", "l1"), Map.of("name", "Ada L."));
    }
    assertThat(call("entities/legacy/l1", null).body())
        .contains("sealed:1:")
        .doesNotContain("Ada L.");
  }

  @Test
  void an_imported_history_cannot_bring_plaintext_in() throws Exception {
    HostedType<?, ?, ?> patient =
        ReadyMadeTypes.with(config("name").node().documents()).stream()
            .filter(type -> type.type().name().equals("patient"))
            .findFirst()
            .orElseThrow();
    JsonNode event = Json.tree(Map.of("event", "patched", "fields", Map.of("name", SECRET)));
    assertThatThrownBy(() -> patient.event(Fields.of("the event", event)))
        .hasMessageContaining("does not accept plaintext");
  }

  @Test
  void settings_that_would_protect_nothing_are_errors() {
    assertThatThrownBy(() -> config("chart.note")).hasMessageContaining("top-level");
    assertThatThrownBy(() -> unaware("x").sealed("patient", KEYS, "chart.note"))
        .hasMessageContaining("top-level");
    assertThatThrownBy(() -> offline(unaware("x").sealed("text", KEYS, "*")))
        .hasMessageContaining("require a document type");
  }
}
