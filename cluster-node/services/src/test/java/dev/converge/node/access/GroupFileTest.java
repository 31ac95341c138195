package dev.converge.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.derived.Renewal;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.Chain.Link;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.journal.RemovedTail;
import dev.converge.replica.partition.PartitionLayout;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The index of groups, without entities and rules. */
class GroupFileTest {
  private static final ReplicaId SELF = ReplicaId.of("node-1");
  private static final KeySelection JOBS = KeySelection.of(List.of(Filter.all("job", "")));

  private final JournalGroup group = new JournalGroup(PartitionLayout.SINGLE);
  private long held;

  @AfterEach
  void close() {
    group.close();
  }

  private static VersionVector at(long lsn) {
    return lsn == 0 ? VersionVector.empty() : VersionVector.empty().with(SELF, lsn);
  }

  private GroupFile open(Path folder, String rules) throws SQLException {
    return new GroupFile(
        folder, new Renewal(SELF, List.of(), key -> true), rules, Set.of(), () -> at(held), group);
  }

  private GroupChanges write(GroupFile file, GroupFile.Change change) throws SQLException {
    return file.write(at(++held), GroupFile.BUILT, change);
  }

  private void place(GroupFile file, String key, String... groups) throws SQLException {
    write(file, writes -> writes.setReaders(key, Set.of(groups)));
  }

  private static List<String> changed(GroupFile file, String in, long since) throws SQLException {
    return file.read(reads -> reads.changed(Set.of(in), at(since), JOBS, "", 100)).keys();
  }

  @Test
  void everyCursorGetsExactlyTheLaterChangesOfItsGroups(@TempDir Path folder) throws Exception {
    try (GroupFile file = open(folder, "rules")) {
      List<String> keys = new ArrayList<>();
      for (int i = 10; i < 30; i++) {
        keys.add("job|" + i);
        place(file, "job|" + i, "a");
        place(file, "job|other-" + i, "b");
      }
      for (int since = 0; since <= 40; since++) {
        assertThat(changed(file, "a", since)).isEqualTo(keys.subList((since + 1) / 2, 20));
      }
    }
  }

  @Test
  void aRemovedTailLeavesTheStepsAndIsRenewedAgainAfterACrash(@TempDir Path folder)
      throws Exception {
    try (GroupFile file = open(folder, "rules")) {
      place(file, "job|1", "a");
      place(file, "job|2", "a");
      place(file, "job|3", "a");
    }
    held = 2;
    ReplicaId successor = new ReplicaId(SELF.name(), 99);
    var removed = List.of(new RemovedTail(SELF, successor, Map.of(SELF, 2L), List.of("job|3")));
    for (int start = 0; start < 3; start++) {
      Renewal renewal = new Renewal(successor, removed, key -> true);
      try (GroupFile file =
          new GroupFile(folder, renewal, "rules", Set.of(), () -> at(held), group)) {
        assertThat(file.upTo()).isEqualTo(at(2));
        assertThat(changed(file, "a", 1)).contains("job|2").doesNotContain("job|1");
        assertThat(changed(file, "a", 2)).isEmpty();
        assertThat(renewal.page()).isEqualTo(start < 2 ? List.of("job|3") : List.of());
        if (start == 1) {
          renewal.advance();
        }
        file.saveProgress();
      }
    }
  }

  @Test
  void aDepartureIsAChangeOfItsGroupUntilItIsPruned(@TempDir Path folder) throws Exception {
    try (GroupFile file = open(folder, "rules")) {
      place(file, "job|1", "a");
      place(file, "job|1", "b");
      place(file, "job|1", "b");
      assertThat(changed(file, "a", 1)).containsExactly("job|1");
      assertThat(changed(file, "a", 2)).isEmpty();
      assertThat(changed(file, "c", 0)).isEmpty();
      KeyPage members = file.read(reads -> reads.all(Set.of("a"), JOBS, "", 100));
      assertThat(members.keys()).isEmpty();

      file.prune(Long.MAX_VALUE);
      assertThat(changed(file, "a", 1)).isEmpty();
      assertThat(changed(file, "b", 1)).containsExactly("job|1");
    }
  }

