package dev.converge.replica.journal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The owner numbers with which a group last claimed its journals. They outlive a closed journal, so
 * a process that reopens one can tell that another process has had it in between. Thread-safe.
 */
final class Claims {
  /** The owner number of a journal that was never claimed. */
  private static final long NONE = 0;

  private final JournalLease lease;
  private final boolean isExclusive;
  private final Map<String, Long> ownerByUrl = new ConcurrentHashMap<>();

  /** {@code isExclusive} is false where the lease decides, and journals move between processes. */
  Claims(JournalLease lease, boolean isExclusive) {
    this.isExclusive = isExclusive;
    this.lease = lease;
  }

  JournalLease lease() {
    return lease;
  }

  /**
   * Returns whether another process has claimed a journal after this group. A lower number means
   * new tables, or a database that lost this group's claim.
   */
  boolean isSuperseded(DatabaseAddress journal, long found) {
    Long last = ownerByUrl.get(journal.url());
    return isExclusive && last != null && found > last;
  }

  /** Returns whether {@code found} is this group's last claim. */
  boolean holds(DatabaseAddress journal, long found) {
    Long last = ownerByUrl.get(journal.url());
    return last != null && found == last;
  }

  /** Records a claim. Call it before the commit, whose outcome may remain unknown. */
  void claimed(DatabaseAddress journal, long owner) {
    ownerByUrl.put(journal.url(), owner);
  }

  /**
   * Gives a journal up for good, unless the later claim is this group's own. The other process may
   * continue to create new tables, whose owner numbers are not comparable with the old ones.
   */
  void lost(DatabaseAddress journal, long owner) {
    ownerByUrl.replace(journal.url(), owner, NONE);
  }
}
