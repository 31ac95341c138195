package dev.converge.node.security.jwt;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueType;
import dev.converge.crdt.internal.ConfiguredPath;
import dev.converge.node.config.internal.AccessSettings;
import dev.converge.node.config.internal.ReferenceSettings;
import dev.converge.node.security.access.ReservedGroups;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.template.ScopeTemplates;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of {@code converge.security.jwt} that {@link dev.converge.node.config.JwtConfig}
 * lacks; {@code reference-converge.conf} describes them. Immutable.
 */
public final class JwtRules {
  private static final String PATH = "converge.security.jwt";

  final String audienceClaim;
  final List<String> userKeys;
  final List<String> userTypes;
  final List<String> unrestricted;

  /** The claim that lists a user's groups. */
  final Optional<String> groupsClaim;

  /** The claims that become {@code user.claims}. */
  final List<String> userClaims;

  /** The claim whose address gives a group, if {@link #verifiedClaim} is true. */
  final Optional<String> emailClaim;

  final String verifiedClaim;
  final ReservedGroups reserved;

  /** The CA certificates that verify the issuer, instead of the JVM's. */
  final Optional<Path> authorities;

  /** The types that have access rules; empty if the node has none. */
  final Set<String> ruledTypes;

  private final Map<Role, List<String>> roleNames = new EnumMap<>(Role.class);
  private final Optional<Role> defaultRole;
  private final Optional<Duration> deviceLifetime;

  private JwtRules(Config jwt, Set<String> ruledTypes, ReservedGroups reserved) {
    this.reserved = reserved;
    this.ruledTypes = ruledTypes;
    groupsClaim = jwt.hasPath("groups") ? Optional.of(jwt.getString("groups")) : Optional.empty();
    userClaims = strings(jwt, "claims");
    authorities =
        jwt.hasPath("authorities")
            ? Optional.of(ConfiguredPath.resolve(null, jwt.getString("authorities")).toPath())
            : Optional.empty();
    emailClaim = jwt.hasPath("email") ? Optional.of(jwt.getString("email")) : Optional.empty();
    verifiedClaim = jwt.getString("email-verified");
    audienceClaim = jwt.getString("audience-claim");
    userKeys = templates(jwt, "user-keys", false);
    userTypes = templates(jwt, "user-types", true);
    unrestricted = strings(jwt, "unrestricted");
    for (Role role : Role.values()) {
      roleNames.put(role, strings(jwt, "role-names." + role));
    }
    defaultRole =
        Optional.of(jwt.getString("default-role"))
            .filter(it -> !it.equals("none"))
            .map(Role::named);
    deviceLifetime =
        jwt.hasPath("device-lifetime")
            ? Optional.of(jwt.getDuration("device-lifetime"))
            : Optional.empty();
  }

  /**
   * Reads a node's settings, with defaults for those that are absent.
   *
   * @throws IllegalArgumentException if a scope template is unsafe
   */
  public static JwtRules of(Config settings) {
    Config defaults = ReferenceSettings.DEFAULTS;
    return new JwtRules(
        settings.withOnlyPath(PATH).withFallback(defaults.withOnlyPath(PATH)).getConfig(PATH),
        AccessSettings.types(settings),
        ReservedGroups.of(settings));
  }

  private static List<String> strings(Config jwt, String key) {
    return jwt.getValue(key).valueType() == ConfigValueType.LIST
        ? List.copyOf(jwt.getStringList(key))
        : List.of(jwt.getString(key));
  }

  /** Checks them again, as settings that a program passes have not been through the loader. */
  private static List<String> templates(Config jwt, String key, boolean areTypes) {
    List<String> templates = strings(jwt, key);
    Optional<String> problem = ScopeTemplates.problem(templates, areTypes);
    if (problem.isPresent()) {
      throw new IllegalArgumentException(PATH + "." + key + " " + problem.get());
    }
    return templates;
  }

  /** Returns the highest role that the values of the roles claim give, or the default role. */
  Optional<Role> role(List<String> values) {
    return roleNames.entrySet().stream()
        .filter(names -> !Collections.disjoint(names.getValue(), values))
        .map(Map.Entry::getKey)
        .max(Comparator.naturalOrder())
        .or(() -> defaultRole);
  }

  /** Returns the values of the roles claim that give a role. */
  List<String> knownRoles() {
    return roleNames.values().stream().flatMap(List::stream).toList();
  }

  /** Returns how long the token of a device lasts that is enrolled with a JWT, if that is set. */
  public Optional<Duration> deviceLifetime() {
    return deviceLifetime;
  }
}
