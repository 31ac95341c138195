package dev.converge.node.features;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.entity.internal.EntityLifetime;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RuleSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.files.FileService;
import dev.converge.node.http.server.HttpApi;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.node.index.internal.IndexService;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.metrics.AlarmKind;
import dev.converge.node.metrics.NodeMetrics;
import dev.converge.node.metrics.NodeStates;
import dev.converge.node.metrics.RegionStates;
import dev.converge.node.metrics.StuckWork;
import dev.converge.node.metrics.TimerMetrics;
import dev.converge.node.region.PartitionLeases;
import dev.converge.node.region.RegionMember;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.schedule.ScheduleStatus;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.AccessRulesProvider;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.store.internal.NodeStore;
import dev.converge.node.sync.registry.DeviceRegistry;
import dev.converge.node.telemetry.TelemetryService;
import dev.converge.node.timer.Schedules;
import dev.converge.node.timer.TimerIndexes;
import dev.converge.node.timer.TimerPlacement;
import dev.converge.node.timer.Timers;
import dev.converge.node.webhook.Webhook;
import dev.converge.node.wiring.Lifetime;
import dev.converge.node.wiring.NodeFeatures;
import dev.converge.node.wiring.NodeSetup;
import dev.converge.node.wiring.ServiceWiring;
import dev.converge.node.wiring.StorageWiring;
import dev.converge.node.wiring.TypeWiring;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.Partitions;
import io.opentelemetry.api.OpenTelemetry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/** The features of one node, which {@link NodeFeatures#load} finds by the name of this class. */
public final class FeatureWiring implements NodeFeatures {
  private final NodeSetup setup;
  private final Lifetime lifetime;

  /** Services register their metrics as they start, but a scrape needs all of them. */
  private final CompletableFuture<NodeStates> states = new CompletableFuture<>();

  final NodeMetrics metrics = new NodeMetrics(() -> states.join().collect());

  // Each is set once, by the thread that starts the node.
  AccessRules rules = AccessRules.NONE;
  List<Webhook> webhooks = List.of();
  Optional<TelemetryService> readings = Optional.empty();
  Optional<FileService> files = Optional.empty();
  Optional<RegionStates> region = Optional.empty();
  private TimerIndexes timers = new TimerIndexes(List.of());
  private TimerIndexes stages = new TimerIndexes(List.of());
  private Optional<Schedules> schedules = Optional.empty();
  private Optional<HttpWiring> http = Optional.empty();

  public FeatureWiring(NodeSetup setup, Lifetime lifetime) {
    this.setup = setup;
    this.lifetime = lifetime;
  }

  @Override
  public NodeSetup setup() {
    return setup;
  }

  @Override
  public void check() throws StartupException {
    NodeConfig config = setup.config();
    if (!setup.hasHttp() && config.edge().enabled() && config.edge().mqtt().isPresent()) {
      throw new StartupException(
          config.name() + " cannot start: converge.edge.mqtt needs the HTTP API, which is omitted");
    }
  }

  @Override
  public Config actorSettings() {
    return ConfigFactory.parseString(
            "pekko.http.server { max-connections = "
                + HttpApi.connections(setup.config())
                + ", parsing.max-content-length = "
                + setup.config().maxBodyBytes()
                + " }")
        .withFallback(ConfigFactory.parseResources("converge-http.conf"));
  }

  @Override
  public void addServedTypes(List<HostedType<?, ?, ?>> served) {
    TelemetryService.addType(served, setup.ownTypes());
  }

  /** Only HTTP callers and devices are subject to rules and schemas. */
  @Override
  public void startRules(
      List<HostedType<?, ?, ?>> hosted, Function<Duration, BooleanSupplier> watchLag)
      throws StartupException {
    if (!setup.hasHttp()) {
      return;
    }
    NodeConfig config = setup.config();
    try {
      RuleSettings settings = config.rules();
      if (!settings.access().isEmpty()) {
        BooleanSupplier isLagging =
            settings
                .access()
                .maxLag()
                .filter(_ -> !settings.access().rules().isEmpty())
                .map(watchLag)
                .orElse(() -> false);
        rules =
            AccessRulesProvider.load(settings)
                .compile(settings, config.documents(), hosted, isLagging, setup.wallMillis());
      }
    } catch (InvalidConfigException e) {
      throw new StartupException(config.name() + " cannot start: " + e.getMessage(), e);
    }
  }

  @Override
  public List<EntityType<?, ?, ?>> internalTypes(List<Schedule> declared) {
    if (declared.isEmpty()) {
      return List.of(DeviceRegistry.TYPE);
    }
    Schedules all = new Schedules(declared, setup.wallMillis(), lifetime.ended());
    schedules = Optional.of(all);
    return List.of(DeviceRegistry.TYPE, all.type());
  }

