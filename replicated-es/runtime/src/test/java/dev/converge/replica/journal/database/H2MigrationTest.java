package dev.converge.replica.journal.database;

import static dev.converge.replica.journal.Samples.NOTHING;
import static dev.converge.replica.journal.Samples.SELF;
import static dev.converge.replica.journal.Samples.TWO;
import static dev.converge.replica.journal.Samples.await;
import static dev.converge.replica.journal.Samples.own;
import static dev.converge.replica.journal.Samples.row;
import static dev.converge.replica.journal.Samples.submit;
import static dev.converge.replica.journal.Samples.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.DatabaseFile;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.OutageTest;
import dev.converge.replica.journal.tables.UnfinishedRestore;
import dev.converge.replica.lifecycle.ReplicaHome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an H2 file has is in the SQLite file that takes its place, whenever that was cut short. */
@Tag("integration")
class H2MigrationTest {
  @TempDir Path folder;

  private JournalDatabase open() {
    return JournalDatabase.open(folder, SELF.name(), SELF::incarnation);
  }

  private void fill() throws Exception {
    try (JournalDatabase database = open()) {
      for (int lsn = 1; lsn <= 600; lsn++) {
        database.store(List.of(row(TWO, lsn, "cart|" + lsn % 5)));
      }
      await(submit(database, write("cart|1", own(1, 10))));
      await(database.putState("vote", new byte[] {7, 0, -1}));
      await(database.saveCheckpoint("cart|2", 12, new byte[100_000]));
    }
    H2Journal.replace(folder);
  }

  private void checkAllIsThere() {
    try (JournalDatabase database = open()) {
      assertThat(database.self()).isEqualTo(SELF);
      assertThat(database.held()).isEqualTo(NOTHING.with(TWO, 600).with(SELF, 1));
      assertThat(database.log(TWO, 0, 1_000, Long.MAX_VALUE)).hasSize(600);
      assertThat(database.entityRows("cart|1", 0, 1_000)).hasSize(121);
      assertThat(database.state("vote")).contains(new byte[] {7, 0, -1});
      assertThat(database.checkpoints("cart|2")).hasSize(1);
      assertThat(database.persistenceIds("", "", 10)).hasSize(5);
    }
  }

  @Test
  void an_h2_file_is_carried_over_once_and_kept_aside() throws Exception {
    fill();
    byte[] before = Files.readAllBytes(folder.resolve("journal.mv.db"));
    checkAllIsThere();
    assertThat(Files.readAllBytes(folder.resolve("carried-journal.mv.db"))).isEqualTo(before);
    assertThat(folder.resolve("journal.mv.db")).doesNotExist();
    checkAllIsThere();
  }

  @Test
  void a_copy_that_was_cut_short_is_begun_anew() throws Exception {
    fill();
    Files.write(folder.resolve("journal.db.new"), new byte[5_000]);
    checkAllIsThere();
  }

  @Test
  void a_copy_that_was_finished_takes_its_place() throws Exception {
    fill();
    checkAllIsThere();
    Files.move(folder.resolve("journal.db"), folder.resolve("journal.db.new"));
    checkAllIsThere();
  }

  @Test
  void what_was_copied_in_part_never_takes_the_place_of_the_whole() throws Exception {
    Files.write(folder.resolve("journal.db.part"), new byte[5_000]);
    try (JournalDatabase database = open()) {
      assertThat(database.held()).isEqualTo(NOTHING);
    }
  }

  @Test
  void a_file_that_was_carried_over_before_is_not_overwritten() throws Exception {
    fill();
    checkAllIsThere();
    byte[] first = Files.readAllBytes(folder.resolve("carried-journal.mv.db"));
    Files.delete(folder.resolve("journal.db"));
    open().close();
    H2Journal.replace(folder);
    open().close();
    assertThat(folder.resolve("carried-2-journal.mv.db")).exists();
    assertThat(Files.readAllBytes(folder.resolve("carried-journal.mv.db"))).isEqualTo(first);
  }

