package dev.converge.node.sync.mqtt;

import dev.converge.edge.internal.mqtt.Packet;
import dev.converge.edge.protocol.Frame;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The devices' links over one connection to the broker, by device and correlation data.
 * Thread-safe.
 */
final class MqttLinks {
  private static final int LONGEST_ID = 32;
  private static final Pattern DEVICE = Pattern.compile("[A-Za-z0-9-]{1,40}");

  private final LinkContext context;
  private final Predicate<Packet> broker;
  private final Map<String, MqttLink> links = new ConcurrentHashMap<>();

  /** Creates the links; {@code broker} sends a response and returns whether it was accepted. */
  MqttLinks(LinkContext context, Predicate<Packet> broker) {
    this.context = context;
    this.broker = broker;
  }

  /** Handles a packet from a device. Called by one thread. */
  void received(Packet packet) {
    String device = context.topics().device(packet.topic());
    if (packet.link().isEmpty()
        || packet.link().length() > LONGEST_ID
        || !DEVICE.matcher(device).matches()) {
      context.mqtt().dropped("malformed");
    } else if (packet.topic().equals(context.topics().bye(device))) {
      end(packet);
    } else {
      MqttLink link = links.get(key(packet));
      (link == null ? begin(device, packet) : link).received(packet);
    }
  }

  private MqttLink begin(String device, Packet first) {
    String key = key(first);
    MqttLink link =
        new MqttLink(
            context,
            broker,
            device,
            first,
            () -> {
              links.remove(key);
              context.mqtt().links(-1);
            });
    links.put(key, link);
    context.mqtt().links(1);
    if (links.size() > context.maxLinks()) {
      link.refuse(
          Frame.Problem.TOO_MANY,
          context.maxLinks()
              + " devices are already connected to this node; increase"
              + " converge.edge.max-connections");
    } else {
      link.start();
    }
    return link;
  }

  private String key(Packet packet) {
    return context.topics().device(packet.topic()) + "/" + packet.link();
  }

  /** Ends the link to which a packet belongs, if it is here. */
  void end(Packet packet) {
    MqttLink link = links.get(key(packet));
    if (link != null) {
      link.close();
    }
  }

  /** Ends the links that have been silent for too long, as their wills may have been lost. */
  void expire(long nanos) {
    links.values().forEach(link -> link.expire(nanos));
  }

  void close() {
    links.values().forEach(MqttLink::close);
  }
}
