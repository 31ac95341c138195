package dev.converge.node.wiring;

import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.config.internal.TimeFactor;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.region.PartitionLeases;
import dev.converge.node.region.RegionMember;
import dev.converge.node.region.RegionProvider;
import dev.converge.node.storage.RegionDatabases;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Scheduler;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Function;

/** The leases of a worker, and the partitions and the cluster member that depend on them. */
record LeaseWiring(
    NodeConfig config,
    RegionSettings settings,
    PartitionLayout layout,
    TimeFactor time,
    PartitionLeases leases) {

  /** Prepares the region's databases, and checks its shared directory. */
  static LeaseWiring start(NodeSetup setup, PartitionLayout layout, Lifetime lifetime)
      throws StartupException {
    RegionSettings settings = setup.region().orElseThrow();
    TimeFactor time = setup.config().timeFactor();
    if (!Files.isDirectory(settings.sharedDir()) || !Files.isWritable(settings.sharedDir())) {
      // Creating it would hide a volume that is not mounted.
      throw new StartupException(
          "%s cannot start: converge.region.shared-dir, %s, is not a writable directory; create or mount it"
              .formatted(settings.worker(), settings.sharedDir()));
    }
    PrivateFiles.restrict(settings.sharedDir());
    RegionDatabases.require(setup.config(), settings, layout);
    PartitionLeases leases = new PartitionLeases(settings.worker(), layout, time, lifetime.ended());
    lifetime.add("leases", leases::close);
    LeaseWiring wiring = new LeaseWiring(setup.config(), settings, layout, time, leases);
    RegionDatabases.placement(setup.config()).forEach(wiring::watch);
    return wiring;
  }

  /** The first server is watched by the worker's registration. */
  private void watch(DatabaseAddress server) {
    if (!server.url().equals(RegionDatabases.first(config).url())) {
      leases.watch(server);
    }
  }

  /** Creates the partitions, each of which takes its lease before its journal is opened. */
  WorkerPartitions createPartitions(
      Function<PartitionId, ReplicaHome> journals, JournalGroup group, Lifetime lifetime) {
    Function<PartitionId, ReplicaHome> leased =
        id -> {
          List<DatabaseAddress> servers = RegionDatabases.placement(config, group);
          // Any partition may have moved to a new server. A worker that did not watch it would
          // seem to be cut off from it, and would leave the region for good.
          servers.forEach(this::watch);
          leases.acquire(id.number(), servers.get(id.number()));
          return journals.apply(id);
        };
    return new WorkerPartitions(
        settings.worker(), layout, leased, leases, lifetime.over(), lifetime.ended());
  }

  /** Creates the member, and makes it the region of the partitions. */
  RegionMember createMember(
      RegionProvider provider,
      WorkerPartitions partitions,
      Scheduler scheduler,
      Lifetime lifetime) {
    DatabaseAddress first = RegionDatabases.first(config);
    RegionMember member =
        provider.create(
            new RegionProvider.Parts(
                settings,
                layout,
                first,
                leases.at(first),
                leases::reached,
                new WorkerHosting(partitions, scheduler),
                scheduler,
                time,
                lifetime.ended()));
    partitions.belongTo(member);
    lifetime.add("cluster membership", member::close);
    return member;
  }
}
