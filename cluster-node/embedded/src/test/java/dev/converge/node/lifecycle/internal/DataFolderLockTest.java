package dev.converge.node.lifecycle.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.lifecycle.StartupException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFolderLockTest {
  @TempDir Path folder;

  @Test
  void aSecondHolderIsRefusedUntilTheFirstIsDone() throws Exception {
    Path data = folder.resolve("a/b");
    DataFolderLock first = DataFolderLock.acquire(data);

    assertThatThrownBy(() -> DataFolderLock.acquire(data))
        .isInstanceOf(StartupException.class)
        .hasMessage(
            "The data directory %s is in use by process %s. Stop that process, or use another directory.",
            data, ProcessHandle.current().pid());

    first.close();
    first.close();
    DataFolderLock.acquire(data).close();
  }

  @Test
  void aRefusalInThisProcessLeavesTheDirectoryLockedForOthers() throws Exception {
    Path data = folder.resolve("data");
    DataFolderLock first = DataFolderLock.acquire(data);
    assertThatThrownBy(() -> DataFolderLock.acquire(data.resolve("../data")))
        .hasMessageContaining("is in use");

    assertThat(lockInAnotherProcess(data)).isEqualTo("false");
    first.close();
    assertThat(lockInAnotherProcess(data)).isEqualTo("true");
  }

  /** Locks the whole file, as releases up to 0.6.0 do. */
  static final class OtherProcess {
    public static void main(String[] arguments) throws Exception {
      try (FileChannel file = FileChannel.open(Path.of(arguments[0]), StandardOpenOption.WRITE)) {
        System.out.print(file.tryLock() != null);
      }
    }
  }

  private static String lockInAnotherProcess(Path data) throws Exception {
    Path classes =
        Path.of(OtherProcess.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                classes.toString(),
                OtherProcess.class.getName(),
                data.resolve("node.lock").toString())
            .start();
    return new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void aFileInPlaceOfTheFolderIsNamed() throws Exception {
    Path file = Files.writeString(folder.resolve("file"), "");

    assertThatThrownBy(() -> DataFolderLock.acquire(file))
        .hasMessage("The data directory " + file + " is not a directory.");
    assertThatThrownBy(() -> DataFolderLock.acquire(file.resolve("below")))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("cannot be created");
  }

  @Test
  void theLockEndsWithItsProcessNotWithItsFile() throws Exception {
    DataFolderLock.acquire(folder).close();
    assertThat(folder.resolve("node.lock")).exists();
    DataFolderLock.acquire(folder).close();
  }
}
