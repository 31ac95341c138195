package dev.converge.node.features;

import dev.converge.node.backup.NodeBackup;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.http.admin.AdminApi;
import dev.converge.node.http.edge.EdgeApi;
import dev.converge.node.http.entity.EntityApi;
import dev.converge.node.http.entity.ScheduleRoutes;
import dev.converge.node.http.files.FileApi;
import dev.converge.node.http.server.HttpApi;
import dev.converge.node.http.server.RouteGroup;
import dev.converge.node.http.store.StoreApi;
import dev.converge.node.http.stream.StreamApi;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.metrics.NodeMetrics;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.store.internal.NodeStore;
import dev.converge.node.sync.DeviceServices;
import dev.converge.node.sync.MqttProvider;
import dev.converge.node.wiring.Lifetime;
import dev.converge.node.wiring.NodeSetup;
import dev.converge.node.wiring.ServiceWiring;
import dev.converge.node.wiring.StartedParts;
import dev.converge.node.wiring.StorageWiring;
import dev.converge.node.wiring.TypeWiring;
import dev.converge.pekko.Entities;
import dev.converge.replica.Partitions;
import dev.converge.replica.remote.Region;
import io.opentelemetry.api.OpenTelemetry;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;

/** The HTTP API of a node, and the gateway for devices, which authenticates with it. */
record HttpWiring(HttpApi api, Optional<DeviceServices> edge) {

  /** Starts to listen; {@code leave} begins an orderly stop. */
  static HttpWiring start(
      FeatureWiring features,
      StorageWiring storage,
      TypeWiring types,
      Entities entities,
      ServiceWiring services,
      OpenTelemetry telemetry,
      Runnable leave,
      Lifetime lifetime) {
    NodeSetup setup = features.setup();
    NodeConfig config = setup.config();
    Partitions partitions = storage.partitions();
    NodeStore store = services.store();
    NodeMetrics metrics = features.metrics;
    EdgeWiring devices = EdgeWiring.start(features, storage, types, entities, services, lifetime);
    NodeBackup backup =
        new NodeBackup(
            config.name(),
            partitions,
            store::export,
            features.files,
            features.readings,
            ActorParts.of(setup, storage),
            setup.wallMillis());
    Optional<Region> region = partitions.region();
    AdminApi.Setup admin =
        new AdminApi.Setup(
            services.cluster(),
            partitions,
            entities.names(),
            backup,
            metrics,
            services.health(),
            entities::warnings,
            leave);
    List<RouteGroup> routes =
        List.of(
            new EntityApi(entities, partitions, services.indexes(), features.webhooks),
            new ScheduleRoutes(() -> features.schedules(entities)),
            new FileApi(features.files),
            new StoreApi(store.data()),
            new StreamApi(entities, store.data()),
            region
                .map(it -> AdminApi.inRegion(admin, it, features.region.orElseThrow()))
                .orElseGet(() -> AdminApi.local(admin)),
            new EdgeApi(devices.edge(), features.readings, metrics.sync()));
    HttpApi api =
        HttpApi.start(
            storage.system(),
            config,
            types.hosted(),
            entities,
            region,
            devices.groups(),
            metrics.http(),
            telemetry,
            routes);
    lifetime.add(
        "HTTP", () -> StartedParts.await(api.stop(StartedParts.STEP_LIMIT.minusSeconds(1))));
    return new HttpWiring(api, devices.edge());
  }

  /** Connects the gateway to its MQTT broker, if it has one. */
  void connectMqtt(
      NodeSetup setup, ActorSystem<Void> system, SyncMetrics metrics, Lifetime lifetime)
      throws StartupException {
    if (edge.isPresent() && setup.config().edge().mqtt().isPresent()) {
      MqttProvider.Connection mqtt =
          MqttProvider.load()
              .connect(
                  setup.name(),
                  setup.config().edge(),
                  system.settings().config(),
                  edge.get().gateway(),
                  api::authenticate,
                  metrics,
                  system.executionContext(),
                  lifetime.ended());
      lifetime.add("MQTT", mqtt::close);
    }
  }
}
