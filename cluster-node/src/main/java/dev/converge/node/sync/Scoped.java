package dev.converge.node.sync;

import dev.converge.edge.protocol.Filter;
import dev.converge.edge.protocol.Frame;
import dev.converge.node.security.access.Scopes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Holds a device to the entities that its token is for. */
final class Scoped {
  private Scoped() {}

  /**
   * Returns why a frame is not answered; null if it is. Of commands each has a verdict of its own
   * instead.
   */
  static Frame.@Nullable Problem refusal(Scopes scopes, Frame frame) {
    if (scopes.isAll()) {
      return null;
    }
    if (frame instanceof Frame.Hello hello) {
      return refusal(scopes, hello.want());
    }
    if (frame instanceof Frame.Presence room && !scopes.hasEntity(room.type(), room.id())) {
      return refusal(room.type(), room.id());
    }
    if (frame instanceof Frame.Got got) {
      return refusal(scopes, got.behind());
    }
    return null;
  }

  private static Frame.@Nullable Problem refusal(Scopes scopes, List<Filter> wanted) {
    for (Filter filter : wanted) {
      String prefix = filter.prefix();
      if (prefix != null && !scopes.hasEntity(filter.type(), prefix)) {
        return refusal(filter.type(), prefix.isEmpty() ? "" : prefix + "...");
      }
      for (String id : filter.ids()) {
        if (!scopes.hasEntity(filter.type(), id)) {
          return refusal(filter.type(), id);
        }
      }
    }
    return null;
  }

  /** Returns the problem for a device that requests an entity outside its scopes. */
  static Frame.Problem refusal(String type, String id) {
    return Frame.Problem.of(
        Frame.Problem.NOT_ALLOWED, "the token is not for " + (type + " " + id).strip());
  }
}
