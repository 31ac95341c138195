package dev.converge.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigResolveOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The ports and timeouts of {@code converge.link} and {@code converge.actors}. Immutable.
 *
 * <p>For Converge's own modules; not part of the API.
 */
public final class NetworkConfig {
  private final int linkPort;
  private final int linkBindPort;
  private final Duration silenceTimeout;
  private final boolean startsActors;
  private final String actorsHost;
  private final int actorsPort;

  NetworkConfig(Section link, Section actors) {
    linkPort = link.number("port", 0, 65_535, "must be a port, or 0 for none");
    linkBindPort = link.number("bind-port", 0, 65_535, "must be a port, or 0 to use link.port");
    silenceTimeout =
        link.duration(
            "silence-timeout",
            Duration.ofSeconds(1),
            Duration.ofMinutes(1),
            "must be a duration from 1s to 1m");
    startsActors = actors.flag("enabled");
    actorsHost =
        actors.text(
            "host",
            text -> text.matches("[^\\s/]*") && !text.equals("0.0.0.0") && !text.equals("::"),
            "must be the address that other nodes connect to, or empty",
            "");
    actorsPort = actors.number("port", 0, 65_535, "must be a port, or 0 for any free port");
  }

  /**
   * Reads a node's settings, with defaults for the keys that they lack.
   *
   * @throws IllegalArgumentException if a value is invalid
   */
  public static NetworkConfig from(Config settings) {
    Config all =
        settings
            .withFallback(ReferenceSettings.DEFAULTS)
            .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
    List<Problem> problems = new ArrayList<>();
    Section converge = new Section(all.getObject("converge"), "converge", problems, warning -> {});
    NetworkConfig config = new NetworkConfig(converge.section("link"), converge.section("actors"));
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(problems.get(0).toString());
    }
    return config;
  }

  /** Returns the additional link port that is announced to peers; 0 for none. */
  public int linkPort() {
    return linkPort;
  }

  /** Returns the additional link port to listen on; 0 for none. */
  public int linkBindPort() {
    return linkBindPort == 0 ? linkPort : linkBindPort;
  }

  /** Returns the time without data after which a peer connection is closed. */
  public Duration silenceTimeout() {
    return silenceTimeout;
  }

  /** Returns whether a standalone node joins the Pekko cluster for plugins. */
  public boolean startsActors() {
    return startsActors;
  }

  /** Returns the host of that Pekko cluster's member; empty for the default. */
  public String actorsHost() {
    return actorsHost;
  }

  /** Returns the port of that Pekko cluster's member; 0 for any free port. */
  public int actorsPort() {
    return actorsPort;
  }
}
