package dev.converge.node.security.jwt;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.JwtSettings;
import dev.converge.node.config.internal.RuleSettings;
import dev.converge.node.security.access.ReservedGroups;
import dev.converge.node.security.access.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The settings that turn the claims of a token into a caller. Immutable. */
public final class JwtRules {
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

  private JwtRules(RuleSettings rules) {
    JwtSettings jwt = rules.jwt();
    reserved = ReservedGroups.of(rules);
    ruledTypes = rules.access().rules().keySet();
    groupsClaim = jwt.groupsClaim();
    userClaims = jwt.userClaims();
    authorities = jwt.authorities();
    emailClaim = jwt.emailClaim();
    verifiedClaim = jwt.verifiedClaim();
    audienceClaim = jwt.audienceClaim();
    userKeys = jwt.userKeys();
    userTypes = jwt.userTypes();
    unrestricted = jwt.unrestricted();
    jwt.roleNames().forEach((role, names) -> roleNames.put(Role.named(role), names));
    defaultRole = jwt.defaultRole().map(Role::named);
    deviceLifetime = jwt.deviceLifetime();
  }

  /** Returns the rules of a node. */
  public static JwtRules of(NodeConfig node) {
    return new JwtRules(node.rules());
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
