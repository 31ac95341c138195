package dev.converge.node.wiring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ActorPlugin;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.replica.logging.Loggers;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;

/** The {@link ActorPlugin}s of a node or a worker, and their merged settings. */
record ActorPlugins(List<ActorPlugin> all, Config settings) {
  private static final Logger LOG = Loggers.of(PluginActors.class);

  static final ActorPlugins NONE = new ActorPlugins(List.of(), ConfigFactory.empty());

  /**
   * Creates the plugins. A broken jar causes a {@link ServiceConfigurationError} or a {@link
   * LinkageError}; report it with {@link #brokenJar}.
   */
  static ActorPlugins load(ClassLoader loader) {
    List<ActorPlugin> all = new ArrayList<>();
    Config settings = ConfigFactory.empty();
    for (ActorPlugin plugin : ServiceLoader.load(ActorPlugin.class, loader)) {
      all.add(plugin);
      settings = settings.withFallback(plugin.settings());
    }
    return new ActorPlugins(all, settings);
  }

  /** Returns the cause and the remedy of a failure to load a plugin or one of its classes. */
  static String brokenJar(Throwable failure, NodeConfig config) {
    return failure + "; check the jars in " + config.entities().plugins();
  }

  /** Starts the plugins in an actor system. One that fails does not affect the others. */
  void start(ActorSystem<Void> system, ConvergeNode node) {
    node.attach(system);
    for (ActorPlugin plugin : all) {
      try {
        plugin.start(system, node);
      } catch (Exception | LinkageError e) { // Scala and Kotlin do not declare exceptions
        LOG.warn("{}: the plugin {} failed to start", node.name(), plugin.getClass().getName(), e);
      }
    }
  }
}
