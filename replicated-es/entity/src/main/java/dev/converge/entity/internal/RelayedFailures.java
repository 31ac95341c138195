package dev.converge.entity.internal;

import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.CommandTooLateException;
import dev.converge.pekko.EarlierRequestMissingException;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.HistoryCompactedException;
import dev.converge.pekko.HistoryGivenUpException;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.RequestReusedException;
import dev.converge.pekko.StaleContextException;
import java.util.function.Function;

/**
 * The exceptions of entities that consist of a message, so that a worker can throw what another has
 * reported. Subclasses come first, and the names are sent between workers.
 */
@SuppressWarnings("ImmutableEnumChecker") // the functions are constructors
public enum RelayedFailures {
  STALE_CONTEXT(StaleContextException.class, StaleContextException::new),
  REFUSED(CommandRefusedException.class, CommandRefusedException::new),
  TOO_LATE(CommandTooLateException.class, CommandTooLateException::new),
  EARLIER_MISSING(EarlierRequestMissingException.class, EarlierRequestMissingException::new),
  PRECONDITION(PreconditionFailedException.class, PreconditionFailedException::new),
  REUSED(RequestReusedException.class, RequestReusedException::new),
  DAMAGED(EntityDamagedException.class, EntityDamagedException::new),
  GIVEN_UP(HistoryGivenUpException.class, message -> new HistoryGivenUpException()),
  COMPACTED(HistoryCompactedException.class, HistoryCompactedException::new),
  ILLEGAL_ARGUMENT(IllegalArgumentException.class, IllegalArgumentException::new),
  ILLEGAL_STATE(IllegalStateException.class, IllegalStateException::new),
  UNSUPPORTED(UnsupportedOperationException.class, UnsupportedOperationException::new);

  private final Class<?> type;
  private final Function<String, RuntimeException> constructor;

  RelayedFailures(Class<?> type, Function<String, RuntimeException> constructor) {
    this.type = type;
    this.constructor = constructor;
  }

  /** Returns the exception that a worker has reported about a partition, with its whole message. */
  public static PartitionUnavailableException ofPartition(String message, int partition) {
    return new PartitionUnavailableException(message, partition);
  }

  public boolean includes(Throwable error) {
    return type.isInstance(error);
  }

  public RuntimeException with(String message) {
    return constructor.apply(message);
  }
}
