package dev.converge.node.cli;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A small file system that a test can fill. */
public record Tmpfs(Path root) implements AutoCloseable {
  /** Mounts one on a new folder; skips the test where that is not allowed. */
  public static Tmpfs mount(Path root, int mebibytes) throws IOException {
    Files.createDirectories(root);
    assumeTrue(
        succeeds("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", root.toString()),
        "a tmpfs cannot be mounted here");
    return new Tmpfs(root);
  }

  private static boolean succeeds(String... command) {
    try {
      return new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue() == 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** Takes all space but {@code bytes}. */
  public void leave(long bytes) throws IOException {
    int more = (int) Math.max(0, root.toFile().getUsableSpace() - bytes);
    try {
      Files.write(filler(), new byte[more], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      if (root.toFile().getUsableSpace() > bytes) {
        throw e;
      }
    }
  }

  public void free() throws IOException {
    Files.deleteIfExists(filler());
  }

  private Path filler() {
    return root.resolve("filler");
  }

  @Override
  public void close() throws IOException {
    if (!succeeds("umount", "--lazy", root.toString())) {
      throw new IOException(root + " cannot be unmounted");
    }
  }
}
