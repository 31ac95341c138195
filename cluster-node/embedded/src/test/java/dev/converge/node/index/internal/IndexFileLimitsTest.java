package dev.converge.node.index.internal;

import static dev.converge.node.index.internal.Values.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.builtin.ListType;
import dev.converge.node.derived.Renewal;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.pekko.EntityType;
import dev.converge.replica.entity.StateReader.Reading;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.partition.PartitionLayout;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts that are cut short, and files that are ahead of their journal. */
class IndexFileLimitsTest {
  private static final ReplicaId SELF = new ReplicaId("a", 1);
  private static final EntityType<?, ?, ?> TYPE = new ListType().type();
  private static final IndexDefinition INDEX = index();

  @TempDir Path folder = Path.of("");
  private final JournalGroup group = new JournalGroup(PartitionLayout.SINGLE);
  private VersionVector held = VersionVector.empty().with(SELF, 5);

  @AfterEach
  void closeGroup() {
    group.close();
  }

  private static IndexDefinition index() {
    List<EntityType<?, ?, ?>> types = List.of(TYPE);
    return IndexDefinition.declared(
            Map.of(TYPE.name(), Map.of("by-a", List.of("a"))), types, List.of())
        .get(0);
  }

  private IndexFile open() throws SQLException {
    return new IndexFile(
        folder, new Renewal(SELF, List.of(), key -> true), () -> held, List.of(INDEX), group);
  }

  private static void put(IndexFile file, String id, int value) throws SQLException {
    JsonNode state = json("{'a':" + value + "}");
    IndexedType type = new IndexedType(List.of(INDEX));
    file.write(type, List.of(type.entries(id, () -> new Reading<>(state, true, 0))));
  }

  private static OptionalLong count(IndexFile file, String prefix, int slice, boolean isWanted)
      throws SQLException {
    KeyRange range = IndexQuery.by("by-a").from(1).range(INDEX.paths());
    int number = file.stored(INDEX).number();
    return file.read(connection ->
        IndexReads.countWhile(connection, number, range, List.of(prefix), slice, () -> isWanted));
  }

  @Test
  void aCountInSlicesIsExactAndEndsWhenItIsNoLongerWanted() throws SQLException {
    try (IndexFile file = open()) {
      for (int i = 0; i < 12; i++) {
        put(file, (i % 2 == 0 ? "eu/" : "us/") + i, i % 3);
      }
      for (int slice = 1; slice <= 9; slice++) {
        assertThat(count(file, "", slice, true)).hasValue(8);
        assertThat(count(file, "eu/", slice, true)).hasValue(4);
      }
      assertThat(count(file, "", 3, false)).isEmpty();
      assertThat(count(file, "", 8, false)).hasValue(8);
    }
  }

  @Test
  void aFileIsRejectedIfTheJournalLostTheFiringThatRemovedAnEntry() throws SQLException {
    VersionVector beforeFiring = held;
    try (IndexFile file = open()) {
      put(file, "x", 1);
      Map<String, IndexReads.EntityRow> rows =
          file.read(connection -> IndexReads.rows(connection, TYPE.name(), List.of("x"), false));
      long stamp = Objects.requireNonNull(rows.get("x")).stamp();
      held = held.with(SELF, 6);
      file.move(INDEX, new Position(IndexKeys.column(json("1")), "x"), stamp, List.of());
    }
    held = beforeFiring;
    assertThatThrownBy(() -> open().close())
        .isInstanceOf(SQLException.class)
        .hasMessageContaining("the journal has lost");
  }
}
