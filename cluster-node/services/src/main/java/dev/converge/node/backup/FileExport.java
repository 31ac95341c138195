package dev.converge.node.backup;

import dev.converge.node.files.FileKey;
import dev.converge.node.files.FileStore;
import dev.converge.node.files.RemoteFiles;
import dev.converge.pekko.EntityKey;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Writes all attachments to a backup, with one piece in memory. */
final class FileExport {
  private static final int PIECE_BYTES = 1 << 20;

  private final FileStore store;
  private final BackupWriter writer;

  private interface Read<T> {
    T get() throws IOException;
  }

  FileExport(FileStore store, BackupWriter writer) {
    this.store = store;
    this.writer = writer;
  }

  /**
   * Writes the files. Those that are deleted meanwhile are omitted.
   *
   * @param remote the source of the files that this node lacks; empty to leave them out
   * @throws IOException if the backup cannot be written
   * @throws UncheckedIOException if the store cannot be read
   */
  void write(Optional<RemoteFiles> remote) throws IOException {
    for (int number = 0; number < FileStore.SHARDS; number++) {
      int shard = number;
      Set<FileKey> written = new HashSet<>();
      for (EntityKey entity : read(() -> store.entities(shard))) {
        for (String hash : read(() -> store.list(entity).keySet())) {
          FileKey key = new FileKey(entity, hash);
          Optional<InputStream> content = read(() -> open(key));
          if (content.isPresent()) {
            write(key, content.get());
            written.add(key);
          }
        }
      }
      if (remote.isPresent()) {
        remote.get().read(shard, written, this::writePiece);
      }
    }
  }

  private void write(FileKey key, InputStream content) throws IOException {
    try (content) {
      long offset = 0;
      boolean isLast;
      do {
        byte[] bytes = read(() -> content.readNBytes(PIECE_BYTES));
        isLast = bytes.length < PIECE_BYTES;
        writePiece(key, offset, isLast, bytes);
        offset += bytes.length;
      } while (!isLast);
    }
  }

  private void writePiece(FileKey key, long offset, boolean isLast, byte[] bytes)
      throws IOException {
    writer.attachment(new FilePiece(key, offset, isLast, bytes));
  }

  private Optional<InputStream> open(FileKey key) throws IOException {
    try {
      return Optional.of(store.open(key, 0));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private static <T> T read(Read<T> read) {
    try {
      return read.get();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the attachments: " + e, e);
    }
  }
}
