package dev.converge.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.PublicLinkSettings;
import dev.converge.node.http.CallerShare;
import dev.converge.node.http.message.HttpRequest;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PublicLinksTest {
  private long now;
  private final PublicLinks links =
      new PublicLinks(new PublicLinkSettings(Set.of("board"), "", 2, 1, 2), () -> now);

  private void admit(String address, int times) {
    for (int i = 0; i < times; i++) {
      assertThat(RequestRates.caller(HttpRequest.of("GET", "/"), links.admit(address, "board")))
          .isEqualTo(CallerShare.PUBLIC_LINKS);
    }
  }

  private void assertRefused(String address, String setting) {
    assertThatThrownBy(() -> links.admit(address, "board"))
        .hasMessageContaining("public-links." + setting + ";");
  }

  @Test
  void anAddressBeyondItsRateLeavesTheRestToOthers() {
    admit("a", 10);
    for (int i = 0; i < 50; i++) {
      assertRefused("a", "rate-per-address");
    }
    admit("b", 10);
    assertRefused("c", "rate");
    now += Duration.ofSeconds(1).toNanos();
    admit("a", 1);
  }

  @Test
  void missesStopOnlyTheirAddressAndOnlyForAWhile() {
    links.missed("a");
    admit("a", 3);
    links.missed("a");
    assertRefused("a", "misses-per-address");
    admit("b", 1);
    now += Duration.ofSeconds(30).toNanos();
    admit("a", 1);
  }

  @Test
  void aTypeWithoutRulesCannotHaveLinks() {
    String settings = "converge.security.public-links.types = [cart]";
    assertThatThrownBy(
            () -> NodeConfig.builder("a").build().withSettings(ConfigFactory.parseString(settings)))
        .hasMessageContaining("types that have rules");
  }
}
