package dev.converge.edge.client.internal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.internal.core.Effect;
import dev.converge.edge.client.internal.value.ClusterFacts;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A state that is removed under access rules leaves the files without a rebuild. */
class RemovedStatesTest {
  private static final EntityName NOTE = new EntityName("note", "n");
  private static final Frame.Access ACCESS = new Frame.Access(List.of("team"), "");

  @TempDir Path folder;

  private static Effect.Save change(
      List<EntityState> states, List<EntityName> left, List<String> groups) {
    return new Effect.Save(
        null,
        List.of(),
        List.of(),
        states,
        new TreeSet<>(),
        new TreeSet<>(left),
        null,
        null,
        0,
        0,
        Map.of(),
        ClusterFacts.NONE.withAccess(ACCESS),
        List.of(),
        false,
        Map.of(NOTE, groups),
        List.of(),
        Map.of());
  }

  private boolean hasSecret() throws IOException {
    return Files.readString(folder.resolve("edge.db"), ISO_8859_1).contains("secret")
        || Files.readString(folder.resolve("edge.db-wal"), ISO_8859_1).contains("secret");
  }

  @Test
  void a_removed_state_is_overwritten_in_place() throws IOException {
    try (SqliteStore store = SqliteStore.open(folder.resolve("edge.db").toFile(), "phone", false)) {
      EntityState note = EntityState.shown("note", "n", "AQA", 1, Json.text("secret".repeat(9000)));
      store.save(change(List.of(note), List.of(), ACCESS.groups()), null);
      assertThat(hasSecret()).isTrue();
      store.save(change(List.of(), List.of(NOTE), List.of()), null);
      store.scrub();
      assertThat(hasSecret()).isFalse();
      assertThat(store.database.value("PRAGMA freelist_count"))
          .as("free pages, which a rebuild would have released")
          .isNotEqualTo("0");
    }
  }
}
