package dev.converge.node.http.auth;

import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import java.util.List;

/**
 * Restricts a caller to the scopes of its token. Each method throws a {@link Problem} 403 that
 * names the caller, its scopes and the requested data.
 */
public final class ScopeCheck {
  private ScopeCheck() {}

  /** Requires access to a store key. */
  public static void key(Principal who, String key) {
    if (!who.scopes().hasKey(key)) {
      throw refused(who, keys(who.scopes()), key);
    }
  }

  /** Requires access to all keys with a prefix. */
  public static void prefix(Principal who, String prefix) {
    if (!who.scopes().hasKey(prefix)) {
      throw refused(
          who,
          keys(who.scopes()),
          prefix.isEmpty() ? "all keys" : "all keys with the prefix " + prefix);
    }
  }

  /** Requires access to an entity. */
  public static void entity(Principal who, String type, String id) {
    if (!who.scopes().hasEntity(type, id)) {
      throw refused(who, entities(who.scopes()), type + " " + id);
    }
  }

  /** Requires access to all data. */
  public static void all(Principal who, String what) {
    if (!who.scopes().isAll()) {
      throw new Problem(
          ProblemType.FORBIDDEN,
          "'"
              + who.name()
              + "' has restricted scopes, but "
              + what
              + " requires access to all data");
    }
  }

  private static String keys(Scopes scopes) {
    return scopes.keys().isEmpty()
        ? "no store keys"
        : "only keys with the prefix " + or(scopes.keys());
  }

  private static String entities(Scopes scopes) {
    return scopes.types().isEmpty()
        ? "no entities"
        : "only entities in the scope " + or(scopes.types());
  }

  private static String or(List<String> names) {
    return String.join(" or ", names);
  }

  private static Problem refused(Principal who, String allowed, String requested) {
    return new Problem(
        ProblemType.FORBIDDEN,
        "'"
            + who.name()
            + "' may "
            + (who.role() == Role.READ ? "read " : "write ")
            + allowed
            + ", but requested "
            + requested
            + (lacksSubject(who)
                ? "; its token lacks the claim sub, so it gets no scope with {sub}"
                : ""));
  }

  /** Recognizes a JWT by its expiry; a line of the tokens file that expires has some scope. */
  private static boolean lacksSubject(Principal who) {
    return !who.isSubject()
        && who.until().isPresent()
        && who.device().isEmpty()
        && who.scopes().keys().isEmpty()
        && who.scopes().types().isEmpty();
  }
}
