package dev.converge.node.cli;

import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.TerminalText;
import dev.converge.node.security.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/** A file that holds one feed cursor as a line of text. */
final class CursorFile {
  /** Far more than any cursor, so that a file that was named by mistake is not loaded. */
  private static final int MAX_BYTES = 1 << 20;

  private final Path file;

  private CursorFile(Path file) {
    this.file = file;
  }

  /** Checks that the file can be saved, so that no entry is printed that cannot be recorded. */
  static CursorFile open(Path named) throws CommandFailedException {
    try {
      boolean exists = Files.exists(named);
      // Saving replaces the file, which must not happen to a symbolic link or a device.
      Path file = exists ? named.toRealPath() : named.toAbsolutePath();
      if (exists && (!Files.isRegularFile(file) || Files.size(file) > MAX_BYTES)) {
        throw notACursor(named);
      }
      Files.delete(
          Files.createTempFile(Objects.requireNonNull(file.getParent()), ".cursor", ".tmp"));
      return new CursorFile(file);
    } catch (IOException e) {
      throw failure(named, "needs a directory that exists and is writable: " + e);
    }
  }

  /** Returns the cursor, unless the file is missing or empty. */
  Optional<String> load() throws CommandFailedException {
    try {
      String text =
          Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1).strip() : "";
      if (!text.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
        throw notACursor(file);
      }
      return text.isEmpty() ? Optional.empty() : Optional.of(text);
    } catch (IOException e) {
      throw failure(file, "cannot be read: " + e);
    }
  }

  /** Replaces the cursor atomically. After a crash, an empty file would restart the feed. */
  void save(String cursor) throws CommandFailedException {
    try {
      AtomicFiles.writeAsNew(file, (cursor + "\n").getBytes(StandardCharsets.UTF_8), true);
    } catch (IOException e) {
      throw failure(file, "cannot be written, so the last entries will be repeated: " + e);
    }
  }

  private static CommandFailedException notACursor(Path file) {
    return failure(file, "is not a file with a feed cursor; name a new file");
  }

  private static CommandFailedException failure(Path file, String cause) {
    return new CommandFailedException(TerminalText.escape("--cursor-file " + file + " " + cause));
  }
}
