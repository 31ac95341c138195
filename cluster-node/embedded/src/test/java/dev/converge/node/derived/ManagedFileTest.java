package dev.converge.node.derived;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManagedFileTest {
  @TempDir private Path folder;
  private int closed;

  private Path path() {
    return folder.resolve("test.db");
  }

  /** Returns a file whose opener rejects every existing one. */
  private ManagedFile<ManagedFile.Open> managed() {
    return new ManagedFile<>(
        new DerivedFile(folder, "test"),
        new ManagedFile.Description("the test's data", "nothing happens"),
        () -> {
          if (Files.exists(path())) {
            throw new SQLException("it belongs to another incarnation");
          }
          return () -> closed++;
        });
  }

  @Test
  void anUnusableFileIsReplacedTogetherWithItsLog() throws IOException, SQLException {
    Files.writeString(path(), "foreign");
    Files.writeString(folder.resolve("test.db-wal"), "foreign");
    ManagedFile<ManagedFile.Open> file = managed();

    assertThat(file.open()).isSameAs(file.current());
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void onlyAFailureThatShowsDamageOutdatesAnOpenFile() throws IOException, SQLException {
    ManagedFile<ManagedFile.Open> file = managed();
    file.open();
    Files.writeString(path(), "entries");

    file.failed(new SQLException("the disk is full", null, 13));
    assertThat(file.isOutdated()).isFalse();
    file.failed(new SQLException("the disk image is malformed", null, 11));
    assertThat(file.isOutdated()).isTrue();

    file.discard();
    assertThat(closed).isOne();
    assertThat(path()).doesNotExist();
    assertThat(file.isOutdated()).isFalse();
  }
}
