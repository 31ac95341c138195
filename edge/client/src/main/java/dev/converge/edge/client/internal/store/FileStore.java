package dev.converge.edge.client.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.internal.Sha256;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.store.StorageFullException;
import dev.converge.edge.client.store.StoreException;
import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.node.json.Json;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The attachments on a device, in one directory per entity. Files that the cluster has form a cache
 * that evicts the least recently used; unsent files are never evicted. Thread-safe. Methods throw
 * {@link StoreException} on disk failures.
 */
public final class FileStore {
  /** The names of the directory, of an entity's directory in it, and of the files in that. */
  static final String DIRECTORY = "attachments";

  static final String ENTITY_DIRECTORY = "[0-9a-f]{32}";
  static final String FILES = "(entity|[0-9a-f]{64}\\.(unsent|cached)(\\.enc)?)(\\.part)?";

  private static final Pattern FILE = Pattern.compile("([0-9a-f]{64})\\.(unsent|cached)(\\.enc)?");
  private static final String ENTITY = "entity";

  /** A file of an entity, by the SHA-256 of its bytes. */
  public record Name(EntityName entity, String hash) {}

  private record Held(long size, boolean isUnsent, long usedAt) {}

  private final File root;
  private final StorageCipher cipher;
  private final Map<Name, Held> held = new HashMap<>();

  /** Readable without the lock, which is held during disk access. */
  private final Set<EntityName> entities = ConcurrentHashMap.newKeySet();

  /** The cached files that are not evicted. */
  private final Set<Name> pinned = new HashSet<>();

  private volatile Runnable onUnsent = () -> {};
  private long limit = 256L << 20;
  private long lastUse;
  private boolean isClosed;

  /** Opens the attachments of a data directory, and encrypts plain ones if there is a key. */
  public FileStore(File folder, StorageCipher cipher) {
    this.root = new File(folder, DIRECTORY);
    this.cipher = cipher;
    for (File directory : list(root)) {
      EntityName entity = directory.getName().matches(ENTITY_DIRECTORY) ? owner(directory) : null;
      if (entity != null) {
        list(directory).forEach(file -> adopt(entity, file));
      }
    }
  }

  /** Sets a listener that is called, under the lock, when {@link #unsent} may have changed. */
  public FileStore notifying(Runnable listener) {
    onUnsent = listener;
    return this;
  }

  private static List<File> list(File directory) {
    File[] files = directory.listFiles();
    return files == null ? List.of() : List.of(files);
  }

  private static @Nullable EntityName owner(File directory) {
    try {
      byte[] bytes = Files.readAllBytes(new File(directory, ENTITY).toPath());
      JsonNode name = StoredJson.parseOrKeep(new String(bytes, UTF_8));
      return name.size() == 2 ? new EntityName(name.path(0).asText(), name.path(1).asText()) : null;
    } catch (IOException e) {
      return null; // a crash left the directory before it got its first file
    }
  }

  private void adopt(EntityName entity, File file) {
    Matcher parts = FILE.matcher(file.getName());
    if (!parts.matches()) {
      var unused =
          file.getName().matches(FILES) && file.getName().endsWith(".part") && file.delete();
      return;
    }
    Name name = new Name(entity, String.valueOf(parts.group(1)));
    boolean isUnsent = "unsent".equals(parts.group(2));
    if (cipher.encrypts() && parts.group(3) == null) {
      try {
        write(name, Files.readAllBytes(file.toPath()), isUnsent);
        Files.delete(file.toPath());
      } catch (IOException e) {
        throw failure(file, e);
      }
    }
    File stored = file(name, isUnsent);
    held.put(name, new Held(stored.length(), isUnsent, stored.lastModified()));
    entities.add(entity);
  }

  /** Returns the entities that have files, as a live view. Does not block. */
  public Set<EntityName> entities() {
    return entities;
  }

  /** Lists the files of an entity. */
  public synchronized List<Name> of(EntityName entity) {
    List<Name> names = new ArrayList<>(held.keySet());
    names.removeIf(name -> !name.entity().equals(entity));
    return names;
  }

  /** Lists the files that a majority of nodes is not known to have, the oldest first. */
  public synchronized List<Name> unsent() {
    return byAge(true);
  }

  private List<Name> byAge(boolean isUnsent) {
    List<Map.Entry<Name, Held>> files = new ArrayList<>(held.entrySet());
    files.removeIf(file -> file.getValue().isUnsent() != isUnsent);
    files.sort(Comparator.comparingLong(file -> file.getValue().usedAt()));
    List<Name> names = new ArrayList<>();
    files.forEach(file -> names.add(file.getKey()));
    return names;
  }

  /** Stores a file durably, and returns whether it is new. An unsent file stays unsent. */
  public synchronized boolean put(Name name, byte[] content, boolean isUnsent) {
    if (isClosed) {
      throw new IllegalStateException("the device is closed");
    }
    Held old = held.get(name);
    boolean staysUnsent = isUnsent || (old != null && old.isUnsent());
    try {
      write(name, content, staysUnsent);
    } catch (IOException e) {
      throw failure(file(name, staysUnsent), e);
    }
    held.put(name, new Held(file(name, staysUnsent).length(), staysUnsent, nextUse()));
    entities.add(name.entity());
    if (old != null && old.isUnsent() != staysUnsent) {
      erase(file(name, old.isUnsent()));
    }
    evict();
    onUnsent.run();
    return old == null;
  }

