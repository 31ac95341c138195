package dev.converge.node.sync.mqtt;

import com.typesafe.config.Config;
import dev.converge.edge.internal.mqtt.Broker;
import dev.converge.edge.internal.mqtt.BrokerConnection;
import dev.converge.edge.internal.mqtt.BrokerTls;
import dev.converge.edge.internal.mqtt.Packet;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.config.MqttConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.security.access.Principal;
import dev.converge.node.sync.MqttProvider;
import dev.converge.node.sync.gateway.Gateway;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Scheduler;
import dev.converge.replica.threads.ThreadScheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a node connected to its MQTT broker. An unreachable broker affects only the devices that
 * use it. Thread-safe.
 */
final class MqttGateway implements MqttProvider.Connection {
  private static final Logger LOG = Loggers.of(MqttGateway.class);
  private static final Duration TICK = Duration.ofSeconds(1);

  /** Short, as the broker deals new devices to a dead gateway until it notices. */
  private static final int KEEP_ALIVE_SECONDS = 10;

  private static final String GROUP = "converge.edge.mqtt.group";

  private final MqttConfig config;
  private final Broker broker;
  private final String group;
  private final LinkContext context;
  private final ThreadScheduler worker;
  private @Nullable Attempt current;
  private volatile String lastWarning = "";

  /** Begins to connect; {@link MqttProvider#connect} describes the parameters. */
  MqttGateway(
      String node,
      EdgeConfig edge,
      Config settings,
      Gateway gateway,
      Function<Optional<String>, CompletionStage<Principal>> authenticate,
      SyncMetrics metrics,
      Executor executor,
      CompletableFuture<Throwable> ended)
      throws StartupException {
    config = edge.mqtt().orElseThrow();
    group = settings.hasPath(GROUP) ? settings.getString(GROUP) : "converge";
    Broker address = Broker.parse(config.url());
    broker = config.user().isEmpty() ? address : address.login(config.user(), config.password());
    try {
      var unused = certificates();
    } catch (IllegalArgumentException e) {
      throw new StartupException("converge.edge.mqtt: " + e.getMessage());
    }
    context =
        new LinkContext(
            node,
            broker.topics(),
            gateway,
            new TokenCheck(authenticate, config.anonymous()),
            edge.maxConnections(),
            metrics,
            metrics.registerMqtt(),
            Scheduler.on(executor));
    worker = new ThreadScheduler("mqtt", 1, ended);
    worker.repeat(Duration.ZERO, TICK, this::tick);
  }

  /** Reads the files anew for each connection, so that they can be replaced. */
  private BrokerTls certificates() {
    return BrokerTls.read(broker, config.authorities().map(Path::toFile).orElse(null));
  }

  private synchronized void tick() {
    if (current != null && !current.isLost) {
      current.links.expire(context.scheduler().nanoTime());
    } else if (!worker.isShutdown()) {
      disconnect();
      try {
        BrokerTls tls = certificates();
        current = new Attempt();
        current.connection.open(
            tls,
            context.node(),
            KEEP_ALIVE_SECONDS,
            Packet.will(broker.topics().gone(), "", context.node()),
            broker.topics().ofGateway(context.node(), group));
      } catch (IllegalArgumentException e) {
        warn(String.valueOf(e.getMessage()));
      }
    }
  }

  private void disconnect() {
    Attempt old = current;
    current = null;
    if (old != null) {
      old.connection.close();
      old.links.close();
    }
  }

  /** Logs a warning, unless it repeats the previous one. */
  private void warn(String warning) {
    if (!warning.equals(lastWarning)) {
      lastWarning = warning;
      LOG.warn("MQTT broker {}: {}", broker, warning);
    }
  }

  /** Leaves the broker, whose notice sends this node's devices to other gateways. */
  @Override
  public synchronized void close() {
    worker.shutdown();
    disconnect();
    context.mqtt().connected(false);
  }

  /** One connection, and the links that end with it. */
  private final class Attempt implements BrokerConnection.Events {
    final BrokerConnection connection = new BrokerConnection(broker, this);
    final MqttLinks links = new MqttLinks(context, connection::send);
    volatile boolean isLost;

    @Override
    public void connected() {
      lastWarning = "";
      context.mqtt().connected(!isLost);
      LOG.info("{} is serving devices through {}", context.node(), broker);
    }

    @Override
    public void received(Packet packet) {
      links.received(packet);
    }

    @Override
    public void refused(Packet packet, String why) {
      context.mqtt().dropped("refused");
      warn("the broker rejected a response to a device: " + why);
    }

    @Override
    public void unheard(Packet packet) {
      links.end(packet);
    }

    @Override
    public void lost(String why) {
      context.mqtt().connected(false);
      isLost = true;
      warn("not connected, retrying every second: " + why);
    }
  }
}
