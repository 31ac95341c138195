package dev.converge.node.security.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.nimbusds.jwt.proc.ExpiredJWTException;
import dev.converge.node.config.JwtConfig;
import dev.converge.node.security.access.Credentials;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Token;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Daemon;
import java.nio.ByteBuffer;
import java.security.Key;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;

/**
 * Authenticates JSON Web Tokens (RFC 7519) of one issuer for one audience, signed with one of the
 * issuer's current keys. The keys are refreshed before they are stale, at most twice in half a
 * minute, and are kept while the issuer is unreachable. Thread-safe.
 */
public final class JwtCredentials implements Credentials {
  private static final Logger LOG = Loggers.of(JwtCredentials.class);

  /** The asymmetric algorithms, with which a verifier cannot create tokens. */
  private static final Set<JWSAlgorithm> ALGORITHMS =
      Set.of(
          JWSAlgorithm.RS256,
          JWSAlgorithm.RS384,
          JWSAlgorithm.RS512,
          JWSAlgorithm.PS256,
          JWSAlgorithm.PS384,
          JWSAlgorithm.PS512,
          JWSAlgorithm.ES256,
          JWSAlgorithm.ES384,
          JWSAlgorithm.ES512);

  /** Clocks differ; what the library allows by default. */
  private static final Duration SKEW =
      Duration.ofSeconds(DefaultJWTClaimsVerifier.DEFAULT_MAX_CLOCK_SKEW_SECONDS);

  private static final int THREADS = 2;
  private static final int MAX_WAITING = 1_000;

  private final Claims claims;
  private final IssuerKeys issuer;
  private final DefaultJWTProcessor<Selected> processor = new DefaultJWTProcessor<>();

  /** Checks signatures, which costs some tenths of a millisecond, and waits for the issuer. */
  private final ExecutorService threads;

  private final VerifiedTokens verified;

  /** The keys with which one verification has tried the signature. */
  private static final class Selected implements SecurityContext {
    List<Key> keys = List.of();
  }

  /**
   * The lifetimes of cached keys and tokens.
   *
   * @param keys the issuer's keys
   * @param ahead how long before their end they are fetched again
   * @param pause in which they are fetched twice at most
   * @param token how long verified tokens count after their key was last found
   */
  record Times(Duration keys, Duration ahead, Duration pause, Duration token) {
    static final Times DEFAULT =
        new Times(
            Duration.ofMinutes(5),
            Duration.ofMinutes(1),
            Duration.ofSeconds(30),
            Duration.ofSeconds(30));
  }

  /**
   * Creates credentials that map claims to roles and scopes by these rules.
   *
   * @throws IllegalStateException if the issuer's CA certificates cannot be read
   */
  public JwtCredentials(JwtConfig config, JwtRules rules) {
    this(config, rules, Times.DEFAULT);
  }

  JwtCredentials(JwtConfig config, JwtRules rules, Times times) {
    this.claims = new Claims(config, rules);
    this.issuer = new IssuerKeys(config, rules.authorities);
    this.threads = Daemon.pool("jwt", THREADS, MAX_WAITING);
    JWKSource<SecurityContext> keys =
        JWKSourceBuilder.create(issuer)
            .cache(times.keys().toMillis(), times.keys().minus(times.ahead()).toMillis() / 2)
            .refreshAheadCache(times.ahead().toMillis(), null, threads, false, null, false)
            .rateLimited(times.pause().toMillis())
            .outageTolerantForever()
            .build();
    processor.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT,
            new JOSEObjectType("application/jwt"),
            new JOSEObjectType("at+jwt"),
            new JOSEObjectType("application/at+jwt"),
            null));
    var published = new JWSVerificationKeySelector<>(ALGORITHMS, keys);
    this.verified = new VerifiedTokens(published, times.token(), threads);
    processor.setJWSKeySelector((header, selected) -> {
      selected.keys = published.selectJWSKeys(header, null);
      return selected.keys;
    });
    JWTClaimsSet.Builder exact = new JWTClaimsSet.Builder().issuer(config.issuer().toString());
    boolean isInAud = rules.audienceClaim.equals("aud");
    if (!isInAud) {
      exact.claim(rules.audienceClaim, config.audience());
    }
    processor.setJWTClaimsSetVerifier(
        new DefaultJWTClaimsVerifier<>(
            isInAud ? config.audience() : null, exact.build(), Set.of("exp")));
    if (config.issuer().getScheme().equals("http")) {
      LOG.warn(
          "Signing keys of {} are fetched without TLS; an on-path attacker could forge" + " tokens",
          config.issuer());
    }
  }

  /** Returns whether a token has three parts and begins with "{", which is "ey" in Base64. */
  public static boolean isJwt(String token) {
    return token.startsWith("ey") && token.chars().filter(c -> c == '.').count() == 2;
  }

  @Override
  public CompletionStage<Optional<Principal>> principalOf(String token) {
    if (!isJwt(token)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    ByteBuffer hash = ByteBuffer.wrap(Token.hash(token));
    return verified
        .find(hash)
        .thenCompose(
            who -> who.isPresent() ? CompletableFuture.completedFuture(who) : verify(token, hash));
  }

  private CompletionStage<Optional<Principal>> verify(String token, ByteBuffer hash) {
    CompletableFuture<Optional<Principal>> found = new CompletableFuture<>();
    try {
      threads.execute(() -> {
        try {
          found.complete(Optional.of(check(token, hash)));
        } catch (RefusedException | UnavailableException | RuntimeException e) {
          verified.remove(hash);
          found.completeExceptionally(e);
        }
      });
    } catch (RejectedExecutionException e) {
      found.completeExceptionally(
          new UnavailableException("too many tokens are waiting for verification; retry later"));
    }
    return found;
  }

  private Principal check(String token, ByteBuffer hash)
      throws RefusedException, UnavailableException {
    try {
      SignedJWT jwt = SignedJWT.parse(token);
      Selected selected = new Selected();
      JWTClaimsSet said = processor.process(jwt, selected);
      Principal who =
          claims.principal(said.getClaims(), said.getExpirationTime().toInstant().plus(SKEW));
      verified.add(hash, token.length(), who, jwt.getHeader(), selected.keys);
      return who;
    } catch (ParseException e) {
      throw new RefusedException("the token is not a signed JWT");
    } catch (ExpiredJWTException e) {
      // The library checks the signature before the claims.
      throw RefusedException.expired("the token has expired; get a new one from its issuer");
    } catch (BadJOSEException e) {
      throw new RefusedException("the token was rejected: " + e.getMessage());
    } catch (JOSEException e) {
      Optional<String> problem = issuer.problem();
      if (problem.isPresent()) {
        throw new UnavailableException("the token cannot be verified: " + problem.get());
      }
      // The limit of fetching: the key is none of those that came a moment ago.
      throw new RefusedException("the token is signed with a key that its issuer does not publish");
    }
  }
}
