package dev.converge.node.security;

import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.platform.PrivateFiles;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;

/**
 * Replaces files atomically, so that a node reads either the old or the new content. A write that
 * has returned survives a power failure.
 */
public final class AtomicFiles {
  private AtomicFiles() {}

  /**
   * Writes a file, through one beside it. Who may read one that is there already stays as it is.
   *
   * @param isSecret whether a new one is for its owner alone
   */
  public static void write(Path file, byte[] content, boolean isSecret) throws IOException {
    replace(file, content, isSecret, Files.exists(file));
  }

  /** Works like {@link #write}, but as if the file were new, so its owner does not matter. */
  public static void writeAsNew(Path file, byte[] content, boolean isSecret) throws IOException {
    replace(file, content, isSecret, false);
  }

  private static void replace(Path file, byte[] content, boolean isSecret, boolean keepsReaders)
      throws IOException {
    Path part = file.resolveSibling(file.getFileName() + ".part");
    Files.deleteIfExists(part);
    boolean isPosix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
    if (isSecret || keepsReaders) {
      PrivateFiles.newFile(part);
    } else {
      Files.createFile(part);
    }
    try {
      // Not a channel, which an interrupt would close.
      try (FileOutputStream out = new FileOutputStream(part.toFile())) {
        out.write(content);
        if (isPosix && keepsReaders) {
          keepReaders(file, part);
        }
        DurableFiles.syncContent(out.getFD(), part);
      }
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      Files.deleteIfExists(part);
      throw e;
    }
    DurableFiles.syncName(file);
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
