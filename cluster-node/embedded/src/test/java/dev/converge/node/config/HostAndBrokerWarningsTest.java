package dev.converge.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings that are accepted, but that a broker or Pekko's cluster would make trouble with. */
class HostAndBrokerWarningsTest {
  @TempDir Path folder;

  private String warnings(String settings) throws Exception {
    List<Problem> warnings = new ArrayList<>();
    ConfigLoader.load(
        Files.writeString(
            folder.resolve("node.conf"), "converge { node.name = n1, " + settings + " }"),
        warnings::add);
    return warnings.toString();
  }

  @Test
  void aRemotingHostWithAnUnderscoreIsWarnedOf() throws Exception {
    String peer =
        "peers = [{ name = n2, http { host = my_node, port = 1 }, remote { host = %s, port = 2 } }]";
    assertThat(warnings(peer.replace("%s", "my_node"))).contains("remote.host", "underscore");
    assertThat(warnings(peer.replace("%s", "my-node"))).doesNotContain("underscore");
  }

  @Test
  void anInvalidGroupIsRefusedWithoutBeingShown() throws Exception {
    String broker = "edge.mqtt { url = \"mqtt://my_broker\", user = gateway }";
    assertThatThrownBy(() -> warnings(broker + ", edge.mqtt.group = \"hid/den\""))
        .hasMessageContaining("converge.edge.mqtt.group")
        .hasMessageNotContaining("hid/den");
  }

  @Test
  void anHttpCertificateNeedsItsKey() {
    String tls = "security.tls { certificate = a, key = b, authorities = c, http-certificate = d }";
    assertThatThrownBy(() -> warnings(tls)).hasMessageContaining("http-key");
  }
}
