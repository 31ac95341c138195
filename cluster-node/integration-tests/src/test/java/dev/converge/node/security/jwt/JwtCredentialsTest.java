package dev.converge.node.security.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.security.access.Credentials.RefusedException;
import dev.converge.node.security.access.Credentials.UnavailableException;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.User;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tokens of an identity provider on this machine. */
class JwtCredentialsTest {
  private final Issuer issuer = new Issuer();
  private final JwtCredentials credentials = new JwtCredentials(issuer.config(), rules(""));

  JwtCredentialsTest() throws Exception {}

  @AfterEach
  void close() {
    issuer.close();
  }

  private static Principal principal(JwtCredentials credentials, String token) throws Exception {
    return credentials
        .principalOf(token)
        .toCompletableFuture()
        .get(30, TimeUnit.SECONDS)
        .orElseThrow();
  }

  private @Nullable Throwable refusal(String token) {
    return catchThrowable(() -> principal(credentials, token)).getCause();
  }

  private void assertRefused(String token, String why) {
    assertThat(refusal(token)).isInstanceOf(RefusedException.class).hasMessageContaining(why);
  }

  @Test
  void claimsSayWhoThatIsAndWhatHeMay() throws Exception {
    Instant end = Instant.now().plusSeconds(100);
    Principal all =
        principal(credentials, issuer.sign(issuer.claims().expirationTime(Date.from(end)).build()));
    assertThat(all.name()).isEqualTo("alice");
    assertThat(all.role()).isEqualTo(Role.WRITE);
    assertThat(all.scopes()).isEqualTo(new Scopes(List.of(), List.of()));
    assertThat(all.until().orElseThrow()).isBetween(end.minusSeconds(1), end.plusSeconds(61));
    Principal some =
        principal(
            credentials,
            issuer.sign(
                issuer
                    .claims()
                    .claim("converge_keys", List.of("cart/"))
                    .claim("converge_types", "cart:eu-")
                    .claim("realm_access", Map.of("roles", "read offline_access"))
                    .build()));
    assertThat(some.role()).isEqualTo(Role.READ);
    assertThat(some.scopes()).isEqualTo(new Scopes(List.of("cart/"), List.of("cart:eu-")));
  }

  private Scopes scopes(JwtCredentials with, @Nullable Object types) throws Exception {
    JWTClaimsSet claims =
        issuer.claims().claim("converge_types", types).serializeNullClaims(true).build();
    return principal(with, issuer.sign(claims)).scopes();
  }

  @Test
  void anEmptyScopeClaimGrantsNothingHoweverItIsWritten() throws Exception {
    for (Object empty : Arrays.asList(null, "", " ", List.of())) {
      assertThat(scopes(credentials, empty))
          .as("'%s'", empty)
          .isEqualTo(new Scopes(List.of(), List.of()));
    }
  }

  @Test
  void onlyAStarGrantsEverything() throws Exception {
    assertThat(principal(credentials, issuer.token("alice", "write")).scopes())
        .isEqualTo(new Scopes(List.of(), List.of()));
    assertThat(scopes(credentials, List.of("")).hasEntity("note", "a")).isFalse();
    assertThat(scopes(credentials, "*").hasEntity("note", "a")).isTrue();
  }

  private static JwtRules rules(String settings) {
    return JwtRules.of(
        NodeConfig.builder("a").build().withSettings(ConfigFactory.parseString(settings)));
  }

  private JwtCredentials with(String settings) {
    return new JwtCredentials(issuer.config(), rules("converge.security.jwt {" + settings + "}"));
  }

  private JwtCredentials underRules() {
    String settings =
        """
        converge.access { job.readers = r, text.like = job }
        converge.security.jwt { groups = groups, unrestricted = server, default-role = write }
        """;
    return new JwtCredentials(issuer.config(), rules(settings));
  }

