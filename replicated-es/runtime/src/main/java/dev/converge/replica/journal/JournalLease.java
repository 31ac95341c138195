package dev.converge.replica.journal;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;

/** An additional condition for owning a journal. */
public interface JournalLease {
  /**
   * Checks the lease in the transaction of a claim, while the journal's head row is locked.
   *
   * @throws FencedException if this process does not hold it; the owner then stays unchanged
   */
  void require(DatabaseAddress journal, Connection connection) throws SQLException;

  /** Returns a check, from memory, of whether the lease of this opening is still valid. */
  default BooleanSupplier validity(DatabaseAddress journal) {
    return () -> true;
  }
}
