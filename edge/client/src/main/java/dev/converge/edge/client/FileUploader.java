package dev.converge.edge.client;

import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.shell.FileClient;
import dev.converge.edge.client.internal.store.FileStore;
import dev.converge.edge.client.internal.threads.Threads;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Uploads unsent attachments one at a time, in resumable chunks, on its own thread. */
final class FileUploader {
  private static final int SMALLEST_CHUNK = 1 << 10;
  private static final int FIRST_CHUNK = 16 << 10;
  private static final int LARGEST_CHUNK = 256 << 10;

  /** The time that a chunk should take, which bounds what a disconnection costs. */
  private static final long CHUNK_MILLIS = 1_000;

  /** How often a gateway that holds a part of a file is tried again before the next one. */
  private static final int STAYS = 3;

  /** The most consecutive responses without progress in one attempt. */
  private static final int MAX_STALLS = 10;

  /** Problems that last until an operator or the user acts, and are retried less often. */
  private static final Set<String> LASTING =
      Set.of("file-missing", "quota-exceeded", "value-too-large", "wrong-hash", "not-implemented");

  private static final int LASTING_FACTOR = 20;

  /** The state of one file. Only the uploading thread changes it. */
  private static final class Progress {
    long gateway;
    long notBefore = Long.MIN_VALUE;
    int failures;
    boolean wasRefused;
    volatile int sent;
    volatile @Nullable SyncError error;

    Progress(long gateway) {
      this.gateway = gateway;
    }
  }

  private final Loop loop;
  private final FileStore files;
  private final FileUses uses;
  private final FileCopies copies;
  private final Supplier<FileClient> client;
  private final Map<FileStore.Name, Progress> progresses = new ConcurrentHashMap<>();
  private final ScheduledThreadPoolExecutor thread = Threads.single("converge-sync-upload");
  private final AtomicBoolean isDue = new AtomicBoolean();
  private @Nullable ScheduledFuture<?> retry;
  private int chunk = FIRST_CHUNK;

  FileUploader(
      Loop loop, FileStore files, FileUses uses, FileCopies copies, Supplier<FileClient> client) {
    this.loop = loop;
    this.files = files;
    this.uses = uses;
    this.copies = copies;
    this.client = client;
  }

  List<FileUpload> uploads() {
    List<FileUpload> uploads = new ArrayList<>();
    for (FileStore.Name name : files.unsent()) {
      Progress progress = progresses.getOrDefault(name, new Progress(0));
      uploads.add(new FileUpload(name.entity(), name.hash(), progress.sent, progress.error));
    }
    return uploads;
  }

  /** Looks for files that are due. Does not block. */
  void wake() {
    if (!isDue.getAndSet(true)) {
      try {
        thread.execute(this::uploadDue);
      } catch (RejectedExecutionException e) {
        // The client is closed, and the next run continues the uploads.
      }
    }
  }

  private void uploadDue() {
    isDue.set(false);
    List<FileStore.Name> unsent = files.unsent();
    progresses.keySet().retainAll(new HashSet<>(unsent));
    long next = Long.MAX_VALUE;
    for (FileStore.Name name : unsent) {
      if (!mayUpload()) {
        return; // the next sync wakes it
      }
      Progress progress =
          progresses.computeIfAbsent(name, same -> new Progress(loop.state().gateway()));
      if (progress.notBefore <= now()) {
        progress.notBefore = Long.MIN_VALUE;
        attempt(name, progress);
      }
      if (progress.notBefore != Long.MIN_VALUE) {
        next = Math.min(next, progress.notBefore);
      }
    }
    if (retry != null) {
      retry.cancel(false);
    }
    if (next != Long.MAX_VALUE && !thread.isShutdown()) {
      retry = thread.schedule(this::wake, next - now(), TimeUnit.MILLISECONDS);
    }
  }

  /** A paused or revoked device, or another user's, has no session and so no cluster time. */
  private boolean mayUpload() {
    return !loop.isClosed()
        && !loop.state().isCriticalOnly()
        && loop.state().clusterTime(loop.now()).isPresent();
  }

  private long now() {
    return loop.now().steady();
  }

