package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.internal.store.DeviceStore;
import dev.converge.edge.client.internal.store.MemoryStore;
import dev.converge.edge.client.store.StoreException;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EdgeClientTest {
  private static final int SECONDS = 30;

  @TempDir Path folder;

  private static Verdict applied(WriteItem item) {
    return Verdict.applied(item.name(), "AQEGbm9kZS0xAAE");
  }

  private EdgeClient open(Function<WriteItem, Verdict> verdicts) {
    return open(new ScriptedGateway(verdicts));
  }

  private EdgeClient open(ScriptedGateway gateway) {
    return EdgeClient.open(
        EdgeConfig.in(folder.toFile()).device("phone").documents("note"), gateway);
  }

  private static News.Synced sync(EdgeClient phone) throws Exception {
    return phone.sync().get(SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void what_is_written_offline_is_shown_at_once_and_there_after_a_restart() throws Exception {
    ScriptedGateway nobody = new ScriptedGateway(EdgeClientTest::applied);
    nobody.isThere = false;
    try (EdgeClient phone = open(nobody)) {
      EdgeDocument note = phone.document("note", "n1");
      View view = note.patch(Map.of("title", "tea")).view();
      assertThat(view.value()).hasToString("{\"fields\":{\"title\":\"tea\"},\"deleted\":false}");
      assertThat(view.pending()).isEqualTo(1);
      assertThat(view.age()).as("never in step").isNull();
      assertThat(sync(phone).error()).contains("no route");
    }
    ScriptedGateway gateway = new ScriptedGateway(EdgeClientTest::applied);
    try (EdgeClient phone = open(gateway)) {
      assertThat(phone.document("note", "n1").view().value().at("/fields/title").asText())
          .isEqualTo("tea");
      assertThat(sync(phone).error()).isNull();
      assertThat(phone.queue().all()).extracting(QueuedWrite::status).containsOnly(Status.APPLIED);
    }
    assertThat(gateway.taken).hasSize(1);
  }

  @Test
  void a_refusal_is_shown_with_its_reason_until_somebody_decides() throws Exception {
    ScriptedGateway gateway =
        new ScriptedGateway(item ->
            item.command().toString().contains("rude")
                ? Verdict.refused(item.name(), "command", "be polite")
                : applied(item));
    try (EdgeClient phone = open(gateway)) {
      EdgeDocument note = phone.document("note", "n1");
      note.replace(Map.of());
      Written first = note.patch(Map.of("title", "rude"));
      Written second = note.patch(Map.of("body", "kind"));
      sync(phone);
      assertThat(first.verdict().get(SECONDS, TimeUnit.SECONDS).why()).isEqualTo("be polite");
      assertThat(second.verdict().get(SECONDS, TimeUnit.SECONDS).status())
          .isEqualTo(Status.APPLIED);
      assertThat(note.view().value().get("fields")).hasToString("{\"body\":\"kind\"}");

      EdgeQueue queue = phone.queue();
      assertThat(queue.refused()).extracting(QueuedWrite::number).containsExactly(first.number());
      assertThat(queue.statistics().failed()).isEqualTo(1);
      assertThat(queue.export().toString()).contains("be polite", "rude");
      assertThatThrownBy(() -> queue.drop(second.number())).hasMessageContaining("is applied");

      JsonNode polite =
          Json.object().put("command", "patch").set("fields", Json.object().put("title", "dear"));
      Written edited = queue.edit(first.number(), polite);
      sync(phone);
      assertThat(edited.verdict().get(SECONDS, TimeUnit.SECONDS).status())
          .isEqualTo(Status.APPLIED);
      assertThat(queue.refused()).isEmpty();
    }
  }

  @Test
  void what_breaks_a_rule_already_here_is_not_stored() {
    try (EdgeClient phone = open(EdgeClientTest::applied)) {
      EdgeEntity note = phone.entity("note", "n1");
      assertThatThrownBy(() -> note.write(Json.object().put("command", "fly")))
          .isInstanceOf(BadInputException.class);
      assertThatThrownBy(
              () -> phone.document("note", "n1").patch(Map.of("title", "x".repeat(1 << 21))))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("must be at most");
      assertThatThrownBy(() -> phone.entity("nope", "n1"))
          .hasMessageContaining("registered types: [cart");
      assertThat(phone.queue().all()).isEmpty();
    }
  }

  @Test
  void a_strong_read_never_guesses_and_an_eventual_one_always_answers() throws Exception {
    try (EdgeClient phone = open(EdgeClientTest::applied)) {
      EdgeDocument note = phone.document("note", "n1");
      note.patch(Map.of("title", "tea"));
      assertThat(note.read(ReadLevel.strong()))
          .failsWithin(Duration.ofSeconds(SECONDS))
          .withThrowableOfType(java.util.concurrent.ExecutionException.class)
          .withMessageContaining("2 of 3 do not answer");
      View old = note.read(ReadLevel.eventual(Duration.ZERO)).get(SECONDS, TimeUnit.SECONDS);
      assertThat(old.value().at("/fields/title").asText()).isEqualTo("tea");
      assertThat(note.read(ReadLevel.session())).isCompleted();
    }
  }

  @Test
  void one_process_at_a_time_has_a_device() {
    try (EdgeClient phone = open(EdgeClientTest::applied)) {
      assertThat(phone.device()).isEqualTo("phone");
      assertThatThrownBy(() -> open(EdgeClientTest::applied))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("another process");
    }
  }

  @Test
  void watchers_see_own_writes_and_pausing_stops_the_sync() throws Exception {
    try (EdgeClient phone = open(EdgeClientTest::applied)) {
      EdgeDocument note = phone.document("note", "n1");
      BlockingQueue<View> seen = new LinkedBlockingQueue<>();
      Runnable stop = note.watch(seen::add);
      note.patch(Map.of("title", "tea"));
      assertThat(seen.poll(SECONDS, TimeUnit.SECONDS)).isNotNull();
      stop.run();
      phone.pause();
      assertThatThrownBy(phone::sync).hasMessageContaining("PAUSED");
      phone.resume();
      assertThat(sync(phone).error()).isNull();
    }
  }

  @Test
  void the_verdict_of_a_majority_write_waits_until_it_is_safe() throws Exception {
    ScriptedGateway gateway = new ScriptedGateway(EdgeClientTest::applied);
    EdgeConfig config =
        EdgeConfig.in(folder.toFile())
            .documents("note")
            .documents("bill")
            .write("bill", WritePolicy.DEFAULT.majority());
    try (EdgeClient phone = EdgeClient.open(config, gateway)) {
      Written bill = phone.document("bill", "b").patch(Map.of("sum", 7));
      Written note = phone.document("note", "n").patch(Map.of("title", "tea"));
      note.verdict().get(SECONDS, TimeUnit.SECONDS);
      sync(phone);
      assertThat(bill.verdict()).isNotDone();
      gateway.safe = List.of(WriteName.parse(phone.queue().all().get(0).name()));
      sync(phone);
      sync(phone); // the first may have been under way
      assertThat(bill.verdict().get(SECONDS, TimeUnit.SECONDS).status()).isEqualTo(Status.SAFE);
    }
  }

  @Test
  void no_name_is_used_twice_after_the_disk_has_failed() {
    MemoryStore memory = new MemoryStore("phone");
    AtomicBoolean isFull = new AtomicBoolean();
    DeviceStore disk =
        (DeviceStore)
            java.lang.reflect.Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DeviceStore.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("save") && isFull.getAndSet(false)) {
                    throw new StoreException("full", null);
                  }
                  return method.invoke(memory, arguments);
                });
    ScriptedGateway nobody = new ScriptedGateway(EdgeClientTest::applied);
    nobody.isThere = false;
    try (EdgeClient phone = new EdgeClient(EdgeConfig.in(folder.toFile()), disk, nobody, null)) {
      JsonNode increment = Json.object().put("command", "increment");
      EdgeEntity counter = phone.entity("counter", "c");
      counter.write(increment);
      isFull.set(true);
      assertThatThrownBy(() -> counter.write(increment)).hasMessage("full");
      assertThat(counter.write(increment).view().value().get("value").asInt()).isEqualTo(2);
      assertThat(phone.queue().all())
          .extracting(QueuedWrite::name)
          .hasSize(2)
          .doesNotHaveDuplicates();
    }
  }
}
