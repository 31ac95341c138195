package dev.converge.node.region;

import com.typesafe.config.Config;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.config.internal.TimeFactor;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.internal.OptionalLibrary;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Scheduler;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The service that {@code converge-sharding} provides, so that the core does not depend on Cluster
 * Sharding.
 */
public interface RegionProvider {
  /**
   * Returns the provider on the class path.
   *
   * @param feature the setting that needs it
   * @throws StartupException if there is none
   */
  static RegionProvider load(String feature) throws StartupException {
    return ServiceLoader.load(RegionProvider.class, RegionProvider.class.getClassLoader())
        .findFirst()
        .orElseThrow(() ->
            new StartupException(
                OptionalLibrary.message(feature, "dev.converge:converge-sharding")));
  }

  /**
   * Creates the tables of applications' persistent actors if they are missing, and returns the
   * settings of their journal. Blocks.
   *
   * @throws StartupException if the database does not respond
   */
  Config actorJournal(DatabaseAddress first) throws StartupException;

  /** Creates a member that has not joined yet. */
  RegionMember create(Parts parts);

  /**
   * What a member is built on.
   *
   * @param first the database that has the region's own tables
   * @param leases the worker's leases in that database
   * @param otherServers identifies the other database servers that respond to this worker
   * @param scheduler tells the time, runs handlers and completes calls
   * @param ended is completed when the worker cannot continue
   */
  record Parts(
      RegionSettings settings,
      PartitionLayout layout,
      DatabaseAddress first,
      Leases leases,
      Supplier<Set<String>> otherServers,
      Hosting hosting,
      Scheduler scheduler,
      TimeFactor time,
      CompletableFuture<Throwable> ended) {}
}