  private void attempt(FileStore.Name name, Progress progress) {
    try {
      progress.wasRefused = uses.isRefused(name, progress.wasRefused);
      if (!uses.awaitsVerdict(name)) {
        upload(name, progress);
      }
    } catch (RuntimeException e) {
      postpone(progress, new SyncError(SyncError.STORAGE_FAILED, String.valueOf(e.getMessage())));
    }
  }

  private void upload(FileStore.Name name, Progress progress) {
    String path = FileClient.path(name.entity().type(), name.entity().id(), name.hash());
    FileClient.Reply reply = client.get().append(progress.gateway, path, new byte[0], 0, 0);
    if (reply.isOk() && !reply.body().path("complete").asBoolean()) {
      byte[] content = files.read(name);
      if (content == null && !files.isPlaceholder(name)) {
        postpone(
            progress,
            new SyncError(
                "wrong-hash", "the copy on this device is damaged; attach the file again"));
        return;
      }
      if (content == null) {
        try {
          content = copies.original(name, reply.body().path("size").asInt());
        } catch (EdgeException e) {
          postpone(progress, new SyncError(e.code(), String.valueOf(e.getMessage())));
          return;
        }
      }
      reply = send(name, path, content, reply, progress);
    }
    boolean isDone =
        reply.isOk()
            ? reply.body().path("safe").asBoolean()
            : reply.code().equals("not-implemented");
    if (isDone && files.isPlaceholder(name)) {
      // There is nothing to cache. To nodes without attachments, a reference is an ordinary value.
      files.delete(name);
      return;
    }
    if (!reply.isOk()) {
      failed(name, progress, reply);
    } else if (reply.body().path("safe").asBoolean()) {
      files.markSent(name);
    } else {
      progress.sent = reply.body().path("offset").asInt();
      postpone(progress, null);
    }
  }

  /** Sends chunks while they are accepted, and returns the last reply. */
  private FileClient.Reply send(
      FileStore.Name name, String path, byte[] content, FileClient.Reply first, Progress progress) {
    FileClient.Reply reply = first;
    int stalls = 0;
    int furthest = -1;
    while (true) {
      boolean isTooLong =
          reply.status() == 408 || (reply.status() == 413 && !LASTING.contains(reply.code()));
      if (isTooLong) {
        chunk = Math.max(SMALLEST_CHUNK, chunk / 2);
      } else if (reply.isOk() || reply.code().equals("wrong-offset")) {
        progress.sent = Math.max(0, Math.min(reply.body().path("offset").asInt(), content.length));
      } else {
        return reply;
      }
      stalls = progress.sent > furthest ? 0 : stalls + 1;
      furthest = Math.max(furthest, progress.sent);
      if (reply.body().path("complete").asBoolean()
          || stalls > MAX_STALLS
          || !mayUpload()
          || !files.unsent().contains(name)) {
        return reply;
      }
      int length = Math.min(chunk, content.length - progress.sent);
      long start = now();
      reply = client.get().append(progress.gateway, path, content, progress.sent, length);
      if (reply.isOk() && length > 0) {
        progress.failures = 0;
        progress.error = null;
        adapt(length, now() - start);
      }
    }
  }

  private void adapt(int length, long millis) {
    if (millis > 2 * CHUNK_MILLIS) {
      chunk = Math.max(SMALLEST_CHUNK, chunk / 2);
    } else if (millis < CHUNK_MILLIS / 2 && length == chunk) {
      chunk = Math.min(LARGEST_CHUNK, chunk * 2);
    }
  }

  private void failed(FileStore.Name name, Progress progress, FileClient.Reply reply) {
    if (reply.status() == 0) {
      chunk = Math.max(SMALLEST_CHUNK, chunk / 2);
    }
    if (reply.isGatewayFailure() && (progress.sent == 0 || progress.failures >= STAYS)) {
      progress.gateway++;
      progress.sent = 0;
    }
    postpone(progress, new SyncError(reply.code(), reply.message()));
    uses.dropIfUnused(name, reply.code(), progress.wasRefused);
  }

  private void postpone(Progress progress, @Nullable SyncError error) {
    DeviceState state = loop.state();
    progress.failures++;
    progress.error = error;
    long pause = state.settings().backoff(progress.failures, loop.now().chance());
    boolean isLasting = error != null && LASTING.contains(error.code());
    progress.notBefore = now() + (isLasting ? pause * LASTING_FACTOR : pause);
  }

  void close() {
    thread.shutdownNow();
  }
}
