package dev.converge.node.http.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.engine.event.EventFields;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import java.util.Map;
import java.util.Set;

/**
 * Decides who may name the user for whom it writes.
 *
 * @param callers those who may, besides operators
 */
public record NamedUsers(Set<String> callers) {
  /** The query parameter that names the user. */
  public static final String PARAMETER = "onBehalfOf";

  /** Throws a {@link Problem} if a request names a user without that right, or an invalid one. */
  public void check(Principal who, Map<String, String> query) {
    String user = query.get(PARAMETER);
    if (user == null) {
      return;
    }
    if (!who.role().includes(Role.OPERATE) && !callers.contains(who.name())) {
      throw new Problem(
          ProblemType.FORBIDDEN,
          (who.isAnybody() ? "an anonymous caller" : "'" + who.name() + "'")
              + " may not write on behalf of a user; use a credential whose name is in"
              + " converge.security.on-behalf-of");
    }
    int length = user.getBytes(UTF_8).length;
    if (length == 0 || length > EventFields.MAX_AUTHOR) {
      throw Problem.badParameter(
          PARAMETER,
          "query parameter '%s' must have 1 to %s bytes of UTF-8, but has %s; pass the user's id"
              .formatted(PARAMETER, EventFields.MAX_AUTHOR, length));
    }
  }
}
