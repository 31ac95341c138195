package dev.converge.replica.entity.storage;

import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.ReplicaLog;

/** Creates the exceptions that callers receive for an entity that cannot be read. */
public final class EntityErrors {
  private EntityErrors() {}

  /** Returns the error for an erased entity. Blocks on the database. */
  public static EntityErasedException erased(ReplicaLog log, String key) {
    try {
      return new EntityErasedException(
          Keys.shown(key), log.erasure(key).map(Erasure::of).orElse(null));
    } catch (JournalException e) {
      return new EntityErasedException(Keys.shown(key), null); // only the details are unknown
    }
  }

  /** Maps a journal read failure to the caller's exception. */
  public static RuntimeException unreadable(Throwable failure) {
    if (failure instanceof JournalFold.TooLargeException) {
      return new EntityUnavailableException(String.valueOf(failure.getMessage()), failure);
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof IncompatibleDataException incompatible) {
        return incompatible;
      }
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof DamagedRowException || cause instanceof UnreadableException) {
        return new EntityDamagedException(
            cause.getMessage() + "; the entity is unavailable until it is repaired");
      }
    }
    return new EntityUnavailableException("the journal failed: " + failure.getMessage(), failure);
  }
}
