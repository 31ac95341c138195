package dev.converge.node.linearizable;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Applications that use {@code ConvergeLease}. */
final class LeaseUsers {
  private LeaseUsers() {}

  /** Returns the manual's configuration for a member of a Pekko cluster, with these settings. */
  static Config config(String own) throws IOException {
    String page = Files.readString(Path.of("../../docs/leases.md"));
    int start = page.indexOf("```hocon") + "```hocon".length();
    return ConfigFactory.parseString(
            """
            pekko.actor.provider = cluster
            pekko.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
            pekko.cluster.jmx.enabled = off
            """
                + own)
        .withFallback(ConfigFactory.parseString(page.substring(start, page.indexOf("```", start))))
        .withFallback(ConfigFactory.defaultReference());
  }
}
