package dev.converge.node.cli.local;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import dev.converge.node.json.Json;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;

/**
 * The signer of development tokens. Its key exists only in memory, so no token outlives the
 * process. Thread-safe.
 */
final class DevIssuer {
  static final String AUDIENCE = "converge";

  private static final Duration LIFETIME = Duration.ofHours(1);

  private final URI url;
  private final ECKey key;

  DevIssuer(URI url) {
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

  /** Returns a user's token, in which {@code overrides} add to or replace the default claims. */
  String token(String user, ObjectNode overrides) {
    ObjectNode claims =
        Json.object()
            .put("iss", url.toString())
            .put("aud", AUDIENCE)
            .put("sub", user)
            .put("exp", Instant.now().plus(LIFETIME).getEpochSecond())
            .put("email", user.contains("@") ? user : user + "@example.com")
            .put("email_verified", true);
    claims.putArray("groups").add("everyone");
    claims.setAll(overrides);
    JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build();
    JWSObject token = new JWSObject(header, new Payload(Json.write(claims)));
    try {
      token.sign(new ECDSASigner(key));
    } catch (JOSEException e) {
      throw new IllegalStateException("this JVM cannot sign with ES256", e);
    }
    return token.serialize();
  }
}
