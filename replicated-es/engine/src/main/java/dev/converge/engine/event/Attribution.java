package dev.converge.engine.event;

import dev.converge.crdt.internal.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * What a caller claims about its command. Events record it, and the fold ignores it.
 *
 * @param deviceTime when a device made the write, in milliseconds since 1970
 * @param onBehalfOf the user for whom the caller writes
 */
@InternalApi
public record Attribution(@Nullable Long deviceTime, @Nullable String onBehalfOf) {
  public static final Attribution NONE = new Attribution(null, null);

  /** Validates the user's name like that of a caller. */
  public Attribution {
    if (onBehalfOf != null) {
      EventFields.checkAuthor(onBehalfOf);
    }
  }

  /** Returns whether nothing is claimed. */
  public boolean isEmpty() {
    return deviceTime == null && onBehalfOf == null;
  }
}
