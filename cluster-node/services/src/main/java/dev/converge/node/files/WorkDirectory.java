package dev.converge.node.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.internal.Sha256;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.pekko.EntityKey;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What one node or region knows about files besides their content: partial files, and the times
 * since which files are unused. Losing it only repeats transfers and delays deletions. The caller
 * serializes the changes of an entity.
 */
final class WorkDirectory {
  private static final String PARTIAL = ".part";
  private static final String UNUSED = ".unused-";
  private static final String MARK = "[0-9a-f]{64}\\.unused-[0-9]{1,18}";

  private final EntityDirectories folders;

  WorkDirectory(Path directory) {
    this.folders = new EntityDirectories(directory);
  }

  /** Returns the path of a partial file. Each sender has its own, and cannot spoil another's. */
  Path partial(FileKey key, String sender) {
    String name = key.hash() + "." + Sha256.hex(sender.getBytes(UTF_8)).substring(0, 32) + PARTIAL;
    return folders.of(key.entity()).resolve(name);
  }

  long offset(FileKey key, String sender) {
    return partial(key, sender).toFile().length(); // 0 if it does not exist
  }

  /**
   * Continues a partial file. It does not append, so that a former host which wakes from a pause
   * only repeats bytes, even if its successor has verified the file by then.
   */
  void write(FileKey key, String sender, long offset, byte[] bytes) throws IOException {
    folders.create(key.entity());
    Path partial = PrivateFiles.file(partial(key, sender));
    try (RandomAccessFile file = new RandomAccessFile(partial.toFile(), "rw")) {
      file.seek(offset);
      file.write(bytes);
    }
  }

  long partialBytes(EntityKey entity) throws IOException {
    return folders.entries(entity).stream().mapToLong(EntityDirectories.Entry::size).sum();
  }

  /** Deletes the partial files of all senders, and the mark. */
  void forget(FileKey key) throws IOException {
    for (EntityDirectories.Entry entry : folders.entries(key.entity())) {
      if (entry.name().startsWith(key.hash())) {
        Files.deleteIfExists(entry.path());
      }
    }
    folders.deleteIfEmpty(key.entity());
  }

  /** Deletes the partial files that have not grown since the given time. */
  void expire(EntityKey entity, long beforeMillis) throws IOException {
    for (EntityDirectories.Entry entry : folders.entries(entity)) {
      if (!entry.name().matches(MARK) && entry.modifiedMillis() < beforeMillis) {
        Files.deleteIfExists(entry.path());
      }
    }
    folders.deleteIfEmpty(entity);
  }

  /** Returns, by hash, the times since which an entity's files are unused. */
  Map<String, Long> unusedSince(EntityKey entity) throws IOException {
    Map<String, Long> marks = new HashMap<>();
    for (EntityDirectories.Entry entry : folders.entries(entity)) {
      String name = entry.name();
      if (name.matches(MARK)) {
        int end = name.indexOf(UNUSED);
        marks.put(name.substring(0, end), Long.parseLong(name.substring(end + UNUSED.length())));
      }
    }
    return marks;
  }

  /** Marks a file as unused. The time is in the mark's name, so a crash cannot damage it. */
  void markUnused(FileKey key, long millis) throws IOException {
    PrivateFiles.newFile(folders.create(key.entity()).resolve(key.hash() + UNUSED + millis));
  }

  void deleteAll(EntityKey entity) throws IOException {
    folders.delete(entity);
  }

  boolean has(EntityKey entity) {
    return Files.exists(folders.of(entity));
  }

  List<EntityKey> entities(int shard) throws IOException {
    return folders.entities(shard);
  }
}
