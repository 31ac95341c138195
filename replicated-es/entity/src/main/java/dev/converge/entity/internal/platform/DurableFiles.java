package dev.converge.entity.internal.platform;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.CopyOption;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.regex.Pattern;

/** File operations that survive a loss of power. */
public final class DurableFiles {
  private static final boolean IS_MAC = System.getProperty("os.name", "").startsWith("Mac");

  /** EINVAL and ENOTSUP, for which Java has only the messages. */
  private static final Pattern UNSUPPORTED = Pattern.compile("Invalid argument|not supported");

  private DurableFiles() {}

  /** Makes what was written to an open file durable. An interrupt does not close the file. */
  public static void syncContent(FileDescriptor open, Path file) throws IOException {
    open.sync();
    if (IS_MAC) {
      // There, fsync leaves the data in the drive's cache. Forcing any channel flushes all of that.
      syncName(file);
    }
  }

  /** Replaces a file by a private one: after a crash it has the old content or the new. */
  public static void replace(Path file, byte[] content) throws IOException {
    Path part = file.resolveSibling(file.getFileName() + ".part");
    try (FileOutputStream out = new FileOutputStream(PrivateFiles.file(part).toFile())) {
      out.write(content);
      syncContent(out.getFD(), part);
    }
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    syncName(file);
  }

  /** Gives a closed file its final name. Its content is durable before that, and the name after. */
  public static void publish(Path part, Path file, CopyOption... options) throws IOException {
    force(AsynchronousFileChannel.open(part, StandardOpenOption.WRITE));
    Files.move(part, file, options);
    syncName(file);
  }

  /**
   * Makes the entry of a file or directory in its parent durable. Does nothing where directories
   * cannot be flushed at all, as on Windows.
   *
   * @throws IOException if the flush fails, so that a power failure may lose the entry
   */
  public static void syncName(Path file) throws IOException {
    Path directory = file.toAbsolutePath().resolveSibling("");
    try {
      force(AsynchronousFileChannel.open(directory));
    } catch (AccessDeniedException cannotBeOpened) {
      // Windows opens no directory, and other systems none that this user may not list.
    } catch (FileSystemException e) {
      throw e; // it names the directory, and callers test its class
    } catch (IOException e) {
      if (!UNSUPPORTED.matcher(String.valueOf(e.getMessage())).find()) {
        throw new IOException("cannot flush the directory " + directory + ": " + e.getMessage(), e);
      }
    }
  }

  /** Unlike a FileChannel, this one is not closed by an interrupt before it has been flushed. */
  private static void force(AsynchronousFileChannel channel) throws IOException {
    try (channel) {
      channel.force(true);
    }
  }
}
