package dev.converge.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.pekko.EntityType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Starts a node with the entity types of a program. Not thread-safe.
 *
 * <pre>{@code
 * try (ConvergeNode node = ConvergeNode.builder(config).serve(Room.TYPE).start()) {
 *   node.entities().get(Room.TYPE, "blue").run(new Booked("10:00", "ada", 2));
 * }
 * }</pre>
 */
public final class NodeBuilder {
  private final NodeConfig config;
  private final List<EntityType<?, ?, ?>> hosted = new ArrayList<>();
  private final List<HostedType<?, ?, ?>> served = new ArrayList<>();
  private Config settings = ConfigFactory.empty();
  private LongSupplier wallMillis = System::currentTimeMillis;

  NodeBuilder(NodeConfig config) {
    this.config = config;
  }

  /** Adds a type for use through {@link ConvergeNode#entities} alone. */
  public NodeBuilder host(EntityType<?, ?, ?> type) {
    hosted.add(type);
    return this;
  }

  /**
   * Adds a type that HTTP clients and devices may use too, in the JSON of its own records.
   *
   * @throws IllegalArgumentException if its commands cannot be read; the message says what to
   *     change
   */
  public NodeBuilder serve(EntityType<?, ?, ?> type) {
    return serve(HostedType.of(type));
  }

  /** Adds a type that HTTP clients and devices may use too, in the JSON that it defines. */
  public NodeBuilder serve(HostedType<?, ?, ?> type) {
    served.add(type);
    return this;
  }

  /** Adds settings such as {@code pekko.loglevel}. They win over those given before. */
  public NodeBuilder settings(Config more) {
    settings = more.withFallback(settings);
    return this;
  }

  /**
   * Replaces the system clock, so that a test can cover weeks in seconds. The clock dates events
   * and drives the offline horizon, retention and compaction. Timeouts and the expiry of
   * credentials stay in real time.
   *
   * @param millis milliseconds since the epoch; thread-safe
   */
  public NodeBuilder clock(LongSupplier millis) {
    wallMillis = millis;
    return this;
  }

  /**
   * Starts the node.
   *
   * @throws StartupException if it cannot start; nothing of it is left running then
   */
  public ConvergeNode start() throws StartupException {
    return ConvergeNode.start(setup());
  }

  /**
   * Starts a node that starts again when its {@linkplain ConvergeNode#over incarnation is over}.
   *
   * @throws StartupException if it cannot start; nothing of it is left running then
   */
  public RestartingNode startRestarting() throws StartupException {
    return RestartingNode.start(setup());
  }

  private NodeSetup setup() {
    List<EntityType<?, ?, ?>> unserved = new ArrayList<>(hosted);
    served.forEach(type -> unserved.remove(type.type()));
    return new NodeSetup(config, settings, unserved, List.copyOf(served), wallMillis);
  }
}
