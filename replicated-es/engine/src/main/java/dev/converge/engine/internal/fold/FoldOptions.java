package dev.converge.engine.internal.fold;

import java.util.Objects;

/**
 * The options of a fold.
 *
 * @param entity the entity's type and id, for error messages
 * @param checked whether to call the event handler and the resolver twice for each event, to detect
 *     code that is not deterministic or modifies its input. This also hashes the state before and
 *     after each call, so use it only for testing and debugging
 */
public record FoldOptions(String entity, boolean checked) {
  /** The default options: no entity name and no checks. */
  public static final FoldOptions DEFAULT = new FoldOptions("", false);

  public FoldOptions {
    Objects.requireNonNull(entity, "entity");
  }

  /** Returns a copy that checks every call of user code. */
  public FoldOptions withChecks() {
    return new FoldOptions(entity, true);
  }
}
