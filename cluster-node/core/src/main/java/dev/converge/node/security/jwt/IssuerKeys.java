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
import java.io.IOException;
import java.net.URI;
import java.text.ParseException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches an issuer's keys from the address in its discovery document (OpenID Connect Discovery
 * 1.0, 4) or in the configuration. It blocks and does not cache, so frequent callers must keep the
 * keys.
 */
final class IssuerKeys implements JWKSetSource<SecurityContext> {
  private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
  private static final int CONNECT_MILLIS = 2_000;
  private static final int READ_MILLIS = 5_000;
  private static final int MAX_BYTES = 1 << 20;

  private final JwtConfig config;
  private final ResourceRetriever web =
      new DefaultResourceRetriever(CONNECT_MILLIS, READ_MILLIS, MAX_BYTES);

  private volatile boolean isAway;

  IssuerKeys(JwtConfig config) {
    this.config = config;
  }

  @Override
  public JWKSet getJWKSet(
      JWKSetCacheRefreshEvaluator refresh, long currentTime, SecurityContext context)
      throws KeySourceException {
    try {
      URI address = config.jwks().isPresent() ? config.jwks().get() : discovered();
      JWKSet keys = JWKSet.parse(web.retrieveResource(address.toURL()).getContent());
      if (isAway) {
        isAway = false;
        LOG.info("Fetching the signing keys of {} works again", config.issuer());
      }
      return keys;
    } catch (IOException | ParseException | IllegalArgumentException | BadInputException e) {
      if (!isAway) {
        isAway = true;
        LOG.warn("Cannot fetch the signing keys of {}: {}", config.issuer(), e.toString());
      }
      throw new JWKSetUnavailableException(
          "cannot fetch the signing keys of " + config.issuer() + ": " + e.getMessage(), e);
    }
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

  /** Returns whether the last attempt has failed. */
  boolean isAway() {
    return isAway;
  }

  @Override
  public void close() {}
}
