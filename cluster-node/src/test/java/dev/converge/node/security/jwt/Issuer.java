package dev.converge.node.security.jwt;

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
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.converge.node.config.JwtConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** An identity provider on this machine: a discovery document, a set of keys, and tokens. */
public final class Issuer implements AutoCloseable {
  private final HttpServer server;
  private final AtomicInteger made = new AtomicInteger();

  /** The number of requests for the issuer's keys. */
  final AtomicInteger asked = new AtomicInteger();

  volatile boolean isDown;
  private volatile ECKey key;

  /** Starts an issuer with a first key. */
  public Issuer() throws IOException, JOSEException {
    this.key = newKey();
    this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/.well-known/openid-configuration",
        exchange -> {
          asked.incrementAndGet();
          answer(exchange, "{\"issuer\":\"" + url() + "\",\"jwks_uri\":\"" + url() + "/keys\"}");
        });
    server.createContext("/keys", exchange -> answer(exchange, new JWKSet(key).toString(true)));
    server.start();
  }

  private ECKey newKey() throws JOSEException {
    return new ECKeyGenerator(Curve.P_256).keyID("key-" + made.incrementAndGet()).generate();
  }

  private void answer(HttpExchange exchange, String json) throws IOException {
    try (exchange) {
      byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(isDown ? 503 : 200, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  /** Returns a node's settings for this issuer. */
  public JwtConfig config() {
    return new JwtConfig(
        url(),
        "converge",
        Optional.empty(),
        "realm_access.roles",
        "converge_keys",
        "converge_types");
  }

  /** Replaces the key, discarding the old one. */
  void rotate() throws JOSEException {
    key = newKey();
  }

  /** Returns the claims of a valid token for a writer. */
  JWTClaimsSet.Builder claims() {
    return new JWTClaimsSet.Builder()
        .issuer(url().toString())
        .audience(List.of("account", "converge"))
        .subject("alice")
        .expirationTime(Date.from(Instant.now().plusSeconds(600)))
        .claim("realm_access", Map.of("roles", List.of("offline_access", "write")));
  }

  String sign(JWTClaimsSet claims) throws JOSEException {
    SignedJWT token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(), claims);
    token.sign(new ECDSASigner(key));
    return token.serialize();
  }

  /** Returns a token for somebody with a role. */
  public String token(String subject, String role) throws JOSEException {
    return sign(
        claims().subject(subject).claim("realm_access", Map.of("roles", List.of(role))).build());
  }

  ECKey key() {
    return key;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
