package dev.converge.node.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.internal.Sha256;
import dev.converge.node.store.internal.StoreRow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;

/**
 * Writes the backup format: an identifying line, then blocks. A block has a letter, the length of
 * its body (4 bytes), a CRC-32C of these and the body, and the body. The last one has the SHA-256
 * of all before it. See {@code cluster-node/FORMATS.md}. Not thread-safe.
 */
final class BackupWriter {
  static final byte[] FIRST_LINE = "converge backup 1\n".getBytes(StandardCharsets.US_ASCII);

  /** The first line with several partitions, which readers of version 1 must not merge. */
  static final byte[] PARTITIONED_LINE = "converge backup 2\n".getBytes(StandardCharsets.US_ASCII);

  /** The first line of a node with files, which readers of earlier versions would lose. */
  static final byte[] FILES_LINE = "converge backup 3\n".getBytes(StandardCharsets.US_ASCII);

  /** The first line of a backup that may also have blocks of a {@link Part}. */
  static final byte[] PARTS_LINE = "converge backup 4\n".getBytes(StandardCharsets.US_ASCII);

  static final char HEADER = 'H';
  static final char STORE = 'S';
  static final char JOURNAL = 'J';
  static final char END = 'E';

  /** The block that starts a partition's pages, in version 2. Its body is the number, one byte. */
  static final char SECTION = 'P';

  /** A {@link FilePiece}, in version 3. */
  static final char ATTACHMENT = 'A';

  /** The block that says why the backup ended early. */
  static final char FAILED = 'F';

  static final int HEAD_BYTES = 1 + 2 * Integer.BYTES;
  private static final int STORE_BYTES = 1 << 20;

  private final OutputStream out;
  private final boolean isPartitioned;
  private final boolean hasParts;
  private final MessageDigest digest = Sha256.digest();
  private BinaryWriter rows = new BinaryWriter();

  BackupWriter(OutputStream out, BackupHeader header) throws IOException {
    this(out, header, false, false);
  }

  BackupWriter(OutputStream out, BackupHeader header, boolean hasFiles, boolean hasParts)
      throws IOException {
    this.out = out;
    this.isPartitioned = header.layout().isPartitioned();
    this.hasParts = hasParts;
    if (hasParts) {
      write(PARTS_LINE);
    } else if (hasFiles) {
      write(FILES_LINE);
    } else {
      write(isPartitioned ? PARTITIONED_LINE : FIRST_LINE);
    }
    block(HEADER, header.encode());
  }

  private void write(byte[] bytes) throws IOException {
    digest.update(bytes);
    out.write(bytes);
  }

  private void block(char kind, byte[] body) throws IOException {
    write(
        new BinaryWriter(HEAD_BYTES)
            .writeByte(kind)
            .writeFixed32(body.length)
            .writeFixed32(check(kind, body))
            .toByteArray());
    write(body);
  }

  /**
   * Computes a block's checksum, including kind and length so that a flipped bit there is detected
   * too.
   */
  static int check(char kind, byte[] body) {
    CRC32C crc = new CRC32C();
    crc.update(new BinaryWriter().writeByte(kind).writeFixed32(body.length).toByteArray());
    crc.update(body);
    return (int) crc.getValue();
  }

  private static byte[] deflated(byte[] body) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(body.length / 2 + 64);
    Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    try (DeflaterOutputStream packed = new DeflaterOutputStream(bytes, deflater, 8_192)) {
      packed.write(body);
    } finally {
      deflater.end();
    }
    return bytes.toByteArray();
  }

  /** Starts the pages of a partition. */
  void section(int partition) throws IOException {
    if (isPartitioned) {
      block(SECTION, new byte[] {(byte) partition});
    }
  }

  /** Adds a page of the journal. */
  void journal(byte[] page) throws IOException {
    block(JOURNAL, deflated(page));
  }

  /** Adds a piece of a file. It is not deflated, since most attachments are compressed already. */
  void attachment(FilePiece piece) throws IOException {
    block(ATTACHMENT, piece.encode());
  }

  /** Adds a page of a part. */
  void part(Part part, byte[] page) throws IOException {
    if (!hasParts) {
      throw new IllegalStateException(
          "the first cold telemetry or persistent actor was stored during the backup; take a new"
              + " backup");
    }
    block(part.letter, deflated(page));
  }

  /** Adds a row of the store; what belongs to a bucket comes together. */
  void store(StoreRow row) throws IOException {
    rows.writeFixed16(row.bucket()).writeByte(row.kind()).writeBytes32(row.body());
    if (rows.size() >= STORE_BYTES) {
      endStore();
    }
  }

  /** Flushes the store's remaining rows. */
  void endStore() throws IOException {
    if (rows.size() > 0) {
      block(STORE, deflated(rows.toByteArray()));
      rows = new BinaryWriter();
    }
  }

  /** Ends the backup. */
  void end(BackupEnd end) throws IOException {
    ObjectNode last = end.json();
    last.put("sha256", HexFormat.of().formatHex(digest.digest()));
    block(END, dev.converge.node.json.Json.write(last));
    out.flush();
  }

  /** Ends the backup with a failure; {@code why} is shown to the requester. */
  void failed(String why) throws IOException {
    block(FAILED, why.getBytes(StandardCharsets.UTF_8));
    out.flush();
  }
}
