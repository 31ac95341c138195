package dev.converge.node.security.jwt;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.Problem;
import dev.converge.node.testing.Loopback;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The manual's recipes, each with a stand-in issuer whose tokens and keys have the provider's
 * shape.
 */
@Tag("integration")
class IdentityProvidersTest {
  private static final String UUID = "123e4567-e89b-12d3-a456-426614174000";

  @TempDir private Path folder;
  private final Peer self = Loopback.peer("node-1");

  /**
   * A provider as its documentation describes it; JSON has single quotes.
   *
   * @param key the members of a published key besides its id and numbers
   * @param type the header {@code typ}; empty for none
   * @param user the claims of a user's access token besides {@code iss} and the times
   * @param admin the claims in which an administrator's differs
   * @param foreign the claims in which a token for another application differs
   */
  private record Provider(
      String name,
      String path,
      String keysPath,
      JWSAlgorithm algorithm,
      String key,
      String type,
      String user,
      String admin,
      String foreign) {
    @Override
    public String toString() {
      return name + " " + algorithm + " " + type;
    }
  }

  static Stream<Provider> providers() {
    return Stream.of(
        new Provider(
            "Keycloak",
            "/realms/shop",
            "/realms/shop/protocol/openid-connect/certs",
            JWSAlgorithm.RS256,
            "'alg':'RS256','use':'sig'",
            "JWT",
            """
            'aud':['converge','account'],'sub':'%s','typ':'Bearer','azp':'app','scope':'openid email',
            'realm_access':{'roles':['offline_access','default-roles-shop']},
            'resource_access':{'converge':{'roles':['write']},'account':{'roles':['view-profile']}}
            """
                .formatted(UUID),
            "'resource_access':{'converge':{'roles':['write','operate']}}",
            "'aud':'account'"),
        auth0("JWT", "'azp':'app'"),
        auth0("at+jwt", "'client_id':'app','jti':'73WakrfVbNJBaAmhQtEeDv'"),
        new Provider(
            "Entra ID",
            "/TENANT/v2.0",
            "/TENANT/discovery/v2.0/keys",
            JWSAlgorithm.RS256,
            "'use':'sig','x5t':'nOo3ZDrODXEK1jKWhXslHR_KXEg','issuer':'https://login.example/TENANT/v2.0'",
            "JWT",
            """
            'aud':'CLIENT-ID','azp':'app','sub':'HKZpfaHyWadeOouYlitjrI-KffTm222X5rrV3xDqfKQ',
            'oid':'%s','tid':'TENANT','scp':'access_as_user','roles':['Notes.Write'],'ver':'2.0',
            '_claim_names':{'groups':'src1'},'_claim_sources':{'src1':{'endpoint':'https://graph.example'}}
            """
                .formatted(UUID),
            "'roles':['Notes.Admin']",
            "'aud':'another-api'"),
        new Provider(
            "Cognito",
            "/POOL-ID",
            "/POOL-ID/.well-known/jwks.json",
            JWSAlgorithm.RS256,
            "'alg':'RS256','use':'sig'",
            "",
            """
            'sub':'%s','client_id':'CLIENT-ID','token_use':'access','username':'ann',
            'scope':'aws.cognito.signin.user.admin'
            """
                .formatted(UUID),
            "'cognito:groups':['staff','admins']",
            "'client_id':'another-app'"),
        supabase(JWSAlgorithm.ES256),
        supabase(JWSAlgorithm.RS256));
  }

  private static Provider auth0(String type, String client) {
    return new Provider(
        "Auth0",
        "/",
        "/.well-known/jwks.json",
        JWSAlgorithm.RS256,
        "'alg':'RS256','use':'sig'",
        type,
        """
        'sub':'auth0|123456','aud':['https://converge.example','https://shop.eu.auth0.com/userinfo'],
        'scope':'openid profile','permissions':['read:notes','write:notes'],
        """
            + client,
        "'permissions':['admin:notes']",
        "'aud':'https://another.example'");
  }

