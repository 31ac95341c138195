package dev.converge.node.http.auth;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.AccessConfig.AuditLevel;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.internal.HttpAccess;
import dev.converge.node.http.RequestSpans;
import dev.converge.node.http.Router;
import dev.converge.node.http.admission.AdmissionControl;
import dev.converge.node.http.admission.ConnectionLimits;
import dev.converge.node.http.admission.Connections;
import dev.converge.node.http.server.HttpServer;
import dev.converge.node.metrics.HttpMetrics;
import dev.converge.node.testing.Loopback;
import dev.converge.replica.threads.Backlog;
import io.opentelemetry.api.OpenTelemetry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The HTTP server alone, on a socket, over routes of a test. */
public final class Listening implements AutoCloseable {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  /** The connections that fit the heap; more than any test opens. */
  public static final int FITTING = 100_000;

  public final URI url;
  public final Connections connections;
  public final Backlog backlog = new Backlog();

  /** The clock of admission control. */
  public final AtomicLong millis = new AtomicLong();

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final ActorSystem<Void> system;
  private final HttpServer server;

  /**
   * Listens.
   *
   * @param settings HOCON that wins over {@code converge-http.conf}
   */
  public Listening(Router router, HttpAccess http, String settings) throws Exception {
    this(router, http, AccessGuard.NONE, settings);
  }

  /** Starts a server guarded by {@code access}. */
  public Listening(Router router, HttpAccess http, AccessGuard access, String settings)
      throws Exception {
    this(router, http, access, new Audit(AuditLevel.NONE), settings);
  }

  /** Starts a server guarded by {@code access} and logged by {@code audit}. */
  public Listening(Router router, HttpAccess http, AccessGuard access, Audit audit, String settings)
      throws Exception {
    int port = Loopback.port();
    url = URI.create("http://127.0.0.1:" + port);
    system =
        ActorSystem.create(
            Behaviors.empty(),
            "listening",
            ConfigFactory.parseString(settings)
                .withFallback(ConfigFactory.parseResources("converge-http.conf"))
                // A node derives these two from its configuration.
                .withFallback(
                    ConfigFactory.parseString(
                        "pekko.http.server { max-connections = 1024, parsing.max-content-length = 8m }"))
                .withFallback(ConfigFactory.load()));
    HttpMetrics metrics = new HttpMetrics(registry);
    Endpoint endpoint = new Endpoint("127.0.0.1", port);
    ConnectionLimits limits = ConnectionLimits.of(system.settings().config(), http, 0);
    connections = new Connections(limits, FITTING, metrics, new StreamWatch(access, system));
    server =
        new HttpServer(
            system,
            endpoint,
            router,
            metrics,
            new OriginGuard(http, endpoint),
            access,
            audit,
            connections,
            new RequestSpans(OpenTelemetry.noop(), false),
            new AdmissionControl(
                system.settings().config(),
                backlog,
                connections,
                metrics,
                system.executionContext(),
                millis::get),
            response -> response);
  }

  /**
   * Sends one request.
   *
   * @param headers names and values, in turn
   */
  public HttpResponse<String> send(String method, String path, String body, String... headers)
      throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url.resolve(path))
            .timeout(Duration.ofSeconds(30))
            .method(method, BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return CLIENT.send(request.build(), BodyHandlers.ofString());
  }

  /** Sends a GET whose body is read as it comes. */
  public HttpResponse<InputStream> open(String path) throws Exception {
    return CLIENT.send(
        HttpRequest.newBuilder(url.resolve(path)).build(), BodyHandlers.ofInputStream());
  }

  /** Sends a GET that may take its time. */
  public CompletableFuture<HttpResponse<String>> begin(String path) {
    return CLIENT.sendAsync(
        HttpRequest.newBuilder(url.resolve(path)).build(), BodyHandlers.ofString());
  }

  /** Returns the value of a server metric. */
  public double metric(String name) {
    return registry.scrape().stream()
        .filter(family -> family.getMetadata().getPrometheusName().equals(name))
        .map(family -> ((GaugeSnapshot) family).getDataPoints().get(0).getValue())
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    server.stop(Duration.ofSeconds(1)).toCompletableFuture().join();
    system.terminate();
  }
}
