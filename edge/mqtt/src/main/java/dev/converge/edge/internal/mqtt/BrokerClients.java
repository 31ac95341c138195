package dev.converge.edge.internal.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5DisconnectException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import java.util.Objects;

/** Clients of the MQTT library for a {@link Broker}, and their errors in words. */
public final class BrokerClients {
  private BrokerClients() {}

  /** Begins a client with the broker's address, credentials and certificates. */
  public static Mqtt5ClientBuilder builder(Broker broker, BrokerTls tls) {
    Mqtt5ClientBuilder client =
        Mqtt5Client.builder().serverHost(broker.host()).serverPort(broker.port());
    if (broker.isTls()) {
      client =
          client
              .sslConfig()
              .trustManagerFactory(tls.trust())
              .keyManagerFactory(tls.identity())
              .applySslConfig();
    }
    return broker.user().isEmpty()
        ? client
        : client
            .simpleAuth()
            .username(broker.user())
            .password(broker.password().getBytes(UTF_8))
            .applySimpleAuth();
  }

  /** Describes a failure with the broker's reason code, which the library's messages leave out. */
  public static String reason(Throwable error) {
    if (error instanceof Mqtt5PubAckException refused) {
      return refused.getMqttMessage().getReasonCode().name();
    }
    if (error instanceof Mqtt5SubAckException refused) {
      return "the broker rejected a subscription: " + refused.getMqttMessage().getReasonCodes();
    }
    if (error instanceof Mqtt5DisconnectException ended) {
      return ended.getMessage() + " " + ended.getMqttMessage().getReasonCode();
    }
    return error.getCause() == null
        ? Objects.toString(error.getMessage(), error.toString())
        : reason(error.getCause());
  }
}
