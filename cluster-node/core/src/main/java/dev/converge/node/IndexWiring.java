package dev.converge.node;

import dev.converge.node.config.TimerSettings;
import dev.converge.node.index.IndexService;
import dev.converge.node.metrics.NodeMetrics;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.timer.TimerPlacement;
import dev.converge.node.timer.Timers;
import dev.converge.pekko.Partitions;

/** Starts a node's indexes, and the timers that are stored in them. */
final class IndexWiring {
  private IndexWiring() {}

  static IndexService start(
      NodeSetup setup,
      StorageWiring storage,
      TypeWiring types,
      NodeMetrics metrics,
      Lifetime lifetime) {
    Partitions partitions = storage.partitions();
    IndexService.Setup parts =
        new IndexService.Setup(
            types.indexes(),
            partitions,
            id -> NodeStorage.localDir(setup.config(), id),
            storage.shared().budget(),
            lifetime.ended());
    IndexService indexes =
        partitions
            .region()
            .map(region -> IndexService.inRegion(parts, region))
            .orElseGet(() -> IndexService.local(parts));
    lifetime.add("indexes", indexes::close);
    metrics.addIndexes(indexes);
    if (!types.timers().isEmpty()) {
      Timers firing =
          new Timers(
              types.timers(),
              indexes,
              partitions.region().map(TimerPlacement::inRegion).orElse(TimerPlacement.LOCAL),
              TimerSettings.from(setup.raw()),
              metrics.registerTimers(),
              setup.wallMillis(),
              lifetime.ended());
      lifetime.add("timers", firing::close);
      firing.start(partitions);
    }
    return indexes;
  }
}
