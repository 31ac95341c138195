package dev.converge.node.access;

import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.AccessConfig.WithoutToken;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.console.ConsolePage;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.testkit.internal.NodeGroup;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signing in with a browser, at a node that asks who one is. */
@Tag("integration")
class SignInTest {
  @TempDir static Path folder;
  private static URI url;
  private static ConvergeNode node;

  @BeforeAll
  static void start() throws Exception {
    Path tokens = folder.resolve("tokens.conf");
    Files.write(tokens, List.of(line("reader", Role.READ), line("operator", Role.OPERATE)));
    NodeGroup group = new NodeGroup(1);
    Endpoint http = group.peers().get(0).http();
    url = URI.create("http://" + http);
    node =
        ConvergeNode.start(
            group
                .config(0)
                .dataDir(folder.resolve("data"))
                .access(new AccessConfig(Optional.of(tokens), WithoutToken.NONE))
                .build(),
            ConfigFactory.empty());
  }

  @AfterAll
  static void stop() {
    node.stop();
  }

  private static String line(String name, Role role) {
    return Token.of(new Principal(name, role, Scopes.ALL, Optional.empty()), "token-of-" + name)
        .line();
  }

  private static HttpResponse<String> send(
      String method, String path, String body, String... headers) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url.resolve(path))
            .timeout(Duration.ofSeconds(30))
            .method(method, BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HTTP.send(request.build(), BodyHandlers.ofString());
  }

  private static HttpResponse<String> signIn(String name, String... headers) throws Exception {
    return send("POST", "/v1/session", "{\"token\":\"token-of-" + name + "\"}", headers);
  }

  @Test
  void aTokenIsExchangedForACookieThatDoesAsMuchAndEndsWithIt() throws Exception {
    HttpResponse<String> in = signIn("reader");
    assertThat(in.body()).isEqualTo("{\"name\":\"reader\",\"role\":\"read\"}");
    String set = in.headers().firstValue("Set-Cookie").orElseThrow();
    assertThat(set)
        .startsWith("converge-" + url.getPort() + "=")
        .contains("; HttpOnly; SameSite=Strict", "Max-Age=43200")
        .doesNotContain("Secure", "token-of");
    String cookie = set.substring(0, set.indexOf(';'));
    assertThat(send("GET", "/v1/session", "", "Cookie", cookie).body()).contains("reader");
    assertThat(send("GET", "/v1/cluster", "", "Cookie", cookie).statusCode()).isEqualTo(200);
    assertThat(send("DELETE", "/v1/data/k", "", "Cookie", cookie).statusCode()).isEqualTo(403);
    assertThat(send("GET", "/v1/cluster", "", "Cookie", cookie + "x").statusCode()).isEqualTo(401);
    assertThat(signIn("reader", "Origin", "https://node.example").statusCode())
        .as("a page of others")
        .isEqualTo(403);

    assertThat(
            send("DELETE", "/v1/session", "", "Cookie", cookie).headers().firstValue("Set-Cookie"))
        .hasValueSatisfying(gone -> assertThat(gone).contains("=; ", "Max-Age=0"));
    assertThat(send("GET", "/v1/cluster", "", "Cookie", cookie).statusCode()).isEqualTo(401);
  }

  @Test
  void theConsoleAsksForATokenAndOffersWhatTheRoleAllows() throws Exception {
    try (ConsolePage page = ConsolePage.open(folder, url)) {
      page.see("main", "This node requires a token");
      assertThat(page.texts("nav, #map, [role=alert]")).isEmpty();

      enter(page, "nobody");
      page.see("[role=alert]", "unknown token");
      page.checkAccessibility();
      enter(page, "reader");
      page.see("#map", "node-1 ready");
      page.see("#name", "reader (read)");
      page.go("#/?type=cart&id=c");
      page.see("#copies", "no events yet");
      assertThat(page.texts("#sign-in, [role=alert], .heal-all, .composer")).isEmpty();
      assertThat(page.evaluate("document.cookie")).as("what scripts see").isEmpty();

      page.press("Sign out");
      page.see("main", "This node requires a token");
      page.evaluate("history.replaceState(null, '', '#token=token-of-operator')");
      page.evaluate("location.reload()");
      page.see("#name", "operator (operate)");
      assertThat(page.evaluate("location.href")).doesNotContain("token-of");
      page.go("#/?type=cart&id=c");
      page.see("#copies", "no events yet");
      assertThat(page.texts(".heal-all, .composer")).hasSize(2);
      assertThat(page.takeErrors()).allMatch(error -> error.contains("status of 401"));
    }
  }

  private static void enter(ConsolePage page, String name) throws Exception {
    page.type("#token", "token-of-" + name);
    page.press("Sign in");
  }
}