  @Test
  void underRulesAUserHasGroupsAndReachesOnlyTypesWithRules() throws Exception {
    JwtCredentials ruled = underRules();
    String token = issuer.sign(issuer.claims().claim("groups", List.of("lead:a")).build());

    Principal alice = principal(ruled, token);
    assertThat(alice.user()).contains(User.of("alice", List.of("lead:a")));
    assertThat(alice.scopes()).isEqualTo(new Scopes(List.of(), List.of("job", "text")));
    assertThat(scopes(ruled, List.of("job:eu/", "cart")).types()).containsExactly("job:eu/");
    assertThat(principal(ruled, issuer.token("root", "operate")).user()).isPresent();
    assertThat(principal(credentials, token).user()).isEmpty();
  }

  @Test
  void anUnrestrictedTokenIsNotSubjectToRules() throws Exception {
    Principal server = principal(underRules(), issuer.token("backend", "server"));

    assertThat(server.user()).isEmpty();
    assertThat(server.scopes()).isEqualTo(Scopes.ALL);
  }

  @Test
  void underRulesATokenWithoutSubjectOrWithOmittedGroupsIsRefused() throws Exception {
    JwtCredentials ruled = underRules();
    String program = issuer.sign(issuer.claims().subject(null).claim("azp", "app").build());
    String overage = issuer.sign(issuer.claims().claim("hasgroups", true).build());

    assertThat(catchThrowable(() -> principal(ruled, program))).hasMessageContaining("claim sub");
    assertThat(catchThrowable(() -> principal(ruled, overage))).hasMessageContaining("too long");
  }

  @Test
  void roleNamesReplaceTheBuiltInOnesAndTheDefaultRoleCoversTheRest() throws Exception {
    JwtCredentials mapped =
        with("role-names { write = [\"write:notes\"], operate = admin }, default-role = read");
    assertThat(principal(mapped, issuer.token("a", "write:notes")).role()).isEqualTo(Role.WRITE);
    assertThat(principal(mapped, issuer.token("a", "admin")).role()).isEqualTo(Role.OPERATE);
    assertThat(principal(mapped, issuer.token("a", "operate")).role()).isEqualTo(Role.READ);
    String withoutRoles = issuer.sign(issuer.claims().claim("realm_access", null).build());
    assertThat(principal(mapped, withoutRoles).role()).isEqualTo(Role.READ);
  }

  @Test
  void noSubjectReachesTheScopeOrTheNameOfAnother() throws Exception {
    JwtCredentials personal = with("user-types = [\"note:{sub}/\"], user-keys = [\"{sub}/\"]");
    String stem = "x".repeat(300);
    List<String> subjects =
        List.of(
            "a", "ab", "a/", "a/b", "a%2Fb", "/", "*", "a*", "*:", ":", "a:b", "note:a", "auth0|a",
            "a,b", "a b", " a", "{sub}", stem + 1, stem + 2);
    List<Principal> users = new ArrayList<>();
    for (String subject : subjects) {
      users.add(principal(personal, issuer.token(subject, "write")));
    }
    assertThat(users).extracting(Principal::name).doesNotHaveDuplicates();
    for (Principal owner : users) {
      assertThat(owner.scopes().keys()).hasSize(1);
      String id = owner.scopes().keys().get(0) + "1";
      assertThat(users).filteredOn(user -> user.scopes().hasKey(id)).containsExactly(owner);
      assertThat(users)
          .filteredOn(user -> user.scopes().hasEntity("note", id))
          .containsExactly(owner);
      assertThat(users).noneMatch(user -> user.scopes().hasEntity("cart", id));
    }
    String ofAClient = issuer.sign(issuer.claims().subject(null).claim("azp", "a").build());
    assertThat(principal(personal, ofAClient).scopes()).isEqualTo(new Scopes(List.of(), List.of()));
  }

  @Test
  void claimsAddToTheUserScopesAndAnUnrestrictedRoleLiftsThem() throws Exception {
    JwtCredentials personal = with("user-types = [\"note:{sub}/\"], unrestricted = [operate]");
    assertThat(scopes(personal, "cart"))
        .isEqualTo(new Scopes(List.of(), List.of("cart", "note:alice/")));
    assertThat(principal(personal, issuer.token("a", "operate")).scopes()).isEqualTo(Scopes.ALL);
  }

