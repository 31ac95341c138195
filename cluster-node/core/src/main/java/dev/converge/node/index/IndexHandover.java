package dev.converge.node.index;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a partition's index file from one host to the next through the region's shared directory,
 * so that a move needs no rebuild. Blocks.
 *
 * <p>A worker keeps no file of a partition that has left: the logs would not tell it of repairs
 * that were made elsewhere, and it would keep the states of entities that were erased there. Each
 * host takes the file that it finds, so only that of the previous host is ever used. Any failure
 * costs a rebuild and nothing else.
 */
final class IndexHandover {
  private static final Logger LOG = LoggerFactory.getLogger(IndexHandover.class);

  /** The partition takes no writes during the copy, so a larger file is rebuilt instead. */
  private static final long MAX_BYTES = 256L << 20;

  private final Path shared;
  private final Path folder;

  /** Creates the handover of a partition whose local files are in {@code folder}. */
  IndexHandover(Path sharedDir, int partition, Path folder) {
    this.shared = sharedDir.resolve("indexes").resolve(Integer.toString(partition));
    this.folder = folder;
  }

  /** Replaces the local file by that of the previous host, or by none. */
  void take() throws IOException {
    IndexFile.delete(folder);
    try {
      if (IndexFile.exists(shared)) {
        Files.createDirectories(folder);
        Files.move(IndexFile.path(shared), IndexFile.path(folder));
      }
    } catch (IOException e) {
      LOG.warn(
          "rebuilding the indexes in {}; their file cannot be taken over: {}",
          folder,
          e.toString());
      IndexFile.delete(folder);
    }
    discard();
  }

  /** Deletes what earlier hosts have left. */
  void discard() {
    if (!Files.isDirectory(shared)) {
      return;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(shared)) {
      for (Path file : files) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn("the files in {} cannot be deleted; delete them by hand: {}", shared, e.toString());
    }
  }

  /**
   * Removes the local file, which must be closed, and leaves it for the next host.
   *
   * @param isHost whether this worker still holds the partition
   */
  void leave(BooleanSupplier isHost) {
    try {
      try {
        if (IndexFile.isSelfContained(folder)
            && Files.size(IndexFile.path(folder)) <= MAX_BYTES
            && isHost.getAsBoolean()) {
          publish(isHost);
        }
      } finally {
        IndexFile.delete(folder);
      }
    } catch (IOException e) {
      LOG.warn("the next host will rebuild the indexes in {}: {}", folder, e.toString());
    }
  }

  private void publish(BooleanSupplier isHost) throws IOException {
    Path temporary = Files.createDirectories(shared).resolve(UUID.randomUUID() + ".tmp");
    try {
      Files.move(IndexFile.path(folder), temporary);
      try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
        file.force(true);
      }
      // A host that comes after this check deletes the temporary file, or takes the renamed one.
      if (isHost.getAsBoolean()) {
        Files.move(temporary, IndexFile.path(shared), StandardCopyOption.ATOMIC_MOVE);
      }
    } finally {
      Files.deleteIfExists(temporary);
    }
  }
}
