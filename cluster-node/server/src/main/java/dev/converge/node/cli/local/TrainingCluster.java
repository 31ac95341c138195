package dev.converge.node.cli.local;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.internal.NodeSettings;
import dev.converge.node.lifecycle.RunningNode;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.internal.NodeRunner;
import dev.converge.replica.connection.Secret;
import dev.converge.replica.threads.Daemon;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Two temporary nodes in this JVM, whose requests make it load and compile the code that a real
 * node runs. They have their own directory, ports on loopback and token, know no other node, and
 * take no settings from the application.
 */
public final class TrainingCluster implements AutoCloseable {
  /** The JDK keeps no more idle connections to one server. */
  private static final int CALLERS = 5;

  private static final int CART_ITEMS = 4;
  private static final String CONTEXT = "Converge-Context";
  private static final int TIMEOUT_MILLIS = 15_000;

  /** Keeps the requests out of the traces that this process may export. */
  private static final String UNSAMPLED = "00-" + "1".repeat(32) + "-" + "1".repeat(16) + "-00";

  private static final Executor THREADS = task -> Daemon.thread("training", task).start();

  private final Config secret = ConfigFactory.parseMap(Map.of(Secret.PATH, Secret.generate()));
  private final Path directory;
  private final String token;
  private final int port = FreePorts.row(4, new Random());
  private final List<RunningNode> nodes = new CopyOnWriteArrayList<>();
  private final LongAdder succeeded = new LongAdder();

  private TrainingCluster(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.token = LocalSecurity.token(directory);
  }

  /** Starts the nodes. The directory is deleted when the cluster closes. */
  public static TrainingCluster start(NodeRunner runner, Path directory)
      throws IOException, StartupException {
    if (Files.exists(LocalSecurity.tokenFile(directory))) {
      Preflight.delete(directory); // left by a process that was killed
    }
    TrainingCluster cluster = new TrainingCluster(directory);
    try {
      // Together, because each waits for the other.
      CompletableFuture.allOf(
              CompletableFuture.runAsync(() -> cluster.start(runner, 0, 1), THREADS),
              CompletableFuture.runAsync(() -> cluster.start(runner, 1, 0), THREADS))
          .join();
      return cluster;
    } catch (CompletionException e) {
      cluster.close();
      throw new StartupException("A temporary node cannot start: " + e.getMessage(), e);
    }
  }

  private Peer peer(int index) {
    return new Peer(
        "training-" + (index + 1),
        new Endpoint(LocalLayout.HOST, port + 2 * index),
        new Endpoint(LocalLayout.HOST, port + 2 * index + 1));
  }

  private void start(NodeRunner runner, int index, int other) {
    Peer self = peer(index);
    try {
      NodeConfig config =
          NodeConfig.builder(self.name())
              .dataDir(directory.resolve(self.name()))
              .http(self.http())
              .remote(self.remote())
              .peers(List.of(peer(other)))
              .documents(ConfigLoader.localDocuments())
              .access(
                  new AccessConfig(
                      Optional.of(LocalSecurity.tokensFile(directory)),
                      AccessConfig.WithoutToken.NONE))
              .build();
      nodes.add(runner.start(config.withSettings(secret.withFallback(NodeSettings.ISOLATED))));
    } catch (StartupException | InvalidConfigException e) {
      throw new CompletionException(e);
    }
  }

  /** Returns the root of the first node's HTTP API. */
  public URI url() {
    return URI.create("http://" + peer(0).http());
  }

  /** Returns an operator's token. */
  public String token() {
    return token;
  }

  /**
   * Sends typical requests for as long as a condition holds.
   *
   * @return the number of successful requests
   */
  public long train(BooleanSupplier continues) {
    Runnable caller =
        () -> {
          Random random = new Random();
          while (continues.getAsBoolean()) {
            sendSome(random);
          }
        };
    CompletableFuture.allOf(
            Stream.generate(() -> CompletableFuture.runAsync(caller, THREADS))
                .limit(CALLERS)
                .toArray(CompletableFuture<?>[]::new))
        .join();
    return succeeded.sum();
  }

  private void sendSome(Random random) {
    String counter = "/v1/entities/counter/c" + random.nextInt(200);
    String document = "/v1/entities/profile/p" + random.nextInt(200);
    String key = "/v1/data/k" + random.nextInt(2_000);
    String level = random.nextInt(4) == 0 ? "?write=majority" : "";
    send(counter + level, "{\"command\":\"increment\"}");
    send(document + level, "{\"command\":\"patch\",\"fields\":{\"n\":" + random.nextInt() + "}}");
    send(key + level, "{\"type\":\"gcounter\",\"op\":\"increment\"}");
    send(List.of(counter, document, key).get(random.nextInt(3)), "");
    fillCart(random);
  }

  /** Writes in a session and with keys, as the clients do. */
  private void fillCart(Random random) {
    String cart = "/v1/entities/cart/c" + random.nextInt(1_000) + "?timeout=10s";
    Map<String, String> headers = new HashMap<>();
    for (int item = 0; item < CART_ITEMS; item++) {
      headers.put("Idempotency-Key", "k" + random.nextLong());
      String context = send(cart, "{\"command\":\"add\",\"item\":\"i" + item + "\"}", headers);
      headers.compute(CONTEXT, (_, _) -> context);
    }
  }

  private void send(String path, String body) {
    send(path, body, Map.of());
  }

  /**
   * Uses the JDK's oldest client, whose code takes the least time from the nodes and the compiler.
   *
   * @return the response's context token, if it has one
   */
  private @Nullable String send(String path, String body, Map<String, String> headers) {
    try {
      HttpURLConnection connection =
          (HttpURLConnection) URI.create(url() + path).toURL().openConnection(Proxy.NO_PROXY);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      connection.setRequestProperty("Authorization", "Bearer " + token);
      connection.setRequestProperty("traceparent", UNSAMPLED);
      headers.forEach(connection::setRequestProperty);
      if (!body.isEmpty()) {
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/json");
        connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
      }
      boolean isSuccess = connection.getResponseCode() < 400;
      try (InputStream response =
          isSuccess ? connection.getInputStream() : connection.getErrorStream()) {
        response.readAllBytes();
      }
      succeeded.add(isSuccess ? 1 : 0);
      return connection.getHeaderField(CONTEXT);
    } catch (IOException e) {
      throw new UncheckedIOException("a request to the temporary node has failed", e);
    }
  }

  @Override
  public void close() throws StartupException {
    nodes.forEach(RunningNode::stop);
    Preflight.delete(directory);
  }
}
