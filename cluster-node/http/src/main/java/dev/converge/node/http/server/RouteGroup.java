package dev.converge.node.http.server;

import dev.converge.node.http.Router;
import dev.converge.node.security.access.Credentials;
import java.util.Optional;

/** The routes of one kind of resource. The node chooses the groups that {@link HttpApi} serves. */
public interface RouteGroup {
  /** Adds the group's routes to those of the groups before it. Called once. */
  void addTo(Router router, RouteContext context);

  /** Returns the device tokens that the group issues; at most one group has any. */
  default Optional<Credentials> deviceCredentials() {
    return Optional.empty();
  }

  /** Ends the requests that the group holds open, when the server begins to stop. */
  default void stop() {}
}
