package dev.converge.node.storage;

import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.replica.journal.DatabaseFile;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A layout in the data directory, whose partitions are subdirectories. */
record LayoutFile(Path dataDir) implements LayoutLocation {
  private Path file() {
    return dataDir.resolve("partitions.json");
  }

  @Override
  public Optional<byte[]> read() {
    try {
      return Files.exists(file()) ? Optional.of(Files.readAllBytes(file())) : Optional.empty();
    } catch (IOException e) {
      throw new JournalException("cannot read " + shown() + ": " + e, e);
    }
  }

  @Override
  public void create(PartitionLayout layout, byte[] encoded) {
    try {
      // Empty directories without the file are not data, so a crash in between leaves no layout.
      for (int number = 0; number < layout.count(); number++) {
        PrivateFiles.directory(NodeStorage.below(dataDir, layout.id(number)));
      }
      DurableFiles.syncName(NodeStorage.below(dataDir, layout.id(0)));
      DurableFiles.syncName(dataDir.resolve(NodeStorage.PARTITIONS));
      DurableFiles.replace(file(), encoded);
    } catch (IOException e) {
      throw new JournalException("cannot create the partitions in " + dataDir + ": " + e, e);
    }
  }

  @Override
  public void replace(byte[] encoded) {
    try {
      DurableFiles.replace(file(), encoded);
    } catch (IOException e) {
      throw new JournalException("cannot write " + shown() + ": " + e, e);
    }
  }

  @Override
  public boolean hasJournal(PartitionId partition) {
    Path directory = NodeStorage.below(dataDir, partition);
    return Files.isDirectory(directory.resolve("attic"))
        || new DatabaseFile(directory, "journal").exists();
  }

  @Override
  public boolean hasStore() {
    return new DatabaseFile(dataDir, "store").exists();
  }

  @Override
  public void requirePresent(PartitionId partition, JournalGroup group) {
    Path directory = NodeStorage.below(dataDir, partition);
    if (!Files.isDirectory(directory)) {
      throw LayoutLocation.missing("the directory " + directory);
    }
  }

  @Override
  public String shown() {
    return "the file " + file();
  }
}
