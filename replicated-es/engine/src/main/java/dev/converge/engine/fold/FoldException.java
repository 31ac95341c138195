package dev.converge.engine.fold;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.engine.internal.fold.Base;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.IndexedConflict;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when an entity's event handler or resolver fails or, in a checked fold, is not
 * deterministic. No events are lost, but the state cannot be read until corrected code has folded
 * them. An exception for an event whose author had missed an earlier one does not cause this: that
 * event is set aside as a conflict, with the reason {@code not-applicable}.
 */
public final class FoldException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private static final String MUST_ACCEPT =
      ". Handlers and resolvers must accept every event in every state";
  private static final String REMEDY = "; fix the code and replay the entity.";

  private final transient Dot dot;
  private boolean dependsOnState;

  private FoldException(
      FoldOptions options, Dot dot, String what, String detail, @Nullable Throwable cause) {
    super(
        what
            + " at event "
            + dot
            + (options.entity().isEmpty() ? "" : " of " + options.entity())
            + ": "
            + detail
            + REMEDY,
        cause);
    this.dot = dot;
  }

  private FoldException(String message, Dot dot, @Nullable Throwable cause) {
    super(message, cause);
    this.dot = dot;
  }

  /** Returns the exception that another worker has reported. */
  @InternalApi
  public static FoldException relayed(String message, Dot dot, @Nullable Throwable cause) {
    return new FoldException(message, dot, cause);
  }

  @InternalApi
  public static FoldException threw(FoldOptions options, Dot dot, String who, Throwable cause) {
    return new FoldException(options, dot, who + " threw", cause + MUST_ACCEPT, cause);
  }

  /**
   * Creates the exception for user code that is not a pure function.
   *
   * @param did what it did
   */
  @InternalApi
  public static FoldException impure(
      FoldOptions options, Dot dot, String who, String did, String evidence) {
    return new FoldException(
        options,
        dot,
        who + " " + did,
        evidence
            + ". Handlers and resolvers must be deterministic: they must not use clocks,"
            + " randomness or external state",
        null);
  }

  /**
   * Records that the failed code had read the state or conflicting events. That explains neither an
   * error, nor a failure to provide the state, nor a forbidden read of it.
   */
  @InternalApi
  public FoldException inState() {
    dependsOnState =
        getCause() instanceof Exception thrown
            && !Base.hasFailedIn(thrown)
            && !IndexedConflict.STATE_NOT_READ.equals(thrown.getMessage());
    return this;
  }

  /** Returns a copy of an exception from {@link #threw} with other advice. */
  @InternalApi
  public FoldException withAdvice(String advice) {
    String message = String.valueOf(getMessage()).replace(MUST_ACCEPT + REMEDY, ". " + advice);
    return new FoldException(message, dot, getCause());
  }

  /** Returns whether the event might have been folded after other events. */
  @InternalApi
  public boolean dependsOnState() {
    return dependsOnState;
  }

  /** Returns the event that could not be folded. */
  public Dot dot() {
    return dot;
  }
}
