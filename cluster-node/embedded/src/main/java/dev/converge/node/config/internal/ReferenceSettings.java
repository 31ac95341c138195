package dev.converge.node.config.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;

/**
 * The defaults in {@code reference-converge.conf}, parsed once: several parts of a node need them.
 */
public final class ReferenceSettings {
  /** The unresolved settings, without system properties or an application's configuration. */
  public static final Config DEFAULTS =
      ConfigFactory.parseResources(
          ReferenceSettings.class.getClassLoader(), "reference-converge.conf");

  private ReferenceSettings() {}
}
