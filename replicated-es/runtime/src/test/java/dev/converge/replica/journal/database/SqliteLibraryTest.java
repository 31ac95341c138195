package dev.converge.replica.journal.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.replica.journal.OutageTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SQLite's library is put where programs may run. */
class SqliteLibraryTest {
  @TempDir Path folder;

  @Test
  void it_stays_in_the_data_folder() throws Exception {
    Path own = folder.resolve("native");
    Path library = SqliteLibrary.unpack(own, folder);
    assertThat(library).hasParent(own);
    assertThat(SqliteLibrary.unpack(own, folder)).isEqualTo(library);
    assertThat(own).isDirectoryContaining(library::equals);
  }

  @Test
  void a_data_folder_from_which_no_program_may_run_takes_that_for_temporary_files()
      throws Exception {
    Path disk = Files.createDirectories(folder.resolve("disk"));
    assumeTrue(
        OutageTest.run("mount", "-t", "tmpfs", "-o", "size=8m,noexec", "tmpfs", disk.toString()),
        "a disk without programs can only be made by root");
    try {
      Path library = SqliteLibrary.unpack(disk.resolve("native"), folder);
      assertThat(library).exists();
      assertThat(library.startsWith(disk)).isFalse();
      assertThat(disk.resolve("native")).isEmptyDirectory();
      assertThatThrownBy(() -> SqliteLibrary.unpack(disk.resolve("native"), disk))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("cannot execute files in");
    } finally {
      OutageTest.run("umount", "-l", disk.toString());
    }
  }

  @Test
  void a_truncated_copy_is_replaced() throws Exception {
    Path library = SqliteLibrary.unpack(folder.resolve("native"), folder);
    byte[] intact = Files.readAllBytes(library);
    Files.write(library, Arrays.copyOf(intact, 300_000));

    assertThat(SqliteLibrary.unpack(folder.resolve("native"), folder)).hasBinaryContent(intact);
  }

  @Test
  void a_data_folder_that_cannot_take_it_leaves_it_to_that_for_temporary_files() throws Exception {
    Path blocked = Files.createFile(folder.resolve("native"));
    assertThat(SqliteLibrary.unpack(blocked, folder)).isExecutable();
  }
}