  @Test
  void aRepairReachesCursorsWithTheNextRow(@TempDir Path folder) throws Exception {
    try (GroupFile file = open(folder, "rules")) {
      place(file, "job|1", "a");
      file.write(at(held), GroupFile.BUILT, writes -> writes.setReaders("job|1", Set.of()));
      assertThat(changed(file, "a", 1)).isEmpty();
      file.skipTo(at(++held));
      assertThat(changed(file, "a", 1)).containsExactly("job|1");
    }
  }

  @Test
  void overlappingFiltersVisitAnEntityOnceForEachGroup(@TempDir Path folder) throws Exception {
    try (GroupFile file = open(folder, "rules")) {
      place(file, "job|north/1", "a", "b", "c");
      KeySelection want =
          KeySelection.of(
              List.of(
                  Filter.all("job", ""), Filter.all("job", "north/"), Filter.of("job", "north/1")));
      List<String> visited = new ArrayList<>();
      file.read(reads -> {
        reads.visit(Set.of("a", "b"), want, "", 100, (key, in) -> visited.add(in));
        return true;
      });
      assertThat(visited).containsExactlyInAnyOrder("a", "b");
    }
  }

  @Test
  void aGroupIsGrantedWhileAnySourceGrantsIt(@TempDir Path folder) throws Exception {
    try (GroupFile file = open(folder, "rules")) {
      Map<String, Set<String>> grants = Map.of("ann", Set.of("a", "unpaired " + (char) 0xD800));
      write(file, writes -> writes.grant("member|1", grants));
      write(file, writes -> writes.grant("member|2", grants));
      assertThat(write(file, writes -> writes.grant("member|2", grants)).users()).isEmpty();
      write(file, writes -> writes.grant("member|1", Map.of()));
      GroupReads.Grants left = file.read(reads -> reads.grants("ann"));
      assertThat(left).isEqualTo(new GroupReads.Grants(Set.of("a"), at(4)));
      write(file, writes -> writes.grant("member|2", Map.of()));
      GroupReads.Grants none = file.read(reads -> reads.grants("ann"));
      assertThat(none).isEqualTo(new GroupReads.Grants(Set.of(), at(5)));
    }
  }

  /** Parents change at random between slices of two entries, and the file is reopened. */
  @Test
  void aGroupThatIsNotBeingRewrittenIsExactAndItsCursorMissesNothing(@TempDir Path folder)
      throws Exception {
    Random random = new Random(1);
    List<String> groups = List.of("a", "b", "c", "d", "e");
    Map<String, Link> links = new HashMap<>();
    Map<String, Long> cursors = new HashMap<>();
    Map<String, Set<String>> devices = new HashMap<>();
    int waits = 0;
    for (int opening = 0; opening < 4; opening++) {
      try (GroupFile file = open(folder, "rules")) {
        for (int i = 0; i < 100; i++) {
          int number = random.nextInt(24);
          boolean isTop = number < 3;
          int parent = random.nextInt(random.nextInt(20) == 0 ? 24 : Math.max(1, number));
          Link drawn =
              new Link(
                  "job|" + number,
                  random.nextInt(12) == 0 ? Status.DELETED : Status.LIVE,
                  isTop || random.nextInt(8) == 0 ? Set.of(groups.get(random.nextInt(5))) : null,
                  isTop ? null : "job|" + parent);
          Link link =
              new Link(
                  drawn.key(),
                  drawn.status(),
                  drawn.readers(),
                  drawn.parent(),
                  drawn.inherits() || (!isTop && i % 2 == 0));
          links.put(link.key(), link);
          write(file, writes -> writes.setLink(link, Set.of(), true));
          for (int slices = random.nextInt(8); slices > 0; slices--) {
            file.write(at(held), GroupFile.BUILT, writes -> writes.rewriteSome(2, false));
          }
          for (String in : groups) {
            if (file.read(reads -> reads.links().isRewriting(Set.of(in)))) {
              waits++;
              continue;
            }
            Set<String> expected = readable(links, in);
            assertThat(file.read(reads -> reads.all(Set.of(in), JOBS, "", 100)).keys())
                .containsExactlyInAnyOrderElementsOf(expected);
            Set<String> device = devices.computeIfAbsent(in, first -> new HashSet<>());
            List<String> changed = changed(file, in, cursors.getOrDefault(in, 0L));
            changed.forEach(device::remove);
            changed.stream().filter(expected::contains).forEach(device::add);
            cursors.put(in, held);
            assertThat(device).isEqualTo(expected);
          }
        }
      }
    }
    assertThat(waits).as("of 2,000 looks").isBetween(200, 1_600);
  }

