package dev.converge.node.security.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.config.JwtConfig;
import dev.converge.node.security.access.Credentials.RefusedException;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.PrincipalJson;
import dev.converge.node.security.access.ReservedGroups;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.User;
import dev.converge.node.security.template.ScopeTemplates;
import java.text.Normalizer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A mapping from a verified token's claims to a principal. Pure. */
final class Claims {
  /**
   * The claims that name the caller, in order of preference: users, then programs without a
   * subject.
   */
  private static final List<String> NAMES = List.of("sub", "client_id", "azp");

  private static final int LONGEST_NAME = 255;

  /** The spellings of true among providers: a boolean, a string or a number. */
  private static final Set<String> TRUE = Set.of("true", "1");

  /** The result of {@link #find} for a claim that is null; an empty list of its own identity. */
  private static final List<Object> NULL = Collections.unmodifiableList(new ArrayList<>());

  private final JwtConfig config;
  private final JwtRules rules;

  Claims(JwtConfig config, JwtRules rules) {
    this.config = config;
    this.rules = rules;
  }

  /**
   * Derives the caller's identity and permissions.
   *
   * @param until when the token ends
   * @throws RefusedException if it names nobody, or allows nothing; says which claim is missing
   */
  Principal principal(Map<String, Object> claims, Instant until) throws RefusedException {
    return permissions(claims, until)
        .withSubject(claims.get("sub") instanceof String sub && !sub.isBlank());
  }

  private Principal permissions(Map<String, Object> claims, Instant until) throws RefusedException {
    String name = name(claims);
    checkOverage(name, claims, List.of(config.roles(), config.keys(), config.types()));
    List<String> roles = texts(claims, config.roles(), " ").orElse(List.of());
    Optional<Role> role = rules.role(roles);
    if (role.isEmpty()) {
      throw new RefusedException(
          "'%s' has none of the roles %s in the claim %s"
              .formatted(name, String.join(", ", rules.knownRoles()), config.roles()));
    }
    if (!Collections.disjoint(rules.unrestricted, roles)) {
      return new Principal(name, role.get(), Scopes.ALL, Optional.of(until));
    }
    Optional<List<String>> keys = scope(claims, config.keys(), rules.userKeys);
    Optional<List<String>> types = scope(claims, config.types(), rules.userTypes);
    // Without any scope, a token gets only what the access rules grant.
    Scopes scopes =
        keys.isEmpty() && types.isEmpty() && rules.ruledTypes.isEmpty()
            ? new Scopes(List.of(), List.of())
            : Scopes.said(keys, types);
    if (rules.ruledTypes.isEmpty()) {
      return new Principal(name, role.get(), scopes, Optional.of(until));
    }
    // With these scopes, a route that knows nothing of rules denies the store and other types.
    return new Principal(
        name,
        role.get(),
        scopes.onlyTypes(rules.ruledTypes),
        Optional.of(until),
        Optional.empty(),
        Optional.of(user(name, claims)));
  }

  private User user(String name, Map<String, Object> claims) throws RefusedException {
    // A client's id is the same for all of its users, and may equal a user's subject.
    if (!(claims.get("sub") instanceof String sub) || sub.isBlank()) {
      throw new RefusedException(
          "access rules require the claim sub, which the token of '%s' lacks".formatted(name));
    }
    Set<String> groups = new HashSet<>();
    if (rules.groupsClaim.isPresent()) {
      String claim = rules.groupsClaim.get();
      checkOverage(name, claims, List.of(claim));
      groups.addAll(texts(claims, claim, null).orElse(List.of()));
      groups.removeIf(rules.reserved::has);
    }
    verifiedAddress(claims).ifPresent(address -> groups.add(ReservedGroups.EMAIL + address));
    checkOverage(name, claims, rules.userClaims);
    return User.of(name, groups).withClaims(listed(claims));
  }

  /** Returns the user's e-mail address in lower case, if the provider vouches for it. */
  private Optional<String> verifiedAddress(Map<String, Object> claims) {
    String isVerified = String.valueOf(find(claims, rules.verifiedClaim)).toLowerCase(Locale.ROOT);
    // In lower case, the Kelvin sign would be a k, and thus part of somebody else's address.
    return rules.emailClaim.isPresent()
            && TRUE.contains(isVerified)
            && find(claims, rules.emailClaim.get()) instanceof String address
            && address.indexOf('@') > 0
            && UTF_8.newEncoder().canEncode(address)
            && Normalizer.isNormalized(address, Normalizer.Form.NFC)
        ? Optional.of(address.toLowerCase(Locale.ROOT))
        : Optional.empty();
  }

  /** Returns the claims for the rules, exactly as another worker will read them. */
  private Map<String, Object> listed(Map<String, Object> claims) throws RefusedException {
    Map<String, Object> listed = new HashMap<>();
    for (String path : rules.userClaims) {
      Object value = find(claims, path);
      if (value != null && value != NULL) {
        listed.put(path, value instanceof Date time ? time.toInstant().getEpochSecond() : value);
      }
    }
    try {
      return listed.isEmpty()
          ? listed
          : PrincipalJson.readClaims(PrincipalJson.writeClaims(listed));
    } catch (IllegalArgumentException e) {
      throw new RefusedException(
          "the token's claims " + rules.userClaims + " cannot be read: " + e.getMessage());
    }
  }

  /** Refuses a token from which the issuer has left out a claim because of its size. */
  private static void checkOverage(String name, Map<String, Object> claims, List<String> needed)
      throws RefusedException {
    for (String claim : needed) {
      if ((claims.get("_claim_names") instanceof Map<?, ?> moved && moved.containsKey(claim))
          || (claim.equals("groups") && claims.containsKey("hasgroups"))) {
        throw new RefusedException(
            ("the issuer omitted the claim %s from the token of '%s' because it is too long;"
                    + " use app roles, or fewer groups")
                .formatted(claim, name));
      }
    }
  }

  /** Returns the prefixes of a claim and of the templates; empty if there are neither. */
  private Optional<List<String>> scope(
      Map<String, Object> claims, String path, List<String> templates) throws RefusedException {
    Optional<List<String>> said = texts(claims, path, null);
    if (said.isEmpty() && templates.isEmpty()) {
      return said;
    }
    List<String> prefixes = new ArrayList<>();
    for (String each : said.orElse(List.of())) {
      if (!each.isBlank()) {
        prefixes.add(each.equals("*") ? "" : each);
      }
    }
    for (String template : templates) {
      if (!template.contains(ScopeTemplates.SUB)) {
        prefixes.add(template.equals("*") ? "" : template);
      } else if (claims.get("sub") instanceof String sub && !sub.isBlank()) {
        // Only sub will do: a client's id is the same for all of its users.
        prefixes.add(ScopeTemplates.expand(template, sub));
      }
    }
    return Optional.of(prefixes);
  }

  private static String name(Map<String, Object> claims) throws RefusedException {
    for (String each : NAMES) {
      if (claims.get(each) instanceof String name && !name.isBlank()) {
        if (!UTF_8.newEncoder().canEncode(name)) {
          throw new RefusedException("the token's claim " + each + " is not well-formed Unicode");
        }
        return Principal.shortened(name, LONGEST_NAME);
      }
    }
    throw new RefusedException(
        "the token does not identify the caller: the claim sub is missing or blank");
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
        throw new RefusedException("the token's claim " + path + " must be a list of strings");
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
      return NULL;
    }
    for (int dot = path.indexOf('.'); whole == null && dot > 0; dot = path.indexOf('.', dot + 1)) {
      if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
        whole = find(inner, path.substring(dot + 1));
      }
    }
    return whole;
  }
}