  @Test
  void a_disk_without_room_for_all_files_is_said_before_the_first_is_carried_over()
      throws Exception {
    fill();
    Path disk = Files.createDirectories(folder.resolve("disk"));
    assumeTrue(
        OutageTest.run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk.toString()),
        "a small disk can only be made by root");
    try {
      Path present = folder.resolve("journal.mv.db");
      long used;
      try (Connection connection = H2RowCopier.open(present)) {
        used = H2RowCopier.used(present, connection);
      }
      Files.copy(present, disk.resolve("journal.mv.db"));
      Files.createDirectories(disk.resolve("attic").resolve("1"));
      Files.copy(present, disk.resolve("attic").resolve("1").resolve("journal.mv.db"));
      Path other = disk.resolve("other");
      Files.write(other, new byte[(int) (disk.toFile().getUsableSpace() - used * 3 / 2)]);
      DatabaseFile file = new DatabaseFile(disk, "journal");
      assertThatThrownBy(
              () -> JournalDatabase.open(file.address(false), "it", SELF.name(), SELF::incarnation))
          .isInstanceOf(JournalException.class)
          .hasMessageContaining("the migration needs about");
      assertThat(disk.resolve("journal.mv.db")).exists();
      Files.delete(other);
      JournalDatabase.open(file.address(false), "it", SELF.name(), SELF::incarnation).close();
      assertThat(disk.resolve("journal.mv.db")).doesNotExist();
    } finally {
      OutageTest.run("umount", "-l", disk.toString());
    }
  }

  @Test
  void two_files_with_writes_of_their_own_are_left_to_a_person() throws Exception {
    fill();
    checkAllIsThere();
    Files.copy(folder.resolve("carried-journal.mv.db"), folder.resolve("journal.mv.db"));
    assertThatThrownBy(this::open)
        .isInstanceOf(JournalException.class)
        .hasMessageContaining("journal.mv.db")
        .hasMessageContaining("Move away the file");
  }

  @Test
  void a_file_left_by_a_kill_has_its_commits_and_no_part_of_an_open_transaction() throws Exception {
    fill();
    Path file = folder.resolve("journal.mv.db");
    byte[] killed;
    try (Connection connection = H2Journal.connect(folder);
        Statement statement = connection.createStatement()) {
      statement.execute("INSERT INTO \"converge_state\" VALUES ('committed', X'01')");
      connection.setAutoCommit(false);
      statement.execute("INSERT INTO \"converge_state\" VALUES ('open', X'01')");
      statement.execute("DELETE FROM \"event_log\" WHERE \"lsn\" > 300");
      try (Connection other = H2Journal.connect(folder);
          Statement flush = other.createStatement()) {
        flush.execute("CHECKPOINT"); // also writes the open transaction
        flush.execute("SHUTDOWN IMMEDIATELY");
      }
      killed = Files.readAllBytes(file);
    }
    checkAllIsThere();
    try (JournalDatabase database = open()) {
      assertThat(database.state("committed")).isPresent();
      assertThat(database.state("open")).isEmpty();
    }
    assertThat(Files.readAllBytes(folder.resolve("carried-journal.mv.db"))).isEqualTo(killed);
  }

  @Test
  void a_file_whose_first_start_was_interrupted_becomes_an_empty_journal() throws Exception {
    try (Connection connection = H2Journal.connect(folder);
        Statement statement = connection.createStatement()) {
      JournalSchema.createIfMissing(connection, H2Journal.TYPES);
      statement.execute("DELETE FROM \"converge_schema\"");
      statement.execute("DELETE FROM \"log_head\"");
    }
    try (JournalDatabase database = open()) {
      assertThat(database.held()).isEqualTo(NOTHING);
      await(submit(database, write("cart|1", own(1, 10))));
    }
  }

  @Test
  void a_former_incarnation_in_the_attic_is_carried_over() throws Exception {
    fill();
    Path attic = Files.createDirectories(folder.resolve("attic").resolve("1"));
    Files.move(folder.resolve("journal.mv.db"), attic.resolve("journal.mv.db"));
    try (ReplicaHome home = ReplicaHome.open(folder, SELF.name(), false, () -> 99)) {
      assertThat(home.attics()).hasSize(1);
      assertThat(home.attics().getFirst().held()).isEqualTo(NOTHING.with(TWO, 600).with(SELF, 1));
    }
  }

  @Test
  void a_successor_that_was_about_to_take_its_place_does_so() throws Exception {
    fill();
    Path next = Files.createDirectory(folder.resolve("next-journal"));
    Files.move(folder.resolve("journal.mv.db"), next.resolve("ready-journal.mv.db"));
    ReplicaHome.open(folder, SELF.name(), false, () -> 99).close();
    checkAllIsThere();
  }

  @Test
  void only_an_unfinished_restore_may_be_repeated_before_and_after_the_migration()
      throws Exception {
    fill();
    DatabaseAddress address = new DatabaseFile(folder, "journal").address(false);
    assertThat(UnfinishedRestore.isPossibleAt(address)).isFalse();
    try (JournalDatabase database = open()) {
      await(UnfinishedRestore.begin(database));
    }
    H2Journal.replace(folder);
    assertThat(UnfinishedRestore.isPossibleAt(address)).isTrue();
    assertThat(folder.resolve("journal.db")).doesNotExist();
    try (JournalDatabase database = open()) {
      assertThat(UnfinishedRestore.isIn(database)).isTrue();
    }
    assertThat(UnfinishedRestore.isPossibleAt(address)).isTrue();
  }

  @Test
  void a_file_from_before_the_first_release_is_refused_and_left_alone() throws Exception {
    fill();
    try (Connection connection = H2Journal.connect(folder);
        Statement statement = connection.createStatement()) {
      statement.execute("UPDATE \"converge_schema\" SET \"version\" = 2");
    }
    byte[] before = Files.readAllBytes(folder.resolve("journal.mv.db"));
    assertThatThrownBy(this::open)
        .isInstanceOf(JournalException.class)
        .hasMessageContaining("journal.mv.db")
        .hasMessageContaining("version 2, which predates release 1");
    assertThat(Files.readAllBytes(folder.resolve("journal.mv.db"))).isEqualTo(before);
  }

  @Test
  void a_file_that_is_no_database_is_refused_and_left_alone() throws Exception {
    Path file = folder.resolve("journal.mv.db");
    Files.writeString(file, "this is not a database");
    assertThatThrownBy(this::open)
        .isInstanceOf(JournalException.class)
        .hasMessageContaining("cannot migrate " + file + " to SQLite");
    assertThat(Files.readString(file)).isEqualTo("this is not a database");
  }
}
