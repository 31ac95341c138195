package dev.converge.node.telemetry;

import dev.converge.entity.internal.platform.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The right to change a partition's cold files. A lease is not enough for that: a host that is
 * paused after its last check would later replace the manifest of its successor, which has
 * compacted the journal by then. While it holds this lock, the successor leaves the segments in the
 * journal instead.
 */
@FunctionalInterface
interface ColdLock {
  /** For files that only one process uses. */
  ColdLock NONE = () -> () -> {};

  /**
   * Takes the lock without waiting; close the result to release it.
   *
   * @throws IOException also if another worker holds it
   */
  Closeable take() throws IOException;

  /** Returns a lock of the file system, in a directory that workers share. */
  static ColdLock in(Path root, int partition) {
    // No device has a dot in its name.
    Path file = root.resolve("partition-" + partition + ".lock");
    return () -> {
      PrivateFiles.directory(root);
      FileChannel channel = FileChannel.open(PrivateFiles.file(file), StandardOpenOption.WRITE);
      try {
        if (!tryLock(channel)) {
          throw new IOException(
              file + " is locked by the partition's previous host; stop that worker");
        }
        return channel;
      } catch (IOException e) {
        channel.close();
        throw e;
      }
    };
  }

  private static boolean tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false; // both workers are in this JVM
    }
  }
}
