package dev.converge.sharding;

import com.typesafe.config.Config;
import dev.converge.edge.protocol.internal.Parts;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.region.RegionMember;
import dev.converge.node.region.RegionProvider;
import dev.converge.replica.journal.DatabaseAddress;

/** Provides regions to the node, which loads it as a service. It is not part of the API. */
public final class ShardingProvider implements RegionProvider {
  /** Creates the provider. */
  public ShardingProvider() {}

  @Override
  public Config actorJournal(DatabaseAddress first) throws StartupException {
    return ActorJournal.prepare(first);
  }

  @Override
  public RegionMember create(Parts parts) {
    return new ShardedRegion(parts);
  }
}
