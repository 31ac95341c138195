package dev.converge.node.backup;

import dev.converge.node.store.internal.StoreRow;
import dev.converge.replica.journal.history.ExportedPage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A summary of a backup that was read in full.
 *
 * @param events the number of entity events; compacted ones are only in their entities' snapshots
 * @param entities the number of entities
 * @param keys the number of store keys
 */
public record BackupContents(
    BackupHeader header, BackupEnd end, long events, long entities, long keys) {

  /** Takes what a backup has, in its order. */
  interface Visitor {
    /** Announces the partition of the following pages. Pages before any call are of partition 0. */
    default void section(int partition) {}

    void page(ExportedPage page) throws IOException;

    void store(List<StoreRow> rows) throws IOException;

    default void attachment(FilePiece piece) throws IOException {}

    default void part(Part part, byte[] page) throws IOException {}
  }

  /**
   * Reads a backup to its end. O(bytes), with one block in memory.
   *
   * @throws BackupException if something in it is not as it was written
   * @throws IOException if the file cannot be read, or the visitor fails
   */
  static BackupReader visit(Path file, Visitor visitor) throws IOException {
    return visit(Files.newInputStream(file), visitor);
  }

  private static BackupReader visit(InputStream in, Visitor visitor) throws IOException {
    try (in;
        BackupReader reader = new BackupReader(in)) {
      for (BackupReader.Block block = reader.next(); block != null; block = reader.next()) {
        if (block.startsSection()) {
          visitor.section(block.partition());
        } else if (block.isOfJournal()) {
          visitor.page(block.page());
        } else if (block.isAttachment()) {
          visitor.attachment(FilePiece.decode(block.body()));
        } else if (Part.of(block.kind()).isPresent()) {
          visitor.part(Part.of(block.kind()).orElseThrow(), block.inflated());
        } else {
          visitor.store(block.rows());
        }
      }
      return reader;
    } catch (IllegalArgumentException e) {
      throw new BackupException(
          "the backup contains data that this release cannot read: " + e.getMessage());
    }
  }

  /**
   * Reads and checks all of a backup.
   *
   * @throws BackupException if something in it is not as it was written
   * @throws IOException if the file cannot be read
   */
  public static BackupContents check(Path file) throws IOException {
    return check(Files.newInputStream(file));
  }

  /** Checks a backup while reading it from a stream, which it closes. */
  public static BackupContents check(InputStream in) throws IOException {
    Counts counts = new Counts();
    BackupReader read = visit(in, counts);
    return new BackupContents(
        read.header(),
        read.end(),
        counts.events,
        counts.entities,
        counts.keys + counts.bucketKeys.size());
  }

  /** Describes the contents for display. */
  public String shown() {
    return events
        + " events of "
        + entities
        + " entities"
        + (header.layout().isPartitioned() ? " in " + header.layout().count() + " partitions" : "")
        + " and "
        + keys
        + " keys, taken from "
        + header.node()
        + " at "
        + at();
  }

  /** Returns the moment that it was made at. */
  public Instant at() {
    return end.at();
  }

  private static final class Counts implements Visitor {
    long events;
    long entities;
    long keys;
    final Set<String> bucketKeys = new HashSet<>();
    private String entity = "";
    private int bucket = -1;

    @Override
    public void page(ExportedPage page) {
      for (ExportedPage.Row row : page.rows()) {
        if (row.isEvent()) {
          row.checkEvent();
          events++;
          entities += row.key().equals(entity) ? 0 : 1;
          entity = row.key();
        }
      }
    }

    @Override
    public void store(List<StoreRow> rows) {
      for (StoreRow row : rows) {
        if (row.bucket() != bucket) {
          bucket = row.bucket();
          keys += bucketKeys.size();
          bucketKeys.clear();
        }
        // A value may come in parts.
        row.keys().forEach(bucketKeys::add);
      }
    }
  }
}
