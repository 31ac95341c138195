package dev.converge.entity.internal.builtin;

import dev.converge.pekko.Effect;
import dev.converge.pekko.RefusalCodes;

/**
 * The refusal of a write whose author has not loaded the entity. A node cannot tell such an author
 * from one who found no entity, so it refuses where the difference would decide the outcome.
 */
public final class NotLoaded {
  private NotLoaded() {}

  public static <E> Effect<E> refusal(String fact, String entity, String purpose) {
    return Effect.refuse(RefusalCodes.NOT_LOADED, reason(fact, entity, purpose));
  }

  static String reason(String fact, String entity, String purpose) {
    return "not-loaded: "
        + fact
        + ", and this write was made without loading it; load the "
        + entity
        + " and repeat the write to "
        + purpose;
  }
}
