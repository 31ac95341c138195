package dev.converge.node.derived;

import dev.converge.crdt.clock.VersionVector;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Map;

/**
 * Writes what is derived from entity states into one open file, for a {@link JournalFollower}. It
 * always uses an entity's present state, so updates can be repeated, and a build needs no snapshot.
 * Single-threaded; blocks.
 */
public interface Updater extends ManagedFile.Open {
  /** The entities that one step reads from the journal, which other steps wait for. */
  int PAGE = 500;

  /** The size of the rows or entries at which a step ends. */
  long PAGE_BYTES = 4 << 20;

  /** The work that is left after a step of {@link #build}. */
  enum Remaining {
    NOTHING,

    /** Work that requests need not wait for. */
    BACKGROUND,

    /** Work that must end before the file counts as up to date. */
    REQUIRED
  }

  /** Returns the log positions up to which every row is reflected in the file. */
  VersionVector upTo();

  /**
   * Indexes entities again, and advances {@link #upTo}. Ignores entities of other types.
   *
   * @param known changes that may include the entity's state, by key
   */
  void update(
      Collection<String> keys, Map<String, PendingChanges.Change> known, VersionVector reached)
      throws SQLException;

  /** Indexes a page of the entities that no new row names: for a build, or as a retry. */
  Remaining build() throws SQLException;

  /** Returns the entities whose entries are from before the removal of a tail. */
  Renewal renewal();

  /** Does periodic work, if any is due at this monotonic time. */
  default void maintain(long nanoTime) throws SQLException {}

  /** Stores {@link #upTo}. */
  void saveProgress() throws SQLException;
}
