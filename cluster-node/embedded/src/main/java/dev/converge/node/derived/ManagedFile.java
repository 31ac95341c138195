package dev.converge.node.derived;

import dev.converge.replica.journal.JournalException;
import dev.converge.replica.logging.Loggers;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The life cycle of a derived file: it is opened on demand, and replaced by an empty one if it is
 * unusable, outdated or damaged. Any thread may call the getters and invalidate it. The other
 * methods block, and are for one thread at a time.
 *
 * @param <F> the open file
 */
public final class ManagedFile<F extends ManagedFile.Open> {
  private static final Logger LOG = Loggers.of(ManagedFile.class);
  private static final int SQLITE_CORRUPT = 11;
  private static final int SQLITE_NOTADB = 26;

  /** An open file. */
  public interface Open extends AutoCloseable {
    @Override
    void close();
  }

  /** The constructor of an open file. */
  public interface Opener<F> {
    /**
     * Opens or creates the file.
     *
     * @throws SQLException if an existing one cannot be used, and must be replaced
     * @throws IOException if it must be kept for a later attempt
     */
    F open() throws SQLException, IOException;
  }

  /**
   * The description of a file in log messages.
   *
   * @param contents what it holds
   * @param consequence what happens while it cannot be updated
   */
  public record Description(String contents, String consequence) {}

  private final DerivedFile file;
  private final Description description;
  private final Opener<F> opener;

  private volatile @Nullable F current;
  private volatile @Nullable String failure;

  /** Why the file must be replaced by a new one; null if it need not. */
  private volatile @Nullable String outdated;

  public ManagedFile(DerivedFile file, Description description, Opener<F> opener) {
    this.file = file;
    this.description = description;
    this.opener = opener;
  }

  /** Returns the open file, and opens it if necessary. */
  public F open() throws SQLException, IOException {
    F open = current;
    if (open == null) {
      open = openOrCreate();
      current = open;
    }
    return open;
  }

  private F openOrCreate() throws SQLException, IOException {
    if (file.exists()) {
      try {
        return opener.open();
      } catch (SQLException | JournalException | IllegalArgumentException e) {
        logRebuild("the file is unusable: " + e.getMessage());
      }
    }
    file.delete();
    return opener.open();
  }

  /** Returns the open file; null while it is closed. */
  public @Nullable F current() {
    return current;
  }

  /** Marks the file as {@linkplain #isOutdated outdated}. */
  void invalidate(String reason) {
    outdated = reason;
  }

  /** Marks the file as outdated if an error shows that it is damaged, and returns whether so. */
  boolean invalidateIfDamaged(SQLException error) {
    boolean isDamaged = isDamage(error);
    if (isDamaged) {
      invalidate("the file is damaged");
    }
    return isDamaged;
  }

  /** Returns whether an error shows a damaged file, as opposed to, say, a full disk. */
  public static boolean isDamage(@Nullable Throwable error) {
    if (error instanceof SQLException sql) {
      int code = sql.getErrorCode() & 0xFF;
      return code == SQLITE_CORRUPT || code == SQLITE_NOTADB;
    }
    return error != null && isDamage(error.getCause());
  }

  /** Returns whether the file must be {@linkplain #discard discarded} before its next update. */
  public boolean isOutdated() {
    return outdated != null;
  }

  /** Closes and deletes an outdated file. */
  public void discard() throws IOException {
    logRebuild(String.valueOf(outdated));
    close();
    file.delete();
    outdated = null;
  }

  private void logRebuild(String reason) {
    LOG.info("rebuilding {} in {} because {}", description.contents(), file.directory(), reason);
  }

  /** Records a failure, and logs it unless it repeats the previous one. */
  public void failed(Exception cause) {
    if (cause instanceof SQLException sql) {
      invalidateIfDamaged(sql);
    }
    String message = cause.toString();
    if (!message.equals(failure)) {
      LOG.warn(
          "{} in {} cannot be updated, so {}: {}. If this persists, stop the node and delete"
              + " {}.db* there",
          description.contents(),
          file.directory(),
          description.consequence(),
          message,
          file.name());
    }
    failure = message;
  }

  /** Records that an update has succeeded. */
  void succeeded() {
    failure = null;
  }

  /** Returns why the last update failed. */
  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  /** Closes the file, unless it is closed. */
  public void close() {
    F open = current;
    current = null;
    if (open != null) {
      open.close();
    }
  }

  @Override
  public String toString() {
    return description.contents() + " in " + file.directory();
  }
}
