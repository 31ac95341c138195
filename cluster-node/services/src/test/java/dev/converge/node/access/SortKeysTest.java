package dev.converge.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.derived.Renewal;
import dev.converge.node.index.internal.KeyRange;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.node.index.internal.SortedCandidates;
import dev.converge.node.index.internal.SortedCandidates.Scan;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.partition.PartitionLayout;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.AbstractList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SortKeysTest {

  private static final KeyRange ALL = KeyRange.of(new byte[] {1}, new byte[] {-1});
  private static final Set<String> MINE = Set.of("g0", "g1");

  @TempDir Path folder;
  private final JournalGroup group = new JournalGroup(PartitionLayout.SINGLE);
  private int rowsRead;

  /** A scan compares each row that it reads with the prefixes. */
  private final List<String> anyId =
      new AbstractList<>() {
        @Override
        public String get(int index) {
          rowsRead++;
          return "";
        }

        @Override
        public int size() {
          return 1;
        }
      };

  @AfterEach
  void close() {
    group.close();
  }

  private GroupFile open(String... indexes) throws SQLException {
    return new GroupFile(
        folder,
        new Renewal(ReplicaId.of("n"), List.of(), key -> true),
        "rules",
        Set.of(indexes),
        VersionVector::empty,
        group);
  }

  private static void write(GroupFile file, GroupFile.Change change) throws SQLException {
    file.write(VersionVector.empty(), GroupFile.BUILT, change);
  }

  private SortedQuery query(boolean isDescending) {
    return new SortedQuery(MINE, "job", new Scan("i", ALL, anyId, isDescending, 20));
  }

  @Test
  void aPageReadsOnlyItsRowsInEachGroupAfterAnyChanges() throws Exception {
    Random random = new Random(1);
    Map<String, Position> keys = new HashMap<>();
    Map<String, Set<String>> readers = new HashMap<>();
    try (GroupFile file = open("i")) {
      write(
          file,
          writes -> {
            for (int i = 0; i < 3_000; i++) {
              String id = "j" + random.nextInt(500);
              Set<String> groups =
                  Set.copyOf(
                      random.ints(random.nextInt(3), 0, 3).mapToObj(it -> "g" + it).toList());
              if (i % 2 == 0) {
                byte[] key = {(byte) (1 + random.nextInt(250))};
                keys.put(id, new Position(key, id));
                writes.sortKeys().set("job|" + id, Map.of("i", List.of(key)));
                writes.setReaders("job|" + id, groups);
              } else {
                writes.rewrite("job|" + id, groups, group -> false, 1);
              }
              readers.put(id, groups);
            }
          });
      for (SortedQuery query : List.of(query(false), query(true))) {
        rowsRead = 0;
        assertThat(file.read(query).orElseThrow().entries())
            .extracting(Position::id)
            .isEqualTo(
                keys.values().stream()
                    .filter(it -> !Collections.disjoint(MINE, readers.get(it.id())))
                    .sorted(query.scan().order())
                    .limit(20)
                    .map(Position::id)
                    .toList());
        assertThat(rowsRead).isBetween(20, 40);
      }
    }
  }

  @Test
  void anIndexThatWasDroppedIsNotUsedUntilItIsBuiltAgain() throws Exception {
    try (GroupFile file = open("i")) {
      write(
          file,
          writes -> {
            writes.setReaders("job|j", MINE);
            writes.sortKeys().set("job|j", Map.of("i", List.of(new byte[] {7})));
          });
    }
    open().close();
    try (GroupFile file = open("i")) {
      assertThat(file.buildAfter()).isEqualTo(GroupFile.BUILT);
      assertThat(file.read(query(false))).isEmpty();
      write(file, writes -> writes.sortKeys().advance("i", ""));
      assertThat(file.read(query(false)).orElseThrow().entries()).isEmpty();
    }
  }

  @Test
  void theCallBetweenWorkersKeepsItsBytes() {
    SortedQuery query = new SortedQuery(Set.of("g"), "job", query(true).scan());
    SortedCandidates found =
        new SortedCandidates(List.of(new Position(new byte[] {7}, "a")), List.of("b"));
    HexFormat hex = HexFormat.of();

    assertThat(hex.formatHex(GroupServices.SORTED.request().encode(query)))
        .isEqualTo("010167036a6f62016901010001ff0001000128");
    assertThat(
            hex.formatHex(GroupServices.SORTED.response().apply(query).encode(Optional.of(found))))
        .isEqualTo("010101070161010162");
  }
}
