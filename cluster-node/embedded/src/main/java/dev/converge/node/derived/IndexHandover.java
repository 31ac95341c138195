package dev.converge.node.derived;

import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.replica.logging.Loggers;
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

/**
 * Passes a partition's index file from one host to the next through the region's shared directory,
 * so that a move needs no rebuild. Blocks.
 *
 * <p>A worker keeps no file of a partition that has left: the logs would not tell it of repairs
 * that were made elsewhere, and it would keep the states of entities that were erased there. Each
 * host takes the file that it finds, so only that of the previous host is ever used. Any failure
 * costs a rebuild and nothing else.
 */
public final class IndexHandover {
  private static final Logger LOG = Loggers.of(IndexHandover.class);

  /** The partition takes no writes during the copy, so a larger file is rebuilt instead. */
  private static final long MAX_BYTES = 256L << 20;

  private final DerivedFile local;
  private final DerivedFile shared;

  public IndexHandover(Path sharedDir, int partition, DerivedFile local) {
    Path directory = sharedDir.resolve(local.name()).resolve(Integer.toString(partition));
    this.local = local;
    this.shared = new DerivedFile(directory, local.name());
  }

  /** Replaces the local file by that of the previous host, or by none. */
  void take() throws IOException {
    local.delete();
    try {
      if (Files.exists(shared.path())) {
        PrivateFiles.directory(local.directory());
        Files.move(shared.path(), local.path());
      }
    } catch (IOException e) {
      LOG.warn("rebuilding {}; it cannot be taken over: {}", local.path(), e.toString());
      local.delete();
    }
    discard();
  }

  /** Deletes what earlier hosts have left. */
  public void discard() {
    if (!Files.isDirectory(shared.directory())) {
      return;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(shared.directory())) {
      for (Path file : files) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn(
          "the files in {} cannot be deleted; delete them by hand: {}",
          shared.directory(),
          e.toString());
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
        if (local.isSelfContained()
            && Files.size(local.path()) <= MAX_BYTES
            && isHost.getAsBoolean()) {
          publish(isHost);
        }
      } finally {
        local.delete();
      }
    } catch (IOException e) {
      LOG.warn("the next host will rebuild {}: {}", local.path(), e.toString());
    }
  }

  private void publish(BooleanSupplier isHost) throws IOException {
    Path temporary = PrivateFiles.directory(shared.directory()).resolve(UUID.randomUUID() + ".tmp");
    try {
      Files.move(local.path(), temporary);
      try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
        file.force(true);
      }
      // A host that comes after this check deletes the temporary file, or takes the renamed one.
      if (isHost.getAsBoolean()) {
        Files.move(temporary, shared.path(), StandardCopyOption.ATOMIC_MOVE);
      }
    } finally {
      Files.deleteIfExists(temporary);
    }
  }
}
