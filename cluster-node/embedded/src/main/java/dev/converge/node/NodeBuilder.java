package dev.converge.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.NodeSettings;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.wiring.NodeSetup;
import dev.converge.pekko.EntityType;
import dev.converge.replica.clock.MachineClock;
import dev.converge.replica.entity.ActorLink;
import dev.converge.replica.logging.Loggers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts a node with an application's entity types. Not thread-safe.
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
  private final List<Schedule> schedules = new ArrayList<>();
  private Config settings;
  private LongSupplier wallMillis = MachineClock.SYSTEM;
  private boolean hasHttp = true;
  private boolean runsActorPlugins;
  private @Nullable ClassicActorSystemProvider serializers;
  private CompletableFuture<?> prepared = CompletableFuture.allOf();

  NodeBuilder(NodeConfig config) {
    this.config = config;
    this.settings = config.settings();
  }

  /**
   * Adds a type that is available only through {@link ConvergeNode#entities}. Like a served type,
   * it replaces the built-in type of its name.
   */
  public NodeBuilder host(EntityType<?, ?, ?> type) {
    hosted.add(type);
    return this;
  }

  /**
   * Adds a type that is also available to HTTP clients and devices. Its JSON representation is
   * derived from its records.
   *
   * @throws IllegalArgumentException if its commands cannot be mapped from JSON; the message
   *     explains what to change
   */
  public NodeBuilder serve(EntityType<?, ?, ?> type) {
    return serve(HostedType.of(type));
  }

  /**
   * Adds a type that is also available to HTTP clients and devices, with the JSON representation
   * that the type defines.
   */
  public NodeBuilder serve(HostedType<?, ?, ?> type) {
    served.add(type);
    return this;
  }

  /** Adds a schedule. Add it on every node, and the cluster runs it on one. */
  public NodeBuilder schedule(Schedule schedule) {
    schedules.add(schedule);
    return this;
  }

  /**
   * Adds settings such as {@code pekko.loglevel}. They override settings that were added earlier.
   */
  public NodeBuilder settings(Config more) {
    settings = more.withFallback(settings);
    return this;
  }

  /**
   * Lets the actor types use the serializers and Jackson modules of an actor system. By default,
   * they use those of {@code application.conf} and of {@link #settings}.
   */
  public NodeBuilder serializersOf(ClassicActorSystemProvider system) {
    serializers = system;
    return this;
  }

  /**
   * Replaces the system clock, so that a test can simulate weeks in seconds. The clock timestamps
   * events and drives timers, schedules, the offline horizon, retention and compaction. Timeouts
   * and credential expiry still use real time.
   *
   * @param millis milliseconds since the Unix epoch; must be thread-safe
   */
  public NodeBuilder clock(LongSupplier millis) {
    wallMillis = millis;
    return this;
  }

  /**
   * Omits the HTTP API, and with it the console and device sync. The node then opens only its
   * remote port, and none while it has no peers. Other nodes can join it only if it lists a peer or
   * {@link ConvergeNode#introduce} was called.
   */
  public NodeBuilder withoutHttp() {
    hasHttp = false;
    return this;
  }

  /**
   * Joins a Pekko cluster once the node is ready and runs the {@link ActorPlugin}s in it, as a
   * standalone node does; see {@code converge.actors}. Use either this or {@link
   * ConvergeNode#startActors}.
   */
  public NodeBuilder withActorPlugins() {
    runsActorPlugins = true;
    return this;
  }

  /**
   * Makes the node fail its readiness check until a stage has completed, normally or not, for
   * example while the application warms up. The node replicates and serves requests meanwhile.
   */
  public NodeBuilder readyAfter(CompletionStage<?> preparation) {
    prepared = preparation.toCompletableFuture();
    return this;
  }

  /**
   * Starts a node that never restarts, so that references to its parts stay valid. With one
   * partition it could not return from a suspension, so {@code converge.replicas.suspend-after} is
   * then off by default. In a cluster, prefer {@link #startRestarting}.
   *
   * @throws StartupException if the node cannot start; anything already started is stopped
   */
  public ConvergeNode start() throws StartupException {
    return ConvergeNode.start(setup(false));
  }

  /**
   * Starts a node that restarts automatically when its {@linkplain ConvergeNode#over incarnation
   * ends}.
   *
   * @throws StartupException if the node cannot start; anything already started is stopped
   */
  public RestartingNode startRestarting() throws StartupException {
    return RestartingNode.start(setup(true));
  }

  NodeSetup setup(boolean restarts) throws StartupException {
    List<EntityType<?, ?, ?>> unserved = new ArrayList<>(hosted);
    served.forEach(type -> unserved.remove(type.type()));
    ClassicActorSystemProvider system = serializers;
    if (system != null) {
      Stream.concat(unserved.stream(), served.stream().map(HostedType::type))
          .forEach(type -> ActorLink.Spawner.serializeWith(type, system, true));
    }
    try {
      NodeConfig node = config.withSettings(NodeSettings.complete(settings));
      // The loader has reported the others.
      node.warnings().stream()
          .filter(warning -> !config.warnings().contains(warning))
          .forEach(warning -> Loggers.of(NodeBuilder.class).warn("{}", warning));
      Optional<RegionSettings> region = node.region();
      // One of several partitions restarts within its node, and so do those of a worker.
      if (restarts || region.isPresent() || node.layout().isPartitioned()) {
        node = node.withSuspension();
      }
      return new NodeSetup(
          region.isPresent() ? region.get().applyTo(node) : node,
          unserved,
          List.copyOf(served),
          List.copyOf(schedules),
          wallMillis,
          hasHttp,
          runsActorPlugins,
          region,
          prepared::isDone);
    } catch (IllegalArgumentException | ConfigException e) {
      throw new StartupException(config.name() + " cannot start: " + e.getMessage(), e);
    }
  }
}
