package dev.converge.multinode.release;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Date;
import java.util.List;

/** An identity provider on loopback, because access rules apply only to the users of one. */
final class Issuer implements AutoCloseable {
  private static final String NAME = "https://id.example";

  private final ECKey key = new ECKeyGenerator(Curve.P_256).keyID("test").generate();
  private final HttpServer server;

  Issuer(int port) throws IOException, JOSEException {
    byte[] keys = new JWKSet(key.toPublicJWK()).toString().getBytes(UTF_8);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.createContext(
        "/keys",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, keys.length);
            exchange.getResponseBody().write(keys);
          }
        });
    server.start();
  }

  /** Returns a node's settings. The role {@code operate} is exempt from the access rules. */
  String settings() {
    return """
    converge.security.jwt {
      issuer = "%s", audience = converge, jwks = "http://127.0.0.1:%s/keys"
      roles = roles, unrestricted = [operate]
    }
    """
        .formatted(NAME, server.getAddress().getPort());
  }

  String token(String user, String role) {
    JWTClaimsSet claims =
        new JWTClaimsSet.Builder()
            .issuer(NAME)
            .audience("converge")
            .subject(user)
            .expirationTime(Date.from(Instant.now().plusSeconds(3_600)))
            .claim("roles", List.of(role))
            .build();
    SignedJWT token =
        new SignedJWT(new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("test").build(), claims);
    try {
      token.sign(new ECDSASigner(key));
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
    return token.serialize();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
