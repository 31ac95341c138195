package dev.converge.entity.internal.platform;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Files and directories that only their owner can access, whatever the umask. On a file system
 * without POSIX modes, such as those of Windows, they inherit the access rules of their parent.
 */
public final class PrivateFiles {
  private static final String DIRECTORY = "rwx------";
  private static final String FILE = "rw-------";
  private static final int STICKY = 01000;

  private PrivateFiles() {}

  /** Creates a directory and its missing parents, or {@linkplain #restrict restricts} it. */
  public static Path directory(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      restrict(directory);
    } else {
      Files.createDirectories(directory, mode(directory, DIRECTORY));
    }
    return directory;
  }

  /** Creates an empty file, which must not exist. */
  public static Path newFile(Path file) throws IOException {
    return Files.createFile(file, mode(file, FILE));
  }

  /**
   * Creates an empty file, or {@linkplain #restrict restricts} it. It does not open an existing
   * file, so the process keeps its locks on that.
   */
  public static Path file(Path file) throws IOException {
    try {
      newFile(file);
    } catch (FileAlreadyExistsException e) {
      restrict(file);
    }
    return file;
  }

  /**
   * Removes all access of the group and of others, if the path exists. It leaves a directory that
   * is meant for all users, such as {@code /tmp}, and one that it may not change, such as a mount
   * point of another owner. What this class creates in those is still private.
   */
  public static void restrict(Path path) {
    if (!has(path, "posix")) {
      return;
    }
    try {
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
      if (permissions.retainAll(PosixFilePermissions.fromString(DIRECTORY)) && !isSticky(path)) {
        Files.setPosixFilePermissions(path, permissions);
      }
    } catch (IOException e) {
      // It is absent, has another owner, or is on a volume with fixed modes.
    }
  }

  /** {@linkplain #restrict Restricts} an SQLite database, and the log that a crash has left. */
  public static void restrictDatabase(Path file) {
    restrict(file);
    restrict(file.resolveSibling(file.getFileName() + "-wal"));
  }

  private static boolean isSticky(Path path) throws IOException {
    return has(path, "unix") && ((int) Files.getAttribute(path, "unix:mode") & STICKY) != 0;
  }

  private static FileAttribute<?>[] mode(Path path, String mode) {
    return has(path, "posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
        }
        : new FileAttribute<?>[0];
  }

  private static boolean has(Path path, String view) {
    return path.getFileSystem().supportedFileAttributeViews().contains(view);
  }
}
