package dev.converge.node.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.internal.Sha256;
import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.pekko.EntityKey;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * A directory with a subdirectory for each entity: {@code v1/ab/ab01…/}, named by the SHA-256 of
 * {@code type/id}, since ids are not valid file names. The file {@code entity} in it has that
 * string. Other processes may change the directory at any time.
 */
final class EntityDirectories {
  static final String TEMPORARY = ".tmp";

  private static final String NAME_FILE = "entity";

  private final Path root;

  /** A file in an entity's folder. */
  record Entry(Path path, String name, long size, long modifiedMillis) {}

  EntityDirectories(Path directory) {
    this.root = directory.resolve("v1");
  }

  static int shardOf(EntityKey entity) {
    return Sha256.of(entity.toString().getBytes(UTF_8))[0] & 0xFF;
  }

  Path of(EntityKey entity) {
    String name = Sha256.hex(entity.toString().getBytes(UTF_8));
    return root.resolve(name.substring(0, 2)).resolve(name);
  }

  /** Creates an entity's folder if necessary, and returns it. */
  Path create(EntityKey entity) throws IOException {
    Path folder = of(entity);
    Path name = folder.resolve(NAME_FILE);
    if (!Files.exists(name)) {
      PrivateFiles.directory(folder);
      Path temporary = Files.writeString(PrivateFiles.file(temporaryIn(folder)), entity.toString());
      DurableFiles.publish(temporary, name, StandardCopyOption.ATOMIC_MOVE);
    }
    return folder;
  }

  static Path temporaryIn(Path folder) {
    return folder.resolve(UUID.randomUUID() + TEMPORARY);
  }

  /** Makes the name of an entity's folder durable, and those of the folders above it. */
  void flush(EntityKey entity) throws IOException {
    DurableFiles.syncName(of(entity));
    DurableFiles.syncName(Objects.requireNonNull(of(entity).getParent()));
  }

  List<Entry> entries(EntityKey entity) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (Path path : children(of(entity))) {
      String name = String.valueOf(path.getFileName());
      try {
        if (!name.equals(NAME_FILE)) {
          BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
          entries.add(new Entry(path, name, file.size(), file.lastModifiedTime().toMillis()));
        }
      } catch (NoSuchFileException e) {
        // It was deleted after the listing.
      }
    }
    return entries;
  }

  List<EntityKey> entities(int shard) throws IOException {
    List<EntityKey> entities = new ArrayList<>();
    for (Path folder : children(root.resolve(HexFormat.of().toHexDigits((byte) shard)))) {
      Path name = folder.resolve(NAME_FILE);
      try {
        if (Files.isRegularFile(name)) {
          entities.add(EntityKey.of(new String(Files.readAllBytes(name), UTF_8)));
        }
      } catch (NoSuchFileException e) {
        // It was deleted after the listing.
      }
    }
    entities.sort(EntityKey::compareTo);
    return entities;
  }

  void delete(EntityKey entity) throws IOException {
    for (Entry entry : entries(entity)) {
      Files.deleteIfExists(entry.path());
    }
    deleteIfEmpty(entity);
  }

  void deleteIfEmpty(EntityKey entity) throws IOException {
    Path folder = of(entity);
    if (Files.exists(folder) && entries(entity).isEmpty()) {
      Files.deleteIfExists(folder.resolve(NAME_FILE));
      try {
        Files.deleteIfExists(folder);
      } catch (DirectoryNotEmptyException e) {
        create(entity); // another process has just added a file
      }
    }
  }

  private static List<Path> children(Path folder) throws IOException {
    List<Path> children = new ArrayList<>();
    // Most entities have no folder, and this check is cheaper than an exception.
    if (Files.notExists(folder)) {
      return children;
    }
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder)) {
      stream.forEach(children::add);
    } catch (NoSuchFileException | NotDirectoryException e) {
      // It was deleted after the check, or it is not one of these folders.
    }
    return children;
  }
}
