package dev.converge.node.http.edge;

import dev.converge.node.http.Router;
import dev.converge.node.http.server.RouteContext;
import dev.converge.node.http.server.RouteGroup;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.security.access.Credentials;
import dev.converge.node.sync.DeviceServices;
import dev.converge.node.sync.gateway.Gateway;
import dev.converge.node.telemetry.TelemetryService;
import java.util.Optional;

/** The routes of devices. */
public final class EdgeApi implements RouteGroup {
  private final Optional<DeviceServices> edge;
  private final Optional<TelemetryService> readings;
  private final SyncMetrics metrics;

  /**
   * Creates the group.
   *
   * @param edge serves devices; without it there are no routes for them
   * @param readings the telemetry of devices; without it there is no route for it
   */
  public EdgeApi(
      Optional<DeviceServices> edge, Optional<TelemetryService> readings, SyncMetrics metrics) {
    this.edge = edge;
    this.readings = readings;
    this.metrics = metrics;
  }

  @Override
  public void addTo(Router router, RouteContext context) {
    readings.ifPresent(it -> new TelemetryRoutes(it, context.blocking()).addTo(router));
    edge.ifPresent(it -> addDeviceRoutes(it, router, context));
  }

  private void addDeviceRoutes(DeviceServices devices, Router router, RouteContext context) {
    new SyncRoutes(
            devices.gateway(),
            context.connections(),
            context.config().edge().maxConnections(),
            context.bytes(),
            metrics,
            context.system())
        .addTo(router);
    new RecordingRoutes(devices.recorder(), context.watch()).addTo(router);
    new DeviceRoutes(
            devices, context.types(), context.config().edge().enrollers(), context.access())
        .addTo(router);
  }

  @Override
  public Optional<Credentials> deviceCredentials() {
    return edge.map(DeviceServices::registry);
  }

  @Override
  public void stop() {
    edge.map(DeviceServices::gateway).ifPresent(Gateway::close);
  }
}
