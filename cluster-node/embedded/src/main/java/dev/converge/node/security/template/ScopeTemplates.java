package dev.converge.node.security.template;

import java.util.List;
import java.util.Optional;

/**
 * Scopes such as {@code note:{sub}/}, which give each user a prefix. A slash ends the name and is
 * escaped within it, so no user's prefix begins with another's. Pure.
 */
public final class ScopeTemplates {
  /** The placeholder for the token's subject. */
  public static final String SUB = "{sub}";

  private ScopeTemplates() {}

  /** Fills in a subject. */
  public static String expand(String template, String sub) {
    return template.replace(SUB, sub.replace("%", "%25").replace("/", "%2F"));
  }

  /**
   * Returns why a subject could reach another user's data through these templates; empty if none
   * can.
   *
   * @param areTypes whether they are of the form {@code TYPE:PREFIX}, or else prefixes of keys
   */
  public static Optional<String> problem(List<String> templates, boolean areTypes) {
    for (String one : templates) {
      if (one.isBlank() || !one.matches("[^{}]*(\\{sub}/[^{}]*)?")) {
        return Optional.of(
            "contains '"
                + one
                + "'; a scope must not be blank, and may contain {sub} once, followed by /");
      }
      if (areTypes && one.contains(SUB) && !one.matches("[^{:]+:.*")) {
        return Optional.of(
            "contains '" + one + "'; specify the type before {sub}, as in note:{sub}/");
      }
    }
    List<String> personal = templates.stream().filter(one -> one.contains(SUB)).toList();
    for (String outer : personal) {
      for (String inner : personal) {
        if (encloses(outer, inner, areTypes)) {
          return Optional.of(
              ("contains '%s', which could give one user access to the '%s' of other users;"
                      + " use a distinct prefix for each")
                  .formatted(outer, inner));
        }
      }
    }
    return Optional.empty();
  }

  private static boolean encloses(String outer, String inner, boolean areTypes) {
    String outerType = areTypes ? outer.substring(0, outer.indexOf(':') + 1) : "";
    String innerType = areTypes ? inner.substring(0, inner.indexOf(':') + 1) : "";
    String outerPrefix = outer.substring(outerType.length(), outer.indexOf(SUB));
    String innerPrefix = inner.substring(innerType.length(), inner.indexOf(SUB));
    return (outerType.equals(innerType) || outerType.equals("*:") || innerType.equals("*:"))
        && innerPrefix.startsWith(outerPrefix)
        && !innerPrefix.equals(outerPrefix);
  }
}
