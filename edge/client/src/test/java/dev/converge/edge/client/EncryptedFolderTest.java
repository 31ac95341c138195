package dev.converge.edge.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.store.JdbcDatabase;
import dev.converge.edge.client.internal.store.SqlDatabase;
import dev.converge.edge.client.store.StorageFullException;
import dev.converge.edge.client.store.StorageKeyException;
import dev.converge.edge.client.telemetry.EdgeTelemetry;
import dev.converge.edge.client.telemetry.TelemetryOptions;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A device's folder under a key of the app. */
class EncryptedFolderTest {
  private static final SecretKey KEY = AesGcm.key(new byte[32]);
  private static final SecretKey OTHER = AesGcm.newKey();
  private static final String SECRET = "top secret";
  private static final String GZIP = "\u001f\u008b\b\0\0\0";

  @TempDir Path folder;

  private EdgeConfig plain() {
    return EdgeConfig.in(folder.toFile()).documents("note");
  }

  private static EdgeClient offline(EdgeConfig config) {
    ScriptedGateway nobody = new ScriptedGateway(item -> Verdict.none(item.name()));
    nobody.isThere = false;
    return EdgeClient.open(config, nobody);
  }

  private static EdgeTelemetry sensor(EdgeConfig config) {
    return EdgeTelemetry.open(config, TelemetryOptions.DEFAULT, EncryptedFolderTest::offline);
  }

  private static JsonNode state() {
    String json =
        "{'status':'LIVE','deletions':[],'fields':{'title':['node-1:1','" + SECRET + "']}}";
    return Json.text(Base64.getEncoder().encodeToString(json.replace('\'', '"').getBytes(UTF_8)));
  }

  /** Leaves a state, a refused, a dropped and a pending write, a condition, and readings. */
  private static void fill(EdgeConfig config) throws Exception {
    ScriptedGateway gateway =
        new ScriptedGateway(item -> Verdict.refused(item.name(), "command", SECRET));
    String token = "AQEGbm9kZS0xAAE";
    gateway.answer = new EntityState("note", "n1", token, 7, state(), 1, token, null);
    try (EdgeClient phone = EdgeClient.open(config, gateway)) {
      phone.document("note", "n2").patch(Map.of("title", SECRET));
      Written dropped = phone.document("note", "n3").patch(Map.of("title", SECRET.repeat(1_400)));
      phone.sync().get(60, TimeUnit.SECONDS);
      dropped.verdict().get(60, TimeUnit.SECONDS);
      phone.document("note", "n1").read(ReadLevel.strong()).get(60, TimeUnit.SECONDS);
      phone.pause();
      phone.document("note", "n1").patch(Map.of("body", SECRET));
      phone.want("note", "x", Map.of("fields.title", SECRET));
      phone.queue().drop(dropped.number());
    }
    for (int run = 0; run < 2; run++) {
      try (EdgeTelemetry sensor = sensor(config)) {
        sensor.append("place", Map.of("name", SECRET));
      }
    }
  }

  private static void assertWhole(EdgeConfig config) {
    try (EdgeTelemetry sensor = sensor(config)) {
      EdgeClient phone = sensor.client();
      assertThat(phone.damage()).isEmpty();
      assertThat(phone.document("note", "n1").view().value().get("fields"))
          .isEqualTo(Json.tree(Map.of("title", SECRET, "body", SECRET)));
      assertThat(phone.queue().refused()).extracting(QueuedWrite::why).containsExactly(SECRET);
      assertThat(
              phone
                  .loop
                  .state()
                  .ranges()
                  .get(new EntityRange("note", "x", "{\"fields.title\":\"" + SECRET + "\"}")))
          .isNotNull();
      assertThat(sensor.since(0, 9))
          .extracting(reading -> reading.fields().get("name").asText())
          .containsExactly(SECRET, SECRET);
      assertThat(sensor.status().damagedFiles()).isZero();
    }
  }

