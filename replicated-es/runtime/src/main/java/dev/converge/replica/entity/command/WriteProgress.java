package dev.converge.replica.entity.command;

import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.pekko.WriteOutcomeUnknownException;
import dev.converge.replica.threads.Failures;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * How far one write has got, which alone decides what its failure means. A failure is passed on
 * unchanged, and so means "not done", only if the write has no events and can get none any more.
 * Thread-safe.
 *
 * <table>
 * <caption>State transitions</caption>
 * <tr><th>is</th><th>on</th><th>becomes</th></tr>
 * <tr><td>idle</td><td>{@link #beginDeciding}</td><td>deciding</td></tr>
 * <tr><td>deciding</td><td>events, or those of an earlier request</td><td>storing</td></tr>
 * <tr><td>deciding</td><td>a refusal, or no events</td><td>idle</td></tr>
 * <tr><td>storing</td><td>a rejection by the journal</td><td>idle</td></tr>
 * <tr><td>idle</td><td>{@link #failure}</td><td>not done</td></tr>
 * <tr><td>deciding</td><td>{@link #failure}</td><td>unknown; not done without a request id</td></tr>
 * <tr><td>storing</td><td>{@link #failure}</td><td>unknown; it does not begin again</td></tr>
 * </table>
 */
public final class WriteProgress {
  private enum Stage {
    IDLE,
    DECIDING,
    STORING,
    NOT_DONE
  }

  private Stage stage = Stage.IDLE;
  private boolean isReported;
  private boolean wasFenced;

  /** The events of the latest execution; the earlier ones are known to have no effect. */
  private List<EventRecord> events = List.of();

  /** Returns whether the command may run: false once its caller has got a failure. */
  public boolean beginDeciding() {
    return enter(Stage.DECIDING);
  }

  /**
   * Works like {@link #beginDeciding} for a part of a batch, which cannot be withdrawn afterwards.
   */
  public boolean begin() {
    return enter(Stage.STORING);
  }

  private synchronized boolean enter(Stage next) {
    if (!isReported) {
      stage = next;
      events = List.of();
    }
    return !isReported;
  }

  /** Records the result of an execution; returns false if its events must not be stored. */
  public synchronized boolean decided(CommandResult<?> result) {
    if (stage == Stage.NOT_DONE) {
      return result.events().isEmpty();
    }
    stage = result.written().isEmpty() ? Stage.IDLE : Stage.STORING;
    events = result.events();
    return true;
  }

  /** Records that the latest execution has stored nothing. */
  public synchronized void undo() {
    stage = Stage.IDLE;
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
    // A slow command may finish if its retry can find it. Without events, no key can be issued.
    if (stage == Stage.IDLE || (stage == Stage.DECIDING && request == null)) {
      stage = Stage.NOT_DONE;
    }
    if (stage == Stage.NOT_DONE
        && cause.getClass() == EntityUnavailableException.class
        && cause.getCause() instanceof TimeoutException) {
      return new EntityUnavailableException(
          cause.getMessage() + "; the command was not executed", cause.getCause());
    }
    // An erasure leaves nothing of a write, whichever came first.
    if (stage == Stage.NOT_DONE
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

  /** Describes a failure without quoting the entity's data, which a writer may not read. */
  public static String reason(Throwable cause) {
    return cause instanceof EntityUnavailableException
            && !(cause instanceof IncompatibleDataException)
        ? String.valueOf(cause.getMessage())
        : "the entity failed with " + cause.getClass().getName() + " (see the node's log)";
  }
}
