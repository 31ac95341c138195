package dev.converge.node.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.journal.TableCommits;
import dev.converge.replica.logging.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A file with the log positions that a journal has reached, and the commit count of the store
 * beside it. A restored disk snapshot keeps a server's timeline, and a file without its write-ahead
 * log looks intact, so only a record outside the database shows that commits are missing. The file
 * may lag behind the journal, or be lost: it never holds data. Thread-safe.
 */
public final class CommitWitness {
  private static final Logger LOG = Loggers.of(CommitWitness.class);
  private static final String FORMAT_VERSION = "1";

  private final Path file;
  private final ReplicaId self;
  private VersionVector written = VersionVector.empty();
  private long storeCommits;
  private boolean isFailing;
  private boolean isLossPending;

  /** The store's commit count in the file, until it has been compared with the database. */
  private long earlierStoreCommits;

  /** Creates the witness of one opening of a replica's journal. */
  public CommitWitness(Path directory, ReplicaId self) {
    this.file = directory.resolve("commits").resolve(self.name() + ".txt");
    this.self = self;
  }

  /**
   * Returns the incarnation that had committed more than the journal has, if any. Blocks.
   *
   * @param isRejoining whether the journal is empty because its predecessor was set aside
   */
  public synchronized Optional<ReplicaId> findLoss(VersionVector held, boolean isRejoining) {
    try {
      String[] fields = Files.readString(file, US_ASCII).strip().split(" ", -1);
      if (fields.length != 4 || !fields[0].equals(FORMAT_VERSION)) {
        throw new IOException("its format is unknown");
      }
      ReplicaId writer = new ReplicaId(self.name(), Long.parseLong(fields[1]));
      earlierStoreCommits = writer.equals(self) ? Long.parseLong(fields[3]) : 0;
      storeCommits = earlierStoreCommits;
      // A later incarnation with data is a successor, or comes from restore-from or from a peer.
      boolean isLost =
          writer.equals(self)
              ? !held.covers(SessionToken.parse(fields[2]).positions())
              : held.isEmpty() ? !isRejoining : writer.incarnation() > self.incarnation();
      return isLost ? Optional.of(writer) : Optional.empty();
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("cannot read {}, so a restored database may go unnoticed: {}", file, e.toString());
      return Optional.empty();
    }
  }

  /**
   * Records committed positions, unless they are earlier than the last ones. Blocks.
   *
   * @param store null while the store is not open
   * @return true, once, if the store had committed more than it found when it opened
   */
  public synchronized boolean record(VersionVector held, @Nullable TableCommits store) {
    boolean isFound = store != null && store.found() < earlierStoreCommits;
    long count = store == null ? storeCommits : store.current().getAsLong();
    if (store != null) {
      earlierStoreCommits = 0;
    }
    if (held.covers(written) && (isFailing || !written.covers(held) || count != storeCommits)) {
      write(held, count);
    }
    if (isFound && isFailing) {
      LOG.error(
          "the store's database has lost commits, but {} cannot be written; make it writable, and"
              + " this node recovers without a restart",
          file);
    }
    // Until the file has the new count, each recovery would find the same loss again.
    boolean isLost = isFound || isLossPending;
    isLossPending = isLost && isFailing;
    return isLost && !isFailing;
  }

  private void write(VersionVector held, long count) {
    String line =
        FORMAT_VERSION
            + " "
            + self.incarnation()
            + " "
            + SessionToken.of(held).text()
            + " "
            + count;
    // A worker that has lost the partition may still be writing. Neither needs to flush.
    Path next = file.resolveSibling(UUID.randomUUID() + ".tmp");
    try {
      if (written.isEmpty() || isFailing) {
        PrivateFiles.directory(Objects.requireNonNull(next.getParent()));
      }
      try {
        Files.writeString(PrivateFiles.file(next), line + "\n", US_ASCII);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException e) {
        Files.deleteIfExists(next);
        throw e;
      }
      written = held;
      storeCommits = count;
      isFailing = false;
    } catch (IOException e) {
      if (!isFailing) {
        LOG.warn(
            "cannot write {}, so a restored database may go unnoticed: {}", file, e.toString());
      }
      isFailing = true;
    }
  }
}