  private Map<Path, String> files() throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (!file.startsWith(folder.resolve("native"))) { // SQLite's library
          files.put(file, Files.readString(file, ISO_8859_1));
        }
      }
    }
    return files;
  }

  private List<String> readable() throws IOException {
    return Stream.of(SECRET, GZIP, state().asText()).filter(files().toString()::contains).toList();
  }

  private void sql(String statement) {
    try (SqlDatabase database = new JdbcDatabase(folder.resolve("edge.db").toFile())) {
      database.execute(statement);
    }
  }

  @Test
  void no_file_holds_plaintext_and_a_new_key_replaces_the_old() throws Exception {
    fill(plain().storageKey(KEY));
    assertThat(readable()).isEmpty();
    assertWhole(plain().storageKey(OTHER, KEY));
    assertWhole(plain().storageKey(OTHER));
    assertThatThrownBy(() -> offline(plain().storageKey(KEY)))
        .isInstanceOf(StorageKeyException.class);
  }

  @Test
  void a_plain_folder_is_carried_over_without_remains() throws Exception {
    fill(plain());
    assertThat(readable()).hasSize(3);
    assertWhole(plain().storageKey(KEY));
    assertThat(readable()).isEmpty();
  }

  @Test
  void a_conversion_that_is_cut_short_goes_on_at_the_next_start() throws Exception {
    fill(plain());
    for (String step : List.of("UPDATE pending SET why", "PRAGMA user_version = 4", "VACUUM")) {
      assertThatThrownBy(() -> offline(plain().storageKey(KEY).platform(failingAt(step))))
          .hasMessage(step);
    }
    assertWhole(plain().storageKey(KEY));
    assertThat(readable()).isEmpty();
  }

  private static Platform failingAt(String step) {
    return file ->
        new SqlDatabase() {
          private final SqlDatabase real = new JdbcDatabase(file);

          @Override
          public void execute(String sql, @Nullable Object... values) {
            if (sql.startsWith(step)) {
              throw new StorageFullException(step, null);
            }
            real.execute(sql, values);
          }

          @Override
          public void query(String sql, Consumer<Row> action, Object... values) {
            real.query(sql, action, values);
          }

          @Override
          public void close() {
            real.close();
          }
        };
  }

  @Test
  void a_wrong_or_missing_key_is_an_error_that_changes_no_file() throws Exception {
    fill(plain().storageKey(KEY));
    assertLocked();
    Files.writeString(folder.resolve("edge.db"), "damaged".repeat(1_000));
    assertLocked();
  }

  private void assertLocked() throws IOException {
    Map<Path, String> before = files();
    assertThatThrownBy(() -> sensor(plain().storageKey(OTHER)))
        .isInstanceOf(StorageKeyException.class)
        .hasMessageContaining("different key");
    assertThatThrownBy(() -> sensor(plain()))
        .isInstanceOf(StorageKeyException.class)
        .hasMessageContaining("EdgeConfig.storageKey");
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void a_lost_or_foreign_key_file_is_no_damage_and_half_of_one_suffices(@TempDir Path other)
      throws Exception {
    EdgeConfig config = plain().storageKey(KEY);
    fill(config);
    Path keyFile = folder.resolve("edge.key");
    byte[] own = Files.readAllBytes(keyFile);
    Files.delete(keyFile);
    assertThatThrownBy(() -> offline(config)).hasMessageContaining("cannot read " + keyFile);
    offline(EdgeConfig.in(other.toFile()).storageKey(KEY)).close();
    Files.copy(other.resolve("edge.key"), keyFile);
    assertThatThrownBy(() -> offline(config)).hasMessageContaining("does not match the data");
    own[20] ^= 1;
    Files.write(keyFile, own);
    assertWhole(config);
  }

  @Test
  void a_row_that_does_not_decrypt_is_damage_and_costs_that_row_alone() throws Exception {
    try (EdgeClient phone = offline(plain().storageKey(KEY))) {
      List.of("a", "b", "c").forEach(field -> phone.document("note", "n1").set(field, SECRET));
    }
    sql("UPDATE pending SET command = (SELECT command FROM pending WHERE seq = 1) WHERE seq = 2");
    try (EdgeClient phone = offline(plain().storageKey(KEY))) {
      assertThat(phone.damage().orElseThrow().isWhole()).isFalse();
      assertThat(phone.document("note", "n1").view().value().get("fields"))
          .isEqualTo(Json.tree(Map.of("a", SECRET, "c", SECRET)));
    }
    assertThat(readable()).isEmpty();
  }

  @Test
  void a_folder_of_format_4_opens_whole() throws Exception {
    Path fixture = Path.of("src/test/resources/format-4");
    Files.createDirectory(folder.resolve("telemetry"));
    try (Stream<Path> all = Files.walk(fixture)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        Files.copy(file, folder.resolve(fixture.relativize(file)));
      }
    }
    Files.readAllLines(folder.resolve("edge.sql")).forEach(this::sql);
    assertWhole(plain().storageKey(KEY));
  }
}
