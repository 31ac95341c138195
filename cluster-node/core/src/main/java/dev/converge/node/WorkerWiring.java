package dev.converge.node;

import com.typesafe.config.Config;
import dev.converge.node.config.NetworkConfig;
import dev.converge.node.config.RegionSettings;
import dev.converge.node.config.TimeFactor;
import dev.converge.node.health.Cause;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.region.Hosting;
import dev.converge.node.region.PartitionLeases;
import dev.converge.node.region.RegionMember;
import dev.converge.node.region.RegionProvider;
import dev.converge.node.storage.RegionDatabases;
import dev.converge.pekko.Partition;
import dev.converge.pekko.ReplicaHome;
import dev.converge.pekko.journal.DatabaseAddress;
import dev.converge.pekko.journal.JournalGroup;
import dev.converge.pekko.partition.PartitionId;
import dev.converge.pekko.partition.PartitionLayout;
import dev.converge.pekko.threads.Scheduler;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a node has in addition as the worker of a region: leases, and a member of its cluster. */
final class WorkerWiring implements Hosting {
  private static final Logger LOG = LoggerFactory.getLogger(ConvergeNode.class);

  /** How long calls wait for a newly opened replica to accept writes. */
  private static final long SETTLING_NANOS = Duration.ofMillis(1_500).toNanos();

  final PartitionLeases leases;
  final Config actorJournal;
  private final NodeSetup setup;
  private final RegionSettings settings;
  private final PartitionLayout layout;
  private final TimeFactor time;
  private final RegionProvider provider;
  private final Config remoting;
  private final boolean runsPlugins;
  private final CompletableFuture<Throwable> ended;

  /** The partitions that have just opened, each with the check whether its time is up. */
  private final Map<Integer, BooleanSupplier> settling = new ConcurrentHashMap<>();

  private volatile @Nullable WorkerPartitions partitions;
  private volatile @Nullable RegionMember member;

  /** Prepares the region's databases and its shared directory. */
  WorkerWiring(
      NodeSetup setup,
      NetworkConfig network,
      PartitionLayout layout,
      StartedParts parts,
      CompletableFuture<Throwable> ended)
      throws StartupException {
    this.setup = setup;
    this.settings = setup.region().orElseThrow();
    this.layout = layout;
    this.time = TimeFactor.from(setup.raw());
    this.ended = ended;
    provider = RegionProvider.load();
    remoting = ActorSettings.ofWorker(setup.config(), network, setup.raw());
    runsPlugins = setup.runsActorPlugins() && network.startsActors();
    if (!Files.isDirectory(settings.sharedDir()) || !Files.isWritable(settings.sharedDir())) {
      // Creating it would hide a volume that is not mounted.
      throw new StartupException(
          "%s cannot start: converge.region.shared-dir, %s, is not a writable directory; create or mount it"
              .formatted(settings.worker(), settings.sharedDir()));
    }
    RegionDatabases.require(setup.config(), settings, layout);
    actorJournal = provider.actorJournal(RegionDatabases.first(setup.config()));
    leases = new PartitionLeases(settings.worker(), layout, time, ended);
    parts.add("leases", leases::close);
    RegionDatabases.placement(setup.config()).forEach(this::watch);
  }

  /** The first server is watched by the worker's registration. */
  private void watch(DatabaseAddress server) {
    if (!server.url().equals(RegionDatabases.first(setup.config()).url())) {
      leases.watch(server);
    }
  }

  /** Creates the partitions, each of which takes its lease before its journal is opened. */
  LocalPartitions createPartitions(
      Function<PartitionId, ReplicaHome> journals,
      JournalGroup group,
      CompletableFuture<Void> over) {
    Function<PartitionId, ReplicaHome> leased =
        id -> {
          DatabaseAddress server = RegionDatabases.serverOf(setup.config(), id, group);
          watch(server); // the partition may have moved to a new one
          leases.acquire(id.number(), server);
          return journals.apply(id);
        };
    partitions = new WorkerPartitions(settings.worker(), layout, leased, leases, over, ended);
    return partitions();
  }

  /** Creates the member, and makes it the region of the partitions. */
  void attach(Scheduler scheduler, StartedParts parts) {
    DatabaseAddress first = RegionDatabases.first(setup.config());
    RegionMember created =
        provider.create(
            new RegionProvider.Parts(
                settings,
                layout,
                first,
                leases.at(first),
                leases::reached,
                this,
                scheduler,
                time,
                ended));
    member = created;
    partitions().belongTo(created);
    partitions()
        .onOpen(
            partition -> {
              long end = scheduler.nanoTime() + SETTLING_NANOS;
              settling.put(partition.id().number(), () -> scheduler.nanoTime() - end > 0);
            });
    parts.add("cluster membership", created::close);
  }

  RegionMember member() {
    return Objects.requireNonNull(member);
  }

  /** Joins the cluster, once all services are registered. Applications' plugins run in it. */
  void join(ConvergeNode node, ClassLoader loader, StartedParts parts) throws StartupException {
    ActorPlugins plugins = runsPlugins ? loadPlugins(loader) : ActorPlugins.NONE;
    Config config = remoting.withFallback(plugins.settings()).withFallback(actorJournal);
    parts.add("handover", member()::handOver);
    try {
      member().join(config, loader, system -> plugins.start(system, node));
    } catch (ServiceConfigurationError | LinkageError e) {
      // Unlike a node, a worker cannot do without this actor system.
      throw new StartupException(
          settings.worker() + " cannot start: " + ActorPlugins.brokenJar(e, setup.config()), e);
    }
    LOG.info("{} is joining the region {}", settings.worker(), settings.name());
  }

  private ActorPlugins loadPlugins(ClassLoader loader) {
    try {
      return ActorPlugins.load(loader);
    } catch (Exception | ServiceConfigurationError | LinkageError e) {
      LOG.warn(
          "{} runs without its actor plugins; its partitions are not affected: {}",
          settings.worker(),
          ActorPlugins.brokenJar(e, setup.config()));
      return ActorPlugins.NONE;
    }
  }

  /** Returns why the worker serves nothing; empty if it is a working member. */
  Optional<Cause> absence() {
    return member()
        .absence()
        .map(
            it -> it == RegionMember.Absence.DATABASE ? Cause.DATABASE_UNAVAILABLE : Cause.JOINING);
  }

  private WorkerPartitions partitions() {
    return Objects.requireNonNull(partitions);
  }

  @Override
  public void assign(int partition) {
    partitions().assign(partition);
  }

  @Override
  public CompletionStage<Void> revoke(int partition) {
    return partitions().revoke(partition);
  }

  @Override
  public boolean isServing(int number) {
    Partition partition = partitions().find(number).orElse(null);
    BooleanSupplier isTimeUp = settling.get(number);
    if (partition == null || isTimeUp == null) {
      return partition != null;
    }
    // Without other regions, a replica may refuse writes for long, and can still be read.
    boolean isSettled =
        (partition.replicas().membershipRefusal() == null && !partition.replicas().isLevelRising())
            || isTimeUp.getAsBoolean();
    if (isSettled) {
      settling.remove(number, isTimeUp);
    }
    return isSettled;
  }
}
