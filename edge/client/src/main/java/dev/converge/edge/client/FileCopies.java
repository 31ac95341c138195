package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.internal.store.FileReference;
import dev.converge.edge.client.internal.store.FileStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the content for references that an application copies from one entity into another.
 * Nodes store files by entity, so the device uploads it again. Until it has the content, an empty
 * unsent file keeps the task across restarts. Thread-safe.
 */
final class FileCopies {
  private final Loop loop;
  private final FileStore files;
  private final FileUses uses;
  private final BiFunction<FileStore.Name, Integer, byte[]> download;

  FileCopies(
      Loop loop,
      FileStore files,
      FileUses uses,
      BiFunction<FileStore.Name, Integer, byte[]> download) {
    this.loop = loop;
    this.files = files;
    this.uses = uses;
    this.download = download;
  }

  /** Stores a write after the files of its new references, so that no stored write lacks them. */
  Written write(EntityName entity, JsonNode command, Supplier<Written> write) {
    Set<String> hashes = new TreeSet<>();
    FileReference.collect(command, hashes);
    if (hashes.isEmpty()) {
      return write.get();
    }
    synchronized (loop) {
      String before = uses.shown(entity);
      List<FileStore.Name> added = new ArrayList<>();
      try {
        for (String hash : hashes) {
          FileStore.Name name = new FileStore.Name(entity, hash);
          if (!before.contains(hash) && !files.unsent().contains(name)) {
            // At once, since the next write may delete the original.
            byte[] content = onDevice(hash);
            files.put(name, content == null ? new byte[0] : content, true);
            added.add(name);
          }
        }
        return write.get();
      } catch (RefusedException e) {
        added.forEach(files::delete);
        throw e;
      }
    }
  }

  private byte @Nullable [] onDevice(String hash) {
    for (EntityName entity : files.entities()) {
      byte[] content = files.read(new FileStore.Name(entity, hash));
      if (content != null) {
        return content;
      }
    }
    return null;
  }

  /**
   * Returns the content of a file from another entity that references it.
   *
   * @throws EdgeException with the code {@code file-missing} if there is none
   */
  byte[] original(FileStore.Name copy, int size) {
    byte[] content = onDevice(copy.hash());
    if (content != null) {
      return content;
    }
    EdgeException failure =
        new EdgeException(
            "file-missing",
            "file "
                + copy.hash()
                + " is in no other entity that this device can read; attach it again, or remove its reference");
    List<EntityName> entities = new ArrayList<>();
    loop.state().entities().forEach((entity, known) -> entities.add(entity));
    for (EntityName entity : entities) {
      if (!entity.equals(copy.entity()) && uses.shown(entity).contains(copy.hash())) {
        try {
          return download.apply(new FileStore.Name(entity, copy.hash()), size);
        } catch (EdgeException e) {
          // A refusal concerns the original, and must not be taken for one of the copy.
          failure = Set.of("offline", "overloaded").contains(e.code()) ? e : failure;
        }
      }
    }
    throw failure;
  }
}
