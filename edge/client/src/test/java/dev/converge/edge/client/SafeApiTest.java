package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.SetAside;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.core.Effect;
import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.store.DeviceStore;
import dev.converge.edge.client.internal.store.JdbcDatabase;
import dev.converge.edge.client.internal.store.MemoryStore;
import dev.converge.edge.client.internal.store.SqlDatabase;
import dev.converge.edge.client.store.StorageFullException;
import dev.converge.edge.client.store.StoreException;
import dev.converge.edge.client.telemetry.EdgeTelemetry;
import dev.converge.edge.client.telemetry.TelemetryOptions;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.node.json.Json;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every future ends, errors have codes, and the application's code cannot stall the client. */
@Timeout(60)
class SafeApiTest {
  private static final String PLACE = "AQEGbm9kZS0xAAE";
  private static final Map<String, String> TEA = Map.of("title", "tea");

  @TempDir Path folder;
  private final ScriptedGateway gateway =
      new ScriptedGateway(item -> Verdict.applied(item.name(), PLACE));

  private EdgeConfig config() {
    return EdgeConfig.in(folder.toFile()).documents("note");
  }

  private EdgeClient open() {
    return EdgeClient.open(config(), gateway);
  }

  private static void assertRefused(Runnable write, String code, String part) {
    assertThatThrownBy(write::run)
        .isInstanceOfSatisfying(
            RefusedException.class, refused -> assertThat(refused.code()).isEqualTo(code))
        .hasMessageContaining(part);
  }

  @Test
  void open_futures_fail_when_the_client_is_closed() {
    gateway.isSilent = true;
    List<CompletableFuture<?>> futures;
    try (EdgeClient phone = open()) {
      EdgeDocument note = phone.document("note", "n");
      futures = List.of(note.patch(TEA).verdict(), note.read(ReadLevel.strong()), phone.sync());
    }
    for (CompletableFuture<?> future : futures) {
      assertThat(future)
          .failsWithin(Duration.ofSeconds(5))
          .withThrowableThat()
          .havingCause()
          .isInstanceOfSatisfying(
              EdgeException.class, closed -> assertThat(closed.code()).isEqualTo("closed"));
    }
  }

  @Test
  void a_stage_that_runs_on_closing_may_wait_for_other_verdicts() {
    gateway.isSilent = true;
    CompletableFuture<?> stage;
    try (EdgeClient phone = open()) {
      EdgeDocument note = phone.document("note", "n");
      CompletableFuture<?> first = note.patch(TEA).verdict();
      CompletableFuture<?> observed = note.increment("count", 1).verdict().exceptionally(e -> null);
      CompletableFuture<?> unobserved = note.increment("count", 1).verdict();
      stage =
          first.handle((write, failure) -> {
            observed.join();
            return unobserved.handle((other, closed) -> closed).join();
          });
    }
    assertThat(stage).succeedsWithin(Duration.ofSeconds(5)).isInstanceOf(EdgeException.class);
  }

  @Test
  void a_watcher_may_wait_for_a_sync_a_verdict_and_a_read() throws Exception {
    try (EdgeClient phone = open()) {
      EdgeDocument note = phone.document("note", "n");
      CompletableFuture<Status> done = new CompletableFuture<>();
      note.watch(view -> {
        Written other = phone.document("note", "other").patch(TEA);
        phone.sync().thenRun(() -> phone.sync().join()).join();
        note.read(ReadLevel.eventual(Duration.ZERO)).join();
        done.complete(other.verdict().join().status());
      });
      note.patch(TEA);
      assertThat(done.get(20, TimeUnit.SECONDS)).isEqualTo(Status.APPLIED);
    }
  }

  @Test
  void a_conflict_rule_that_throws_keeps_no_news_from_listeners() throws Exception {
    var conflicts = new ScriptedGateway(item -> Verdict.conflict(item.name(), PLACE, "c", "why"));
    try (EdgeClient phone = EdgeClient.open(config(), conflicts)) {
      CompletableFuture<News> heard = new CompletableFuture<>();
      phone.decide(
          "note",
          (write, now) -> {
            throw new IllegalStateException("a mistake in the rule");
          });
      phone.listen(news -> {
        if (news instanceof News.Conflict) {
          heard.complete(news);
        }
      });
      // Under the lock, or the sync that the client began by itself could count the conflict.
      CompletableFuture<News.Synced> synced =
          phone.locked(() -> {
            phone.document("note", "n").patch(TEA);
            return phone.sync();
          });
      assertThat(synced.get().conflicts()).isOne();
      assertThat(heard).isDone();
    }
  }

