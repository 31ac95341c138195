package dev.converge.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class AtomicFilesTest {
  private static final byte[] NEW = "new".getBytes(UTF_8);

  @TempDir Path folder;

  @Test
  void the_directory_of_a_replaced_file_is_flushed() throws IOException {
    Path flushes = folder.resolve("flushes.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      AtomicFiles.write(folder.resolve("tokens"), NEW, true);
      recording.dump(flushes);
    }

    assertThat(RecordingFile.readAllEvents(flushes))
        .map(flush -> flush.getString("path"))
        .contains(folder.toString());
  }

  @Test
  void an_interrupted_thread_replaces_a_read_only_file_and_keeps_its_readers() throws IOException {
    Path file = Files.writeString(folder.resolve("tokens"), "old");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
    Thread.currentThread().interrupt();
    try {
      AtomicFiles.write(file, NEW, true);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }

    assertThat(file).hasContent("new");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("r--r-----");
  }

  @Test
  void a_failed_write_leaves_no_copy() throws IOException {
    Path directory = Files.createDirectories(folder.resolve("tokens/inner")).getParent();

    assertThatIOException().isThrownBy(() -> AtomicFiles.write(directory, NEW, true));
    assertThat(folder.resolve("tokens.part")).doesNotExist();
  }
}
