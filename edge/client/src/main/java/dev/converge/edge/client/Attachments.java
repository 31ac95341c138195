package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import dev.converge.crdt.internal.Sha256;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.crypto.Sealing;
import dev.converge.edge.client.internal.shell.FileClient;
import dev.converge.edge.client.internal.store.FileReference;
import dev.converge.edge.client.internal.store.FileStore;
import dev.converge.edge.client.internal.threads.Callbacks;
import dev.converge.edge.client.internal.threads.Threads;
import dev.converge.edge.client.store.StoreException;
import dev.converge.node.entity.PathEdit;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Supplier;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files of documents: attaching, reading and removing them. Thread-safe. */
final class Attachments {
  private static final Logger LOG = LoggerFactory.getLogger(EdgeClient.class);
  private static final int THREADS = 4;

  private final EdgeConfig config;
  private final Loop loop;
  private final DeviceTypes types;
  private final Callbacks callbacks;
  private final FileStore files;
  private final FileUses uses;
  private final FileCopies copies;
  private final FileUploader uploader;
  private final ScheduledThreadPoolExecutor workers = Threads.single("converge-sync-files");
  private final Set<EntityName> toSweep = ConcurrentHashMap.newKeySet();
  private final Set<CompletableFuture<byte[]>> open = ConcurrentHashMap.newKeySet();
  private volatile @Nullable FileClient client;

  Attachments(
      EdgeConfig config,
      Loop loop,
      DeviceTypes types,
      Reads reads,
      Callbacks callbacks,
      FileStore files) {
    this.config = config;
    this.loop = loop;
    this.types = types;
    this.callbacks = callbacks;
    this.files = files;
    this.uses = new FileUses(loop, types, reads, files);
    this.copies = new FileCopies(loop, files, uses, this::download);
    this.uploader = new FileUploader(loop, files, uses, copies, this::client);
    workers.setCorePoolSize(THREADS);
  }

  /** Removes the files that an earlier run had no time to remove. */
  void start() {
    synchronized (loop) {
      files.entities().forEach(this::sweepSoon);
    }
  }

  private FileClient client() {
    FileClient made = client;
    if (made == null) {
      List<String> addresses = new ArrayList<>(config.gateways());
      addresses.removeIf(address -> !address.matches("https?://.*"));
      if (addresses.isEmpty()) {
        throw new IllegalStateException(
            "attachments are transferred over HTTP; configure an http:// or https:// gateway");
      }
      made =
          new FileClient(
              addresses, config.token(), config.authorities(), config.settings().answer());
      client = made;
    }
    return made;
  }

  /** Stores the file before its write, so that no stored write can lack its file. */
  JsonNode attach(EdgeDocument document, String field, byte[] content, String mediaType) {
    client(); // fails now if the file could never be sent
    Sealing sealing = types.sealing(document.name.type());
    SecretKey key = sealing != null && sealing.fields().contains(field) ? AesGcm.newKey() : null;
    byte[] stored = key == null ? content : AesGcm.encrypt(key, content, List.of());
    long limit = loop.state().facts().fileLimit();
    if (limit > 0 && stored.length > limit) {
      throw new RefusedException(
          RefusedException.TOO_LARGE,
          "a file of "
              + document.name
              + " must be at most "
              + limit
              + " bytes; attach a smaller one, or increase converge.files.max-size on the nodes");
    }
    FileReference reference = new FileReference(Sha256.hex(stored), stored.length, key);
    JsonNode json = reference.json(mediaType);
    List<PathEdit> edits = new ArrayList<>();
    edits.add(new PathEdit(PathEdit.Op.PUSH, List.of(field), json));
    if (key != null) {
      edits.add(PathEdit.assign(List.of(reference.marker()), BooleanNode.TRUE));
    }
    FileStore.Name name = new FileStore.Name(document.name, reference.hash());
    synchronized (uses.attaching) {
      boolean isNew = files.put(name, stored, true);
      try {
        document.edit(edits);
      } catch (RefusedException e) {
        if (isNew) {
          files.delete(name);
        }
        throw e;
      }
    }
    return json;
  }

  /** Runs a write, and supplies the files of the references that it copies from elsewhere. */
  Written withCopies(EntityName entity, JsonNode command, Supplier<Written> write) {
    return copies.write(entity, command, write);
  }

  void drop(FileUpload upload) {
    FileStore.Name name = new FileStore.Name(upload.entity(), upload.hash());
    synchronized (uses.attaching) {
      if (files.unsent().contains(name)) {
        files.delete(name);
      }
    }
  }

