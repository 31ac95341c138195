package dev.converge.node.files;

import dev.converge.pekko.EntityKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Storage for complete files. It needs neither appends nor locks, so an object store can implement
 * it, and several nodes can share it. Thread-safe; all methods block.
 */
public interface FileStore {
  /** The number of shards, by which listings are divided. An entity's shard never changes. */
  int SHARDS = 256;

  /** Returns a file's size; empty if it is not stored. */
  OptionalLong size(FileKey key) throws IOException;

  /**
   * Opens a file at an offset.
   *
   * @throws java.nio.file.NoSuchFileException if it is not stored
   */
  InputStream open(FileKey key, long offset) throws IOException;

  /** Stores a local file durably, and deletes the original. Readers see all of it or nothing. */
  void put(FileKey key, Path content) throws IOException;

  /** Deletes a file if it is stored. */
  void delete(FileKey key) throws IOException;

  /** Deletes all that is stored for an entity. */
  void deleteAll(EntityKey entity) throws IOException;

  /** Returns the sizes of an entity's files, by hash. */
  Map<String, Long> list(EntityKey entity) throws IOException;

  /** Returns the entities of a shard that may have files, sorted. */
  List<EntityKey> entities(int shard) throws IOException;

  /** Removes what interrupted writes have left of an entity's files before the given time. */
  void tidy(EntityKey entity, long beforeMillis) throws IOException;
}
