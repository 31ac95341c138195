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
 * @param raw settings that override the node's own
 * @param ownTypes the program's entity types that only Java callers can use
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

  /** Returns the name of this process: the node's, or the worker's. */
  String name() {
    return region.map(RegionSettings::worker).orElse(config.name());
  }
}
