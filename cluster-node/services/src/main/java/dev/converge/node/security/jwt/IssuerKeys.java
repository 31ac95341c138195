package dev.converge.node.security.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSetCacheRefreshEvaluator;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.jwk.source.JWKSetUnavailableException;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.ResourceRetriever;
import dev.converge.node.config.JwtConfig;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.node.security.CaCertificates;
import dev.converge.replica.logging.Loggers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.text.ParseException;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Fetches an issuer's keys from the address in its discovery document (OpenID Connect Discovery
 * 1.0, 4) or in the configuration. It blocks and does not cache, so frequent callers must keep the
 * keys.
 */
final class IssuerKeys implements JWKSetSource<SecurityContext> {
  private static final Logger LOG = Loggers.of(IssuerKeys.class);
  private static final int CONNECT_MILLIS = 2_000;
  private static final int READ_MILLIS = 5_000;
  private static final int MAX_BYTES = 1 << 20;

  private static final String AUTHORITIES = "converge.security.jwt.authorities";

  private static final String UNREACHABLE =
      "its issuer's signing keys cannot be fetched; retry later";
  private static final String UNTRUSTED =
      "its issuer's certificate is not trusted; set "
          + AUTHORITIES
          + " to a PEM file with the CA that signed it";

  private final JwtConfig config;
  private final ResourceRetriever web;
  private volatile @Nullable String problem;

  IssuerKeys(JwtConfig config, Optional<Path> authorities) {
    this.config = config;
    SSLSocketFactory sockets = authorities.map(IssuerKeys::trusting).orElse(null);
    this.web = new DefaultResourceRetriever(CONNECT_MILLIS, READ_MILLIS, MAX_BYTES, true, sockets);
  }

  private static SSLSocketFactory trusting(Path authorities) {
    try {
      return CaCertificates.trusting(authorities).getSocketFactory();
    } catch (IOException e) {
      throw new IllegalStateException(AUTHORITIES + ": " + e.getMessage(), e);
    }
  }

  @Override
  public JWKSet getJWKSet(
      JWKSetCacheRefreshEvaluator refresh, long currentTime, SecurityContext context)
      throws KeySourceException {
    try {
      URI address = config.jwks().isPresent() ? config.jwks().get() : discovered();
      JWKSet keys = JWKSet.parse(web.retrieveResource(address.toURL()).getContent());
      if (problem != null) {
        problem = null;
        LOG.info("Fetching the signing keys of {} works again", config.issuer());
      }
      return keys;
    } catch (IOException | ParseException | IllegalArgumentException | BadInputException e) {
      String now = isUntrusted(e) ? UNTRUSTED : UNREACHABLE;
      if (!now.equals(problem)) {
        problem = now;
        LOG.warn(
            "Cannot fetch the signing keys of {}: {}{}",
            config.issuer(),
            e.toString(),
            now.equals(UNTRUSTED) ? ". No token can be verified, because " + now : "");
      }
      throw new JWKSetUnavailableException(
          "cannot fetch the signing keys of " + config.issuer() + ": " + e.getMessage(), e);
    }
  }

  private static boolean isUntrusted(@Nullable Throwable error) {
    return error != null
        && (error instanceof CertPathBuilderException || isUntrusted(error.getCause()));
  }

  private URI discovered() throws IOException {
    String issuer = config.issuer().toString();
    URI document = URI.create(issuer.replaceAll("/+$", "") + "/.well-known/openid-configuration");
    JsonNode said = Json.read(web.retrieveResource(document.toURL()).getContent().getBytes(UTF_8));
    if (!said.path("issuer").asText().equals(issuer)) {
      throw new IOException(
          document
              + " declares the issuer "
              + said.path("issuer")
              + "; configure exactly that issuer");
    }
    URI keys = URI.create(said.path("jwks_uri").asText());
    if (!config.issuer().getScheme().equals(keys.getScheme())) {
      throw new IOException(document + " has no jwks_uri with the same URL scheme as the issuer");
    }
    return keys;
  }

  /** Returns why a token cannot be verified, if the last attempt has failed. */
  Optional<String> problem() {
    return Optional.ofNullable(problem);
  }

  @Override
  public void close() {}
}
