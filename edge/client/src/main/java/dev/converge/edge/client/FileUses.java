package dev.converge.edge.client;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.store.FileStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The rules by which a device deletes its copy of an attachment. Thread-safe. */
final class FileUses {
  /** Held while a file and its write are stored, so that the file is not taken for unused. */
  final Object attaching = new Object();

  private final Loop loop;
  private final DeviceTypes types;
  private final Reads reads;
  private final FileStore files;

  FileUses(Loop loop, DeviceTypes types, Reads reads, FileStore files) {
    this.loop = loop;
    this.types = types;
    this.reads = reads;
    this.files = files;
  }

  /**
   * Deletes the cached files that an entity's view no longer names, as after it was left, denied or
   * lost, and all files of an erased entity. Those of failed writes stay.
   */
  void sweep(EntityName entity) {
    synchronized (attaching) {
      List<FileStore.Name> unsent = files.unsent();
      boolean isErased = hasError(entity, SyncError.ERASED);
      String view = shown(entity);
      for (FileStore.Name name : files.of(entity)) {
        boolean isWork = isInWrite(name, write -> write.isFailed() || write.hasLoss());
        files.pin(name, isWork);
        if (isErased || (!isWork && !unsent.contains(name) && !view.contains(name.hash()))) {
          files.delete(name);
        }
      }
    }
  }

  /** Returns whether a write that names a file still waits for its verdict. */
  boolean awaitsVerdict(FileStore.Name name) {
    return isInWrite(name, write -> write.status() == Status.PENDING || write.isUnsure());
  }

  /** Returns whether all writes that name a file are refused; {@code before} if there are none. */
  boolean isRefused(FileStore.Name name, boolean before) {
    synchronized (loop) {
      return !isInWrite(name, write -> write.status() != Status.REFUSED && !write.isLost())
          && (before || isInWrite(name, write -> true));
    }
  }

  /**
   * Deletes an unsent file that a gateway has rejected with {@code code}, if its entity is erased,
   * its reference was removed, or the application has dropped its refused write. A loss of access
   * deletes nothing, because this is the only copy.
   */
  void dropIfUnused(FileStore.Name name, String code, boolean wasRefused) {
    synchronized (attaching) {
      boolean isDenied = code.equals("not-found") || code.equals(SyncError.NOT_ALLOWED);
      if (code.equals(SyncError.ERASED)
          || ((code.equals("file-not-referenced") || (isDenied && wasRefused))
              && !shown(name.entity()).contains(name.hash())
              && !isInWrite(name, write -> true))) {
        files.delete(name);
      }
    }
  }

  /** Runs the removal of failed writes, and deletes the files that nothing else names. */
  void dropWith(List<Queued> failed, Runnable drop) {
    synchronized (attaching) {
      List<FileStore.Name> named = new ArrayList<>();
      for (Queued write : failed) {
        // The cluster may have a write whose outcome is unknown, and still need its files.
        if (write.status() == Status.REFUSED || write.isLost()) {
          files.of(write.entity()).stream()
              .filter(name -> isInWrite(name, write::equals))
              .forEach(named::add);
        }
      }
      drop.run();
      for (FileStore.Name name : named) {
        if (!shown(name.entity()).contains(name.hash()) && !isInWrite(name, write -> true)) {
          files.delete(name);
        }
      }
    }
  }

  /** Counts the unsent files, except those that wait for the application with their writes. */
  int countUnsent() {
    List<FileStore.Name> unsent = files.unsent();
    unsent.removeIf(name -> {
      synchronized (loop) {
        return loop.isClosed() || isInWrite(name, Queued::isFailed);
      }
    });
    return unsent.size();
  }

  /** Returns the JSON of an entity's view, which has the hash of each reference and marker. */
  String shown(EntityName entity) {
    synchronized (loop) {
      return isOnDevice(entity) ? reads.view(entity).value().toString() : "";
    }
  }

  private boolean hasError(EntityName entity, String code) {
    synchronized (loop) {
      SyncError error = isOnDevice(entity) ? reads.error(entity) : loop.state().error(entity);
      return error != null && error.code().equals(code);
    }
  }

  private boolean isOnDevice(EntityName entity) {
    loop.requireOpen();
    return types.find(entity.type()) != null && loop.state().entities().containsKey(entity);
  }

  private boolean isInWrite(FileStore.Name name, Predicate<Queued> counts) {
    synchronized (loop) {
      loop.requireOpen();
      return loop.state().queue().of(name.entity()).stream()
          .filter(counts)
          .anyMatch(write -> loop.command(write.seq()).toString().contains(name.hash()));
    }
  }
}
