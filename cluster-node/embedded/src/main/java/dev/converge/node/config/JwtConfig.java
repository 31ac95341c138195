package dev.converge.node.config;

import dev.converge.node.config.internal.Section;
import java.net.URI;
import java.util.Optional;

/**
 * The settings for accepting JSON Web Tokens from an OpenID Connect (OIDC) provider. Immutable.
 *
 * @param issuer the required {@code iss} claim, and the base URL of the discovery document
 * @param audience the required audience
 * @param jwks the URL of the signing keys; empty to use the one in the discovery document
 * @param roles the claim that contains the caller's roles; dots select nested fields
 * @param keys the claim that lists the store key prefixes that the caller may access
 * @param types the claim that lists the entity types that the caller may access
 */
public record JwtConfig(
    URI issuer, String audience, Optional<URI> jwks, String roles, String keys, String types) {
  private static final String URL =
      "must be a URL such as https://id.example/realms/shop (http is accepted only on loopback,"
          + " because anyone on the path could replace the signing keys)";

  /**
   * Checks the URLs.
   *
   * @throws IllegalArgumentException if one is on a network and does not use TLS
   */
  public JwtConfig {
    if (!isTrusted(issuer) || !isTrusted(jwks.orElse(issuer))) {
      throw new IllegalArgumentException("each of a JWT's issuer and jwks " + URL);
    }
  }

  /** Reads {@code converge.security.jwt}; empty where it names no issuer. */
  static Optional<JwtConfig> of(Section jwt) {
    String roles = claim(jwt, "roles");
    String keys = claim(jwt, "keys");
    String types = claim(jwt, "types");
    jwt.removed("require-scopes", "a token never gets more than its scopes and the access rules");

    if (!jwt.has("issuer") && !jwt.has("audience") && !jwt.has("jwks")) {
      return Optional.empty();
    }
    return Optional.of(
        new JwtConfig(
            address(jwt, "issuer"),
            jwt.text(
                "audience",
                text -> !text.isBlank(),
                "must be the audience (aud) of this cluster's tokens",
                "invalid"),
            jwt.has("jwks") ? Optional.of(address(jwt, "jwks")) : Optional.empty(),
            roles,
            keys,
            types));
  }

  private static String claim(Section jwt, String key) {
    return jwt.text(key, text -> !text.isBlank(), "must be the name of a claim", "invalid");
  }

  private static URI address(Section jwt, String key) {
    return URI.create(jwt.text(key, JwtConfig::isAddress, URL, "https://invalid"));
  }

  private static boolean isAddress(String text) {
    try {
      return isTrusted(URI.create(text));
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Returns whether signing keys may be fetched from a URL: with TLS, or from this machine. */
  private static boolean isTrusted(URI url) {
    return url.getHost() != null
        && ("https".equals(url.getScheme())
            || ("http".equals(url.getScheme())
                && new NodeConfig.Endpoint(url.getHost(), 0).isLoopback()));
  }
}
