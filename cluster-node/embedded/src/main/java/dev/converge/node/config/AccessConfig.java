package dev.converge.node.config;

import dev.converge.node.config.internal.Section;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * A node's authentication and authorization settings. Immutable.
 *
 * @param tokensFile the tokens file; empty if there is none
 * @param jwt the identity provider whose JSON Web Tokens are accepted; empty to accept none
 * @param withoutToken the permissions of callers without a token
 * @param audit which requests are written to the audit log
 * @param onBehalfOf the callers that may name the user for whom they write, besides operators
 */
public record AccessConfig(
    Optional<Path> tokensFile,
    Optional<JwtConfig> jwt,
    WithoutToken withoutToken,
    AuditLevel audit,
    Set<String> onBehalfOf) {
  /** The defaults of {@code reference-converge.conf}. */
  public static final AccessConfig DEFAULT = new AccessConfig(Optional.empty(), WithoutToken.NONE);

  /** Makes every caller an operator. A node accepts this only if its HTTP API is on loopback. */
  public static final AccessConfig ANONYMOUS_OPERATORS =
      new AccessConfig(Optional.empty(), WithoutToken.OPERATE);

  /** Copies the names. */
  public AccessConfig {
    onBehalfOf = Set.copyOf(onBehalfOf);
  }

  /** Creates settings with which only operators write on behalf of users. */
  public AccessConfig(
      Optional<Path> tokensFile,
      Optional<JwtConfig> jwt,
      WithoutToken withoutToken,
      AuditLevel audit) {
    this(tokensFile, jwt, withoutToken, audit, Set.of());
  }

  /** Creates settings without JWT authentication, and with the default audit level. */
  public AccessConfig(Optional<Path> tokensFile, WithoutToken withoutToken) {
    this(tokensFile, Optional.empty(), withoutToken, AuditLevel.OPERATE);
  }

  /** The permissions of callers without a token. */
  public enum WithoutToken {
    /** No access. */
    NONE,
    /** The permissions of the role {@code read}. */
    READ,
    /** The permissions of the role {@code write}. */
    WRITE,
    /** Full access. */
    OPERATE
  }

  /** The requests to record in the audit log. All levels except {@link #NONE} include denials. */
  public enum AuditLevel {
    /** Requests that require the role {@code operate}. */
    OPERATE,
    /** No requests. */
    NONE,
    /** Requests that require the role {@code write} or higher. */
    WRITE,
    /** All requests that require a role. */
    READ
  }

  /** Returns whether token authentication is configured. */
  public boolean hasTokens() {
    return tokensFile.isPresent() || jwt.isPresent();
  }

  /** Reads it from {@code converge.security}. */
  static AccessConfig of(Section security) {
    Optional<JwtConfig> jwt = JwtConfig.of(security.section("jwt"));
    security.removed("exposed", "a node never accepts anonymous writes from the network");
    security.removed("idempotency-per-caller", "idempotency keys always belong to their caller");
    return new AccessConfig(
        security.has("tokens-file")
            ? Optional.of(security.path("tokens-file", "must be the path of a file"))
            : Optional.empty(),
        jwt,
        security.choice("without-token", WithoutToken.values()),
        security.choice("audit", AuditLevel.values()),
        Set.copyOf(
            security.texts(
                "on-behalf-of", name -> !name.isEmpty(), "must be a list of callers' names")));
  }
}