  @Override
  public List<IndexDefinition> declare(
      List<EntityType<?, ?, ?>> all,
      List<HostedType<?, ?, ?>> hosted,
      Map<String, EntityLifetime<?, ?>> lifetimes) {
    timers = new TimerIndexes(all);
    stages =
        TimerIndexes.ofLifetimes(
            all, lifetimes, NodeStorage.offlineHorizon(setup.config().settings()));
    webhooks = setup.config().webhooks().stream().map(it -> new Webhook(it, hosted)).toList();
    return Stream.concat(timers.definitions().stream(), stages.definitions().stream()).toList();
  }

  /** Telemetry is archived before it is compacted. */
  @Override
  public BiPredicate<String, Long> beforePartitions(
      StorageWiring storage, TypeWiring types, NodeClock clock) throws StartupException {
    storage.shared().entities().deliverTo(webhooks);
    readings =
        FileWiring.startReadings(setup, storage.partitions(), types.hosted(), clock, lifetime);
    return (key, position) -> readings.map(it -> it.release(key, position)).orElse(true);
  }

  @Override
  public void startTimers(Partitions partitions, IndexService indexes) {
    metrics.addIndexes(indexes);
    schedules.ifPresent(all -> {
      lifetime.add("schedules", all::close);
      all.start(partitions, setup.config().timers().takeoverDelay());
    });
    if (!timers.isEmpty()) {
      start(timers, metrics.registerTimers(), partitions, indexes);
    }
    // With a queue of their own, so that a million expiries delay no timer of the application.
    if (!stages.isEmpty()) {
      start(stages, metrics.registerLifetimes(), partitions, indexes);
    }
  }

  private void start(
      TimerIndexes due, TimerMetrics counts, Partitions partitions, IndexService indexes) {
    Timers firing =
        new Timers(
            due,
            indexes,
            partitions.region().map(TimerPlacement::inRegion).orElse(TimerPlacement.LOCAL),
            setup.config().timers(),
            counts,
            setup.wallMillis(),
            lifetime.ended());
    lifetime.add("timers", firing::close);
    firing.start(partitions);
  }

  @Override
  public void startAttachments(
      Partitions partitions, TypeWiring types, Supplier<Set<String>> members) {
    files = FileWiring.startAttachments(setup, partitions, types.hosted(), members, lifetime);
    files.ifPresent(metrics::addFiles);
  }

  @Override
  public void startMetrics(
      StorageWiring storage,
      Entities entities,
      ServiceWiring services,
      Optional<PartitionLeases> leases,
      Optional<RegionMember> member) {
    Partitions partitions = storage.partitions();
    NodeStore store = services.store();
    metrics.addProjections(entities.feed(), setup.wallMillis());
    metrics.addSetAside(entities::setAside);
    metrics.addEscrows(entities::escrows);
    metrics.addPools(storage.shared().journals());
    leases.ifPresent(metrics::addLeases);
    metrics.addLosses(partitions, setup.wallMillis());
    metrics.addCompaction(partitions);
    metrics.stuck().add(() -> alarms(store));
    metrics
        .stuck()
        .add(() ->
            services.cluster().duplicatePeers().stream()
                .map(it -> new StuckWork.Alarm(AlarmKind.DUPLICATE_PEER, null, it))
                .toList());
    states.complete(
        new NodeStates(
            setup.config(),
            partitions,
            member.isPresent(),
            services.cluster(),
            services.health(),
            store::size));
    member.ifPresent(metrics.stuck()::shareIn);
    region =
        member.map(it ->
            new RegionStates(
                setup.config(),
                setup.hasHttp(),
                it,
                partitions,
                services.cluster(),
                services.health(),
                store::size));
    region.ifPresent(metrics::addRegion);
  }

  private static List<StuckWork.Alarm> alarms(NodeStore store) {
    String detail =
        "the store ignores %s, whose clock at its start was behind the time of an earlier start. Correct its clock, and restart it";
    return store.ignoredPeers().stream()
        .map(
            peer -> new StuckWork.Alarm(AlarmKind.STORE_PEER_IGNORED, null, detail.formatted(peer)))
        .toList();
  }

  @Override
  public void startHttp(
      StorageWiring storage,
      TypeWiring types,
      Entities entities,
      ServiceWiring services,
      OpenTelemetry telemetry,
      Runnable leave) {
    if (setup.hasHttp()) {
      http =
          Optional.of(
              HttpWiring.start(
                  this, storage, types, entities, services, telemetry, leave, lifetime));
    }
  }

  @Override
  public boolean isLagging() {
    return rules.isLagging();
  }

  @Override
  public void connectMqtt(ActorSystem<Void> system) throws StartupException {
    if (http.isPresent()) {
      http.get().connectMqtt(setup, system, metrics.sync(), lifetime);
    }
  }

  @Override
  public CompletionStage<MetricSnapshots> metrics() {
    return metrics.snapshots();
  }

  @Override
  public CompletionStage<List<ScheduleStatus>> schedules(Entities entities) {
    return schedules
        .map(all -> all.status(entities))
        .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
  }

  @Override
  public void leave() {
    http.ifPresent(it -> it.api().leave());
  }

  @Override
  public void moveStreams(Duration time) throws InterruptedException {
    if (http.isPresent()) {
      http.get().api().moveStreams(time);
    }
  }
}
