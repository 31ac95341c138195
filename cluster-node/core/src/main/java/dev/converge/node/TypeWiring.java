package dev.converge.node;

import dev.converge.node.config.AccessSettings;
import dev.converge.node.config.IndexSettings;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.RuleSettings;
import dev.converge.node.config.WebhookSettings;
import dev.converge.node.entity.CrdtTypes;
import dev.converge.node.entity.DocumentSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.Plugins;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.node.index.IndexDefinition;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.AccessRulesProvider;
import dev.converge.node.sync.registry.DeviceRegistry;
import dev.converge.node.telemetry.TelemetryService;
import dev.converge.node.timer.TimerIndexes;
import dev.converge.node.webhook.Webhook;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Partitions;
import dev.converge.pekko.region.Region;
import dev.converge.pekko.threads.ThreadScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The entity types of a node, with their indexes, timers, webhooks and access rules.
 *
 * @param plugins loads the classes of plugins
 * @param all includes the types in {@code hosted}
 * @param hosted the types that HTTP clients and devices may use
 * @param indexes includes those of the timers
 */
record TypeWiring(
    ClassLoader plugins,
    List<EntityType<?, ?, ?>> all,
    List<HostedType<?, ?, ?>> hosted,
    List<IndexDefinition> indexes,
    TimerIndexes timers,
    List<Webhook> webhooks,
    AccessRules rules) {

  /** Loads the types and validates what the configuration declares for them. */
  static TypeWiring start(
      NodeSetup setup, DocumentSettings documents, Partitions partitions, Lifetime lifetime)
      throws StartupException {
    NodeConfig config = setup.config();
    ClassLoader plugins = Plugins.in(config.entities().plugins());
    List<HostedType<?, ?, ?>> served =
        new ArrayList<>(
            documents.applyTo(
                ReadyMadeTypes.with(config.documents(), plugins), nestedTypes(setup)));
    served.addAll(setup.servedTypes());
    TelemetryService.addType(served, setup.ownTypes());
    List<HostedType<?, ?, ?>> hosted =
        CrdtTypes.addedTo(served, setup.ownTypes(), config.entities());
    AccessRules rules =
        setup.hasHttp() ? startRules(setup, hosted, partitions, lifetime) : AccessRules.NONE;
    List<EntityType<?, ?, ?>> all = new ArrayList<>(setup.ownTypes());
    hosted.forEach(type -> all.add(type.type()));
    all.add(DeviceRegistry.TYPE);
    List<IndexDefinition> indexes =
        new ArrayList<>(
            IndexDefinition.declared(IndexSettings.from(setup.raw(), config), all, hosted));
    TimerIndexes timers = new TimerIndexes(all);
    indexes.addAll(timers.definitions());
    List<Webhook> webhooks =
        WebhookSettings.from(setup.raw()).stream()
            .map(settings -> new Webhook(settings, hosted))
            .toList();
    return new TypeWiring(
        plugins,
        List.copyOf(all),
        List.copyOf(hosted),
        List.copyOf(indexes),
        timers,
        webhooks,
        rules);
  }

  /** Tells the types whose entities can be below others of the same type. */
  private static Predicate<String> nestedTypes(NodeSetup setup) {
    try {
      AccessSettings access = AccessSettings.from(setup.raw(), setup.config());
      return type -> access.ancestorsOf(type).contains(type);
    } catch (InvalidConfigException e) {
      return type -> false; // startRules reports it if the node needs the rules
    }
  }

  /** Compiles the rules and schemas, which only HTTP callers and devices are subject to. */
  private static AccessRules startRules(
      NodeSetup setup, List<HostedType<?, ?, ?>> hosted, Partitions partitions, Lifetime lifetime)
      throws StartupException {
    NodeConfig config = setup.config();
    try {
      RuleSettings settings = RuleSettings.from(setup.raw(), config);
      if (settings.access().isEmpty()) {
        return AccessRules.NONE;
      }
      BooleanSupplier isLagging = () -> false;
      if (!settings.access().rules().isEmpty() && settings.access().maxLag().isPresent()) {
        isLagging =
            watchLag(partitions, settings.access().maxLag().get(), setup.wallMillis(), lifetime);
      }
      return AccessRulesProvider.load(settings)
          .compile(settings, config.documents(), hosted, isLagging, setup.wallMillis());
    } catch (InvalidConfigException e) {
      throw new StartupException(config.name() + " cannot start: " + e.getMessage(), e);
    }
  }

  private static BooleanSupplier watchLag(
      Partitions partitions, Duration maxLag, LongSupplier wallMillis, Lifetime lifetime) {
    ThreadScheduler thread = new ThreadScheduler("access-lag", 1, lifetime.ended());
    lifetime.add("access lag", thread::shutdown);
    Optional<Region> region = partitions.region();
    return region.isPresent()
        ? new WorkerLag(region.get(), partitions, maxLag, wallMillis, thread)::isLagging
        : LagWatch.start(partitions, maxLag, thread)::isLagging;
  }
}
