package dev.converge.replica.remote;

import dev.converge.engine.event.OriginId;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.command.WriteProgress;
import dev.converge.replica.threads.Failures;
import org.jspecify.annotations.Nullable;

/**
 * A host's proof that a write from another worker has no effect. A plain {@link
 * EntityUnavailableException} proves nothing there, because it also reports a lost host.
 */
public final class WriteNotRunException extends EntityUnavailableException {
  private static final long serialVersionUID = 1L;

  WriteNotRunException(String message) {
    super(message, null);
  }

  /** Returns what a host sends for the failure of one of its writes. */
  public static Throwable sent(Throwable error) {
    Throwable cause = Failures.cause(error);
    return isPlain(cause) ? new WriteNotRunException(String.valueOf(cause.getMessage())) : cause;
  }

  /** Returns the exception for a write that has failed at another worker, or on its way. */
  public static Throwable received(Throwable error, @Nullable OriginId request) {
    Throwable cause = Failures.cause(error);
    return isPlain(cause) ? WriteProgress.unknown(cause, request) : cause;
  }

  private static boolean isPlain(Throwable failure) {
    return failure.getClass() == EntityUnavailableException.class;
  }
}
