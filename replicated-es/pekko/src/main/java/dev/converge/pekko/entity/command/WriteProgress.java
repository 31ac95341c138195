package dev.converge.pekko.entity.command;

import dev.converge.engine.event.OriginId;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.pekko.WriteOutcomeUnknownException;
import dev.converge.pekko.threads.Failures;
import dev.converge.pekko.wire.EventRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far one write has got, which alone decides what its failure means. A failure is passed on
 * unchanged, and so means "not done", only if the write has no events and can get none any more.
 * Thread-safe.
 *
 * <table>
 * <caption>State transitions</caption>
 * <tr><th>is</th><th>on</th><th>becomes</th></tr>
 * <tr><td>without effect</td><td>{@link #begin}</td><td>begun</td></tr>
 * <tr><td>begun</td><td>a refusal, no events, or a rejection by the journal</td>
 * <td>without effect</td></tr>
 * <tr><td>without effect</td><td>{@link #failure}</td><td>not done; it cannot begin</td></tr>
 * <tr><td>begun</td><td>{@link #failure}</td><td>unknown; it cannot begin again</td></tr>
 * </table>
 */
public final class WriteProgress {
  private boolean hasBegun;
  private boolean isReported;
  private boolean wasFenced;

  /** The events of the latest execution; the earlier ones are known to have no effect. */
  private List<EventRecord> events = List.of();

  /** Returns whether the write may create events: false once its caller has got a failure. */
  public synchronized boolean begin() {
    if (!isReported) {
      hasBegun = true;
      events = List.of();
    }
    return !isReported;
  }

  /** Records the result of an execution. A duplicate has the effect of the earlier request. */
  public synchronized void decided(CommandResult<?> result) {
    hasBegun = !result.written().isEmpty();
    events = result.events();
  }

  /** Records that the latest execution has stored nothing. */
  public synchronized void undo() {
    hasBegun = false;
    events = List.of();
  }

  /** Records that the journal has rejected the events as too old; true the first time. */
  public synchronized boolean mayRetryAfterFence() {
    undo();
    boolean isFirst = !wasFenced;
    wasFenced = true;
    return isFirst;
  }

  /**
   * Ends the write, and returns the exception for its caller.
   *
   * @param request the id in the write's options
   */
  public synchronized Throwable failure(Throwable error, @Nullable OriginId request) {
    isReported = true;
    Throwable cause = Failures.cause(error);
    // An erasure leaves nothing of a write, whichever came first.
    if (!hasBegun
        || cause instanceof WriteLevelNotReachedException
        || cause instanceof EntityErasedException) {
      return cause;
    }
    return unknown(cause, request != null || events.isEmpty() ? request : IssuedKey.of(events));
  }

  /** Returns the exception for a write that has failed without proof that it has no effect. */
  public static WriteOutcomeUnknownException unknown(Throwable error, @Nullable OriginId request) {
    Throwable cause = Failures.cause(error);
    return cause instanceof WriteOutcomeUnknownException same
        ? same
        : new WriteOutcomeUnknownException(
            "the outcome is unknown: "
                + reason(cause)
                + (request == null
                    ? "; check whether it has taken effect before you repeat it"
                    : "; repeat it with its idempotency key"),
            request,
            cause);
  }

  /**
   * Returns the exception for a write that has failed at another worker, or on its way. The format
   * of failures does not say how far an unavailable host had got.
   */
  public static Throwable ofRemote(Throwable error, @Nullable OriginId request) {
    Throwable cause = Failures.cause(error);
    return cause.getClass() == EntityUnavailableException.class ? unknown(cause, request) : cause;
  }

  /** Describes a failure without quoting the entity's data, which a writer may not read. */
  public static String reason(Throwable cause) {
    return cause instanceof EntityUnavailableException
            && !(cause instanceof IncompatibleDataException)
        ? String.valueOf(cause.getMessage())
        : "the entity failed with " + cause.getClass().getName() + " (see the node's log)";
  }
}
