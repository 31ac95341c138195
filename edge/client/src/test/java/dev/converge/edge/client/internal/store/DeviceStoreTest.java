package dev.converge.edge.client.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.internal.core.Contents;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.DeviceSync;
import dev.converge.edge.client.internal.core.Effect;
import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.client.internal.value.ClusterFacts;
import dev.converge.edge.client.internal.value.DeviceIdentity;
import dev.converge.edge.client.internal.value.Moment;
import dev.converge.edge.client.store.StorageFullException;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.node.json.Json;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both stores give back what the machine has had them keep. */
class DeviceStoreTest {
  private static final EntityName NOTE = new EntityName("note", "n1");
  private static final String PLACE = "AQEGbm9kZS0xAAE";

  @TempDir Path folder;

  private File file() {
    return folder.resolve("edge.db").toFile();
  }

  @Test
  void what_is_kept_comes_back_from_each_store() {
    MemoryStore memory = new MemoryStore("phone");
    JsonNode command = JsonNodeFactory.instance.objectNode().put("command", "delete");
    try (SqliteStore sqlite = SqliteStore.open(file(), "phone", true)) {
      live(command, memory, sqlite);
      assertThat(sqlite.load()).isEqualTo(memory.load());
    }
    try (SqliteStore again = SqliteStore.open(file(), "another name", false)) {
      assertThat(again.load()).as("after a restart").isEqualTo(memory.load());
      assertThat(again.load().device()).isEqualTo("phone");
      assertThat(again.command(2)).isEqualTo(command);
      assertThat(again.state(NOTE)).isEqualTo(memory.state(NOTE)).isNotNull();
    }
  }

  /** A write that is applied, one that is refused, one that waits, and states. */
  private static void live(JsonNode command, DeviceStore... stores) {
    DeviceIdentity self = new DeviceIdentity("phone", "r1", "test", Map.of(), new TreeSet<>());
    DeviceState state =
        DeviceState.of(Settings.DEFAULT, self, Contents.none("phone"), 0, new Moment(5, 0, 0));
    long link = 1;
    Input write = new Input.Command(NOTE, 2, command.toString().length());
    Frame.Welcome welcome =
        new Frame.Welcome(
            1,
            "n",
            "s",
            9,
            Map.of(),
            List.of(Filter.of("note", "n1")),
            Limits.DEFAULT,
            1L << 40,
            Capabilities.GATEWAY);
    for (Input input :
        List.of(
            write,
            write,
            new Input.WantAll(new EntityRange("note", "north/")),
            new Input.Wake(true),
            new Input.Opened(link),
            new Input.Received(link, List.of(welcome)))) {
      state = step(state, input, command, stores);
    }
    var names = state.queue().open();
    Frame verdicts =
        new Frame.Verdicts(
            1,
            List.of(
                Verdict.applied(names.get(0).name(), PLACE),
                Verdict.refused(names.get(1).name(), "command", "no")),
            List.of());
    EntityState note =
        EntityState.shown("note", "n1", PLACE, 7, JsonNodeFactory.instance.textNode("tea"));
    EntityState gone = EntityState.erased("note", "n2", PLACE, 7, "asked for");
    state =
        step(
            state, new Input.Want(java.util.Set.of(new EntityName("note", "n2"))), command, stores);
    state = step(state, new Input.Received(link, List.of(verdicts)), command, stores);
    state =
        step(
            state,
            new Input.Received(
                link, List.of(new Frame.Changes(0, List.of(note, gone), "AQA", 8, true))),
            command,
            stores);
    state = step(state, write, command, stores);
    step(
        state,
        new Input.Received(link, List.of(new Frame.Reset("h", PLACE, false))),
        command,
        stores);
  }

  private static DeviceState step(
      DeviceState state, Input input, JsonNode command, DeviceStore... stores) {
    DeviceSync.Next next = DeviceSync.step(state, new Moment(6, 1, 0.5), input);
    for (Effect effect : next.effects()) {
      if (effect instanceof Effect.Save save) {
        for (DeviceStore store : stores) {
          store.save(save, command);
        }
      }
    }
    return next.state();
  }