  private static Set<String> readable(Map<String, Link> links, String group) {
    return links.values().stream()
        .map(link -> Chain.of(link).complete(key -> links.getOrDefault(key, Link.none(key))))
        .filter(chain -> chain.readers().contains(group))
        .map(chain -> chain.links().get(0).key())
        .collect(Collectors.toSet());
  }

  /** Another node may have hidden them, because it had the move before the new parent. */
  @Test
  void aMoveIsAChangeOfDescendantsThatKeepTheirGroups(@TempDir Path folder) throws Exception {
    try (GroupFile file = open(folder, "rules")) {
      link(file, "old", null, "a");
      link(file, "new", null, "a");
      link(file, "moved", "job|old", "b");
      link(file, "leaf", "job|moved", "guest");
      link(file, "moved", "job|new", "b");
      assertThat(changed(file, "a", 4)).containsExactly("job|leaf", "job|moved");
      assertThat(changed(file, "guest", 4)).containsExactly("job|leaf");

      link(file, "moved", "job|new", "b", "c");
      assertThat(changed(file, "b", 5)).containsExactly("job|moved");
      assertThat(changed(file, "guest", 5)).isEmpty();
    }
  }

  private void link(GroupFile file, String id, String parent, String... groups)
      throws SQLException {
    Link link = new Link("job|" + id, Status.LIVE, Set.of(groups), parent, parent != null);
    write(file, writes -> writes.rewriteSome(100, writes.setLink(link, Set.of(), true)));
  }

  @Test
  void aSmallMoveDoesNotWaitForALargeOne(@TempDir Path folder) throws Exception {
    try (GroupFile file = open(folder, "rules")) {
      write(
          file,
          writes -> {
            for (int i = 0; i < 100; i++) {
              String parent = i == 0 ? "job|small" : "job|large";
              writes.setLink(new Link("job|" + i, Status.LIVE, null, parent), Set.of(), false);
            }
          });
      for (String size : List.of("large", "small")) {
        write(
            file,
            writes ->
                writes.setLink(
                    new Link("job|" + size, Status.LIVE, Set.of(size), null), Set.of(), false));
        GroupChanges slice =
            file.write(at(held), GroupFile.BUILT, writes -> writes.rewriteSome(10, true));
        assertThat(slice.mayHaveDeparted("99")).isTrue();
      }
      boolean isLargeLeft = file.read(reads -> reads.links().isRewriting(Set.of("large")));
      boolean isSmallLeft = file.read(reads -> reads.links().isRewriting(Set.of("small")));
      assertThat(List.of(isLargeLeft, isSmallLeft)).containsExactly(true, false);
      assertThat(changed(file, "small", 2)).containsExactly("job|0", "job|small");
    }
  }

  @Test
  void theFileServesOnlyItsRulesAndItsJournal(@TempDir Path folder) throws Exception {
    try (GroupFile file = open(folder, "rules")) {
      place(file, "job|1", "a");
    }
    try (GroupFile file = open(folder, "rules")) {
      place(file, "job|2", "a");
      assertThat(changed(file, "a", 1)).containsExactly("job|2");
      assertThat(changed(file, "a", 0)).containsExactly("job|1", "job|2");
    }
    assertThatThrownBy(() -> open(folder, "other")).hasMessageContaining("other access rules");
    held = 1;
    assertThatThrownBy(() -> open(folder, "rules")).hasMessageContaining("journal has lost");
  }

  @Test
  void anIndexThatDoesNotKnowParentsIsRejected(@TempDir Path folder) throws Exception {
    open(folder, "rules").close();
    try (Connection file =
            DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("groups.db"));
        Statement sql = file.createStatement()) {
      sql.execute("DROP TABLE link");
      sql.execute("UPDATE progress SET format = 2");
    }
    assertThatThrownBy(() -> open(folder, "rules")).hasMessageContaining("format version 2");
  }
}
