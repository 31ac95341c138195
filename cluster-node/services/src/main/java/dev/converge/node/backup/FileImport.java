package dev.converge.node.backup;

import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.node.files.DirectoryStore;
import dev.converge.node.files.FileStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Restores attachments into a node's default directory. If another one is configured, the node
 * moves them there when it starts. Repeating an interrupted import is safe. Not thread-safe.
 */
final class FileImport {
  private final FileStore store;
  private final Path partial;

  FileImport(Path dataDir) {
    this.store = new DirectoryStore(DirectoryStore.defaultDirectory(dataDir));
    this.partial = dataDir.resolve("restored-file.tmp");
  }

  void add(FilePiece piece) throws IOException {
    if (piece.offset() == 0) {
      Files.write(PrivateFiles.file(partial), piece.bytes());
    } else if (partial.toFile().length() == piece.offset()) {
      Files.write(partial, piece.bytes(), StandardOpenOption.APPEND);
    } else {
      throw new BackupException("the backup is damaged: a part of " + piece.key() + " is missing");
    }
    if (piece.isLast()) {
      store.put(piece.key(), partial);
    }
  }
}
