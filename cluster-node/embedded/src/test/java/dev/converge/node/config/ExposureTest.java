package dev.converge.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.cluster.internal.Exposure;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The configurations with which a node refuses to start, because they would admit strangers. */
class ExposureTest {
  private static List<String> problems(String settings) throws Exception {
    String text =
        settings
            .replace("TLS", "security.tls { certificate = a, key = b, authorities = c }")
            .replace("SECRET", "link.secret = sixteen-characters")
            .replace(
                "PEER",
                "peers = [{ name = b, remote { host = 127.0.0.1, port = 1 }, http { host = 127.0.0.1, port = 2 } }]");
    LoadedConfig config =
        ConfigLoader.load(ConfigFactory.parseString("converge { node.name = a, " + text + " }"));
    return Exposure.problems(config.node(), true);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          http.host = 0.0.0.0                                                  | add converge.security.tls = off
          http.host = 0.0.0.0, security.tokens-file = t                        | add converge.security.tls = off
          remote.host = 192.0.2.1, SECRET                                      | replication on 192.0.2.1:25551
          http.host = 0.0.0.0, TLS, security.without-token = write             | converge.security.tokens-file
          http.host = 0.0.0.0, security { tls = off, without-token = operate } | converge.security.tokens-file
          PEER                                                                 | add converge.link.secret
          PEER, link.previous-secret = none                                    | add converge.link.secret
          PEER, remote.host = 192.0.2.1, security.tls = off                    | add converge.link.secret
          access.cart.readers = r, security.without-token = operate            | converge.security.jwt.issuer
          edge.mqtt.url = "mqtts://192.0.2.1"                                  | converge.edge.mqtt.group
          edge.mqtt { url = "mqtt://192.0.2.1", group = hidden }               | use mqtts://
          actors.host = 192.0.2.1, security.tls = off                          | converge.actors.host
          """)
  void aRefusalNamesTheLineToAdd(String settings, String remedy) throws Exception {
    assertThat(problems(settings)).singleElement().asString().contains(remedy);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "security.without-token = operate",
        "PEER, SECRET",
        "edge.mqtt.url = \"mqtt://127.0.0.1\"",
        "PEER, TLS, http.host = 0.0.0.0, remote.host = 192.0.2.1, actors.host = 192.0.2.1",
        "PEER, SECRET, http.host = 0.0.0.0, remote.host = 192.0.2.1, security.tls = off",
        "http.host = 0.0.0.0, TLS, security.without-token = read"
      })
  void aProtectedNodeStarts(String settings) throws Exception {
    assertThat(problems(settings)).isEmpty();
  }
}
