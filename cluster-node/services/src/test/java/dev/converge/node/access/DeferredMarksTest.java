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
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Chain.Link;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.partition.PartitionLayout;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Steps that only mark entries stay in memory, and no query can tell. */
class DeferredMarksTest {
  private static final ReplicaId SELF = ReplicaId.of("node-1");
  private static final List<String> GROUPS = List.of("a", "b", "c");
  private static final KeySelection ALL =
      KeySelection.of(List.of(Filter.all("job", ""), Filter.all("note", "")));

  /** Jobs form trees and notes do not. Both grant groups. */
  private static final AccessRules RULES =
      new AccessRules() {
        @Override
        public boolean isParent(String type) {
          return type.equals("job");
        }

        @Override
        public Set<String> grantingTypes() {
          return Set.of("job", "note");
        }
      };

  @TempDir Path folder;
  private final JournalGroup group = new JournalGroup(PartitionLayout.SINGLE);
  private long held;

  @AfterEach
  void close() {
    group.close();
  }

  private static VersionVector at(long lsn) {
    return lsn == 0 ? VersionVector.empty() : VersionVector.empty().with(SELF, lsn);
  }

  private GroupFile open(String name) throws SQLException {
    return new GroupFile(
        folder.resolve(name),
        new Renewal(SELF, List.of(), key -> true),
        "rules",
        Set.of("i"),
        () -> at(held),
        group);
  }

  private static GroupChanges write(GroupFile file, long lsn, Judged entity) throws SQLException {
    return file.write(at(lsn), GroupFile.BUILT, writes -> entity.store(RULES, writes));
  }

  private static Optional<GroupChanges> defer(GroupFile file, long lsn, Judged entity)
      throws SQLException {
    return file.defer(at(lsn), reads -> Judged.groupsIfStored(List.of(entity), RULES, reads));
  }

  private static KeyPage changed(GroupFile file, String in, long since, String after, int limit)
      throws SQLException {
    return file.read(reads -> reads.changed(Set.of(in), at(since), ALL, after, limit));
  }

  private static Judged note(String key) {
    Link link = new Link(key, Status.LIVE, Set.of("a"), null);
    return new Judged(key, link, Set.of(), Map.of(), true, Map.of());
  }

  @Test
  void anEditIsListedWithoutAWriteAndIsRepeatedAfterACrash() throws Exception {
    Judged note = note("note|1");
    try (GroupFile file = open("own")) {
      write(file, ++held, note);
      List<String> before = rows("own");
      assertThat(defer(file, ++held, note)).isPresent();
      assertThat(rows("own")).isEqualTo(before);
      assertThat(changed(file, "a", 1, "", 10).keys()).containsExactly("note|1");
      assertThat(changed(file, "a", 2, "", 10).keys()).isEmpty();
    }
    try (GroupFile file = open("own")) {
      assertThat(file.upTo()).isEqualTo(at(1));
      assertThat(defer(file, held, note)).isPresent();
      file.saveProgress();
    }
    try (GroupFile file = open("own")) {
      assertThat(file.upTo()).isEqualTo(at(2));
      assertThat(changed(file, "a", 1, "", 10).keys()).containsExactly("note|1");
    }
  }

  @Test
  void aCursorFromBeforeACrashGetsAMoveThatTheReplayFindsEarly() throws Exception {
    try (GroupFile file = open("own")) {
      write(file, ++held, note("note|1"));
      assertThat(defer(file, ++held, note("note|1"))).isPresent();
      file.skipTo(at(++held)); // a device gets the cursor 3
    }
    try (GroupFile file = open("own")) {
      held++; // moves the note, and the replay of row 2 reads that state already
      Link link = new Link("note|1", Status.LIVE, Set.of("b"), null);
      Judged moved = new Judged("note|1", link, Set.of(), Map.of(), true, Map.of());
      write(file, 2, moved);
      assertThat(defer(file, 3, moved)).isPresent();
      write(file, 4, moved);
      assertThat(changed(file, "a", 3, "", 10).keys()).containsExactly("note|1");
      assertThat(changed(file, "a", 4, "", 10).keys()).isEmpty();
    }
  }

