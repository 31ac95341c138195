package dev.converge.node.config.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.TlsConfig;
import java.util.List;

/**
 * Decides what a node takes from system properties and {@code application.conf}, which all nodes in
 * a JVM share. No other class reads those for a node.
 */
public final class NodeSettings {
  private static final String IS_ISOLATED = "converge-isolated";

  /** Keeps a temporary node from the application's settings, such as its real webhooks. */
  public static final Config ISOLATED = ConfigFactory.parseString(IS_ISOLATED + " = on");

  /**
   * The null ends the search for Converge's settings, to which Pekko would add system properties.
   * The class path of a test may have a test kit of another version of Pekko.
   */
  private static final Config INSTEAD_OF_APPLICATION =
      ConfigFactory.parseString("converge = null, pekko.fail-mixed-versions = off");

  /** The other sections are components of a {@link NodeConfig}, which a program can build. */
  private static final List<String> INHERITED =
      List.of(
          "access",
          "documents",
          "files",
          "indexes",
          "lifetimes",
          "link",
          "memory",
          "partitions",
          "replicas",
          "security",
          "timers",
          "webhooks");

  private NodeSettings() {}

  /** Adds the application's values for the keys that a node's own settings lack. */
  public static NodeConfig complete(NodeConfig node) {
    return node.withSettings(complete(node.settings()));
  }

  /** Works like {@link #complete(NodeConfig)} on settings that are not validated yet. */
  public static Config complete(Config own) {
    if (own.hasPath(IS_ISOLATED)) {
      return own;
    }
    Config application = PekkoManifests.loadConfig();
    if (!TlsConfig.isTurnedOff(application)) {
      application = application.withoutPath(TlsConfig.PATH);
    }
    Config all = own;
    for (String section : INHERITED) {
      all = all.withFallback(application.withOnlyPath("converge." + section));
    }
    return all;
  }

  /** Returns whether settings, which need not be resolved, name a source of tokens. */
  public static boolean nameTokens(Config settings) {
    return settings.entrySet().stream()
        .anyMatch(it -> it.getKey().matches("converge\\.security\\.(tokens-file|jwt\\.issuer)"));
  }

  /** Returns the last fallback of a node's actor system, which includes Pekko's defaults. */
  public static Config application(Config own) {
    return own.hasPath(IS_ISOLATED)
        ? INSTEAD_OF_APPLICATION.withFallback(ConfigFactory.defaultReference(PekkoManifests.only()))
        : PekkoManifests.loadConfig();
  }
}