  @Test
  void aTemplateThatCouldWidenAScopeIsRefusedInCodeAndInFiles() {
    for (String unsafe :
        List.of(
            "user-types = ['note:{sub}']",
            "user-types = ['{sub}/']",
            "user-types = ['note:{oid}/']",
            "user-types = ['']",
            "user-types = ['*:{sub}/', 'note:users/{sub}/']",
            "user-keys = ['{sub}/{sub}/']",
            "user-keys = ['u{sub}/', 'users/{sub}/']")) {
      String line = unsafe.replace('\'', '"');
      assertThatThrownBy(() -> with(line)).as(line).hasMessageContaining("jwt.user-");
      String file = "converge { node.name = a, security.jwt {" + line + "} }";
      assertThatThrownBy(() -> ConfigLoader.load(ConfigFactory.parseString(file)))
          .as(line)
          .hasMessageContaining("jwt.user-");
    }
  }

  @Test
  void theAudienceMayBeTheClientIdAndIsThenRequiredThere() throws Exception {
    JwtCredentials cognito = with("audience-claim = client_id");
    JWTClaimsSet.Builder claims = issuer.claims().audience((String) null);
    String own = issuer.sign(claims.claim("client_id", "converge").build());
    assertThat(principal(cognito, own).name()).isEqualTo("alice");
    assertRefused(own, "aud");
    for (String other :
        List.of(
            issuer.sign(claims.claim("client_id", "shop").build()), issuer.token("a", "read"))) {
      assertThatThrownBy(() -> principal(cognito, other)).hasMessageContaining("client_id");
    }
  }

  @Test
  void theTypesOfAccessTokensAreAcceptedAndOthersAreNot() throws Exception {
    for (String type : List.of("JWT", "at+jwt", "at+JWT", "application/at+jwt")) {
      String token = issuer.sign(issuer.claims().build(), type);
      assertThat(principal(credentials, token).name()).as(type).isEqualTo("alice");
    }
    assertRefused(issuer.sign(issuer.claims().build(), "logout+jwt"), "logout+jwt");
  }

  @Test
  void aClaimThatTheIssuerLeftOutForItsSizeDoesNotCountAsAbsent() throws Exception {
    Map<String, String> moved = Map.of("converge_types", "src1");
    assertRefused(issuer.sign(issuer.claims().claim("_claim_names", moved).build()), "too long");
  }

  @Test
  void whatAGoodTokenHasMustBeThere() throws Exception {
    JWTClaimsSet.Builder claims = issuer.claims();
    Date past = Date.from(Instant.now().minusSeconds(300));
    assertRefused(issuer.sign(claims.expirationTime(past).build()), "has expired");
    assertRefused(issuer.sign(claims.expirationTime(null).build()), "exp");
    assertRefused(issuer.sign(issuer.claims().audience("shop").build()), "aud");
    assertRefused(issuer.sign(issuer.claims().audience((String) null).build()), "aud");
    assertRefused(issuer.sign(issuer.claims().issuer("https://other").build()), "iss");
    assertRefused(issuer.sign(issuer.claims().issuer(null).build()), "iss");
    assertRefused(
        issuer.sign(issuer.claims().subject(null).build()), "does not identify the caller");
    assertRefused(issuer.sign(issuer.claims().claim("realm_access", null).build()), "'alice' has");
    assertRefused(
        issuer.sign(issuer.claims().claim("converge_keys", Map.of("a", "b")).build()),
        "converge_keys must be a list of strings");
  }

