package dev.converge.node.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Marks a local cluster as running, so that a second one can name the process to stop. The nodes'
 * own locks name processes that the supervisor would restart.
 */
final class SupervisorLock implements AutoCloseable {
  private final FileChannel channel;

  private SupervisorLock(FileChannel channel) {
    this.channel = channel;
  }

  static SupervisorLock acquire(LocalLayout layout) throws StartupException {
    Preflight.checkDataDirectory(layout);
    // Nodes and workers have different subdirectories, so both can run in one data directory.
    Path file = layout.data().resolve(layout.topology().noun() + "s.lock");
    try {
      FileChannel channel = FileChannel.open(file, CREATE, WRITE);
      if (!tryLock(channel)) {
        channel.close();
        throw new StartupException(
            ("A local cluster is already running in " + layout.data() + Files.readString(file))
                + ". Use it, stop it with Ctrl-C or kill, or choose another directory with --data.");
      }
      String holder = ", as process " + ProcessHandle.current().pid() + " at " + layout.url(1);
      channel.truncate(0).write(ByteBuffer.wrap(holder.getBytes(UTF_8)));
      return new SupervisorLock(channel);
    } catch (IOException e) {
      throw new StartupException(
          "The file "
              + file
              + " cannot be locked ("
              + e
              + "). Choose another directory with --data.",
          e);
    }
  }

  private static boolean tryLock(FileChannel channel) throws IOException {
    try {
      // A byte beyond the content, because Windows lets no other process read a locked range.
      return channel.tryLock(Integer.MAX_VALUE, 1, false) != null;
    } catch (OverlappingFileLockException e) {
      return false;
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
