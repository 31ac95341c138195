package dev.converge.node.derived;

import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.journal.Tables;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** The {@link Tables} of a derived file, which any thread may read while one writes or closes. */
public final class DerivedTables implements AutoCloseable {
  private final Tables tables;

  /** Closing waits for readers: a connection that closed late would delete a new file's log. */
  private final ReadWriteLock use = new ReentrantReadWriteLock();

  /** Opens or creates the file, and creates the missing tables. */
  public DerivedTables(DerivedFile file, List<String> definitions, JournalGroup group) {
    this.tables = Tables.openWithReaders(file.address(), _ -> definitions, group);
  }

  public <T> T write(Tables.Work<T> work) throws SQLException {
    return tables.write(work);
  }

  /** Runs queries on one snapshot of the file; fails once the file is closed. */
  public <T> T read(Tables.Work<T> work) throws SQLException {
    Lock reading = use.readLock();
    reading.lock();
    try {
      return tables.read(work);
    } finally {
      reading.unlock();
    }
  }

  /** Removes the bytes of deleted rows from the file, in the background. */
  public CompletionStage<Void> scrub() {
    return tables.scrub();
  }

  @Override
  public void close() {
    Lock closing = use.writeLock();
    closing.lock();
    try {
      tables.close();
    } finally {
      closing.unlock();
    }
  }
}
