package dev.converge.node.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/** Replaces files atomically, so that a node reads either the old or the new content. */
public final class AtomicFiles {
  private AtomicFiles() {}

  /**
   * Writes a file, through one beside it. Who may read one that is there already stays as it is.
   *
   * @param isSecret whether a new one is for its owner alone
   */
  public static void write(Path file, byte[] content, boolean isSecret) throws IOException {
    Path part = file.resolveSibling(file.getFileName() + ".part");
    Files.deleteIfExists(part);
    boolean isPosix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
    if (isPosix && (isSecret || Files.exists(file))) {
      Files.createFile(
          part, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
    Files.write(part, content);
    if (isPosix && Files.exists(file)) {
      keepReaders(file, part);
    }
    Files.move(part, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
  }

  /**
   * Preserves who may read the file, since a node often runs as another user than the file's
   * writer.
   */
  private static void keepReaders(Path from, Path to) throws IOException {
    PosixFileAttributes before = Files.readAttributes(from, PosixFileAttributes.class);
    PosixFileAttributeView view = Files.getFileAttributeView(to, PosixFileAttributeView.class);
    if (!before.group().equals(view.readAttributes().group())) {
      view.setGroup(before.group());
    }
    if (!before.owner().equals(view.readAttributes().owner())) {
      view.setOwner(before.owner());
    }
    view.setPermissions(before.permissions());
  }
}
