package dev.converge.node.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A node's authentication and authorization settings. Immutable.
 *
 * @param tokensFile the tokens file; empty if there is none
 * @param jwt the identity provider whose JSON Web Tokens are accepted; empty to accept none
 * @param withoutToken the permissions of callers without a token
 * @param exposed what the node does if it accepts commands from the network without a token
 * @param audit which requests are written to the audit log
 */
public record AccessConfig(
    Optional<Path> tokensFile,
    Optional<JwtConfig> jwt,
    WithoutToken withoutToken,
    Exposed exposed,
    AuditLevel audit) {
  /** The defaults of {@code reference-converge.conf}. */
  public static final AccessConfig DEFAULT =
      new AccessConfig(Optional.empty(), WithoutToken.AUTO, Exposed.WARN);

  /** Creates settings without JWT authentication, and with the default audit level. */
  public AccessConfig(Optional<Path> tokensFile, WithoutToken withoutToken, Exposed exposed) {
    this(tokensFile, Optional.empty(), withoutToken, exposed, AuditLevel.OPERATE);
  }

  /** The permissions of callers without a token. */
  public enum WithoutToken {
    /** Full access if no token authentication is configured, and no access otherwise. */
    AUTO,
    /** No access. */
    NONE,
    /** The permissions of the role {@code read}. */
    READ,
    /** The permissions of the role {@code write}. */
    WRITE,
    /** Full access. */
    OPERATE
  }

  /** What a node does if it accepts commands from the network without a token. */
  public enum Exposed {
    /** Logs a warning and starts. */
    WARN,
    /** Fails to start. */
    REFUSE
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
  static AccessConfig of(Section security, boolean hasRules) {
    Section jwtSection = security.section("jwt");
    Optional<JwtConfig> jwt = JwtConfig.of(jwtSection, hasRules);
    jwtSection.finish();
    // Only validated here: the HTTP API reads it from the actor system's settings.
    if (!security.flag("idempotency-per-caller")
        && (jwt.isPresent() || security.has("tokens-file"))) {
      security.warning(
          "idempotency-per-caller",
          "is off, so callers that write to the same entity share its idempotency keys; set it to"
              + " on once all nodes are upgraded");
    }
    return new AccessConfig(
        security.has("tokens-file")
            ? Optional.of(security.path("tokens-file", "must be the path of a file"))
            : Optional.empty(),
        jwt,
        security.choice("without-token", WithoutToken.values()),
        security.choice("exposed", Exposed.values()),
        security.choice("audit", AuditLevel.values()));
  }
}