  @Test
  void the_status_tells_an_expired_token_from_a_lost_network() throws Exception {
    gateway.refusal = "unauthenticated";
    try (EdgeClient phone = open()) {
      BlockingQueue<SyncStatus> seen = new LinkedBlockingQueue<>();
      phone.watchStatus(seen::add);
      assertThat(phone.sync().get().code()).isEqualTo("unauthenticated");
      SyncError expired = new SyncError("unauthenticated", "the token has expired");
      while (!expired.equals(seen.take().error())) {
        assertThat(phone.stopped()).isEmpty();
      }
      gateway.isThere = false;
      gateway.refusal = null;
      phone.sync().get();
      assertThat(phone.sync().get().code()).isEqualTo("offline");
      gateway.isThere = true;
      phone.sync().get();
      assertThat(phone.sync().get().code()).isNull();
      assertThat(phone.status().error()).isNull();
    }
  }

  @Test
  void the_status_names_a_type_in_use_that_the_gateway_lacks() throws Exception {
    gateway.types = Map.of("notes", new Frame.Versions(1, 1));
    try (EdgeClient phone = open()) {
      EdgeDocument note = phone.document("note", "n");
      phone.sync().get();
      assertThat(phone.status().setAside())
          .extracting(SetAside::type, aside -> aside.error().code())
          .containsExactly(tuple("note", "unknown-type"));
      assertThat(note.error().orElseThrow().message()).contains("'note'");
    }
  }

  @Test
  void an_eventual_read_fetches_an_entity_that_the_last_sync_did_not_include() throws Exception {
    String form = "{'status':'LIVE','deletions':[],'fields':{'title':['node-1:1','tea']}}";
    byte[] bytes = form.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    JsonNode state = Json.text(Base64.getEncoder().encodeToString(bytes));
    gateway.answer = new EntityState("note", "n", PLACE, 7, state, 1, PLACE, null);
    try (EdgeClient phone = open()) {
      phone.sync().get();
      View view = phone.document("note", "n").read(ReadLevel.eventual(Duration.ofHours(1))).get();
      assertThat(view.value().at("/fields/title").asText()).isEqualTo("tea");
    }
  }

  @Test
  void ordinary_values_are_stored_and_others_are_refused_by_field() {
    try (EdgeClient phone = open()) {
      EdgeDocument note = phone.document("note", "n");
      assertThat(note.patch(Map.of("t", 21.1f, "at", Instant.EPOCH)).view().value().get("fields"))
          .hasToString("{\"at\":\"1970-01-01T00:00:00Z\",\"t\":21.1}");
      Object deep = 1;
      for (int i = 0; i < 70; i++) {
        deep = List.of(deep);
      }
      for (Object bad :
          List.of(Double.NaN, "\ud83d", new Object(), new BigDecimal("1.035").pow(360), deep)) {
        assertRefused(() -> note.patch(Map.of("interest", bad)), "invalid-value", "interest");
      }
      JsonNode raw = Json.object().put("command", "increment").put("by", Double.NaN);
      assertRefused(() -> phone.entity("counter", "c").write(raw), "invalid-value", "'by'");
      assertRefused(() -> phone.text("t").splice(0, 0, "\ud83d"), "invalid-value", "surrogate");
      assertThatThrownBy(() -> phone.document("note", "")).hasMessageContaining("1 to 512");
      assertThat(phone.queue().all()).hasSize(1);
    }
  }

  @Test
  void an_unreadable_write_that_an_earlier_release_stored_is_set_aside_alone() throws Exception {
    try (EdgeClient phone = EdgeClient.open(config(), ScriptedGateway.unreachable())) {
      phone.pause();
      List.of("a", "b", "c").forEach(id -> phone.document("note", id).patch(Map.of("v", 7)));
    }
    try (SqlDatabase database = new JdbcDatabase(folder.resolve("edge.db").toFile())) {
      String number = new BigDecimal("1.035").pow(360).toString();
      database.execute("UPDATE pending SET command = replace(command, 7, ?) WHERE seq = 1", number);
      database.execute("UPDATE pending SET command = '{broken' WHERE seq = 2");
    }
    try (EdgeClient phone = open()) {
      assertThat(phone.sync().get().error()).isNull();
      assertThat(phone.queue().all())
          .extracting(QueuedWrite::status, QueuedWrite::rule)
          .containsExactly(
              tuple(Status.REFUSED, "unreadable"),
              tuple(Status.REFUSED, "unreadable"),
              tuple(Status.APPLIED, null));
      assertThat(phone.queue().export().toString())
          .contains(new BigDecimal("1.035").pow(360).toString());
    }
  }

