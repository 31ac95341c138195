package dev.converge.node.cli;

import java.security.Security;

/**
 * Shortens the JVM's cache of host names, which Pekko's cache follows. Together they would keep a
 * restarted pod's old address for a minute, and the absence of a new pod's name for 20 seconds.
 */
final class NameCache {
  private static final String SECONDS = "1";

  private NameCache() {}

  /** Replaces the JDK's defaults, but not the user's settings. Call it before the first lookup. */
  static void shorten() {
    replace("networkaddress.cache.ttl", "sun.net.inetaddr.ttl", "");
    replace("networkaddress.cache.negative.ttl", "sun.net.inetaddr.negative.ttl", "10");
  }

  private static void replace(String setting, String systemProperty, String shipped) {
    String present = Security.getProperty(setting);
    if (present == null || present.equals(shipped)) {
      Security.setProperty(setting, System.getProperty(systemProperty, SECONDS));
    }
  }
}