  @Test
  void commands_beyond_the_cursor_window_of_android_come_back_with_and_without_a_key() {
    JsonNode command = Json.object().put("command", "aä😀".repeat(320_000));
    try (SqliteStore store = SqliteStore.open(file(), "phone", false)) {
      live(command, store);
      assertThat(store.command(2).equals(command)).isTrue();
    }
    var options =
        new SqliteStore.Options(file(), false, List.of(AesGcm.newKey()), JdbcDatabase::new);
    SqliteStore.open(options, "phone").close();
    try (SqliteStore store = SqliteStore.open(options, "phone")) {
      assertThat(store.damage()).isNull();
      assertThat(store.command(2).equals(command)).isTrue();
    }
  }

  @Test
  void a_store_that_was_full_takes_writes_once_there_is_room() {
    JsonNode command = Json.object().put("command", "x".repeat(50_000));
    try (SqliteStore store = SqliteStore.open(file(), "phone", false)) {
      store.database.value("PRAGMA max_page_count = 1");
      assertThatThrownBy(() -> live(command, store)).isInstanceOf(StorageFullException.class);
      assertThat(store.load().writes()).isEmpty();
      store.database.value("PRAGMA max_page_count = 1000");
      live(command, store);
      assertThat(store.load().writes()).hasSize(3);
    }
  }

  @Test
  void the_facts_about_the_cluster_are_read_from_their_rows() throws Exception {
    try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file());
        var statement = connection.createStatement()) {
      statement.executeUpdate(Files.readString(Path.of("src/test/resources/format-2.sql")));
      statement.executeUpdate(Files.readString(Path.of("src/test/resources/meta-rows.sql")));
    }
    try (SqliteStore store = SqliteStore.open(file(), "phone", false)) {
      assertThat(store.load().facts()).isEqualTo(new ClusterFacts("AQA~x", "ada", 262_144));
      store.scrub();
      assertThat(store.database.value(Tables.READ_META, "needsScrub")).isNull();
    }
  }

  @Test
  void data_of_a_newer_program_is_left_alone() throws Exception {
    SqliteStore.open(file(), "phone", false).close();
    try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file());
        var statement = connection.createStatement()) {
      statement.execute("PRAGMA user_version = 99");
    }
    assertThatThrownBy(() -> SqliteStore.open(file(), "phone", false))
        .hasMessageContaining("newer version");
  }

  @Test
  void a_database_of_format_2_opens_whole_and_takes_what_is_new() throws Exception {
    try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file());
        var statement = connection.createStatement()) {
      statement.executeUpdate(Files.readString(Path.of("src/test/resources/format-2.sql")));
    }
    Handling handling = new Handling(Priority.HIGH, true, 2);
    EntityRange open = new EntityRange("note", "north/", "{\"fields.open\":true}");
    try (SqliteStore store = SqliteStore.open(file(), "other", false)) {
      DeviceIdentity self = new DeviceIdentity("phone", "r1", "test", Map.of(), new TreeSet<>());
      DeviceState state =
          DeviceState.of(Settings.DEFAULT, self, store.load(), 0, new Moment(5, 0, 0));
      state = step(state, new Input.WantAll(open), store.command(1), store);
      step(state, new Input.Command(NOTE, 1, 1, handling), store.command(1), store);
    }
    try (SqliteStore store = SqliteStore.open(file(), "other", false)) {
      assertThat(store.load().device()).isEqualTo("phone");
      assertThat(store.load().ranges()).containsOnlyKeys(new EntityRange("note", "north/"), open);
      assertThat(store.load().writes())
          .extracting(Queued::handling)
          .containsExactly(Handling.DEFAULT, Handling.DEFAULT, handling);
      assertThat(store.command(2).at("/fields/title").asText()).isEqualTo("milk");
    }
  }
}
