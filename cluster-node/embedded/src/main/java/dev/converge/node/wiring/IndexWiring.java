package dev.converge.node.wiring;

import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.IndexService;
import dev.converge.node.storage.NodeStorage;
import dev.converge.pekko.EntityQuery;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.Partitions;
import dev.converge.replica.entity.EntityResources;
import java.util.concurrent.CompletionStage;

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
    storage.shared().entities().findWith(new CurrentPages(indexes));
    return indexes;
  }

  private record CurrentPages(IndexService indexes) implements EntityResources.Finder {
    @Override
    @SuppressWarnings("unchecked") // the pages of an IndexQuery are IndexPages
    public <P> CompletionStage<P> find(EntityType<?, ?, ?> type, EntityQuery<P> query) {
      IndexQuery given = (IndexQuery) query;
      // With any session, a query waits until the index includes the journal.
      IndexQuery current = given.token() == null ? given.session(SessionToken.EMPTY, null) : given;
      return (CompletionStage<P>) indexes.find(type, current);
    }
  }
}
