package dev.converge.node;

import com.typesafe.config.Config;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.RegionSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.pekko.EntityType;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Everything that a node is started with.
 *
 * @param raw settings that win over the node's own
 * @param ownTypes the program's entity types for use in Java alone
 * @param servedTypes those that HTTP clients and devices may use too
 * @param hasHttp whether the node serves HTTP and devices
 * @param runsActorPlugins whether it joins the Pekko cluster for plugins
 * @param region present for a worker, whose {@code config} then has the region's name
 */
record NodeSetup(
    NodeConfig config,
    Config raw,
    List<EntityType<?, ?, ?>> ownTypes,
    List<HostedType<?, ?, ?>> servedTypes,
    LongSupplier wallMillis,
    boolean hasHttp,
    boolean runsActorPlugins,
    Optional<RegionSettings> region) {

  /** Creates a setup whose region has not been read yet. */
  NodeSetup(
      NodeConfig config,
      Config raw,
      List<EntityType<?, ?, ?>> ownTypes,
      List<HostedType<?, ?, ?>> servedTypes,
      LongSupplier wallMillis,
      boolean hasHttp,
      boolean runsActorPlugins) {
    this(
        config,
        raw,
        ownTypes,
        servedTypes,
        wallMillis,
        hasHttp,
        runsActorPlugins,
        Optional.empty());
  }

  /** Returns the name of this process: the node's, or the worker's. */
  String name() {
    return region.map(RegionSettings::worker).orElse(config.name());
  }

  /**
   * Returns the setup of a worker if the settings name a region, and otherwise this one.
   *
   * @throws IllegalArgumentException if those settings are invalid
   */
  NodeSetup withRegion() {
    Optional<RegionSettings> found = RegionSettings.from(raw, config);
    return found.isEmpty()
        ? this
        : new NodeSetup(
            found.get().applyTo(config),
            raw,
            ownTypes,
            servedTypes,
            wallMillis,
            hasHttp,
            runsActorPlugins,
            found);
  }
}
