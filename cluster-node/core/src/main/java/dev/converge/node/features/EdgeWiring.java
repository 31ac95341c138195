package dev.converge.node.features;

import dev.converge.node.access.UserGroups;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.http.entity.EntityApi;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.AccessRules.Parent;
import dev.converge.node.security.access.ReservedGroups;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.sync.DeviceServices;
import dev.converge.node.timer.Cascades;
import dev.converge.node.timer.Cycles;
import dev.converge.node.timer.TimerPlacement;
import dev.converge.node.wiring.Lifetime;
import dev.converge.node.wiring.NodeSetup;
import dev.converge.node.wiring.ServiceWiring;
import dev.converge.node.wiring.StorageWiring;
import dev.converge.node.wiring.TypeWiring;
import dev.converge.pekko.Entities;
import dev.converge.replica.Partitions;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.remote.Region;
import dev.converge.replica.requests.NodeRequests;
import java.util.Optional;

/** The services for devices and users: the index of groups, and the gateway. */
record EdgeWiring(UserGroups groups, Optional<DeviceServices> edge) {
  static EdgeWiring start(
      FeatureWiring features,
      StorageWiring storage,
      TypeWiring types,
      Entities entities,
      ServiceWiring services,
      Lifetime lifetime) {
    NodeSetup setup = features.setup();
    NodeConfig config = setup.config();
    Partitions partitions = storage.partitions();
    Optional<Region> region = partitions.region();
    UserGroups.Setup ofGroups =
        new UserGroups.Setup(
            config,
            partitions,
            types.hosted(),
            types.indexes(),
            features.rules,
            ReservedGroups.of(setup.config().rules()),
            storage.executor(),
            lifetime.ended());
    UserGroups groups =
        region
            .map(it -> UserGroups.inRegion(ofGroups, it))
            .orElseGet(() -> UserGroups.local(ofGroups));
    lifetime.add("groups", groups::close);
    AccessRules rules = features.rules;
    if (rules.types().stream()
        .flatMap(it -> rules.parent(it).stream())
        .anyMatch(Parent::cascades)) {
      Cascades cascades =
          new Cascades(
              groups,
              types.hosted(),
              NodeStorage.offlineHorizon(setup.config().settings()),
              setup.wallMillis(),
              lifetime.ended());
      lifetime.add("cascades", cascades::close);
      cascades.start(
          partitions,
          region.map(TimerPlacement::inRegion).orElse(TimerPlacement.LOCAL),
          setup.config().timers());
    }
    if (rules.types().stream().anyMatch(type -> rules.ancestorTypes(type).contains(type))) {
      Cycles cycles =
          new Cycles(
              groups,
              types.hosted(),
              region.map(TimerPlacement::inRegion).orElse(TimerPlacement.LOCAL),
              lifetime.ended());
      lifetime.add("cycles", cycles::close);
      cycles.start(partitions, setup.config().timers());
    }
    if (!config.edge().enabled()) {
      return new EdgeWiring(groups, Optional.empty());
    }
    DeviceServices.Setup parts =
        new DeviceServices.Setup(
            config,
            partitions,
            new NodeRequests(partitions),
            types.hosted(),
            EntityApi.conflicts(entities),
            features.metrics.sync(),
            MemoryBudget.of(storage.system().settings().config()),
            storage.executor(),
            lifetime.ended(),
            groups,
            features.files.stream().mapToLong(it -> it.settings().maxSize()).findFirst());
    DeviceServices edge =
        region
            .map(it -> DeviceServices.inRegion(parts, it, setup.wallMillis()))
            .orElseGet(() -> DeviceServices.local(parts));
    lifetime.add("edge", edge::close);
    return new EdgeWiring(groups, Optional.of(edge));
  }
}