  @Test
  void the_last_known_limit_refuses_a_write_at_once_and_splits_a_long_insertion() throws Exception {
    gateway.limits = new Limits(500, 10_000, 1 << 20);
    try (EdgeClient phone = open()) {
      phone.sync().get();
    }
    try (EdgeClient phone = EdgeClient.open(config(), ScriptedGateway.unreachable())) {
      EdgeDocument note = phone.document("note", "n");
      assertRefused(() -> note.patch(Map.of("photo", "x".repeat(10_000))), "too-large", "10000");
      String paste = "0123456789😀".repeat(3_000);
      phone.text("t").splice(0, 0, "[old]");
      phone.text("t").splice(1, 3, paste);
      assertThat(phone.text("t").text()).isEqualTo("[" + paste + "]");
      List<Integer> numbers = IntStream.range(0, 5_000).boxed().toList();
      phone.list("l").splice(0, 0, numbers);
      List<String> huge = List.of("x".repeat(10_000));
      assertRefused(() -> phone.list("l").splice(0, 10, huge), "too-large", "element");
      assertThat(phone.list("l").elements().stream().map(JsonNode::asInt)).isEqualTo(numbers);
      assertThat(phone.queue().all())
          .allMatch(write -> FrameCodec.bytes(write.command()).length < 10_000);
    }
  }

  @Test
  void an_update_is_refused_while_it_could_replace_what_the_device_has_not_loaded() {
    gateway.isThere = false;
    try (EdgeClient phone = open()) {
      Consumer<ObjectNode> addLine = fields -> fields.withArrayProperty("lines").add("tea");
      assertRefused(() -> phone.document("note", "n").update(addLine), "not-loaded", "note/n");
      assertThat(phone.document("note", phone.newId("")).update(addLine)).isPresent();
    }
  }

  @Test
  void an_update_that_only_sets_fields_needs_no_loaded_document() {
    gateway.isThere = false;
    try (EdgeClient phone = open()) {
      EdgeDocument note = phone.document("note", "n");
      Consumer<ObjectNode> count = fields -> fields.put("n", fields.path("n").asInt() + 1);
      assertRefused(() -> note.update(count), "not-loaded", "note/n");
      assertRefused(() -> note.update(fields -> fields.remove("n")), "not-loaded", "note/n");
      assertRefused(() -> note.update(fields -> fields.putArray("tags")), "not-loaded", "note/n");
      assertThat(note.update(fields -> fields.put("done", true))).isPresent();
      assertThat(note.view().value().path("fields")).hasToString("{\"done\":true}");
    }
  }

  private static EdgeClient offline(EdgeConfig config) {
    ScriptedGateway absent = new ScriptedGateway(item -> Verdict.applied(item.name(), PLACE));
    absent.isThere = false;
    return EdgeClient.open(config, absent);
  }

  @Test
  void a_directory_keeps_its_device_name_when_it_is_opened_under_another() {
    try (EdgeClient phone = offline(config().device("first"))) {
      phone.document("note", "n").patch(TEA);
    }
    try (EdgeClient phone = offline(config().device("second"))) {
      assertThat(phone.device()).isEqualTo("first");
      assertThat(phone.queue().unsent()).hasSize(1);
    }
  }

  @Test
  void a_directory_belongs_to_the_user_that_the_application_names() {
    offline(config()).close();
    offline(config().user("ada").credential("a")).close();
    assertThatThrownBy(() -> offline(config().user("bob").credential(() -> "b")))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("belongs to the user 'ada', not 'bob'");
    offline(config().user("ada")).signOut();
    offline(config().user("bob")).close();
  }

  @Test
  void a_prefix_beyond_what_a_gateway_accepts_is_refused() {
    MemoryStore store = new MemoryStore("phone");
    Map<EntityRange, Boolean> ranges = new HashMap<>();
    IntStream.range(0, 1_900).forEach(i -> ranges.put(new EntityRange("note", i + "/"), false));
    store.save(
        new Effect.Save(
            null,
            List.of(),
            List.of(),
            List.of(),
            new TreeSet<>(),
            new TreeSet<>(),
            ranges,
            null,
            0,
            0,
            Map.of(),
            null,
            List.of(),
            false,
            Map.of(),
            List.of(),
            Map.of()),
        null);
    try (EdgeClient phone = new EdgeClient(config(), store, gateway, null)) {
      phone.want("note", "7/");
      assertThatThrownBy(() -> phone.want("note", "more/")).hasMessageContaining("at most 1900");
    }
  }

  @Test
  void a_sync_says_that_an_earlier_write_still_waits() throws Exception {
    var busy = new ScriptedGateway(item -> Verdict.waits(item.name(), "node-3 is down", 60_000));
    try (EdgeClient phone = EdgeClient.open(config(), busy)) {
      phone.document("note", "n").patch(TEA);
      assertThat(phone.sync().get().error()).startsWith("waiting: ").endsWith("node-3 is down");
    }
  }

