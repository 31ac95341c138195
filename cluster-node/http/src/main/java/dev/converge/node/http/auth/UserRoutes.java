package dev.converge.node.http.auth;

import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.RoutePaths;
import dev.converge.node.http.Router;
import dev.converge.node.security.access.Principal;
import java.util.Set;

/**
 * The routes that a user under access rules may call. Any other route that requires a role is
 * closed to such a user, so a new route reveals nothing until it is listed here. A listed route
 * that touches entities must use {@code RuleCheck}, or leave that to the gateway.
 */
final class UserRoutes {
  private static final String ENTITY = "/v1/entities/{type}/{id}";

  private static final Set<String> ALLOWED =
      Set.of(
          "GET /v1/session",
          "GET /v1/openapi.json",
          "GET /v1/types",
          "GET /v1/types/{type}",
          "GET /v1/types/{type}/indexes",
          "GET /v1/aggregates/{type}",
          "GET /v1/entities/{type}",
          "POST /v1/entities/{type}",
          "POST " + RoutePaths.BATCH,
          "GET " + ENTITY,
          "POST " + ENTITY,
          "GET " + ENTITY + "/history",
          "GET " + ENTITY + "/past",
          "GET " + ENTITY + "/changes",
          "GET " + ENTITY + "/conflicts",
          "GET " + ENTITY + "/files/{sha256}",
          "PATCH " + ENTITY + "/files/{sha256}",
          "PUT " + ENTITY + "/files/{sha256}",
          "GET /v1/conflicts",
          "POST /v1/conflicts/{id}",
          "GET /v1/stream",
          "GET " + RoutePaths.SYNC,
          "POST " + RoutePaths.SYNC);

  private UserRoutes() {}

  /** Throws a {@link Problem} 403 if the route is closed to the caller. */
  static void check(Principal who, Router.Route route) {
    if (who.user().isPresent() && !ALLOWED.contains(route.method() + " " + route.pattern())) {
      throw new Problem(
          ProblemType.FORBIDDEN,
          ("'%s' is subject to access rules and cannot use %s %s; use a token from the tokens file,"
                  + " or a role listed in converge.security.jwt.unrestricted")
              .formatted(who.name(), route.method(), route.pattern()));
    }
  }
}
