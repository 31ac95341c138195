package dev.converge.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * A plugin that runs cluster singletons, sharding or topics in the Pekko cluster of standalone
 * nodes. Name the class in {@code META-INF/services/dev.converge.node.ActorPlugin} of a jar in the
 * plugin directory of every node. It needs a public constructor without parameters.
 */
public interface ActorPlugin {
  /** Returns settings for the actor system, such as serializers. */
  default Config settings() {
    return ConfigFactory.empty();
  }

  /**
   * Starts the plugin's actors, once the node is ready and before the system joins the cluster. A
   * worker calls it before it is ready. It is called again with each replacement of the system; see
   * {@link ConvergeNode#startActors}. An exception is logged, and affects neither the node nor
   * other plugins.
   */
  void start(ActorSystem<Void> system, ConvergeNode node);
}
