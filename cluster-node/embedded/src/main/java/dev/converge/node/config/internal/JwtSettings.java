package dev.converge.node.config.internal;

import dev.converge.node.security.template.ScopeTemplates;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of {@code converge.security.jwt} that {@link dev.converge.node.config.JwtConfig}
 * lacks; {@code reference-converge.conf} describes them.
 *
 * @param roleNames the values of the roles claim, by the name of the role that they give
 * @param groupsClaim the claim that lists a user's groups
 * @param emailClaim the claim whose address gives a group, if {@code verifiedClaim} is true
 * @param userClaims the claims that become {@code user.claims}
 * @param authorities the CA certificates that verify the issuer, instead of the JVM's
 */
public record JwtSettings(
    List<String> userKeys,
    List<String> userTypes,
    Map<String, List<String>> roleNames,
    List<String> unrestricted,
    Optional<String> defaultRole,
    String audienceClaim,
    Optional<String> groupsClaim,
    Optional<String> emailClaim,
    String verifiedClaim,
    List<String> userClaims,
    Optional<Path> authorities,
    Optional<Duration> deviceLifetime) {
  private static final String ROLE_VALUES = "must be a list of values of the roles claim";

  static JwtSettings read(Section jwt) {
    return new JwtSettings(
        templates(jwt, "user-keys", false),
        templates(jwt, "user-types", true),
        roleNames(jwt.section("role-names")),
        names(jwt, "unrestricted", ROLE_VALUES),
        Optional.of(
                jwt.text(
                    "default-role",
                    Set.of("none", "read", "write")::contains,
                    "must be one of none, read, write",
                    "none"))
            .filter(role -> !role.equals("none")),
        jwt.text(
            "audience-claim",
            Set.of("aud", "client_id")::contains,
            "must be one of aud, client_id",
            "aud"),
        claim(jwt, "groups"),
        claim(jwt, "email"),
        claim(jwt, "email-verified").orElse("email_verified"),
        names(jwt, "claims", "must be a list of names of claims"),
        jwt.has("authorities")
            ? Optional.of(jwt.path("authorities", "must be the path of a PEM file"))
            : Optional.empty(),
        jwt.has("device-lifetime")
            ? Optional.of(
                jwt.duration(
                    "device-lifetime",
                    Duration.ofMinutes(1),
                    Duration.ofDays(36_500),
                    "must be a duration from 1m to 36500d"))
            : Optional.empty());
  }

  private static List<String> templates(Section jwt, String key, boolean areTypes) {
    List<String> templates = jwt.texts(key, _ -> true, "must be a list of scopes");
    ScopeTemplates.problem(templates, areTypes).ifPresent(problem -> jwt.problem(key, problem));
    return List.copyOf(templates);
  }

  private static Map<String, List<String>> roleNames(Section section) {
    Map<String, List<String>> roles = new HashMap<>();
    for (String role : List.of("read", "write", "operate")) {
      roles.put(role, names(section, role, ROLE_VALUES));
    }
    section.finish();
    return Map.copyOf(roles);
  }

  private static List<String> names(Section section, String key, String description) {
    return List.copyOf(section.texts(key, text -> !text.isBlank(), description));
  }

  private static Optional<String> claim(Section jwt, String key) {
    return jwt.has(key)
        ? Optional.of(
            jwt.text(key, text -> !text.isBlank(), "must be the name of a claim", "invalid"))
        : Optional.empty();
  }
}
