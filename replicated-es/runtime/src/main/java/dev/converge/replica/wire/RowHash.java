package dev.converge.replica.wire;

import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.internal.Sha256;
import java.security.MessageDigest;

/**
 * The SHA-256 of a log row's contents. Two rows with the same origin and LSN but different hashes
 * contradict each other. The dependencies ({@code after}) are excluded, because they only govern
 * delivery.
 *
 * <p>Thread-safe. O(bytes).
 */
public final class RowHash {
  /** The length of a hash, in bytes. */
  public static final int LENGTH = 32;

  private RowHash() {}

  /** Returns the hash of a row. */
  public static byte[] of(LogRow row) {
    BinaryWriter form = new BinaryWriter(128);
    form.writeByte(1).writeString(row.origin().name());
    form.writeVarint(row.origin().incarnation()).writeVarint(row.lsn());
    LogEntry entry = row.entry();
    MessageDigest digest = Sha256.digest();
    byte[] content;
    if (entry instanceof LogEntry.Event event) {
      form.writeByte(0).writeString(event.key());
      content = event.encoded();
    } else if (entry instanceof LogEntry.Join join) {
      form.writeByte(1);
      content = join.encoded();
    } else {
      form.writeByte(2);
      Vectors.write(form, ((LogEntry.Floor) entry).seen());
      content = new byte[0];
    }
    digest.update(form.toByteArray());
    digest.update(content);
    return digest.digest();
  }
}
