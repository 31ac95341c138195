package dev.converge.node.security.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSSignerFactory;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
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
import javax.net.ssl.SSLContext;

/** An identity provider on this machine: a discovery document, a set of keys, and tokens. */
public final class Issuer implements AutoCloseable {
  private final HttpServer server;
  private final AtomicInteger made = new AtomicInteger();

  /** The number of requests for the issuer's keys. */
  final AtomicInteger asked = new AtomicInteger();

  volatile boolean isDown;
  private final String path;
  private final JWSAlgorithm algorithm;
  private volatile JWK key;

  /** Starts an issuer with a first key. */
  public Issuer() throws IOException, JOSEException {
    this("", "/keys", JWSAlgorithm.ES256, Map.of());
  }

  /** Starts an issuer that serves HTTPS. */
  Issuer(SSLContext tls) throws IOException, JOSEException {
    this("", "/keys", JWSAlgorithm.ES256, Map.of(), https(tls));
  }

  /**
   * Starts an issuer with the layout of a provider.
   *
   * @param path the path of its {@code iss}
   * @param keysPath the path of its key set
   * @param keyFields the provider's further members of a published key
   */
  Issuer(String path, String keysPath, JWSAlgorithm algorithm, Map<String, Object> keyFields)
      throws IOException, JOSEException {
    this(path, keysPath, algorithm, keyFields, HttpServer.create());
  }

  private Issuer(
      String path,
      String keysPath,
      JWSAlgorithm algorithm,
      Map<String, Object> keyFields,
      HttpServer server)
      throws IOException, JOSEException {
    this.path = path;
    this.algorithm = algorithm;
    this.key = newKey();
    this.server = server;
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        path.replaceFirst("/$", "") + "/.well-known/openid-configuration",
        exchange -> {
          asked.incrementAndGet();
          answer(exchange, Map.of("issuer", url().toString(), "jwks_uri", origin() + keysPath));
        });
    server.createContext(
        keysPath,
        exchange -> {
          Map<String, Object> published = key.toPublicJWK().toJSONObject();
          published.putAll(keyFields);
          answer(exchange, Map.of("keys", List.of(published)));
        });
    server.start();
  }

  private static HttpServer https(SSLContext tls) throws IOException {
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    return server;
  }

  private JWK newKey() throws JOSEException {
    String id = "key-" + made.incrementAndGet();
    return algorithm.equals(JWSAlgorithm.RS256)
        ? new RSAKeyGenerator(2048).keyID(id).generate()
        : new ECKeyGenerator(Curve.P_256).keyID(id).generate();
  }

  private void answer(HttpExchange exchange, Map<String, ?> json) throws IOException {
    try (exchange) {
      byte[] bytes = JSONObjectUtils.toJSONString(json).getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(isDown ? 503 : 200, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  String origin() {
    String scheme = server instanceof HttpsServer ? "https" : "http";
    return scheme + "://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Returns the issuer's name. */
  public URI url() {
    return URI.create(origin() + path);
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
  public JWTClaimsSet.Builder claims() {
    return new JWTClaimsSet.Builder()
        .issuer(url().toString())
        .audience(List.of("account", "converge"))
        .subject("alice")
        .expirationTime(Date.from(Instant.now().plusSeconds(600)))
        .claim("realm_access", Map.of("roles", List.of("offline_access", "write")));
  }

  /** Returns a token with these claims. */
  public String sign(JWTClaimsSet claims) throws JOSEException {
    return sign(claims, "");
  }

  /** Returns a token with the header {@code typ}, unless that is empty. */
  String sign(JWTClaimsSet claims, String type) throws JOSEException {
    JWSHeader.Builder header = new JWSHeader.Builder(algorithm).keyID(key.getKeyID());
    SignedJWT token =
        new SignedJWT(
            (type.isEmpty() ? header : header.type(new JOSEObjectType(type))).build(), claims);
    token.sign(new DefaultJWSSignerFactory().createJWSSigner(key, algorithm));
    return token.serialize();
  }

  /** Returns a token for somebody with a role. */
  public String token(String subject, String role) throws JOSEException {
    return sign(
        claims().subject(subject).claim("realm_access", Map.of("roles", List.of(role))).build());
  }

  /** Returns a token for a writer with further claims. */
  public String token(String subject, Map<String, ?> more) throws JOSEException {
    JWTClaimsSet.Builder claims = claims().subject(subject);
    more.forEach(claims::claim);
    return sign(claims.build());
  }

  ECKey key() {
    return key.toECKey();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
