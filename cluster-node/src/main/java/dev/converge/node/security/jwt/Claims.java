package dev.converge.node.security.jwt;

import dev.converge.node.config.JwtConfig;
import dev.converge.node.security.access.Credentials.RefusedException;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A mapping from a verified token's claims to a principal. Pure. */
final class Claims {
  /**
   * The claims that name the caller, in order of preference: users, then programs without a
   * subject.
   */
  private static final List<String> NAMES = List.of("sub", "client_id", "azp");

  private static final int LONGEST_NAME = 255;

  private final JwtConfig config;
  private final boolean requiresScopes;

  Claims(JwtConfig config, boolean requiresScopes) {
    this.config = config;
    this.requiresScopes = requiresScopes;
  }

  /**
   * Derives the caller's identity and permissions.
   *
   * @param until when the token ends
   * @throws RefusedException if it names nobody, or allows nothing; says which claim is missing
   */
  Principal principal(Map<String, Object> claims, Instant until) throws RefusedException {
    String name = name(claims);
    Role role = null;
    for (Role each : Role.values()) {
      if (texts(claims, config.roles(), " ").orElse(List.of()).contains(each.toString())) {
        role = each;
      }
    }
    if (role == null) {
      throw new RefusedException(
          "'"
              + name
              + "' has none of the roles read, write and operate in the claim "
              + config.roles());
    }
    Scopes scopes = Scopes.said(scope(claims, config.keys()), scope(claims, config.types()));
    return new Principal(name, role, scopes, Optional.of(until));
  }

  private Optional<List<String>> scope(Map<String, Object> claims, String path)
      throws RefusedException {
    Optional<List<String>> said = texts(claims, path, null);
    if (!requiresScopes) {
      return said;
    }
    return Optional.of(
        said.orElse(List.of()).stream()
            .filter(each -> !each.isBlank())
            .map(each -> each.equals("*") ? "" : each)
            .toList());
  }

  private static String name(Map<String, Object> claims) throws RefusedException {
    for (String each : NAMES) {
      if (claims.get(each) instanceof String name && !name.isBlank()) {
        return name.length() > LONGEST_NAME ? name.substring(0, LONGEST_NAME) : name;
      }
    }
    throw new RefusedException("the token names nobody in its claim sub");
  }

  /**
   * Returns the texts of a claim: a list, or one text.
   *
   * @param between what stands between several in one text; null if it is one
   * @return empty if there is no such claim
   * @throws RefusedException if it is something else: what should narrow must not be passed over
   */
  private static Optional<List<String>> texts(
      Map<String, Object> claims, String path, @Nullable String between) throws RefusedException {
    Object value = find(claims, path);
    if (value == null) {
      return Optional.empty();
    }
    if (value instanceof String text) {
      if (text.isBlank()) {
        return Optional.of(List.of());
      }
      return Optional.of(between == null ? List.of(text) : List.of(text.split(between)));
    }
    List<String> texts = new ArrayList<>();
    for (Object each : value instanceof List<?> list ? list : List.of(value)) {
      if (!(each instanceof String text)) {
        throw new RefusedException("the token's claim " + path + " is no list of texts");
      }
      texts.add(text);
    }
    return Optional.of(texts);
  }

  /**
   * Finds a claim by path; claim names may contain dots themselves, as those starting with https://
   * do. Issuers write null for an empty list.
   */
  private static @Nullable Object find(Map<?, ?> claims, String path) {
    Object whole = claims.get(path);
    if (whole == null && claims.containsKey(path)) {
      return List.of();
    }
    for (int dot = path.indexOf('.'); whole == null && dot > 0; dot = path.indexOf('.', dot + 1)) {
      if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
        whole = find(inner, path.substring(dot + 1));
      }
    }
    return whole;
  }
}
