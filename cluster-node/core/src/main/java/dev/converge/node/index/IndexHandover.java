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
 *
 * <p>For Converge's own modules; not part of the API.
 */
public final class IndexHandover {
  private static final Logger LOG = LoggerFactory.getLogger(IndexHandover.class);

  /** The partition takes no writes during the copy, so a larger file is rebuilt instead. */
  private static final long MAX_BYTES = 256L << 20;

  private final String name;
  private final Path shared;
  private final Path folder;

  /**
   * Creates the handover of the SQLite file {@code name.db} in a partition's local {@code folder}.
   */
  public IndexHandover(Path sharedDir, String name, int partition, Path folder) {
    this.name = name;
    this.shared = sharedDir.resolve(name).resolve(Integer.toString(partition));
    this.folder = folder;
  }

  /** Replaces the local file by that of the previous host, or by none. */
  public void take() throws IOException {
    deleteLocal();
    try {
      if (Files.exists(path(shared))) {
        Files.createDirectories(folder);
        Files.move(path(shared), path(folder));
      }
    } catch (IOException e) {
      LOG.warn("rebuilding {}; it cannot be taken over: {}", path(folder), e.toString());
      deleteLocal();
    }
    discard();
  }

  /** Deletes what earlier hosts have left. */
  public void discard() {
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
  public void leave(BooleanSupplier isHost) {
    try {
      try {
        if (isSelfContained() && Files.size(path(folder)) <= MAX_BYTES && isHost.getAsBoolean()) {
          publish(isHost);
        }
      } finally {
        deleteLocal();
      }
    } catch (IOException e) {
      LOG.warn("the next host will rebuild {}: {}", path(folder), e.toString());
    }
  }

  private void publish(BooleanSupplier isHost) throws IOException {
    Path temporary = Files.createDirectories(shared).resolve(UUID.randomUUID() + ".tmp");
    try {
      Files.move(path(folder), temporary);
      try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
        file.force(true);
      }
      // A host that comes after this check deletes the temporary file, or takes the renamed one.
      if (isHost.getAsBoolean()) {
        Files.move(temporary, path(shared), StandardCopyOption.ATOMIC_MOVE);
      }
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private Path path(Path directory) {
    return directory.resolve(name + ".db");
  }

  /** Returns whether the closed file exists, and has all its data without a log. */
  private boolean isSelfContained() {
    return Files.exists(path(folder)) && folder.resolve(name + ".db-wal").toFile().length() == 0;
  }

  private void deleteLocal() throws IOException {
    IndexFile.delete(folder, name);
  }
}
