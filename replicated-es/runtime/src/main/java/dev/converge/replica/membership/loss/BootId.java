package dev.converge.replica.membership.loss;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The machine's boot id, which shows whether it has rebooted since a process last ran. */
public final class BootId {
  /** The property lets tests on Linux act like other systems. */
  private static final String LINUX =
      System.getProperty("dev.converge.boot-id-file", "/proc/sys/kernel/random/boot_id");

  /** With the time, because a container's process always has the same id. */
  private static final String THIS_RUN =
      "run "
          + ProcessHandle.current().pid()
          + " "
          + ManagementFactory.getRuntimeMXBean().getStartTime();

  private BootId() {}

  /**
   * Returns the boot id or, without one, an id of this process. Every unclean stop then counts as a
   * crash of the machine.
   */
  public static String readOrAssume() {
    String id = read();
    return id == null ? THIS_RUN : id;
  }

  /** Returns the current boot id; null if the operating system has none. Linux has one. */
  public static @Nullable String read() {
    try {
      String id = Files.readString(Path.of(LINUX), StandardCharsets.US_ASCII).trim();
      return id.isEmpty() ? null : id;
    } catch (IOException | SecurityException e) {
      return null;
    }
  }
}
