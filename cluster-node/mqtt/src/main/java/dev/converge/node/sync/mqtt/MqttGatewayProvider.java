package dev.converge.node.sync.mqtt;

import com.typesafe.config.Config;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.security.access.Principal;
import dev.converge.node.sync.MqttProvider;
import dev.converge.node.sync.gateway.Gateway;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** The {@link MqttProvider} that is registered in {@code META-INF/services}. */
public final class MqttGatewayProvider implements MqttProvider {
  @Override
  public Connection connect(
      String node,
      EdgeConfig edge,
      Config settings,
      Gateway gateway,
      Function<Optional<String>, CompletionStage<Principal>> authenticate,
      SyncMetrics metrics,
      Executor executor,
      CompletableFuture<Throwable> ended)
      throws StartupException {
    return new MqttGateway(node, edge, settings, gateway, authenticate, metrics, executor, ended);
  }
}
