package dev.converge.node.http.server;

import com.typesafe.config.Config;
import dev.converge.node.access.UserGroups;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.RequestSpans;
import dev.converge.node.http.Router;
import dev.converge.node.http.admission.AdmissionControl;
import dev.converge.node.http.admission.ConnectionLimits;
import dev.converge.node.http.admission.Connections;
import dev.converge.node.http.auth.AccessGuard;
import dev.converge.node.http.auth.Audit;
import dev.converge.node.http.auth.OriginGuard;
import dev.converge.node.http.auth.StreamWatch;
import dev.converge.node.http.forwarding.ForwardedRequests;
import dev.converge.node.http.forwarding.Forwarding;
import dev.converge.node.http.forwarding.StreamedBodies;
import dev.converge.node.http.rules.GroupWatch;
import dev.converge.node.http.rules.Readers;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.metrics.HttpMetrics;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Credentials;
import dev.converge.node.security.access.Principal;
import dev.converge.pekko.Entities;
import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.Daemon;
import io.opentelemetry.api.OpenTelemetry;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;

/** The HTTP server of a node, listening, with the routes of its groups. */
public final class HttpApi {
  private final HttpServer server;
  private final AccessGuard access;
  private final Connections connections;
  private final List<RouteGroup> groups;
  private final ExecutorService blocking;

  private HttpApi(
      HttpServer server,
      AccessGuard access,
      Connections connections,
      List<RouteGroup> groups,
      ExecutorService blocking) {
    this.groups = groups;
    this.server = server;
    this.access = access;
    this.connections = connections;
    this.blocking = blocking;
  }

  /**
   * Listens on the configured endpoint.
   *
   * @param system the node's own actor system
   * @param region present on a worker, which forwards requests to the hosts of their partitions
   * @param userGroups the access rules, and the groups that documents grant
   * @param telemetry where spans of requests go
   * @param groups the routes, in the order in which they are matched
   * @throws java.io.UncheckedIOException if the port is taken
   * @throws IllegalArgumentException if the configuration has consistency levels for an unknown
   *     type
   */
  public static HttpApi start(
      ActorSystem<?> system,
      NodeConfig config,
      Collection<HostedType<?, ?, ?>> types,
      Entities entities,
      Optional<Region> region,
      UserGroups userGroups,
      HttpMetrics metrics,
      OpenTelemetry telemetry,
      List<RouteGroup> groups) {
    Config settings = system.settings().config();
    // A worker's threads also wait for other workers, and for partitions that are moving.
    ExecutorService blocking =
        Executors.newFixedThreadPool(region.isPresent() ? 16 : 4, Daemon.threads("http-blocking"));
    HostedTypes hosted = new HostedTypes(types, config.entities().levels());
    ConnectionLimits limits =
        ConnectionLimits.of(settings, config.httpAccess(), config.edge().maxConnections());
    Optional<Credentials> devices =
        groups.stream().flatMap(group -> group.deviceCredentials().stream()).findFirst();
    AccessGuard access = AccessGuard.of(config, devices);
    region.ifPresent(access.sessions()::shareWith);
    StreamWatch watch = new StreamWatch(access, system);
    int fitting = ConnectionLimits.connectionsFitting(Runtime.getRuntime().maxMemory());
    Connections connections = new Connections(limits, fitting, metrics, watch);
    AdmissionControl admission =
        new AdmissionControl(
            settings,
            entities.backlog(),
            connections,
            metrics,
            system.executionContext(),
            () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    admission.setTypes(hosted);
    AccessRules rules = userGroups.rules();
    RuleCheck check =
        new RuleCheck(
            rules,
            rules.isEnabled()
                ? Optional.of(
                    new Readers(userGroups, watch(userGroups, system), entities, hosted, blocking))
                : Optional.empty());
    RequestSpans spans = new RequestSpans(telemetry, config.tracing().showsIds());
    Optional<Forwarding.Worker> worker =
        region.map(own ->
            new Forwarding.Worker(
                own,
                entities.partitions().orElseThrow().layout(),
                new StreamedBodies(own, system),
                spans,
                config.entities().askTimeout()));
    Forwarding forwarding = worker.map(Forwarding::new).orElse(Forwarding.NONE);
    Router router = new Router(forwarding::placed);
    RouteContext context =
        new RouteContext(
            system,
            config,
            hosted,
            access,
            check,
            connections,
            watch,
            admission.bodies(),
            blocking,
            forwarding);
    groups.forEach(group -> group.addTo(router, context));
    new SessionRoutes(access, check).addTo(router);
    NotesRoutes.addTo(router);
    OpenApi.addTo(router, hosted, rules);
    worker.ifPresent(it -> ForwardedRequests.serve(it, forwarding.routes(), admission));
    HttpServer server =
        new HttpServer(
            system,
            config.http(),
            router,
            metrics,
            new OriginGuard(config.httpAccess(), config.http()),
            access,
            new Audit(config.access().audit()),
            connections,
            spans,
            admission,
            region.isPresent()
                ? new PlacementHeader(region.get().name(), entities.partitions().orElseThrow())
                : UnaryOperator.identity());
    return new HttpApi(server, access, connections, List.copyOf(groups), blocking);
  }

  private static GroupWatch watch(UserGroups groups, ActorSystem<?> system) {
    GroupWatch watch = new GroupWatch(user -> groups.of(user));
    system
        .scheduler()
        .scheduleAtFixedRate(
            GroupWatch.EVERY, GroupWatch.EVERY, watch::look, system.executionContext());
    return watch;
  }

  /** Returns the connection limit of the listener. */
  public static int connections(NodeConfig config) {
    return ConnectionLimits.connections(config.httpAccess().maxStreams())
        + config.edge().maxConnections();
  }

  /**
   * Finds the holder of a token, or of none, for other transports. Fails with a reason for the
   * caller.
   */
  public CompletionStage<Principal> authenticate(Optional<String> token) {
    return access.who(token);
  }

  /** Makes clients close their connections after the next response; the node keeps serving. */
  public void leave() {
    connections.leave();
  }

  /** Ends the open streams, evenly over {@code time}. Blocks for as long. */
  public void moveStreams(Duration time) throws InterruptedException {
    connections.moveStreams(time);
  }

  /**
   * Ends all streams, stops taking connections, and lets running requests end within {@code limit}.
   * The server would cut a stream off, as its response has begun.
   */
  public CompletionStage<?> stop(Duration limit) {
    groups.forEach(RouteGroup::stop);
    Duration forStreams = limit.dividedBy(4);
    return connections
        .endStreams()
        .completeOnTimeout(null, forStreams.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(_ -> server.stop(limit.minus(forStreams)))
        .whenComplete((_, _) -> blocking.shutdown());
  }
}
