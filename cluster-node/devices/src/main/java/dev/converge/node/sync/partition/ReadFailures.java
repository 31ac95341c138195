package dev.converge.node.sync.partition;

import dev.converge.engine.fold.UserCodeException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.replica.journal.JournalException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;

/** Classifies the failures of reading an entity. */
public final class ReadFailures {
  private ReadFailures() {}

  /** Returns whether a read's failure may be transient, or specific to this node. */
  public static boolean isTransient(Throwable cause) {
    return cause instanceof TimeoutException
        || cause instanceof JournalException
        || cause instanceof RejectedExecutionException
        || (cause instanceof EntityUnavailableException
            && !(cause instanceof IncompatibleDataException)
            && !(cause.getCause() instanceof UserCodeException));
  }
}