  @Test
  void whoeverCanReadTheKeysCannotMakeATokenOfThem() throws Exception {
    JWTClaimsSet claims = issuer.claims().build();
    assertRefused(new PlainJWT(claims).serialize(), "not a signed JWT");
    // The old trick: the public key as the secret of a symmetric algorithm.
    SignedJWT symmetric =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.HS256).keyID(issuer.key().getKeyID()).build(),
            claims);
    symmetric.sign(new MACSigner(issuer.key().toECPublicKey().getEncoded()));
    assertRefused(symmetric.serialize(), "was rejected");
    String good = issuer.sign(claims);
    String[] parts = issuer.token("mallory", "operate").split("\\.");
    assertRefused(parts[0] + "." + parts[1] + "." + good.split("\\.")[2], "Invalid signature");
    assertThat(refusal("ey.ey.ey")).isInstanceOf(RefusedException.class);
  }

  @Test
  void whatIsNoJwtIsLeftToOthers() throws Exception {
    for (String token : List.of("", "cvg_abc", "ey.ab", "a.b.c")) {
      assertThat(credentials.principalOf(token).toCompletableFuture().get(30, TimeUnit.SECONDS))
          .isEmpty();
    }
    assertThat(issuer.asked).hasValue(0);
  }

  @Test
  void aNewKeyIsFetchedWhenItIsMetAndNotMoreOftenThanThat() throws Exception {
    String before = issuer.token("alice", "read");
    assertThat(principal(credentials, before).name()).isEqualTo("alice");
    issuer.rotate();
    assertThat(principal(credentials, issuer.token("bob", "read")).name()).isEqualTo("bob");
    assertThat(issuer.asked).hasValue(2);
    for (int i = 0; i < 5; i++) {
      issuer.rotate();
      String unpublished = issuer.token("mallory", "read");
      issuer.rotate();
      assertThat(refusal(unpublished)).isInstanceOf(RefusedException.class);
    }
    assertThat(issuer.asked).as("strangers cannot have the issuer asked").hasValue(2);
  }

  private JwtCredentials forgetful() {
    return new JwtCredentials(
        issuer.config(),
        rules(""),
        new JwtCredentials.Times(
            Duration.ofMillis(400),
            Duration.ofMillis(200),
            Duration.ofMillis(10),
            Duration.ofMillis(1)));
  }

  @Test
  void aTokenIsVerifiedOnceAndCountsUntilItsKeyIsWithdrawn() throws Exception {
    JwtCredentials forgetful = forgetful();
    String token = issuer.token("alice", "read");
    Principal first = principal(forgetful, token);
    await()
        .until(() -> {
          assertThat(principal(forgetful, token)).isSameAs(first);
          return issuer.asked.get() > 2;
        });

    issuer.rotate();
    await()
        .untilAsserted(() ->
            assertThat(catchThrowable(() -> principal(forgetful, token)))
                .hasCauseInstanceOf(RefusedException.class));
  }

  @Test
  void aVerifiedTokenStillExpires() throws Exception {
    principal(credentials, issuer.token("bob", "read"));
    // Clocks may differ by a minute.
    Instant expiry = Instant.now().minusSeconds(56);
    String token = issuer.sign(issuer.claims().expirationTime(Date.from(expiry)).build());
    principal(credentials, token);
    await()
        .untilAsserted(() ->
            assertThat(catchThrowable(() -> principal(credentials, token)))
                .hasMessageContaining("the token has expired"));
  }

  @Test
  void theKeysStayWhileTheIssuerDoesNotAnswer() throws Exception {
    JwtCredentials forgetful = forgetful();
    assertThat(principal(forgetful, issuer.token("alice", "read")).name()).isEqualTo("alice");
    issuer.isDown = true;
    int before = issuer.asked.get();
    await()
        .until(() -> {
          assertThat(principal(forgetful, issuer.token("bob", "read")).name()).isEqualTo("bob");
          return issuer.asked.get() > before + 1;
        });
  }

  @Test
  void anIssuerThatNeverAnsweredIsNoReasonToCallATokenWrong() throws Exception {
    issuer.isDown = true;
    for (int i = 0; i < 4; i++) {
      assertThat(refusal(issuer.token("alice", "read")))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("issuer's signing keys cannot be fetched");
    }
  }
}
