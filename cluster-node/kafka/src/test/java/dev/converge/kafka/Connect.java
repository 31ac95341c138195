package dev.converge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.client.ConvergeClient;
import dev.converge.node.cli.local.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** A real broker, and a distributed Connect worker that has the connector only as a plugin. */
final class Connect implements AutoCloseable {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final int port = Child.freePorts(3);
  private final Child broker;
  private final Child worker;

  Connect(Path directory) throws IOException {
    installPlugin(Files.createDirectories(directory.resolve("plugins/converge")));
    Files.writeString(
        directory.resolve("broker.properties"),
        """
        process.roles=broker,controller
        node.id=1
        listeners=PLAINTEXT://127.0.0.1:%s,CONTROLLER://127.0.0.1:%s
        controller.listener.names=CONTROLLER
        controller.quorum.voters=1@127.0.0.1:%2$s
        log.dirs=broker-data
        num.partitions=3
        group.initial.rebalance.delay.ms=0
        offsets.topic.num.partitions=1
        offsets.topic.replication.factor=1
        transaction.state.log.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        log.cleaner.backoff.ms=500
        log.cleaner.dedupe.buffer.size=8000000
        """
            .formatted(port, port + 1));
    Files.writeString(
        directory.resolve("worker.properties"),
        String.join("", Manual.blocks("properties")).replace("/opt/kafka/", "")
            + """
            bootstrap.servers=%s
            listeners=http://127.0.0.1:%s
            group.id=connect
            plugin.discovery=service_load
            key.converter=org.apache.kafka.connect.json.JsonConverter
            value.converter=org.apache.kafka.connect.json.JsonConverter
            config.storage.topic=connect-configs
            config.storage.replication.factor=1
            offset.storage.topic=connect-offsets
            offset.storage.partitions=1
            offset.storage.replication.factor=1
            status.storage.topic=connect-status
            status.storage.partitions=1
            status.storage.replication.factor=1
            session.timeout.ms=6000
            heartbeat.interval.ms=1000
            scheduled.rebalance.max.delay.ms=0
            """
                .formatted(bootstrap(), port + 2));
    List<String> kafka =
        new ArrayList<>(List.of(System.getProperty("java.class.path").split(File.pathSeparator)));
    Stream.of(ConvergeSourceConnector.class, ConvergeClient.class, FreePorts.class)
        .forEach(own ->
            assertThat(kafka.remove(Child.location(own))).as("%s in %s", own, kafka).isTrue());
    broker = new Child(directory, "broker", kafka, Broker.class.getName(), "broker.properties");
    worker =
        new Child(
            directory,
            "worker",
            kafka,
            "org.apache.kafka.connect.cli.ConnectDistributed",
            "worker.properties");
  }

  /** Installs the libraries of the plugin's archive, which Maven builds only after the tests. */
  private static void installPlugin(Path plugin) throws IOException {
    for (Class<?> type :
        List.of(
            ConvergeSourceConnector.class,
            ConvergeClient.class,
            ObjectMapper.class,
            JsonFactory.class,
            JsonValue.class)) {
      Path source = Path.of(Child.location(type));
      Path jar = plugin.resolve(type.getSimpleName() + ".jar");
      if (Files.isDirectory(source)) {
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        assertThat(
                tool.run(
                    System.out, System.err, "cf", jar.toString(), "-C", source.toString(), "."))
            .isZero();
      } else {
        Files.copy(source, jar);
      }
    }
  }

  String bootstrap() {
    return "127.0.0.1:" + port;
  }

  Child worker() {
    return worker;
  }

  void start() throws IOException {
    broker
        .start()
        .awaitStart()
        .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
    worker.start();
    awaitWorker();
  }

  void awaitWorker() {
    worker.awaitStart().until(() -> send("GET", "/health", null).statusCode() == 200);
  }

  /** Sends a request to the worker's REST API. It is repeated while the worker rebalances. */
  JsonNode call(String method, String path, Object body) throws IOException {
    HttpResponse<String> response =
        Child.await(method + " " + path)
            .until(
                () -> send(method, path, body),
                one -> one.statusCode() != 409 && one.statusCode() < 500);
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
    return MAPPER.readTree(response.body());
  }

  HttpResponse<String> send(String method, String path, Object body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + 2) + path))
            .header("Content-Type", "application/json")
            .timeout(Duration.ofMinutes(2))
            .method(
                method,
                body == null
                    ? BodyPublishers.noBody()
                    : BodyPublishers.ofByteArray(MAPPER.writeValueAsBytes(body)))
            .build();
    return http.send(request, BodyHandlers.ofString(UTF_8));
  }

  void configure(String connector, Map<String, String> properties) throws IOException {
    call("PUT", "/connectors/" + connector + "/config", properties);
  }

  /** Returns a type's committed cursor; empty if it has none. */
  String cursor(String connector, String type) throws IOException {
    return call("GET", "/connectors/" + connector + "/offsets", null)
        .path("offsets")
        .valueStream()
        .filter(one -> one.at("/partition/type").asText().equals(type))
        .map(one -> one.at("/offset/cursor").asText())
        .findAny()
        .orElse("");
  }

  JsonNode status(String connector) throws IOException, InterruptedException {
    return MAPPER.readTree(send("GET", "/connectors/" + connector + "/status", null).body());
  }

  void stop(String connector) throws IOException {
    call("PUT", "/connectors/" + connector + "/stop", null);
    Child.await("the stop of " + connector)
        .until(
            () -> status(connector),
            status ->
                status.at("/connector/state").asText().equals("STOPPED")
                    && status.path("tasks").isEmpty());
  }

  void resume(String connector) throws IOException {
    call("PUT", "/connectors/" + connector + "/resume", null);
  }

  /** Waits until the connector's first task has failed with this text in its error. */
  void awaitFailure(String connector, String... text) {
    Child.await("the failure of " + connector)
        .untilAsserted(
            () -> assertThat(status(connector).at("/tasks/0/trace").asText()).contains(text));
  }

  @Override
  public void close() {
    worker.close();
    broker.close();
  }
}