  private static void assertKeeps(EdgeClient phone, String part) {
    assertThatThrownBy(phone::signOut)
        .isInstanceOfSatisfying(
            EdgeException.class, refusal -> assertThat(refusal.code()).isEqualTo("unsent"))
        .hasMessageContaining(part);
  }

  @Test
  void a_sign_out_is_refused_until_a_majority_has_the_writes() {
    try (EdgeClient phone = offline(config())) {
      phone.document("note", "n").patch(TEA);
      assertKeeps(phone, "1 writes and 0 files are unsent");
    }
    try (EdgeClient phone = open()) {
      phone.sync().join();
      assertKeeps(phone, "signOutDiscardingUnsent()");
      gateway.safe = List.of(gateway.taken.get(0).name());
      phone.sync().join();
      phone.signOut();
    }
    assertThat(folder.resolve("edge.db")).doesNotExist();
  }

  @Test
  void a_sign_out_is_refused_while_readings_are_undelivered() {
    try (var sensor = EdgeTelemetry.open(config(), TelemetryOptions.DEFAULT, it -> offline(it))) {
      sensor.append("t", TEA);
      assertKeeps(sensor.client(), "telemetry readings");
      var unused = sensor.flush();
    }
    try (EdgeClient phone = offline(config())) {
      assertKeeps(phone, "telemetry readings");
    }
  }

  @Test
  void a_sign_out_deletes_the_files_of_the_device_and_no_others() throws Exception {
    try (var sensor =
        EdgeTelemetry.open(
            config(),
            TelemetryOptions.DEFAULT,
            config -> EdgeClient.open(config, ScriptedGateway.unreachable()))) {
      sensor.append("t", TEA);
      sensor.flush();
    }
    List<Path> others = new ArrayList<>();
    for (String name : List.of("edge.keystore", "edge.db.bak", "edge.db-x.json", "telemetry/own")) {
      others.add(Files.writeString(folder.resolve(name), "of the application"));
    }
    Files.writeString(folder.resolve("edge.db.damaged-1"), "old data");
    Files.writeString(folder.resolve("telemetry/open.log." + new UUID(1, 1) + ".damaged"), "old");
    open().signOutDiscardingUnsent();
    try (Stream<Path> left = Files.walk(folder)) {
      assertThat(
              left.filter(Files::isRegularFile)
                  .filter(file -> !file.startsWith(folder.resolve("native"))))
          .containsExactlyInAnyOrderElementsOf(others);
    }
  }

  @Test
  void a_full_disk_ends_a_sync_with_its_code_and_backs_off() throws Exception {
    MemoryStore memory = new MemoryStore("phone");
    AtomicBoolean isFull = new AtomicBoolean();
    DeviceStore disk =
        (DeviceStore)
            java.lang.reflect.Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DeviceStore.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("save") && isFull.get()) {
                    throw new StorageFullException("there is no room", null);
                  }
                  return method.invoke(memory, arguments);
                });
    try (EdgeClient phone = new EdgeClient(config(), disk, gateway, null)) {
      phone.pause();
      Written written = phone.document("note", "n").patch(TEA);
      isFull.set(true);
      phone.resume();
      for (int i = 0; i < 4; i++) {
        assertThat(phone.sync().get(10, TimeUnit.SECONDS).code()).isEqualTo("storage-full");
      }
      assertThat(phone.loop.state().failures()).isGreaterThanOrEqualTo(4);
      assertThat(gateway.connections.get()).isEqualTo(phone.loop.state().failures());
      phone.want("note", "later/");
      isFull.set(false);
      assertThat(phone.sync().get().error()).isNull();
      assertThat(written.verdict().get().status()).isEqualTo(Status.APPLIED);
      assertThat(memory.load().ranges()).containsOnlyKeys(new EntityRange("note", "later/"));
    }
  }

  @Test
  void a_keystroke_allocates_as_much_in_a_long_offline_text_as_in_a_short_one() {
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (EdgeClient phone = new EdgeClient(config(), new MemoryStore("phone"), gateway, null)) {
      phone.pause();
      List<EdgeText> texts = List.of(phone.text("short"), phone.text("long"));
      for (int i = 0; i < 1_000; i++) {
        texts.get(1).splice(i * 900, 0, "x".repeat(900));
      }
      // In turns, as the name tables of the JSON parsers fill up and are cleared meanwhile.
      long[] bytes = new long[2];
      for (int i = 0; i < 200; i++) {
        long before = threads.getCurrentThreadAllocatedBytes();
        texts.get(i % 2).splice(i / 2, 0, "y");
        bytes[i % 2] += threads.getCurrentThreadAllocatedBytes() - before;
      }
      assertThat(bytes[1]).isLessThan(bytes[0] * 3 / 2);
      assertThat(texts.get(1).text().equals("y".repeat(100) + "x".repeat(900_000))).isTrue();
    }
  }
}
