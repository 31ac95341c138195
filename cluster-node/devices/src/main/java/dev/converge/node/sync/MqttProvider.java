package dev.converge.node.sync;

import com.typesafe.config.Config;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.internal.OptionalLibrary;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.security.access.Principal;
import dev.converge.node.sync.gateway.Gateway;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The service that connects a {@link Gateway} to an MQTT broker. It is loaded at run time, so that
 * a node without a broker needs no MQTT client.
 */
public interface MqttProvider {
  /** A node's connection to its broker, which reconnects until it is closed. */
  interface Connection extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Finds the provider on the class path.
   *
   * @throws StartupException if there is none
   */
  static MqttProvider load() throws StartupException {
    return ServiceLoader.load(MqttProvider.class, MqttProvider.class.getClassLoader())
        .findFirst()
        .orElseThrow(() ->
            new StartupException(
                OptionalLibrary.message("converge.edge.mqtt", "dev.converge:converge-node-mqtt")));
  }

  /**
   * Begins to connect to the broker of {@code edge}.
   *
   * @param node this node's name
   * @param settings may name the group of the shared subscription
   * @param authenticate finds the holder of a token, or of none, as the HTTP API does
   * @param executor compresses and sends responses
   * @param ended is given an error that ends the connection's thread
   * @throws StartupException if certificates cannot be read
   */
  Connection connect(
      String node,
      EdgeConfig edge,
      Config settings,
      Gateway gateway,
      Function<Optional<String>, CompletionStage<Principal>> authenticate,
      SyncMetrics metrics,
      Executor executor,
      CompletableFuture<Throwable> ended)
      throws StartupException;
}
