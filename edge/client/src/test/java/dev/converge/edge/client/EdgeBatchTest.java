package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.crypto.Keyring;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EdgeBatchTest {
  @TempDir Path folder;

  private volatile Function<WriteItem, Verdict> verdicts =
      item -> Verdict.applied(item.name(), NodeStates.token(1));
  private ScriptedGateway gateway = ScriptedGateway.unreachable();

  private EdgeClient open(EdgeConfig config) {
    gateway = new ScriptedGateway(item -> verdicts.apply(item));
    gateway.isThere = false;
    EdgeClient phone = EdgeClient.open(config.device("phone").documents("note"), gateway);
    phone.pause();
    gateway.isThere = true;
    return phone;
  }

  private EdgeClient open() {
    return open(EdgeConfig.in(folder.toFile()));
  }

  private static News.Synced sync(EdgeClient phone) throws Exception {
    phone.resume();
    return phone.sync().get(30, TimeUnit.SECONDS);
  }

  private static Written transfer(EdgeClient phone) {
    return phone.batch(b -> {
      b.document("note", "a").increment("count", 1);
      b.document("note", "b").increment("count", -1);
    });
  }

  private static int count(EdgeClient phone, String id) {
    return phone.document("note", id).view().value().at("/fields/count").asInt();
  }

  /** Describes the writes that the gateway has got, as {@code id} or {@code id:index/count}. */
  private List<String> sent() {
    List<String> sent = new ArrayList<>();
    for (WriteItem item : gateway.taken) {
      BatchPart part = BatchPart.of(item.command());
      sent.add(part == null ? item.id() : item.id() + ":" + part.index() + "/" + part.count());
    }
    return sent;
  }

  @Test
  void a_batch_is_shown_at_once_and_survives_a_restart_between_its_neighbors() throws Exception {
    try (EdgeClient phone = open()) {
      phone.document("note", "a").replace(Map.of("count", 5));
      phone.document("note", "b").replace(Map.of("count", 5));
      sync(phone);
      phone.pause();
      phone.document("note", "b").increment("count", 10);
      assertThat(transfer(phone).view().value().at("/fields/count").asInt()).isEqualTo(6);
      phone.document("note", "a").priority(Priority.HIGH).increment("count", 100);
      assertThat(List.of(count(phone, "a"), count(phone, "b"))).containsExactly(106, 14);
      assertThat(phone.queue().export().findValues("batch")).hasSize(2);
    }
    try (EdgeClient phone = open()) {
      assertThat(List.of(count(phone, "a"), count(phone, "b"))).containsExactly(106, 14);
      sync(phone);
      assertThat(sent()).startsWith("b", "a:0/2", "b:1/2", "a");
    }
  }

  @Test
  void stored_batches_open_whole() throws Exception {
    try (var connection = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("edge.db"));
        var statement = connection.createStatement()) {
      statement.executeUpdate(Files.readString(Path.of("src/test/resources/format-2.sql")));
    }
    open().close();
    try (var connection = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("edge.db"));
        var statement = connection.createStatement()) {
      statement.executeUpdate(Files.readString(Path.of("src/test/resources/batch-rows.sql")));
    }
    try (EdgeClient phone = open()) {
      assertThat(count(phone, "b")).isEqualTo(-1);
      assertThat(phone.queue().export().findValuesAsText("batch"))
          .containsExactly("b4tch.1", "b4tch.1");
      sync(phone);
      assertThat(sent()).containsSequence("a:0/2", "b:1/2");
    }
  }

  @Test
  void an_invalid_batch_stores_and_shows_nothing() {
    try (EdgeClient phone = open()) {
      phone.validate("note", fields -> fields.has("bad") ? Map.of("/bad", "no") : Map.of());
      Map<String, Consumer<EdgeClient>> rests =
          Map.of(
              "two commands for", b -> b.document("note", "a").delete(),
              "invalid", b -> b.document("note", "b").patch(Map.of("bad", 1)),
              "262144 characters",
                  b ->
                      b.document("note", "b")
                          .patch(Map.of("text", "x".repeat(BatchPart.MAX_SIZE - 60))),
              "at most 100 writes",
                  b ->
                      IntStream.range(0, 100)
                          .forEach(i -> b.document("note", "n" + i).patch(Map.of("x", 1))),
              "another batch", EdgeBatchTest::transfer,
              "attaching a file", b -> b.document("note", "b").attach("files", new byte[1], "a/b"),
              "changing the queue", b -> b.queue().drop(1));
      rests.forEach((message, rest) -> {
        List<Written> parts = new ArrayList<>();
        Consumer<EdgeClient> first = b -> parts.add(b.document("note", "a").increment("count", 1));
        assertThatThrownBy(() -> phone.batch(first.andThen(rest))).hasMessageContaining(message);
        assertThat(parts.get(0).verdict())
            .failsWithin(Duration.ofSeconds(30))
            .withThrowableThat()
            .withMessageContaining(message);
      });
      assertThatThrownBy(() -> phone.batch(b -> {})).hasMessageContaining("at least one write");
      assertThat(phone.queue().all()).isEmpty();
      assertThat(count(phone, "a")).isZero();
    }
  }

  @Test
  void a_refused_batch_names_its_part_and_is_retried_and_dropped_whole() throws Exception {
    verdicts =
        item ->
            Verdict.refused(
                item.name(), item.id().equals("b") ? "not-allowed" : BatchPart.RULE, "no");
    try (EdgeClient phone = open()) {
      Written batch = transfer(phone);
      Written later = phone.document("note", "c").after(batch).increment("count", 1);
      sync(phone);
      QueuedWrite verdict = batch.verdict().get(30, TimeUnit.SECONDS);
      assertThat(List.of(verdict.id(), verdict.rule())).containsExactly("b", "not-allowed");
      assertThat(later.verdict().get(30, TimeUnit.SECONDS).rule()).isEqualTo("needs");
      assertThat(count(phone, "a")).isZero();
      assertThatThrownBy(() -> phone.queue().edit(batch.number(), Json.object()))
          .hasMessageContaining("part of a batch");

      phone.pause();
      phone.queue().again(verdict.number());
      assertThat(List.of(count(phone, "a"), count(phone, "b"))).containsExactly(1, -1);
      sync(phone);
      assertThat(sent()).containsExactly("a:0/2", "b:1/2", "a:0/2", "b:1/2");
      assertThat(gateway.taken).extracting(WriteItem::name).doesNotHaveDuplicates();

      phone.queue().drop(batch.number());
      assertThat(phone.queue().all()).extracting(QueuedWrite::id).containsExactly("c");
    }
  }

  @Test
  void a_device_stops_at_an_outdated_gateway_and_keeps_its_writes_for_the_upgrade()
      throws Exception {
    try (EdgeClient phone = open()) {
      gateway.can =
          Set.of(
              Capabilities.HISTORY, Capabilities.PARTS, Capabilities.PRESENCE, Capabilities.RUNS);
      Written batch = transfer(phone);
      phone.document("note", "c").increment("count", 1);
      CompletableFuture<SyncStatus> stopped = new CompletableFuture<>();
      phone.watchStatus(status -> {
        if (status.phase() == Phase.STOPPED) {
          stopped.complete(status);
        }
      });
      phone.resume();
      assertThat(stopped.get(30, TimeUnit.SECONDS).toString())
          .contains("upgrade-required", "do not support batches. Your changes are kept");
      assertThat(sent()).isEmpty();
      assertThat(phone.queue().all()).extracting(QueuedWrite::id).containsExactly("a", "b", "c");

      gateway.can = Capabilities.GATEWAY;
      sync(phone);
      assertThat(batch.verdict().get(30, TimeUnit.SECONDS).status()).isEqualTo(Status.APPLIED);
      assertThat(sent()).containsExactly("a:0/2", "b:1/2", "c");
    }
  }

  @Test
  void sealed_fields_of_a_batch_are_encrypted() throws Exception {
    try (EdgeClient phone =
        open(
            EdgeConfig.in(folder.toFile())
                .documents("note")
                .sealed("note", Keyring.of("k", AesGcm.newKey()), "pin"))) {
      phone.batch(b -> b.document("note", "a").patch(Map.of("pin", "geheim")));
      sync(phone);
      assertThat(phone.document("note", "a").view().value().toString()).contains("geheim");
      assertThat(gateway.taken.get(0).command().toString())
          .contains("pin")
          .doesNotContain("geheim");
    }
  }
}
