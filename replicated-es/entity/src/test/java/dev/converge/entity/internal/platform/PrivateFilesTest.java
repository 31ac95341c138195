package dev.converge.entity.internal.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class PrivateFilesTest {
  @TempDir Path folder;

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "POSIX modes")
  void a_directory_for_all_users_stays_open_and_its_files_do_not() throws IOException {
    Path common = Files.createDirectory(folder.resolve("tmp"));
    Files.setAttribute(common, "unix:mode", 01777);
    Path old = Files.writeString(common.resolve("old"), "kept");
    Files.setPosixFilePermissions(old, PosixFilePermissions.fromString("rw-r--r--"));

    assertThat(mode(PrivateFiles.directory(common))).isEqualTo("rwxrwxrwx");
    assertThat(mode(PrivateFiles.file(common.resolve("new")))).isEqualTo("rw-------");
    assertThat(mode(PrivateFiles.file(old))).isEqualTo("rw-------");
    assertThat(old).hasContent("kept");
  }

  @Test
  void a_file_system_without_modes_works() throws IOException {
    try (FileSystem zip =
        FileSystems.newFileSystem(folder.resolve("a.zip"), Map.of("create", "true"))) {
      assertThat(zip.supportedFileAttributeViews()).doesNotContain("posix");
      for (int time = 0; time < 2; time++) {
        Path directory = PrivateFiles.directory(zip.getPath("/a/b"));
        assertThat(PrivateFiles.file(directory.resolve("c"))).isRegularFile();
      }
    }
  }
}
