package dev.converge.node.backup;

import dev.converge.node.files.FileKey;
import dev.converge.node.files.FileStore;
import dev.converge.pekko.EntityKey;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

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
   * @throws IOException if the backup cannot be written
   * @throws UncheckedIOException if the store cannot be read
   */
  void write() throws IOException {
    for (int number = 0; number < FileStore.SHARDS; number++) {
      int shard = number;
      for (EntityKey entity : read(() -> store.entities(shard))) {
        for (String hash : read(() -> store.list(entity).keySet())) {
          FileKey key = new FileKey(entity, hash);
          Optional<InputStream> content = read(() -> open(key));
          if (content.isPresent()) {
            write(key, content.get());
          }
        }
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
        writer.attachment(new FilePiece(key, offset, isLast, bytes));
        offset += bytes.length;
      } while (!isLast);
    }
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
