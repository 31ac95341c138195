package dev.converge.node.wiring;

import dev.converge.entity.internal.EntityLifetime;
import dev.converge.entity.internal.StorableTypes;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.AccessSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.internal.OptionalLibrary;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.types.CrdtTypes;
import dev.converge.node.types.Lifetimes;
import dev.converge.node.types.Plugins;
import dev.converge.pekko.EntityType;
import dev.converge.replica.Partitions;
import dev.converge.replica.entity.ActorLink;
import dev.converge.replica.entity.command.PendingBatch;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The entity types of a node, with their indexes.
 *
 * @param plugins loads the classes of plugins
 * @param all includes the types in {@code hosted}
 * @param hosted the types that HTTP clients and devices may use
 * @param indexes includes those of the timers
 */
public record TypeWiring(
    ClassLoader plugins,
    List<EntityType<?, ?, ?>> all,
    List<HostedType<?, ?, ?>> hosted,
    List<IndexDefinition> indexes) {
  private static final Logger LOG = Loggers.of(TypeWiring.class);

  /** Loads the types and validates what the configuration declares for them. */
  static TypeWiring start(
      NodeSetup setup, StorageWiring storage, NodeFeatures features, Lifetime lifetime)
      throws StartupException {
    NodeConfig config = setup.config();
    Partitions partitions = storage.partitions();
    ClassLoader plugins = Plugins.in(config.entities().plugins());
    Set<String> custom = new HashSet<>();
    setup.ownTypes().forEach(type -> custom.add(type.name()));
    setup.servedTypes().forEach(type -> custom.add(type.type().name()));
    List<HostedType<?, ?, ?>> served =
        new ArrayList<>(
            storage
                .documents()
                .applyTo(
                    ReadyMadeTypes.yielding(
                        ReadyMadeTypes.with(config.documents(), plugins), custom),
                    nestedTypes(setup),
                    config.lifetimes()));
    served.addAll(setup.servedTypes());
    Stream.concat(setup.ownTypes().stream(), served.stream().map(HostedType::type))
        .forEach(type -> {
          ActorLink.Spawner.serializeWith(type, storage.system(), false);
          var unused = StorableTypes.check(type); // each partition lists the warnings
        });
    served.forEach(HostedType::commands); // those of an actor type are derived only now
    features.addServedTypes(served);
    List<HostedType<?, ?, ?>> hosted =
        CrdtTypes.addedTo(served, setup.ownTypes(), config.entities());
    features.startRules(
        hosted, maxLag -> watchLag(partitions, maxLag, setup.wallMillis(), lifetime));
    List<EntityType<?, ?, ?>> all = new ArrayList<>(setup.ownTypes());
    hosted.forEach(type -> all.add(type.type()));
    List<Schedule> schedules = DeclaredSchedules.load(setup, plugins);
    all.addAll(features.internalTypes(schedules));
    if (all.stream().anyMatch(PendingBatch::isDecidedBy)) {
      all.add(PendingBatch.TYPE);
    }
    List<IndexDefinition> indexes =
        new ArrayList<>(IndexDefinition.declared(config.indexes(), all, hosted));
    DeclaredSchedules.check(schedules, indexes, setup);
    if (indexes.stream().anyMatch(IndexDefinition::isText)) {
      OptionalLibrary.LUCENE.require("a text index");
    }
    Map<String, EntityLifetime<?, ?>> lifetimes = Lifetimes.of(config, all, hosted, LOG::warn);
    storage.shared().entities().useLifetimes(lifetimes);
    indexes.addAll(features.declare(all, hosted, lifetimes));
    return new TypeWiring(plugins, List.copyOf(all), List.copyOf(hosted), List.copyOf(indexes));
  }

  /** Tells the types whose entities can be below others of the same type. */
  private static Predicate<String> nestedTypes(NodeSetup setup) {
    AccessSettings access = setup.config().rules().access();
    return type -> access.ancestorsOf(type).contains(type);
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
