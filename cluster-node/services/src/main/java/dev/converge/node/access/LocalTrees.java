package dev.converge.node.access;

import dev.converge.entity.internal.types.Keys;
import dev.converge.node.security.access.Chain.Link;
import dev.converge.node.security.access.TreeIndex;
import dev.converge.pekko.ReadLevel;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.partition.PartitionLayout;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The trees of the partitions that are open here. Thread-safe; nothing blocks. */
final class LocalTrees implements TreeIndex {
  private static final long CACHE_BYTES = 8L << 20;

  private record Open(Partition partition, LinkCache links) {}

  private final PartitionLayout layout;
  private final GroupFollowers followers;
  private final Map<Integer, Open> open = new ConcurrentHashMap<>();

  LocalTrees(Partitions partitions, GroupFollowers followers) {
    this.layout = partitions.layout();
    this.followers = followers;
    partitions.onOpen(this::attach);
  }

  private void attach(Partition partition) {
    LinkCache links = new LinkCache(partition.database()::held, CACHE_BYTES / layout.count());
    partition.entities().stateReader().observe(Set.of(), links);
    partition.database().addRowListener(links::committed);
    links.replaced();
    Open opened = new Open(partition, links);
    open.put(partition.id().number(), opened);
    partition.onClose(() -> open.remove(partition.id().number(), opened));
  }

  @Override
  public CompletionStage<Link> link(String key, Function<ReadLevel, CompletionStage<Link>> read) {
    Open host = open.get(layout.partitionOf(Keys.idOf(key)));
    return host == null
            || !host.partition().database().isConfirmed()
            || host.partition().database().isErased(key)
        ? read.apply(ReadLevel.local())
        : host.links().get(key, read);
  }

  @Override
  public CompletionStage<Set<String>> hiddenGrants(String user, String deletedKey) {
    int partition = layout.partitionOf(Keys.idOf(deletedKey));
    return followers
        .of(partition)
        .catchUpWithGrants()
        .thenCompose(_ -> followers.read(partition, reads -> reads.hiddenGrants(user, deletedKey)));
  }
}