  @Test
  void marksAreBoundedAndOutlastAFailedTransaction() throws Exception {
    Judged note = note("note|1");
    try (GroupFile file = open("own")) {
      write(file, ++held, note);
      for (int i = 0; i < DeferredMarks.MOST; i++) {
        assertThat(defer(file, ++held, note)).isPresent();
      }
      assertThat(defer(file, held + 1, note)).isEmpty();

      GroupFile.Change failing =
          writes -> {
            throw new SQLException("the disk is full");
          };
      assertThatThrownBy(() -> file.write(at(held), GroupFile.BUILT, failing))
          .hasMessage("the disk is full");
      assertThat(changed(file, "a", held - 1, "", 10).keys()).containsExactly("note|1");
      file.saveProgress();
      assertThat(changed(file, "a", held - 1, "", 10).keys()).containsExactly("note|1");
      assertThat(defer(file, ++held, note)).isPresent();
    }
  }

  @Test
  void aFileThatDefersEqualsOneThatWritesEachStep() throws Exception {
    Random random = new Random(1);
    Map<String, int[]> states = new HashMap<>();
    int deferrals = 0;
    try (GroupFile eager = open("eager");
        GroupFile lazy = open("lazy")) {
      for (int i = 0; i < 1_000; i++) {
        String key = (random.nextInt(3) == 0 ? "note|" : "job|") + random.nextInt(5);
        int[] state = states.computeIfAbsent(key, first -> new int[] {1, 1, 1, 1, 1, 1, 1});
        if (random.nextInt(3) == 0) {
          state[random.nextInt(state.length)] = random.nextInt(8);
        }
        Judged entity = judged(key, state, random.nextInt(20) == 0);
        held += random.nextInt(20) == 0 ? 0 : 1; // a repair has no row

        GroupChanges expected = write(eager, held, entity);
        Optional<GroupChanges> deferred = defer(lazy, held, entity);
        assertThat(deferred.isPresent() ? deferred.get() : write(lazy, held, entity))
            .isEqualTo(expected);
        deferrals += deferred.isPresent() ? 1 : 0;
        if (random.nextInt(5) == 0) {
          for (GroupFile file : List.of(eager, lazy)) {
            file.write(at(held), GroupFile.BUILT, writes -> writes.rewriteSome(5, false));
          }
          assertThat(rows("lazy")).isEqualTo(rows("eager"));
        }
        long since = Math.max(0, held - random.nextInt(12));
        String after = random.nextBoolean() ? "" : "job|2";
        int limit = 1 + random.nextInt(6);
        for (String in : GROUPS) {
          assertThat(changed(lazy, in, since, after, limit))
              .isEqualTo(changed(eager, in, since, after, limit));
        }
      }
    }
    assertThat(deferrals).isBetween(300, 800);
  }

  /** Each number of a state decides one part of the result. */
  private static Judged judged(String key, int[] state, boolean hasPassedLink) {
    String parent = key.startsWith("job") && state[0] > 3 ? "job|" + (state[0] - 4) : null;
    Set<String> readers = parent != null && state[1] > 3 ? null : Set.of(GROUPS.get(state[1] % 3));
    Link link = new Link(key, state[2] == 0 ? Status.DELETED : Status.LIVE, readers, parent);
    Map<String, List<byte[]>> sortKeys = Map.of("i", List.of(new byte[] {(byte) state[3]}));
    return state[4] == 0
        ? new Judged(key, null, Set.of(), Map.of(), false, sortKeys)
        : new Judged(
            key,
            link,
            hasPassedLink ? Set.of(Link.none(key)) : Set.of(),
            state[5] == 0 ? Map.of() : Map.of("ann", Set.of(GROUPS.get(state[5] % 3))),
            state[6] != 0,
            sortKeys);
  }

  /** Returns the rows of all tables, without the times of departures. */
  private List<String> rows(String name) throws SQLException {
    List<String> rows = new ArrayList<>();
    Path path = folder.resolve(name).resolve("groups.db");
    try (Connection file = DriverManager.getConnection("jdbc:sqlite:" + path);
        Statement sql = file.createStatement()) {
      for (String source :
          List.of(
              "(SELECT grp, entity, step, left_at > 0 FROM entry ORDER BY grp, entity)",
              "(SELECT grp, hex(bytes), id FROM sorted)",
              "progress",
              "step",
              "granted",
              "hidden",
              "link",
              "rewrite",
              "unreadable")) {
        try (ResultSet row = sql.executeQuery("SELECT * FROM " + source)) {
          while (row.next()) {
            StringBuilder text = new StringBuilder();
            for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
              text.append(row.getString(i)).append(' ');
            }
            rows.add(text.toString());
          }
        }
      }
    }
    return rows;
  }
}
