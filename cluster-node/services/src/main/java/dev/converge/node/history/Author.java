package dev.converge.node.history;

import dev.converge.edge.protocol.WriteName;
import dev.converge.engine.event.EventFields;
import dev.converge.node.security.access.Principal;
import org.jspecify.annotations.Nullable;

/** The display name of an event's requester. */
public final class Author {
  private Author() {}

  /**
   * Returns the author name for a request's events: the caller's name, shortened to fit an event.
   * Null for anonymous callers.
   */
  public static @Nullable String of(Principal who) {
    // A device's name stands in the names of its requests already.
    if (who.isAnybody() || who.device().isPresent()) {
      return null;
    }
    return Principal.shortened(who.name(), EventFields.MAX_AUTHOR);
  }

  /**
   * Returns the name that an event bears; or that of the device whose write it is, which stands in
   * the name of the request already. Null if there is neither.
   *
   * @param request the name of the request behind the event, if it has one
   */
  public static @Nullable String of(EventFields fields, @Nullable String request) {
    String author = fields.author();
    return author != null || request == null ? author : WriteName.device(request);
  }
}