  private static Provider supabase(JWSAlgorithm algorithm) {
    return new Provider(
        "Supabase",
        "/auth/v1",
        "/auth/v1/.well-known/jwks.json",
        algorithm,
        "'alg':'" + algorithm + "','use':'sig','key_ops':['verify'],'ext':true",
        "JWT",
        """
        'aud':'authenticated','sub':'%s','role':'authenticated','aal':'aal1','is_anonymous':false,
        'amr':[{'method':'password','timestamp':1640991600}],
        'app_metadata':{'provider':'email','providers':['email']},'user_metadata':{'roles':['admin']}
        """
            .formatted(UUID),
        "'app_metadata':{'provider':'email','roles':['admin']}",
        "'aud':'anon','role':'anon'");
  }

  @ParameterizedTest
  @MethodSource("providers")
  void aUserHasOwnDataAndAnAdministratorHasAll(Provider provider) throws Exception {
    try (Issuer issuer =
        new Issuer(
            provider.path(), provider.keysPath(), provider.algorithm(), json(provider.key()))) {
      LoadedConfig config = recipe(provider.name(), issuer);
      ConvergeNode node = ConvergeNode.start(config.node());
      try {
        String user = token(issuer, provider, "");
        String own = note(json(provider.user()).get("sub") + "/1");
        String create = "{\"command\":\"patch\",\"fields\":{\"text\":\"mine\"}}";
        HttpResponse<String> written = ask(user, own, create);
        assertThat(written.statusCode()).as(written.body()).isEqualTo(200);
        assertThat(ask(user, note("another/1"), create).statusCode()).isEqualTo(403);
        assertThat(ask(user, "/v1/data/key", "").statusCode()).isEqualTo(403);
        assertThat(ask(user, "/v1/session", "").body()).contains("\"role\":\"write\"");

        String neighbor = token(issuer, provider, "'sub':'another'");
        assertThat(ask(neighbor, own, "").statusCode()).isEqualTo(403);
        String admin = token(issuer, provider, "'sub':'boss'," + provider.admin());
        assertThat(ask(admin, own, "").body()).contains("mine");
        assertThat(ask(admin, "/v1/session", "").body()).contains("\"role\":\"operate\"");
        String foreign = token(issuer, provider, provider.foreign());
        assertThat(ask(foreign, own, "").statusCode()).isEqualTo(401);
      } finally {
        node.stop();
      }
    }
  }

  /** Loads the provider's block of the manual, with the stand-in in place of its host. */
  private LoadedConfig recipe(String name, Issuer issuer) throws Exception {
    String page = Files.readString(Path.of("../../docs/identity-providers.md"));
    String block = page.split("\n## " + name + "\n", -1)[1].split("```(hocon)?", -1)[1];
    String rest =
        Loopback.closed(self, folder.resolve("data"))
            + """
            converge {
              documents.note {}
            }
            """;
    String local = block.replaceAll("(issuer|jwks) = \"https://[^/]+", "$1 = \"" + issuer.origin());
    List<Problem> warnings = new ArrayList<>();
    LoadedConfig config =
        ConfigLoader.load(
            Files.writeString(folder.resolve("node.conf"), local + rest), warnings::add);
    assertThat(warnings).isEmpty();
    return config;
  }

  private static Map<String, Object> json(String members) throws ParseException {
    return JSONObjectUtils.parse("{" + members.replace('\'', '"') + "}");
  }

  private static String token(Issuer issuer, Provider provider, String changes) throws Exception {
    Map<String, Object> claims = json(provider.user());
    long now = Instant.now().getEpochSecond();
    claims.putAll(Map.of("iss", issuer.url().toString(), "iat", now, "exp", now + 300));
    claims.putAll(json(changes));
    return issuer.sign(JWTClaimsSet.parse(claims), provider.type());
  }

  private static String note(String id) {
    return "/v1/entities/note/" + URLEncoder.encode(id, UTF_8);
  }

  private HttpResponse<String> ask(String token, String path, String body) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + self.http() + path))
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json");
    return HTTP.send(
        (body.isEmpty() ? request : request.POST(BodyPublishers.ofString(body))).build(),
        BodyHandlers.ofString());
  }
}
