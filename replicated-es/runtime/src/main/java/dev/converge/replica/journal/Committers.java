package dev.converge.replica.journal;

import org.jspecify.annotations.Nullable;

/**
 * The two committers of a database server, or of a node's files. One prepares a transaction while
 * the other waits for the disk. A committer without journals has no thread. Thread-safe.
 */
final class Committers implements AutoCloseable {
  private final Committer first;
  private final Committer second;

  /**
   * Creates the committers.
   *
   * @param shared null if each journal needs a transaction of its own
   */
  Committers(@Nullable SharedTransaction shared) {
    this.first = new Committer(shared);
    this.second = new Committer(shared);
  }

  /** Assigns a journal to the committer that has fewer, until the returned queue is closed. */
  synchronized CommitQueue attach(LogTransaction sql, JournalConnections connections) {
    Committer committer = second.journals() < first.journals() ? second : first;
    CommitQueue queue = new CommitQueue(sql, connections, committer);
    committer.add(queue);
    return queue;
  }

  @Override
  public void close() {
    first.close();
    second.close();
  }
}
