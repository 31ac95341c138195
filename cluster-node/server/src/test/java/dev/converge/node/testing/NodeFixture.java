package dev.converge.node.testing;

import static dev.converge.node.testing.Requests.send;
import static dev.converge.node.testing.Waits.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.json.Json;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.testkit.internal.NodeGroup;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * A real node for a test class, with free ports and the timeout of {@link Waits}. Put it into a
 * static field with {@code @RegisterExtension}, and call {@link #start}; it stops after the last
 * test. For several nodes, use {@code ClusterTestKit}, or {@code ClockedCluster} for HTTP and a
 * simulated clock.
 */
public final class NodeFixture implements AfterAllCallback {
  private static final Logger ROOT = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);

  private final NodeGroup group = new NodeGroup(1);
  private final Peer self = group.peers().get(0);
  private final Queue<String> log = new ConcurrentLinkedQueue<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          log.add(event.getLevel() + " " + event.getFormattedMessage());
        }
      };
  private String settings = "";
  private String token = "";
  private UnaryOperator<NodeBuilder> building = UnaryOperator.identity();

  /** Adds settings in HOCON, for later starts. */
  public NodeFixture settings(String hocon) {
    settings += "\n" + hocon;
    return this;
  }

  /** Customizes later starts, for example with entity types or a clock. */
  public NodeFixture building(UnaryOperator<NodeBuilder> how) {
    building = how;
    return this;
  }

  /** Sends this token with all requests. */
  public NodeFixture token(String bearer) {
    token = bearer;
    return this;
  }

  /** Writes the configuration file next to a data directory, and loads it as the server does. */
  public LoadedConfig config(Path data) throws Exception {
    String own =
        Loopback.closed(self, data)
            + Loopback.openUnlessSecured(settings)
            + "converge.entities.ask-timeout = 60s\n";
    return ConfigLoader.load(Files.writeString(Path.of(data + ".conf"), own + settings));
  }

  /** Starts or restarts the node on a data directory, and waits until it is ready. */
  public void start(Path data) throws Exception {
    stop();
    log.clear();
    appender.start();
    ROOT.addAppender(appender);
    group.add(0, building.apply(ConvergeNode.builder(config(data))).start());
    await("the node is ready").untilAsserted(() -> get("/health/ready").expect(200));
  }

  public void stop() {
    group.stop(0);
  }

  public ConvergeNode node() {
    return group.node(0);
  }

  public Endpoint http() {
    return self.http();
  }

  public String url() {
    return "http://" + self.http();
  }

  public HttpRequest.Builder request(String path) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url() + path)).timeout(Waits.LIMIT);
    return token.isEmpty() ? request : request.header("Authorization", "Bearer " + token);
  }

  public Response get(String path) {
    return send(request(path));
  }

  public Response post(String path, JsonNode body) {
    return send(
        request(path)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofByteArray(Json.write(body))));
  }

  /** Returns all pages of a list as one; {@code path} must have a query. */
  public JsonNode list(String path) {
    return ListPages.joined(path, page -> get(page).expect(200).body());
  }

  /** Returns what this JVM has logged since the last start, as level and message. */
  public List<String> log() {
    return List.copyOf(log);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    ROOT.detachAppender(appender);
    log.clear();
    stop();
  }
}
