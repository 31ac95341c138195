package dev.converge.node.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.platform.PrivateFiles;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The rejected rows, in the input's format, so that they can be corrected and imported. */
record RejectsFile(Path path, RowSource source) {
  /** Removes the result of an earlier import, but no other file. */
  void reset(Path input) throws IOException {
    if (!Files.exists(path)) {
      return;
    }
    if (!Files.isRegularFile(path) || Files.isSameFile(path, input) || !isRejectsFile()) {
      throw new TransferException(
          path + " exists and would be overwritten. Name another file with --rejects.");
    }
    Files.delete(path);
  }

  private boolean isRejectsFile() throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      String start = new String(in.readNBytes(16), UTF_8);
      return start.isEmpty() || start.contains(RowSource.LINE);
    }
  }

  /** Removes what an interrupted batch wrote, since that batch is repeated. */
  void truncate(long length) throws IOException {
    if (Files.exists(path)) {
      try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
        channel.truncate(length);
      }
    }
  }

  /**
   * Appends rows durably, since the progress file will count them, and returns the new length of
   * the file.
   */
  long append(String rows) {
    try {
      boolean isNew = !Files.exists(path) || Files.size(path) == 0;
      try (FileOutputStream out = new FileOutputStream(PrivateFiles.file(path).toFile(), true)) {
        out.write((isNew ? source.rejectsHeader() + rows : rows).getBytes(UTF_8));
        DurableFiles.syncContent(out.getFD(), path);
      }
      return Files.size(path);
    } catch (IOException e) {
      throw new TransferException(
          "Cannot write " + path + " (" + e + "). Name a writable file with --rejects.", e);
    }
  }
}
