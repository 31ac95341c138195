package dev.converge.edge.client.internal.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.internal.mqtt.Broker;
import dev.converge.edge.internal.mqtt.Topics;
import java.io.File;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BrokerTest {
  @Test
  void anAddressHasDefaultsAndPercentEncodedSecrets() {
    assertThat(Broker.parse("mqtt://localhost/")).hasToString("mqtt://localhost:1883/converge");
    assertThat(Broker.parse("mqtts://a%3Ab:p+%40:w@localhost/x/y?max-packet=600&key-store=k.p12"))
        .isEqualTo(
            new Broker(
                true, "localhost", 8883, "a:b", "p+@:w", new Topics("x/y"), 600, "k.p12", ""));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "local host",
        "localhost:70000",
        "localhost/#",
        "localhost/+",
        "localhost/$SYS",
        "localhost/a//b",
        "localhost?max-packet=1",
        "localhost?secret",
        "localhost?key-store=a"
      })
  void aWrongAddressIsRefusedWithoutItsPassword(String rest) {
    assertThatThrownBy(() -> Broker.parse("mqtt://me:secret@" + rest))
        .isInstanceOf(IllegalArgumentException.class)
        .hasNoCause()
        .hasMessageNotContaining("secret");
  }

  @Test
  void aDevicesConfigurationHidesSecretsAndDoesNotMixBrokersWithNodes(@TempDir File folder) {
    EdgeConfig config =
        EdgeConfig.in(folder)
            .gateway("mqtts://me:secret@localhost?key-store-password=secret", "http://localhost");

    assertThat(config.toString()).contains("mqtts://localhost").doesNotContain("secret");
    assertThatThrownBy(() -> EdgeClient.open(config)).hasMessageContaining("either all brokers");
  }

  @Test
  void aHostMayHaveAnUnderscoreUnlessACertificateMustMatchIt() {
    assertThat(Broker.parse("mqtt://me:secret@my_broker:1884/x"))
        .isEqualTo(
            new Broker(false, "my_broker", 1884, "me", "secret", new Topics("x"), 16_384, "", ""));
    assertThat(Broker.parse("mqtt://[::1]")).hasToString("mqtt://[::1]:1883/converge");
    assertThatThrownBy(() -> Broker.parse("mqtts://my_broker")).hasMessageContaining("underscore");
  }

  @Test
  void aGatewayWithAnUnderscoreIsRefusedWithTheReason(@TempDir File folder) {
    assertThatThrownBy(() -> EdgeClient.open(EdgeConfig.in(folder).gateway("http://my_node:8551")))
        .hasMessageContaining("underscore");
  }
}
