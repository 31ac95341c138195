package dev.converge.node.wiring;

import dev.converge.node.index.internal.IndexService;
import dev.converge.node.storage.NodeStorage;
import dev.converge.replica.Partitions;

/** Starts a node's indexes. */
final class IndexWiring {
  private IndexWiring() {}

  static IndexService start(
      NodeSetup setup, StorageWiring storage, TypeWiring types, Lifetime lifetime) {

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
    return indexes;
  }
}
