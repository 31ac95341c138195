package dev.converge.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;

/**
 * The defaults in {@code reference-converge.conf}, parsed once: several parts of a node need them.
 *
 * <p>For Converge's own modules; not part of the API.
 */
public final class ReferenceSettings {
  /** The unresolved settings, without system properties or an application's configuration. */
  public static final Config DEFAULTS =
      ConfigFactory.parseResources(
          ReferenceSettings.class.getClassLoader(), "reference-converge.conf");

  private ReferenceSettings() {}
}
