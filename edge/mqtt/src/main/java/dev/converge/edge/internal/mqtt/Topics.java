package dev.converge.edge.internal.mqtt;

import java.util.List;

/**
 * The topics of one cluster at a broker. Those of a device have its name as one level, so that a
 * single rule of the broker can hold each device to its own.
 *
 * @param prefix the first levels of all topics
 */
public record Topics(String prefix) {
  /** Rejects wildcards and empty levels. */
  public Topics {
    if (prefix.length() > 64 || !prefix.matches("[\\w.-]+(/[\\w.-]+)*")) {
      throw new IllegalArgumentException(
          "the topic prefix must be at most 64 characters, in non-empty levels of [A-Za-z0-9._-]");
    }
  }

  /** Returns the topic on which a device reaches any one gateway. */
  public String up(String device) {
    return prefix + "/" + device + "/up";
  }

  /** Returns the topic on which a device reaches the gateway of its session. */
  public String up(String device, String node) {
    return up(device) + "/" + node;
  }

  /** Returns the topic of messages to a device. */
  public String down(String device) {
    return prefix + "/" + device + "/down";
  }

  /** Returns the topic of a device's will. */
  public String bye(String device) {
    return prefix + "/" + device + "/bye";
  }

  /** Returns the topic of the gateways' wills. No device can have that name. */
  public String gone() {
    return prefix + "/_gone";
  }

  /** Returns a gateway's subscriptions in the default group, {@code converge}. */
  public List<String> ofGateway(String node) {
    return ofGateway(node, "converge");
  }

  /**
   * Returns a gateway's subscriptions. The shared one is last, as it brings devices that need the
   * others.
   *
   * @param group of the shared subscription; any client that knows it can divert a share of packets
   */
  public List<String> ofGateway(String node, String group) {
    return List.of(up("+", node), bye("+"), "$share/" + group + "/" + up("+"));
  }

  /** Extracts the level that names the device from one of a device's topics. */
  public String device(String topic) {
    int start = prefix.length() + 1;
    return topic.substring(start, topic.indexOf('/', start));
  }
}
