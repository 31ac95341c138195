package dev.converge.pekko.membership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The machine's boot id, which shows whether it has rebooted since a process last ran. */
public final class BootId {
  private static final Path LINUX = Path.of("/proc/sys/kernel/random/boot_id");

  private BootId() {}

  /** Returns the current boot id; null if the operating system has none. Linux has one. */
  public static @Nullable String read() {
    try {
      String id = Files.readString(LINUX, StandardCharsets.US_ASCII).trim();
      return id.isEmpty() ? null : id;
    } catch (IOException | SecurityException e) {
      return null;
    }
  }
}
