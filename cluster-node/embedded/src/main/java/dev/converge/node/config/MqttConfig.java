package dev.converge.node.config;

import dev.converge.edge.internal.mqtt.Broker;
import dev.converge.node.config.internal.Section;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The MQTT broker through which a node serves devices. Immutable.
 *
 * @param url {@code mqtt[s]://host[:port][/prefix]}; see {@code docs/telemetry.md#mqtt} for its
 *     options
 * @param user the node's user name on the broker; empty to use the one in the URL, if any
 * @param password the password of {@code user}
 * @param authorities a PEM file with the CA certificates that verify the broker; empty to use the
 *     JVM's trust store
 * @param anonymous whether to serve devices without a token, if the node allows anonymous writes
 */
public record MqttConfig(
    String url, String user, String password, Optional<Path> authorities, boolean anonymous) {
  /** Validates the URL. CA certificates require the scheme {@code mqtts}. */
  public MqttConfig {
    if (!Broker.parse(url).isTls() && authorities.isPresent()) {
      throw new IllegalArgumentException("CA certificates (authorities) require an mqtts:// URL");
    }
  }

  /** Creates settings without separate credentials or CA certificates. */
  public MqttConfig(String url, boolean anonymous) {
    this(url, "", "", Optional.empty(), anonymous);
  }

  static Optional<MqttConfig> of(Section section) {
    String url = text(section, "url", "must be a URL such as mqtts://broker.example");
    String user = text(section, "user", "must be a string");
    String password = text(section, "password", "must be a string");
    Optional<Path> authorities =
        section.has("authorities")
            ? Optional.of(section.path("authorities", "must be the path of a PEM file"))
            : Optional.empty();
    boolean anonymous = section.flag("anonymous");
    // MqttGateway reads it from the raw settings, since this record cannot gain components.
    if (section.has("group")
        && !text(section, "group", "must be a string").matches("[\\w.-]{1,128}")) {
      section.problem("group", "must have 1 to 128 characters of [A-Za-z0-9._-]");
    }
    section.finish();
    if (user.isEmpty() && !password.isEmpty()) {
      section.problem("password", "requires " + section.at("user"));
    }
    try {
      return url.isEmpty()
          ? Optional.empty()
          : Optional.of(new MqttConfig(url, user, password, authorities, anonymous));
    } catch (IllegalArgumentException e) {
      section.problem("url", "is invalid: " + e.getMessage());
      return Optional.empty();
    }
  }

  private static String text(Section section, String key, String rule) {
    return section.has(key) ? section.text(key, _ -> true, rule, "") : "";
  }

  /** Returns the broker's URL without credentials. */
  @Override
  public String toString() {
    return Broker.parse(url).toString();
  }
}
