package dev.converge.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BrowserSessionsTest {
  private final BrowserSessions sessions = new BrowserSessions(1);

  private HttpRequest signIn(String name) {
    Principal who = new Principal(name, Role.READ, Scopes.ALL, Optional.empty());
    String[] cookie = sessions.begin(who, "token-of-" + name, false).value().split("[=;]", -1);
    return HttpRequest.of("GET", "/")
        .addHeader(new HttpHeader("Cookie", "other=1; " + cookie[0] + "=" + cookie[1]));
  }

  @Test
  void aCallerThatSignsInOftenEvictsOnlyItsOwnSessions() {
    HttpRequest operator = signIn("operator");
    HttpRequest first = signIn("greedy");
    for (int i = 0; i < 1_000; i++) {
      signIn("greedy");
    }
    assertThat(sessions.token(operator)).hasValue("token-of-operator");
    assertThat(sessions.token(first)).isEmpty();
  }
}
