package dev.converge.node.wiring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.entity.internal.EntityLifetime;
import dev.converge.node.entity.HostedType;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.node.index.internal.IndexService;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.region.PartitionLeases;
import dev.converge.node.region.RegionMember;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.schedule.ScheduleStatus;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.Partitions;
import io.opentelemetry.api.OpenTelemetry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * What {@code converge-node-core} adds to one node. The wiring calls these methods in their order.
 * The defaults do nothing; see {@link NoFeatures}.
 */
public interface NodeFeatures {
  /**
   * Loads them by name, because a shaded jar can lose a service file, and would then start without
   * HTTP.
   */
  static NodeFeatures load(NodeSetup setup, Lifetime lifetime) {
    try {
      return Class.forName("dev.converge.node.features.FeatureWiring")
          .asSubclass(NodeFeatures.class)
          .getConstructor(NodeSetup.class, Lifetime.class)
          .newInstance(setup, lifetime);
    } catch (ClassNotFoundException e) {
      return new NoFeatures(setup);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "converge-node-core cannot be loaded; give it the version of converge-node-embedded", e);
    }
  }

  /** Returns the setup without what is unavailable. */
  NodeSetup setup();

  /** Checks the settings, before anything has started. */
  void check() throws StartupException;

  /** Returns defaults for the settings of the actor system. */
  default Config actorSettings() {
    return ConfigFactory.empty();
  }

  /** Adds the built-in types of features to those that callers may use. */
  default void addServedTypes(List<HostedType<?, ?, ?>> served) {}

  /**
   * Compiles the access rules; {@code watchLag} starts to watch whether the node lags by more than
   * a time.
   */
  default void startRules(
      List<HostedType<?, ?, ?>> hosted, Function<Duration, BooleanSupplier> watchLag)
      throws StartupException {}

  /** Returns the types that features use themselves, including that of the schedules. */
  List<EntityType<?, ?, ?>> internalTypes(List<Schedule> schedules) throws StartupException;

  /** Validates timers, lifetimes and webhooks, and returns the indexes that they need. */
  List<IndexDefinition> declare(
      List<EntityType<?, ?, ?>> all,
      List<HostedType<?, ?, ?>> hosted,
      Map<String, EntityLifetime<?, ?>> lifetimes)
      throws StartupException;

  /**
   * Starts what must precede the partitions; returns whether an entity's rows up to a position may
   * be compacted.
   */
  default BiPredicate<String, Long> beforePartitions(
      StorageWiring storage, TypeWiring types, NodeClock clock) throws StartupException {
    return (_, _) -> true;
  }

  default void startTimers(Partitions partitions, IndexService indexes) {}

  default void startAttachments(
      Partitions partitions, TypeWiring types, Supplier<Set<String>> members) {}

  /**
   * Connects the metrics to all parts; {@code leases} and {@code member} are present on a worker.
   */
  default void startMetrics(
      StorageWiring storage,
      Entities entities,
      ServiceWiring services,
      Optional<PartitionLeases> leases,
      Optional<RegionMember> member) {}

  /** Starts to listen; {@code leave} begins an orderly stop. */
  default void startHttp(
      StorageWiring storage,
      TypeWiring types,
      Entities entities,
      ServiceWiring services,
      OpenTelemetry telemetry,
      Runnable leave) {}

  /** Returns whether access rules refuse users, because the node lags. */
  default boolean isLagging() {
    return false;
  }

  /** Connects to the MQTT broker, once the node accepts writes. */
  default void connectMqtt(ActorSystem<Void> system) throws StartupException {}

  CompletionStage<MetricSnapshots> metrics();

  default CompletionStage<List<ScheduleStatus>> schedules(Entities entities) {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Makes clients close their connections after the next response. */
  default void leave() {}

  /** Ends the open streams, evenly over a time. Blocks for as long. */
  default void moveStreams(Duration time) throws InterruptedException {}
}
