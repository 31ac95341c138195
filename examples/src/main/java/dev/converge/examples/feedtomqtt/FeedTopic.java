package dev.converge.examples.feedtomqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import dev.converge.edge.internal.mqtt.Broker;
import dev.converge.edge.internal.mqtt.BrokerClients;
import dev.converge.edge.internal.mqtt.BrokerTls;
import dev.converge.node.json.Json;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A connection to the topic that carries the feed. */
final class FeedTopic implements AutoCloseable {
  private final String topic;
  private final Mqtt5BlockingClient client;
  private final Mqtt5BlockingClient.Mqtt5Publishes incoming;

  /** Connects and subscribes. The broker closes any earlier connection with the same role. */
  FeedTopic(Broker broker, String role) {
    topic = broker.topics().prefix() + "/_feed";
    client =
        BrokerClients.builder(broker, BrokerTls.read(broker, null))
            .identifier(topic.replace('/', '-') + "-" + role)
            .buildBlocking();
    client.connect();
    incoming = client.publishes(MqttGlobalPublishFilter.ALL);
    client.subscribeWith().topicFilter(topic).qos(MqttQos.EXACTLY_ONCE).noLocal(true).send();
  }

  /** Waits for the next event. The first event is the retained message, if one exists. */
  Optional<JsonNode> receive(Duration limit) throws InterruptedException {
    return incoming
        .receive(limit.toMillis(), TimeUnit.MILLISECONDS)
        .map(message -> Json.read(message.getPayloadAsBytes()));
  }

  /** Publishes an event as the retained message and waits for the broker's acknowledgement. */
  void publish(JsonNode event) {
    client
        .publishWith()
        .topic(topic)
        .qos(MqttQos.EXACTLY_ONCE)
        .retain(true)
        .contentType("application/json")
        .payload(event.toString().getBytes(UTF_8))
        .send();
  }

  @Override
  public void close() {
    incoming.close();
    if (client.getState().isConnected()) {
      client.disconnect();
    }
  }
}
