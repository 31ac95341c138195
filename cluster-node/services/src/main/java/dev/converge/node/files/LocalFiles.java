package dev.converge.node.files;

import dev.converge.crdt.internal.Hex;
import dev.converge.crdt.internal.Sha256;
import dev.converge.node.config.internal.FileSettings;
import dev.converge.node.files.FileException.Reason;
import dev.converge.node.files.FileStatistics.Count;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityKey;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Receives files piece by piece, and stores those that match their hash. Thread-safe; blocks. */
final class LocalFiles {
  /** The sender of copies from peers. No caller has an empty name. */
  private static final String PEERS = "";

  private final FileSettings settings;
  private final FileStore store;
  private final WorkDirectory work;
  private final Catalog catalog;
  private final FileStatistics statistics;
  private final Object[] locks = Stream.generate(Object::new).limit(FileStore.SHARDS).toArray();

  /** A change of an entity's files. */
  interface Change<T> {
    T run() throws IOException;
  }

  LocalFiles(
      FileSettings settings,
      FileStore store,
      WorkDirectory work,
      Catalog catalog,
      FileStatistics statistics) {
    this.settings = settings;
    this.store = store;
    this.work = work;
    this.catalog = catalog;
    this.statistics = statistics;
  }

  /** Runs a change while no other one affects the entity, and accounts for the bytes. */
  <T> T change(EntityKey entity, Change<T> change) throws IOException {
    int shard = EntityDirectories.shardOf(entity);
    synchronized (locks[shard]) {
      long before = usedBy(entity);
      try {
        return change.run();
      } finally {
        statistics.addUsed(shard, usedBy(entity) - before);
      }
    }
  }

  /** Returns the size of an entity's complete and partial files. */
  long usedBy(EntityKey entity) throws IOException {
    return store.list(entity).values().stream().mapToLong(Long::longValue).sum()
        + work.partialBytes(entity);
  }

  /**
   * Appends a client's bytes. Without bytes, it checks the limits and reports the progress.
   *
   * @param size the size in the file's reference
   * @return the number of bytes received so far; {@code size} once the file is stored
   * @throws FileException if the bytes are rejected
   */
  long upload(FileKey key, long size, String sender, long offset, byte[] bytes) throws IOException {
    return change(
        key.entity(),
        () -> {
          if (isStored(key, size)) {
            return size;
          }
          long present = work.offset(key, sender);
          checkLimits(key, size, size - present);
          long next = append(key, size, sender, bytes.length == 0 ? present : offset, bytes);
          statistics.add(Count.UPLOADED_BYTES, bytes.length);
          return next;
        });
  }

  /** Appends a peer's bytes. No quota applies, because a file that was admitted must replicate. */
  long copy(FileKey key, long size, long offset, byte[] bytes) throws IOException {
    statistics.add(Count.REPLICATED_BYTES, bytes.length);
    return change(
        key.entity(), () -> isStored(key, size) ? size : append(key, size, PEERS, offset, bytes));
  }

  /** Returns where an interrupted copy from a peer continues. */
  long copyOffset(FileKey key) {
    return work.offset(key, PEERS);
  }

  private boolean isStored(FileKey key, long size) throws IOException {
    OptionalLong stored = store.size(key);
    if (stored.isPresent() && stored.getAsLong() != size) {
      throw new FileException(
          Reason.WRONG_HASH,
          key + " has " + stored.getAsLong() + " bytes, not " + size + "; correct its reference");
    }
    return stored.isPresent();
  }

  private void checkLimits(FileKey key, long size, long remaining) throws IOException {
    if (size > settings.maxSize()) {
      statistics.add(Count.TOO_LARGE, 1);
      throw new FileException(
          Reason.TOO_LARGE,
          key
              + " has "
              + size
              + " bytes, more than the limit of "
              + settings.maxSize()
              + "; attach a smaller file or raise converge.files.max-size");
    }
    if (usedBy(key.entity()) + remaining > settings.entityQuota()) {
      throw overQuota(key, "entity", "entity-quota", settings.entityQuota());
    }
    if (statistics.usedBytes() + remaining > settings.quota()) {
      throw overQuota(key, statistics.owner(), "quota", settings.quota());
    }
  }

  private FileException overQuota(FileKey key, String owner, String setting, long quota) {
    statistics.add(Count.QUOTA_EXCEEDED, 1);
    return new FileException(
        Reason.QUOTA_EXCEEDED,
        key
            + " does not fit the "
            + owner
            + "'s quota of "
            + quota
            + " bytes; keep the file, and retry once unused files have been deleted or"
            + " converge.files."
            + setting
            + " has been raised");
  }

  private long append(FileKey key, long size, String sender, long offset, byte[] bytes)
      throws IOException {
    // Checked under the lock, so that no bytes arrive after the erasure has deleted the others.
    if (catalog.isErased(key.entity())) {
      throw new EntityErasedException(key.entity().toString(), null);
    }
    long present = work.offset(key, sender);
    if (offset != present) {
      throw new FileException(
          Reason.WRONG_OFFSET,
          "this node has " + present + " bytes of " + key + "; continue at that offset",
          present);
    }
    long end = offset + bytes.length;
    if (end > size) {
      throw discard(key, sender, "is longer than the " + size + " bytes in its reference");
    }
    if (bytes.length > 0 || end == size) {
      work.write(key, sender, offset, bytes);
    }
    if (end == size) {
      Path content = work.partial(key, sender);
      String actual = hashOf(content);
      if (!actual.equals(key.hash())) {
        throw discard(key, sender, "has the SHA-256 " + actual);
      }
      store.put(key, content);
      work.forget(key);
    }
    return end;
  }

  private FileException discard(FileKey key, String sender, String why) throws IOException {
    Files.deleteIfExists(work.partial(key, sender));
    statistics.add(Count.WRONG_HASH, 1);
    return new FileException(
        Reason.WRONG_HASH,
        "the content sent for " + key + " " + why + " and was discarded; send it from offset 0");
  }

  private static String hashOf(Path file) throws IOException {
    MessageDigest digest = Sha256.digest();
    try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
      in.transferTo(OutputStream.nullOutputStream());
    }
    return Hex.format(digest.digest());
  }
}