  private void write(Name name, byte[] content, boolean isUnsent) throws IOException {
    EntityName entity = name.entity();
    File directory = directory(entity);
    File owner = new File(directory, ENTITY);
    if (!owner.exists()) {
      PrivateFiles.directory(directory.toPath());
      DurableFiles.replace(
          owner.toPath(), Json.write(Json.array().add(entity.type()).add(entity.id())));
      DurableFiles.syncName(directory.toPath());
      DurableFiles.syncName(root.toPath());
    }
    DurableFiles.replace(file(name, isUnsent).toPath(), cipher.encrypt(content, place(name)));
  }

  /** Returns the bytes of a file, or null if it is not here or is damaged. */
  public synchronized byte @Nullable [] read(Name name) {
    Held entry = held.get(name);
    File file = entry == null ? null : file(name, entry.isUnsent());
    if (entry == null || file == null || !file.exists()) {
      return null;
    }
    byte[] content;
    try {
      content = cipher.decrypt(Files.readAllBytes(file.toPath()), place(name)).orElse(null);
    } catch (IOException e) {
      throw failure(file, e);
    }
    if (!entry.isUnsent()) {
      held.put(name, new Held(entry.size(), false, nextUse()));
      var unused = file.setLastModified(lastUse); // if it fails, the file is only evicted earlier
    }
    return content != null && Sha256.hex(content).equals(name.hash()) ? content : null;
  }

  /** Returns whether a file was stored empty, in place of content that the device lacks. */
  public synchronized boolean isPlaceholder(Name name) {
    byte[] empty = new byte[0];
    Held entry = held.get(name);
    return entry != null
        && entry.size() == cipher.encrypt(empty, place(name)).length
        && !Sha256.hex(empty).equals(name.hash());
  }

  /** Moves a file that a majority of nodes has to the cache. */
  public synchronized void markSent(Name name) {
    Held entry = held.get(name);
    if (entry != null && entry.isUnsent()) {
      var unused = file(name, true).renameTo(file(name, false)); // else it is offered again later
      held.put(name, new Held(entry.size(), false, nextUse()));
      evict();
      onUnsent.run();
    }
  }

  /** Deletes a file, whether it was sent or not. */
  public synchronized void delete(Name name) {
    if (held.containsKey(name)) {
      erase(file(name, true));
      erase(file(name, false));
      held.remove(name);
      pinned.remove(name);
      onUnsent.run();
      if (of(name.entity()).isEmpty()) {
        entities.remove(name.entity());
        erase(new File(directory(name.entity()), ENTITY));
        var unused = directory(name.entity()).delete(); // only if it is empty
      }
    }
  }

  /** Keeps a file from being evicted, or allows that again. It is not stored. */
  public synchronized void pin(Name name, boolean isPinned) {
    var unused = isPinned ? pinned.add(name) : pinned.remove(name);
  }

  /** Sets the most bytes of cached files. */
  public synchronized void limit(long bytes) {
    limit = bytes;
    evict();
  }

  private void evict() {
    long size = held.values().stream().filter(file -> !file.isUnsent()).mapToLong(Held::size).sum();
    if (size <= limit) {
      return;
    }
    for (Name name : byAge(false)) {
      Held entry = held.get(name);
      if (size > limit && entry != null && !pinned.contains(name)) {
        size -= entry.size();
        delete(name);
      }
    }
  }

  /** Ends all access to the directory, so that it can be wiped or opened again. */
  public synchronized void close() {
    isClosed = true;
    held.clear();
    entities.clear();
  }

  private long nextUse() {
    lastUse = Math.max(lastUse + 1, System.currentTimeMillis());
    return lastUse;
  }

  private File directory(EntityName entity) {
    byte[] name = (entity.type() + '|' + entity.id()).getBytes(UTF_8);
    return new File(root, Sha256.hex(name).substring(0, 32));
  }

  private File file(Name name, boolean isUnsent) {
    String suffix = (isUnsent ? ".unsent" : ".cached") + (cipher.encrypts() ? ".enc" : "");
    return new File(directory(name.entity()), name.hash() + suffix);
  }

  private static List<String> place(Name name) {
    return List.of("attachment", name.entity().type(), name.entity().id(), name.hash());
  }

  private static void erase(File file) {
    if (!file.delete() && file.exists()) {
      throw new StoreException("cannot delete " + file + "; check its permissions", null);
    }
  }

  private static StoreException failure(File file, IOException cause) {
    return String.valueOf(cause.getMessage()).contains("No space left")
        ? new StorageFullException("cannot store " + file + ": the disk is full", cause)
        : new StoreException("cannot access " + file + ": " + cause, cause);
  }
}