  void dropWith(List<Queued> failed, Runnable drop) {
    uses.dropWith(failed, drop);
  }

  int countUnsent() {
    return uses.countUnsent();
  }

  static Written detach(EdgeDocument document, String field, JsonNode json) {
    FileReference reference = FileReference.of(json);
    List<PathEdit> edits = new ArrayList<>();
    edits.add(new PathEdit(PathEdit.Op.PULL, List.of(field), json));
    if (reference.key() != null) {
      edits.add(PathEdit.assign(List.of(reference.marker()), null));
    }
    return document.edit(edits);
  }

  CompletableFuture<byte[]> file(EntityName entity, JsonNode json) {
    FileReference reference = FileReference.of(json);
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    synchronized (loop) {
      if (loop.isClosed()) {
        result.completeExceptionally(EdgeException.closed());
      } else {
        open.add(result);
        workers.execute(() -> load(entity, reference, result));
      }
    }
    return result;
  }

  @SuppressWarnings("CollectionUndefinedEquality") // a CompletableFuture equals only itself
  private void load(EntityName entity, FileReference reference, CompletableFuture<byte[]> result) {
    try {
      FileStore.Name name = new FileStore.Name(entity, reference.hash());
      byte[] stored = files.read(name);
      byte[] content =
          reference
              .content(stored == null ? download(name, reference.size()) : stored)
              .orElseThrow(() ->
                  new EdgeException(
                      "unreadable",
                      "file " + reference.hash() + " does not match the key in its reference"));
      callbacks.complete(() -> result.complete(content));
    } catch (RuntimeException | OutOfMemoryError e) {
      Throwable failure = loop.isClosed() ? EdgeException.closed() : e;
      callbacks.complete(() -> result.completeExceptionally(failure));
    } finally {
      open.remove(result);
    }
  }

  /** Resumes while bytes arrive, and otherwise tries each gateway once. */
  private byte[] download(FileStore.Name name, int size) {
    String path = FileClient.path(name.entity().type(), name.entity().id(), name.hash());
    String failure = "cannot download file " + name.hash() + " of " + name.entity() + ": ";
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    long gateway = loop.state().gateway();
    int failures = 0;
    int furthest = 0;
    while (true) {
      loop.requireOpen();
      Phase phase = loop.state().phase();
      if (phase == Phase.PAUSED || phase == Phase.STOPPED) {
        throw new EdgeException(SyncError.PAUSED, failure + "the device is " + phase);
      }
      FileClient.Reply reply = client().fetch(gateway + failures, path, size, bytes);
      if (reply.isOk()) {
        break;
      }
      failures += bytes.size() > furthest ? 0 : 1;
      furthest = Math.max(furthest, bytes.size());
      if (!reply.isGatewayFailure() || failures >= client().size()) {
        throw new EdgeException(reply.code(), failure + reply.message());
      }
    }
    byte[] stored = bytes.toByteArray();
    if (!Sha256.hex(stored).equals(name.hash())) {
      throw new EdgeException("wrong-hash", failure + "the bytes do not match the reference");
    }
    cache(name, stored);
    return stored;
  }

  private void cache(FileStore.Name name, byte[] stored) {
    try {
      files.put(name, stored, false);
      uses.sweep(name.entity()); // the entity may have left during the download
    } catch (StoreException e) {
      LOG.debug("a file of {} is not cached: {}", name.entity(), e.getMessage());
    }
  }

  List<FileUpload> uploads() {
    return uploader.uploads();
  }

  void limitCache(long bytes) {
    files.limit(bytes);
  }

  /** Handles a client event, under the lock of the loop. */
  void onNews(News news) {
    if (news instanceof News.Changed changed && files.entities().contains(changed.entity())) {
      sweepSoon(changed.entity());
    } else if (news instanceof News.Synced && !files.entities().isEmpty()) {
      uploader.wake();
    }
  }

  private void sweepSoon(EntityName entity) {
    if (!workers.isShutdown() && toSweep.add(entity)) {
      workers.execute(() -> {
        toSweep.remove(entity);
        try {
          uses.sweep(entity);
        } catch (RuntimeException e) {
          if (!loop.isClosed()) {
            LOG.warn("cannot remove the unused files of {}; retrying later", entity, e);
          }
        }
      });
    }
  }

  /** Stops all transfers, under the lock of the loop. */
  void close() {
    uploader.close();
    workers.shutdownNow();
    files.close();
    EdgeException closed = EdgeException.closed();
    open.forEach(result -> callbacks.complete(() -> result.completeExceptionally(closed)));
  }
}
