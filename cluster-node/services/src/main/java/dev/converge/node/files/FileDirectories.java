package dev.converge.node.files;

import dev.converge.entity.internal.platform.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * The directories of a node's attachments. Those of a worker are below the shared directory, so a
 * partition's next host continues its uploads and retention periods.
 *
 * @param files has the complete files
 * @param work see {@link WorkDirectory}
 * @param former stores whose files must be moved into {@code files}
 */
record FileDirectories(Path files, Path work, List<DirectoryStore> former) {
  /**
   * Creates the directory of the files. Blocks.
   *
   * @param root the data directory, or the shared one of a region
   * @throws UncheckedIOException if that is not possible
   */
  static FileDirectories prepare(Path root, Optional<Path> configured, Path dataDir) {
    Path files = configured.orElse(DirectoryStore.defaultDirectory(root));
    List<DirectoryStore> former = new ArrayList<>();
    try {
      PrivateFiles.directory(files);
      // A restore writes to the default directory, and a worker may have been a node before.
      for (Path parent : new LinkedHashSet<>(List.of(root, dataDir))) {
        Path standard = DirectoryStore.defaultDirectory(parent);
        if (Files.isDirectory(standard) && !Files.isSameFile(standard, files)) {
          former.add(new DirectoryStore(standard));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot create " + files + "; set converge.files.directory to a writable path", e);
    }
    Path work = root.resolve("files-work");
    PrivateFiles.restrict(work);
    return new FileDirectories(files, work, former);
  }
}
