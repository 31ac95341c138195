package dev.converge.node.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.internal.Sha256;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.node.store.internal.StoreRow;
import dev.converge.replica.journal.history.ExportedPage;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the output of {@link BackupWriter} block by block, and verifies each. Any other input
 * causes a {@link BackupException}. Not thread-safe.
 */
public final class BackupReader implements AutoCloseable {
  private static final String NAME = "converge backup ";

  private final InputStream in;
  private final MessageDigest digest = Sha256.digest();
  private final BackupHeader header;
  private long position;
  private @Nullable BackupEnd end;

  /** The number of sections that have started. Version 1 has one, without a block. */
  private int sections;

  /** A part of a backup, whole as it was written. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Block(char kind, byte[] body) {
    boolean isOfJournal() {
      return kind == BackupWriter.JOURNAL;
    }

    boolean isAttachment() {
      return kind == BackupWriter.ATTACHMENT;
    }

    boolean startsSection() {
      return kind == BackupWriter.SECTION;
    }

    /** Returns the partition whose section it starts. */
    int partition() {
      return body[0];
    }

    /** Returns a page of the journal. */
    ExportedPage page() throws IOException {
      return ExportedPage.read(inflated());
    }

    /** Decodes the rows of the store. */
    List<StoreRow> rows() throws IOException {
      List<StoreRow> rows = new ArrayList<>();
      BinaryReader data = new BinaryReader(inflated(), DecodingLimits.INPUT_SIZE);
      try {
        while (data.remaining() > 0) {
          rows.add(new StoreRow(data.readFixed16(), data.readByte(), data.readBytes32()));
        }
      } catch (DecodingException e) {
        throw new IOException("cannot decode the store's rows: " + e.getMessage(), e);
      }
      return rows;
    }

    byte[] inflated() throws IOException {
      try (InflaterInputStream packed = new InflaterInputStream(new ByteArrayInputStream(body))) {
        return packed.readAllBytes();
      }
    }
  }

  /**
   * Reads the beginning.
   *
   * @throws BackupException if it is not that of a backup
   */
  public BackupReader(InputStream from) throws IOException {
    in = new BufferedInputStream(from, 1 << 16);
    byte[] line = in.readNBytes(BackupWriter.FIRST_LINE.length);
    boolean isSecond = Arrays.equals(line, BackupWriter.PARTITIONED_LINE);
    boolean isLater =
        Arrays.equals(line, BackupWriter.FILES_LINE)
            || Arrays.equals(line, BackupWriter.PARTS_LINE);
    if (!isSecond && !isLater && !Arrays.equals(line, BackupWriter.FIRST_LINE)) {
      String text = new String(line, StandardCharsets.US_ASCII);
      throw new BackupException(
          text.startsWith(NAME)
              ? "the backup has format version "
                  + text.substring(NAME.length()).strip()
                  + ", but this release reads only versions 1 to 4"
              : "the file is not a Converge backup");
    }
    count(line);
    Block first = read();
    if (first.kind() != BackupWriter.HEADER) {
      throw damaged(0);
    }
    try {
      header = BackupHeader.decode(first.body());
    } catch (BadInputException | DateTimeException | IllegalArgumentException e) {
      throw new BackupException("cannot read the backup header: " + e.getMessage());
    }
    boolean isPartitioned = header.layout().isPartitioned();
    if (!isLater && isPartitioned != isSecond) {
      throw damaged(0);
    }
    sections = isPartitioned ? 0 : 1;
  }

  public BackupHeader header() {
    return header;
  }

  /** Returns the end, once {@link #next} has found it. */
  public BackupEnd end() {
    if (end == null) {
      throw new IllegalStateException("the backup has not been read to its end");
    }
    return end;
  }

  private void count(byte[] bytes) {
    digest.update(bytes);
    position += bytes.length;
  }

  private static BackupException damaged(long position) {
    return new BackupException(
        "the backup is damaged: the block at byte " + position + " is corrupt");
  }

  private BackupException cutOff() {
    return new BackupException(
        "the backup is truncated after " + position + " bytes; take a new backup");
  }

  private Block read() throws IOException {
    long start = position;
    byte[] head = in.readNBytes(BackupWriter.HEAD_BYTES);
    if (head.length < BackupWriter.HEAD_BYTES) {
      position += head.length;
      throw cutOff();
    }
    ByteBuffer numbers = ByteBuffer.wrap(head);
    char kind = (char) (numbers.get() & 0xFF);
    int length = numbers.getInt();
    int check = numbers.getInt();
    if (length < 0) {
      throw damaged(start);
    }
    byte[] body = in.readNBytes(length);
    if (body.length < length) {
      // A length that is damaged leads beyond the end, too.
      position += head.length + body.length;
      throw in.read() < 0 && isKnown(kind) ? cutOff() : damaged(start);
    }
    if (BackupWriter.check(kind, body) != check) {
      throw damaged(start);
    }
    if (kind != BackupWriter.END) {
      count(head);
      count(body);
    }
    return new Block(kind, body);
  }

  private static boolean isKnown(char kind) {
    return "HSPJAEF".indexOf(kind) >= 0 || Part.of(kind).isPresent();
  }

  /**
   * Returns the next block; null after the last one.
   *
   * @throws BackupException if it is not as it was written, or the node could not go on
   */
  public @Nullable Block next() throws IOException {
    if (end != null) {
      return null;
    }
    long start = position;
    Block block = read();
    if (block.kind() == BackupWriter.FAILED) {
      throw new BackupException(
          "the backup is incomplete because the node aborted it: "
              + new String(block.body(), StandardCharsets.UTF_8));
    }
    if (block.kind() != BackupWriter.END) {
      follow(block, start);
      return block;
    }
    JsonNode last = Json.read(block.body());
    String all = HexFormat.of().formatHex(digest.digest());
    if (!last.path("sha256").asText().equals(all)) {
      throw new BackupException(
          "the backup is damaged: blocks are missing or belong to another backup");
    }
    if (in.read() >= 0) {
      throw new BackupException(
          "the backup is damaged: unexpected data follows the end block at byte " + start);
    }
    BackupEnd trailer = BackupEnd.of(last);
    int count = header.layout().count();
    if (sections != count || trailer.partitions().size() != count) {
      throw new BackupException(
          "the backup is damaged: it does not contain all of its " + count + " partitions");
    }
    end = trailer;
    return null;
  }

  /** Checks that the sections come in order, and that every page is in one. */
  private void follow(Block block, long start) throws BackupException {
    boolean isMisplaced =
        block.startsSection()
            ? sections == header.layout().count()
                || block.body().length != 1
                || block.partition() != sections
            : block.isOfJournal() && sections == 0;
    if (isMisplaced) {
      throw new BackupException(
          "the backup is damaged: the block at byte " + start + " is out of order");
    }
    if (block.startsSection()) {
      sections++;
    }
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
