package dev.converge.replica.peer;

import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.RowHash;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Verifies the integrity of rows, and compares two copies of one row. O(bytes). */
final class RowIntegrity {
  private RowIntegrity() {}

  /** Returns the row with its event decoded for checking, or unchanged if decoding fails. */
  static LogRow decoded(LogRow row) {
    if (!(row.entry() instanceof LogEntry.Event event) || event.known() != null) {
      return row;
    }
    try {
      LogEntry known = new LogEntry.Event(event.key(), event.encoded(), event.record());
      return new LogRow(row.origin(), row.lsn(), row.after(), known, row.position());
    } catch (WireException e) {
      return row; // the check says why
    }
  }

  /** Describes a row's damage; null if it is intact. */
  static @Nullable String damage(LogRow row) {
    if (!(row.entry() instanceof LogEntry.Event event)) {
      return null;
    }
    try {
      EventRecord record = event.record();
      byte[] hash = record.contentHash().bytes();
      if (!MessageDigest.isEqual(hash, record.hash())) {
        return name(row)
            + " does not match its hash: the stored hash is "
            + HexFormat.of().formatHex(record.hash())
            + ", but the content hashes to "
            + HexFormat.of().formatHex(hash)
            + "; it was damaged in storage";
      }
      return null;
    } catch (WireException | IllegalArgumentException e) {
      return name(row) + " cannot be read: " + e.getMessage();
    }
  }

  /** Describes how two rows at the same log position differ; null if they do not. */
  static @Nullable String difference(LogRow here, LogRow came) {
    if (here.entry() instanceof LogEntry.Event mine
        && came.entry() instanceof LogEntry.Event theirs
        && mine.key().equals(theirs.key())
        && Arrays.equals(mine.encoded(), theirs.encoded())) {
      return null;
    }
    byte[] mine = RowHash.of(here);
    byte[] theirs = RowHash.of(came);
    if (isSame(here, theirs) || isSame(came, mine)) {
      return null;
    }
    return name(here)
        + " has the hash "
        + HexFormat.of().formatHex(mine)
        + " on this node and "
        + HexFormat.of().formatHex(theirs)
        + " on the peer. The log has forked, for example because a backup was"
        + " restored. The rows are not merged; determine which of the two databases"
        + " is correct";
  }

  /**
   * Returns whether a row has that hash, or would have it without its contents: somebody knows
   * already that its entity is erased, and else nothing differs.
   */
  static boolean isSame(LogRow row, byte[] hash) {
    if (MessageDigest.isEqual(RowHash.of(row), hash)) {
      return true;
    }
    try {
      LogRow erased = Erased.of(row);
      return erased != row && MessageDigest.isEqual(RowHash.of(erased), hash);
    } catch (WireException e) {
      return false;
    }
  }

  /** Returns whether its contents are erased: then it cannot be compared with one that has them. */
  static boolean isErased(LogRow row) {
    try {
      return row.entry() instanceof LogEntry.Event event && Erased.isErased(event.record());
    } catch (WireException e) {
      return false;
    }
  }

  private static String name(LogRow row) {
    String entity = row.entry() instanceof LogEntry.Event event ? " (" + event.key() + ")" : "";
    return "row " + row.lsn() + " of " + row.origin() + entity;
  }
}
