package dev.converge.node.device;

import static dev.converge.node.device.OneGateway.await;
import static dev.converge.node.device.OneGateway.offline;
import static dev.converge.node.device.OneGateway.settle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.Coalescer;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.EdgeRoom;
import dev.converge.edge.client.Query;
import dev.converge.edge.client.WritePolicy;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.internal.shell.HttpTransport;
import dev.converge.edge.client.internal.shell.WebSocketTransport;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.CanonicalJson;
import dev.converge.edge.protocol.internal.Compression;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Parts;
import dev.converge.node.json.Json;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Tag("any-partitions")
@Tag("blocked-common-pool")
class JavaDeviceTest {
  private static OneGateway gateway;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    gateway = new OneGateway(folder);
  }

  @AfterAll
  static void stop() {
    gateway.close();
  }

  private static String noise(int length) {
    byte[] bytes = new byte[length * 3 / 4];
    new Random(length).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static JsonNode fields(EdgeClient device, String id) {
    return device.document("note", id).view().value().path("fields");
  }

  private static List<String> notes(EdgeClient device) {
    return device.query(Query.of("note")).stream().map(Query.Row::id).toList();
  }

  @Test
  void a_node_returns_the_empty_message_with_which_a_device_tests_its_socket() {
    CompletableFuture<List<Frame>> returned = new CompletableFuture<>();
    try (Transport socket =
        new WebSocketTransport(new HttpTransport(List.of(gateway.url()), null, 10_000))) {
      socket.open(
          1,
          0,
          new Transport.Listener() {
            @Override
            public void opened(long link) {
              socket.send(link, List.of());
            }

            @Override
            public void received(long link, List<Frame> message) {
              returned.complete(message);
            }

            @Override
            public void lost(long link, String why, long after) {
              returned.completeExceptionally(new AssertionError(why));
            }
          });
      assertThat(returned.orTimeout(1, TimeUnit.MINUTES).join()).isEmpty();
      assertThat(socket.keepsOrder(1)).isTrue();
    }
  }

  @Test
  void offline_edits_of_two_devices_merge() {
    try (EdgeClient ada = offline(gateway.device("ada"));
        EdgeClient bob = offline(gateway.device("bob").httpOnly())) {
      for (EdgeClient device : List.of(ada, bob)) {
        String name = device.device();
        EdgeDocument note = device.document("note", "merge");
        note.increment("stock.tea", 2);
        note.push("tags", name);
        note.push("tags", "old");
        note.pull("tags", "old");
        note.set("draft.by", name);
        note.unset("draft");
        note.update(fields -> fields.withObjectProperty("stock").put(name, 1));
        assertThat(note.update(fields -> {})).isEmpty();
        for (int i = 0; i < name.length(); i++) {
          device.text("merge").splice(i, 0, name.substring(i, i + 1));
        }
        device.list("merge").splice(0, 0, List.of(name, 7));
        device.list("merge").splice(1, 1, List.of());
        device.value("orset", "merge").apply("add", Map.of("element", name));
      }
      List.of(ada, bob, ada).forEach(OneGateway::settle);
      for (EdgeClient device : List.of(ada, bob)) {
        assertThat(CanonicalJson.text(fields(device, "merge")).replace('"', '\''))
            .isEqualTo("{'stock':{'ada':1,'bob':1,'tea':4},'tags':['ada','bob']}");
        assertThat(device.text("merge").text()).isIn("adabob", "bobada");
        assertThat(device.list("merge").elements())
            .extracting(JsonNode::asText)
            .containsExactlyInAnyOrder("ada", "bob");
        assertThat(device.value("orset", "merge").value()).hasSize(2);
      }
      assertThat(bob.text("merge").text()).isEqualTo(ada.text("merge").text());
      assertThat(bob.list("merge").elements())
          .containsExactlyElementsOf(ada.list("merge").elements());
      assertThat(bob.value("orset", "merge").value())
          .containsExactlyInAnyOrderElementsOf(ada.value("orset", "merge").value());
    }
  }

  @Test
  void coalesced_writes_are_one_and_have_the_effect_of_all() {
    WritePolicy merging = WritePolicy.DEFAULT.coalescing(Coalescer.readyMade());
    EdgeConfig config = gateway.device("meter").write("note", merging).write("counter", merging);
    String id;
    try (EdgeClient meter = offline(config)) {
      id = meter.newId("meter/");
      assertThat(meter.newId("meter/")).isNotEqualTo(id);
      for (int i = 1; i <= 20; i++) {
        meter.document("note", id).patch(Map.of("f" + i % 2, i));
        meter.entity("counter", id).write(Json.object().put("command", "increment").put("by", i));
      }
      meter.document("note", id).increment("f0", 1);
      meter.document("note", id).increment("f0", 1);
      assertThat(meter.queue().all()).hasSize(3);
    }
    try (EdgeClient meter = EdgeClient.open(config)) {
      settle(meter);
      assertThat(meter.entity("counter", id).view().pending()).isZero();
      assertThat(meter.entity("counter", id).view().value().get("value").asInt()).isEqualTo(210);
      assertThat(fields(meter, id)).hasToString("{\"f0\":22,\"f1\":19}");
    }
  }

  @Test
  void a_large_write_goes_on_after_a_cut_and_a_small_change_comes_as_a_patch() throws Exception {
    String photo = noise(1_000_000);
    long packed =
        Compression.pack(
                FrameCodec.write(List.of(Parts.piece(1, Json.text(photo), 0, photo.length()))))
            .length;
    try (ThinLink link = new ThinLink(gateway.port);
        EdgeClient camera = offline(gateway.device("camera").gateway(link.url()));
        EdgeClient editor = EdgeClient.open(gateway.device("editor"))) {
      link.cutAt = packed * 9 / 10;
      Written written = camera.document("note", "photo").patch(Map.of("photo", photo));
      settle(camera);
      assertThat(written.verdict().join().status()).isEqualTo(Status.APPLIED);
      assertThat(link.cutAt).as("it was cut").isEqualTo(Long.MAX_VALUE);
      System.out.println("large: " + link.up.bytes() + " bytes up for " + packed);
      assertThat(link.up.bytes()).isLessThan(packed * 115 / 100);
      long before = link.down.bytes();
      editor.document("note", "photo").patch(Map.of("title", "harbour"));
      settle(editor);
      await(() -> fields(camera, "photo").has("title"));
      assertThat(fields(camera, "photo").get("photo").asText().equals(photo)).isTrue();
      assertThat(link.down.bytes() - before).isLessThan(packed / 100);
    }
  }

  @Test
  void entities_come_and_go_with_a_condition_unless_they_were_opened() {
    try (EdgeClient office = EdgeClient.open(gateway.device("office"))) {
      for (String id : List.of("job/1", "job/2", "job/3")) {
        office.document("note", id).patch(Map.of("open", !id.equals("job/3")));
      }
      settle(office);
      try (EdgeClient van = offline(gateway.device("van"))) {
        van.want("note", "job/", Map.of("fields.open", true));
        settle(van);
        assertThat(notes(van)).containsExactly("job/1", "job/2");
        van.document("note", "job/2");
      }
      for (String id : List.of("job/1", "job/2", "job/3")) {
        office.document("note", id).patch(Map.of("open", id.equals("job/3")));
      }
      settle(office);
      try (EdgeClient van = EdgeClient.open(gateway.device("van"))) {
        settle(van);
        assertThat(notes(van)).containsExactly("job/2", "job/3");
        van.leave("note", "job/2");
        settle(van);
        assertThat(notes(van)).containsExactly("job/3");
      }
    }
  }

  @Test
  void cursors_are_seen_in_a_room_also_after_a_reconnection() {
    AtomicReference<List<String>> seen = new AtomicReference<>(List.of());
    try (EdgeClient one = EdgeClient.open(gateway.device("one").httpOnly());
        EdgeClient two = EdgeClient.open(gateway.device("two"))) {
      one.text("room")
          .join(
              0,
              peers -> seen.set(peers.stream().map(peer -> peer.device() + peer.state()).toList()));
      try (EdgeRoom room = two.text("room").join(3, peers -> {})) {
        await(() -> List.of("two3").equals(seen.get()));
        two.pause();
        room.update(4);
        two.resume();
        await(() -> List.of("two4").equals(seen.get()));
        assertThatThrownBy(() -> room.update(noise(2_000))).hasMessageContaining("at most 1024");
      }
      await(() -> List.of().equals(seen.get()));
    }
  }

  @Test
  void a_write_beyond_the_limit_is_refused_without_being_sent() throws Exception {
    try (ThinLink link = new ThinLink(gateway.port);
        EdgeClient phone = offline(gateway.device("heavy").gateway(link.url()))) {
      phone.document("note", "heavy").replace(Map.of());
      Written large =
          phone
              .document("note", "heavy")
              .patch(Map.of("text", noise(400_000) + "€".repeat(300_000)));
      Written small = phone.document("note", "heavy").patch(Map.of("title", "tea"));
      settle(phone);
      assertThat(large.verdict().join().rule()).isEqualTo("too-large");
      assertThat(small.verdict().join().status()).isEqualTo(Status.APPLIED);
      assertThat(link.bytes()).isLessThan(100_000);
    }
  }

  @Test
  void a_websocket_is_used_where_there_is_one() throws Exception {
    try (EdgeClient phone = EdgeClient.open(gateway.device("socket"))) {
      Set<String> transports = new HashSet<>();
      // On a very slow machine the first handshake may time out.
      for (int i = 0; i < 3; i++) {
        phone.pause();
        settle(phone);
        transports.add(gateway.call("GET", "/v1/devices/socket", "").path("transport").asText());
      }
      assertThat(transports).contains("websocket");
    }
  }

  @Test
  void a_revoked_device_stops_keeps_its_writes_and_goes_on_when_it_is_enrolled_again()
      throws Exception {
    String enrol = "{\"device\":\"lost\"}";
    EdgeConfig config =
        gateway
            .device("lost")
            .credential(gateway.call("POST", "/v1/devices", enrol).get("token").asText());
    try (EdgeClient phone = EdgeClient.open(config)) {
      settle(phone);
      gateway.call("DELETE", "/v1/devices/lost", "");
      await(() -> phone.stopped().isPresent());
      phone.document("note", "kept").patch(Map.of("title", "tea"));
    }
    try (EdgeClient phone = EdgeClient.open(config)) {
      await(() -> phone.stopped().isPresent());
      assertThat(phone.stopped().orElseThrow().code()).isEqualTo("revoked");
      assertThat(phone.queue().export()).hasSize(1);
    }
    try (EdgeClient phone =
        EdgeClient.open(
            config.credential(gateway.call("POST", "/v1/devices", enrol).get("token").asText()))) {
      settle(phone);
    }
    assertThat(gateway.call("GET", "/v1/entities/note/kept", "").at("/state/fields/title").asText())
        .isEqualTo("tea");
  }
}
