package dev.converge.node.files;

import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.pekko.EntityKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Files in a directory. Several processes can share it without locks: a file appears by an atomic
 * rename, and two that have the same name have the same content.
 */
public final class DirectoryStore implements FileStore {
  private final EntityDirectories folders;

  /** Creates a store; the directory is created with the first file. */
  public DirectoryStore(Path directory) {
    this.folders = new EntityDirectories(directory);
  }

  /** Returns the default directory of a node, which is also where a backup is restored. */
  public static Path defaultDirectory(Path dataDir) {
    return dataDir.resolve("files");
  }

  private Path path(FileKey key) {
    return folders.of(key.entity()).resolve(key.hash());
  }

  @Override
  public OptionalLong size(FileKey key) throws IOException {
    try {
      return OptionalLong.of(Files.size(path(key)));
    } catch (NoSuchFileException e) {
      return OptionalLong.empty();
    }
  }

  @Override
  public InputStream open(FileKey key, long offset) throws IOException {
    SeekableByteChannel file = Files.newByteChannel(path(key));
    try {
      return Channels.newInputStream(file.position(offset));
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  @Override
  public void put(FileKey key, Path content) throws IOException {
    Path temporary;
    try {
      temporary = moveIn(key.entity(), content);
    } catch (NoSuchFileException e) {
      temporary = moveIn(key.entity(), content); // another process removed the empty folder
    }
    boolean isNew = !Files.exists(path(key));
    try {
      folders.flush(key.entity());
      DurableFiles.publish(temporary, path(key), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      // A retry would find the file, and take it for durable.
      Files.deleteIfExists(isNew && !Files.exists(temporary) ? path(key) : temporary);
      throw e;
    }
  }

  /** Moves a file under a temporary name, because a move between file systems is not atomic. */
  private Path moveIn(EntityKey entity, Path content) throws IOException {
    return Files.move(content, EntityDirectories.temporaryIn(folders.create(entity)));
  }

  @Override
  public void delete(FileKey key) throws IOException {
    Files.deleteIfExists(path(key));
    folders.deleteIfEmpty(key.entity());
  }

  @Override
  public void deleteAll(EntityKey entity) throws IOException {
    folders.delete(entity);
  }

  @Override
  public Map<String, Long> list(EntityKey entity) throws IOException {
    Map<String, Long> sizes = new TreeMap<>();
    for (EntityDirectories.Entry entry : folders.entries(entity)) {
      if (FileKey.isHash(entry.name())) {
        sizes.put(entry.name(), entry.size());
      }
    }
    return sizes;
  }

  @Override
  public List<EntityKey> entities(int shard) throws IOException {
    return folders.entities(shard);
  }

  @Override
  public void tidy(EntityKey entity, long beforeMillis) throws IOException {
    for (EntityDirectories.Entry entry : folders.entries(entity)) {
      if (entry.name().endsWith(EntityDirectories.TEMPORARY)
          && entry.modifiedMillis() < beforeMillis) {
        Files.deleteIfExists(entry.path());
      }
    }
    folders.deleteIfEmpty(entity);
  }

  /** Moves the files of a shard into another store, which must not use this directory. */
  void moveTo(FileStore other, int shard) throws IOException {
    for (EntityKey entity : entities(shard)) {
      for (String hash : list(entity).keySet()) {
        FileKey key = new FileKey(entity, hash);
        other.put(key, path(key));
      }
      folders.deleteIfEmpty(entity);
    }
  }
}
