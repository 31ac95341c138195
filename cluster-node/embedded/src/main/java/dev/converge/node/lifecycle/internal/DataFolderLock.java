package dev.converge.node.lifecycle.internal;

import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock on a node's data directory: an operating system lock on the file {@code
 * node.lock}, which is released when its process ends for any reason. The file remains, with the
 * last holder's process id for use in messages only. Thread-safe.
 */
public final class DataFolderLock implements AutoCloseable {
  private static final String FILE = "node.lock";

  /** A byte beyond the content, because Windows lets no other process read a locked range. */
  private static final long LOCKED_BYTE = Integer.MAX_VALUE;

  /**
   * The directories that this process has locked. Closing any channel of a file ends the process's
   * POSIX lock on it, so a second node here must be refused before it opens the file.
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final Path realFolder;
  private final FileChannel channel;
  private final FileLock lock;

  private DataFolderLock(Path realFolder, FileChannel channel, FileLock lock) {
    this.realFolder = realFolder;
    this.channel = channel;
    this.lock = lock;
  }

  /**
   * Creates {@code folder} if it is absent, closes it to other users, and locks it without waiting.
   *
   * @throws StartupException if another process, or another node in this one, has the lock, or if
   *     the folder cannot be created or written
   */
  public static DataFolderLock acquire(Path folder) throws StartupException {
    Path realFolder;
    try {
      realFolder = PrivateFiles.directory(folder).toRealPath();
    } catch (FileAlreadyExistsException e) {
      throw new StartupException("The data directory " + folder + " is not a directory.", e);
    } catch (IOException e) {
      throw new StartupException(notWritable("created", folder, e), e);
    }
    if (!HELD.add(realFolder)) {
      throw new StartupException(inUse(folder, Long.toString(ProcessHandle.current().pid())));
    }
    try {
      return lock(folder, realFolder);
    } catch (StartupException | RuntimeException e) {
      HELD.remove(realFolder);
      throw e;
    }
  }

  private static DataFolderLock lock(Path folder, Path realFolder) throws StartupException {
    FileChannel channel = null;
    try {
      channel =
          FileChannel.open(
              PrivateFiles.file(folder.resolve(FILE)),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      FileLock lock = tryLock(channel);
      if (lock == null) {
        String line = inUse(folder, holder(channel));
        channel.close();
        throw new StartupException(line);
      }
      byte[] pid = Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.UTF_8);
      channel.truncate(0).write(ByteBuffer.wrap(pid), 0);
      return new DataFolderLock(realFolder, channel, lock);
    } catch (IOException e) {
      closeQuietly(channel, e);
      throw new StartupException(notWritable("written", folder, e), e);
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock(LOCKED_BYTE, 1, false);
    } catch (OverlappingFileLockException e) {
      return null;
    }
  }

  private static String holder(FileChannel channel) throws IOException {
    ByteBuffer content = ByteBuffer.allocate(20);
    channel.read(content, 0);
    return new String(content.array(), 0, content.position(), StandardCharsets.UTF_8).trim();
  }

  private static String inUse(Path folder, String pid) {
    return "The data directory "
        + folder
        + " is in use by "
        + (pid.matches("[0-9]+") ? "process " + pid : "another process")
        + ". Stop that process, or use another directory.";
  }

  private static String notWritable(String verb, Path folder, IOException e) {
    String reason = e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
    return "The data directory " + folder + " cannot be " + verb + " (" + reason + ").";
  }

  private static void closeQuietly(@Nullable FileChannel channel, IOException cause) {
    if (channel != null) {
      try {
        channel.close();
      } catch (IOException e) {
        cause.addSuppressed(e);
      }
    }
  }

  /** Gives the right back. Idempotent. */
  @Override
  public void close() {
    try {
      if (lock.isValid()) {
        lock.release();
      }
      channel.close();
    } catch (IOException e) {
      // The lock ends with the channel, and the channel with the process: nothing can be done here.
    }
    if (!isClosed.getAndSet(true)) {
      HELD.remove(realFolder);
    }
  }
}
