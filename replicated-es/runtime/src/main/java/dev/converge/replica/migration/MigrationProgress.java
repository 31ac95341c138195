package dev.converge.replica.migration;

/**
 * The saved position from which a stopped migration resumes. If it is lost, all events are read
 * again and deduplicated.
 */
public interface MigrationProgress {
  /** Returns the persistence id up to which all entities are done; empty at the beginning. */
  String doneUpTo();

  /**
   * Records that all entities up to {@code persistenceId} are done; not every call has to be saved.
   */
  void done(String persistenceId);

  /** Receives the progress after each page of events, for display. Does nothing by default. */
  default void report(Migration.Report soFar) {}

  /** Returns an implementation that saves no progress. */
  static MigrationProgress none() {
    return new MigrationProgress() {
      @Override
      public String doneUpTo() {
        return "";
      }

      @Override
      public void done(String persistenceId) {
        // nothing is kept
      }
    };
  }
}
