package dev.converge.edge.internal.mqtt;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperties;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserPropertiesBuilder;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperty;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;

/** Conversion between {@link Packet} and the MQTT library's publications. */
final class Publications {
  private static final String TOKEN = "token";
  private static final String FRAGMENT = "fragment";

  private Publications() {}

  static Mqtt5Publish of(Packet packet) {
    Mqtt5UserPropertiesBuilder properties = Mqtt5UserProperties.builder();
    if (!packet.token().isEmpty()) {
      properties = properties.add(TOKEN, packet.token());
    }
    if (!packet.fragment().isEmpty()) {
      properties = properties.add(FRAGMENT, packet.fragment());
    }
    return Mqtt5Publish.builder()
        .topic(packet.topic())
        .qos(MqttQos.AT_LEAST_ONCE)
        .correlationData(packet.link().isEmpty() ? null : packet.link().getBytes(ISO_8859_1))
        .responseTopic(packet.replyTo().isEmpty() ? null : packet.replyTo())
        .userProperties(properties.build())
        .payload(packet.payload())
        .build();
  }

  static Packet packet(Mqtt5Publish publish) {
    return new Packet(
        publish.getTopic().toString(),
        publish.getCorrelationData().map(bytes -> ISO_8859_1.decode(bytes).toString()).orElse(""),
        property(publish, TOKEN),
        publish.getResponseTopic().map(Object::toString).orElse(""),
        property(publish, FRAGMENT),
        publish.getPayloadAsBytes());
  }

  private static String property(Mqtt5Publish publish, String name) {
    for (Mqtt5UserProperty property : publish.getUserProperties().asList()) {
      if (property.getName().toString().equals(name)) {
        return property.getValue().toString();
      }
    }
    return "";
  }
}
