package dev.converge.examples.web;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A stand-in for an identity provider, for demonstration only: it signs tokens without
 * authenticating anyone. Its key exists only in memory. Thread-safe.
 */
final class DemoIssuer {
  static final String AUDIENCE = "converge";
  static final String ROLES_CLAIM = "roles";
  static final String ADMIN = "admin";

  private static final Duration LIFETIME = Duration.ofHours(1);

  /** The printed token cannot be renewed. Every token also ends with the key, at the next start. */
  private static final Duration OPERATOR_LIFETIME = Duration.ofDays(30);

  private final URI url;
  private final Map<String, Map<String, Object>> users;
  private final ECKey key;

  DemoIssuer(URI url, Map<String, Map<String, Object>> users) {
    this.users = users;
    this.url = url;
    try {
      this.key = new ECKeyGenerator(Curve.P_256).keyIDFromThumbprint(true).generate();
    } catch (JOSEException e) {
      throw new IllegalStateException("this JVM cannot generate a P-256 key", e);
    }
  }

  /** Returns the public key as a JSON Web Key Set. */
  String keys() {
    return new JWKSet(key.toPublicJWK()).toString();
  }

  /** Returns a token for a demo user. Documents grant the memberships, so it names none. */
  Optional<String> userToken(String user) {
    return Optional.ofNullable(users.get(user))
        .map(claims -> sign(user, List.of("write"), claims, LIFETIME));
  }

  /** Returns an operator's token, which is exempt from the access rules. It is never served. */
  String adminToken() {
    return sign(ADMIN, List.of("operate", ADMIN), Map.of(), OPERATOR_LIFETIME);
  }

  private String sign(
      String subject, List<String> roles, Map<String, Object> further, Duration lifetime) {
    JWTClaimsSet.Builder claims =
        new JWTClaimsSet.Builder()
            .issuer(url.toString())
            .audience(AUDIENCE)
            .subject(subject)
            .expirationTime(Date.from(Instant.now().plus(lifetime)))
            .claim(ROLES_CLAIM, roles);
    further.forEach(claims::claim);
    JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build();
    SignedJWT token = new SignedJWT(header, claims.build());
    try {
      token.sign(new ECDSASigner(key));
    } catch (JOSEException e) {
      throw new IllegalStateException("this JVM cannot sign with ES256", e);
    }
    return token.serialize();
  }
}
