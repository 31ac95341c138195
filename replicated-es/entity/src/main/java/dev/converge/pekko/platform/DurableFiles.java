package dev.converge.pekko.platform;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** File operations that survive a loss of power. */
public final class DurableFiles {
  private static final boolean IS_MAC = System.getProperty("os.name", "").startsWith("Mac");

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

  /** Makes the entry of a file or folder in its parent durable. */
  public static void syncName(Path file) {
    // Unlike a FileChannel, an interrupt does not close this one before it has synced.
    try (AsynchronousFileChannel folder =
        AsynchronousFileChannel.open(file.toAbsolutePath().resolveSibling("."))) {
      folder.force(true);
    } catch (IOException e) {
      // Windows and some file systems cannot sync folders.
    }
  }
}
