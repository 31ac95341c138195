package dev.converge.node.sync.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.sync.MqttProvider;
import org.junit.jupiter.api.Test;

class MqttGatewayProviderTest {
  @Test
  void itIsRegisteredAsAService() throws StartupException {
    assertThat(MqttProvider.load()).isInstanceOf(MqttGatewayProvider.class);
  }
}
