package dev.converge.edge.client.internal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.internal.core.Effect;
import dev.converge.edge.client.internal.value.ClusterFacts;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tables for index keys and groups, as they are added to a database of an earlier release. */
class OptionalTablesTest {
  private static final EntityName NOTE = new EntityName("note", "n2");
  private static final Frame.Access ACCESS = new Frame.Access(List.of("secret-team"), "");

  @TempDir Path folder;

  private File file() {
    return folder.resolve("edge.db").toFile();
  }

  @BeforeEach
  void createEarlierDatabase() throws Exception {
    try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file());
        var statement = connection.createStatement()) {
      statement.executeUpdate(Files.readString(Path.of("src/test/resources/format-2.sql")));
    }
  }

  private SqliteStore open() {
    return SqliteStore.open(file(), "phone", false);
  }

  private static KeyTable indexed(SqliteStore store, String definition) {
    return Objects.requireNonNull(store.keys("note", definition));
  }

  private static void fill(SqliteStore store) {
    KeyTable keys = indexed(store, "1");
    assertThat(keys.stale(10)).containsExactlyInAnyOrder("n2", "north/n1");
    keys.replace(Map.of("n2", List.of("secret-b"), "north/n1", List.of("secret-a")));
    assertThat(keys.stale(10)).isEmpty();
    store.save(
        new Effect.Save(
            null,
            List.of(),
            List.of(),
            List.of(),
            new TreeSet<>(),
            new TreeSet<>(),
            null,
            null,
            0,
            0,
            Map.of(),
            ClusterFacts.NONE.withAccess(ACCESS),
            List.of(),
            false,
            Map.of(NOTE, ACCESS.groups()),
            List.of(),
            Map.of()),
        null);
  }

  private static void assertWhole(SqliteStore store) {
    assertThat(store.damage()).isNull();
    assertThat(store.load().writes()).hasSize(2);
    assertThat(store.load().facts().access()).isEqualTo(ACCESS);
    assertThat(store.load().entities().values())
        .extracting(TrackedEntity::groups)
        .containsExactlyInAnyOrder(List.<String>of(), ACCESS.groups());
  }

  @Test
  void the_tables_appear_on_first_use_and_keep_the_format_version() {
    try (SqliteStore store = open()) {
      store.load();
      assertThat(Tables.exists(store.database, "index_key")).isFalse();
      assertThat(Tables.exists(store.database, Readers.TABLE)).isFalse();
      fill(store);
    }
    try (SqliteStore store = open()) {
      assertWhole(store);
      assertThat(Schema.format(store.database)).isEqualTo(Tables.FORMAT);
      assertThat(indexed(store, "1").scan("", "~", true, 5))
          .extracting(KeyTable.Entry::id)
          .containsExactly("n2", "north/n1");
      assertThat(indexed(store, "2").scan("", "~", false, 5)).isEmpty();
    }
  }

  @Test
  void a_client_that_knows_no_indexes_cannot_leave_keys_behind() {
    try (SqliteStore store = open()) {
      fill(store);
    }
    try (SqliteStore store = open()) {
      store.database.execute(Tables.DELETE_PENDING, 2);
      store.database.execute(Tables.DELETE_ENTITY, "note", "n2");
      store.database.execute(Tables.WRITE_STATE, "note", "north/n1", "AQA", 1, "1", 1, null, null);
      store.database.execute(Tables.WRITE_STATE, "note", "n3", "AQA", 1, "1", 1, null, null);
      KeyTable keys = indexed(store, "1");
      assertThat(keys.scan("", "~", false, 5)).isEmpty();
      assertThat(keys.stale(10)).containsExactlyInAnyOrder("north/n1", "n3");
    }
  }

  @Test
  void a_storage_key_removes_the_index_keys_and_encrypts_the_groups() throws IOException {
    try (SqliteStore store = open()) {
      fill(store);
    }
    var options =
        new SqliteStore.Options(file(), false, List.of(AesGcm.newKey()), JdbcDatabase::new);
    SqliteStore.open(options, "phone").close();
    try (SqliteStore store = SqliteStore.open(options, "phone")) {
      assertWhole(store);
      assertThat(store.keys("note", "1")).isNull();
    }
    assertThat(Files.readString(file().toPath(), ISO_8859_1).contains("secret")).isFalse();
  }

  @Test
  void a_lost_write_and_its_draft_are_read_and_a_storage_key_encrypts_the_draft() throws Exception {
    open().close();
    try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file());
        var statement = connection.createStatement()) {
      statement.executeUpdate(Files.readString(Path.of("src/test/resources/lost-rows.sql")));
    }
    var options =
        new SqliteStore.Options(file(), false, List.of(AesGcm.newKey()), JdbcDatabase::new);
    try (SqliteStore store = SqliteStore.open(options, "phone")) {
      Queued lost = store.load().writes().get(2);
      assertThat(lost.isLost()).isTrue();
      assertThat(List.of(lost.rule(), lost.refusalCode()))
          .containsExactly("delete-wins", "deleted");
      assertThat(store.drafts()).singleElement().matches(key -> key.has(lost));
      assertThat(store.draft(store.drafts().get(0)).at("/fields/title").asText())
          .isEqualTo("secret");
    }
    assertThat(Files.readString(file().toPath(), ISO_8859_1).contains("secret")).isFalse();
  }
}
