package dev.converge.multinode.release;

import static org.junit.jupiter.api.Assumptions.abort;

import dev.converge.multinode.suite.Databases;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.ConfigLoader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * The region {@code eu} with two partitions and two workers, whichever version runs each, and the
 * region {@code us} with one worker. They share a PostgreSQL server and an identity provider.
 */
final class Workers implements AutoCloseable {
  /** A partition key of each partition, by its number. */
  static final List<String> KEYS = List.of("south/", "north/");

  private static final List<String> NAMES = List.of("eu-1", "eu-2", "us-1");

  /** The retention and the horizon are long because the fixtures get older each day. */
  private static final String SETTINGS =
      """
      pekko.fail-mixed-versions = off
      converge {
        partitions.count = 2
        faults.enabled = on
        entities { retention = 36500d, offline-horizon = 3650d }
        security.audit = none
        documents {
          profile.resolver = field-merge
          contract.resolver = manual
          member { resolver = field-merge, on-delete-update = delete-wins, on-create-create = first-wins }
          job.resolver = field-merge
        }
        indexes.job.by-due = [fields.due]
        access {
          member { readers = "['team:' + doc.team]", grants = "{doc.user: ['team:' + doc.team]}" }
          job { readers = "['team:' + doc.team]", update = "changed.all(f, f == 'done')" }
        }
      }
      """;

  final Release release;
  final Path folder;
  private final int firstPort = FreePorts.row(3 * NAMES.size() + 1, new Random());
  private final Databases databases;
  private final Issuer issuer;
  private final WebhookReceiver receiver;
  private final String features;
  private final List<ConvergeNode> running = new ArrayList<>();

  /** Prepares empty regions with a release's plugin. Aborts the test without PostgreSQL. */
  Workers(Release release, Path folder) throws Exception {
    this.release = release;
    this.folder = folder;
    Path plugins = Files.createDirectories(folder.resolve("plugins"));
    Files.copy(release.program(), plugins.resolve("program.jar"));
    databases = postgresql(folder);
    issuer = new Issuer(firstPort + 3 * NAMES.size());
    receiver = new WebhookReceiver();
    features =
        Features.SETTINGS
            + FourthFeatures.settings(release, receiver, folder)
            + (release.hasFourthFeatures() ? FourthTour.SETTINGS : "");
    Dumps.execute(databases.url("regions"), "CREATE DATABASE eu");
    Dumps.execute(databases.url("regions"), "CREATE DATABASE us");
  }

  private static Databases postgresql(Path folder) {
    try {
      return Databases.start(List.of("regions"), folder);
    } catch (IOException e) {
      return abort("PostgreSQL cannot run here: " + e);
    }
  }

  private String database(String region) {
    return databases.url("regions").replaceFirst("postgres$", region);
  }

  /** Keeps the data of {@code eu}, whose workers have stopped, and of its devices. */
  void pack(Release release) throws Exception {
    Dumps.write(database("eu"), folder.resolve("eu.sql"));
    Zip.pack(folder.resolve("eu.sql"), release.file("database.zip"));
    Zip.pack(folder.resolve("eu-shared"), release.file("shared.zip"));
    Zip.pack(folder.resolve("devices"), release.file("devices.zip"));
  }

  /** Starts {@code eu-1} in this JVM on what {@link #pack} has kept, and records its calls. */
  ConvergeNode open(Release release) throws Exception {
    for (String zip : List.of("database.zip", "shared.zip", "devices.zip")) {
      Zip.unpack(release.file(zip), folder);
    }
    Dumps.restore(folder.resolve("eu.sql"), database("eu"));
    CallTap.reset();
    return start("eu-1", contacts() + CallTap.SETTINGS);
  }

  /** Returns the settings with which the regions find each other. */
  String contacts() {
    return """
    converge.regions.eu.contact = ["%s", "%s"]
    converge.regions.us.contact = ["%s"]
    """
        .formatted(link("eu-1"), link("eu-2"), link("us-1"));
  }

  /** Writes a worker's configuration, with further settings in HOCON. */
  Path configFile(String worker, String settings) throws IOException {
    String region = worker.substring(0, 2);
    int port = httpPort(worker);
    String own =
        """
        converge {
          node { name = %s, data-dir = "%s" }
          region { name = %s, shared-dir = "%s" }
          database { kind = postgresql, user = postgres, url = "%s" }
          entities.plugins = "%s"
          link.secret = the-test-cluster
          http.port = %s, remote.port = %s, actors.port = %s
        }
        """
            .formatted(
                worker,
                folder.resolve(worker),
                region,
                Files.createDirectories(folder.resolve(region + "-shared")),
                database(region),
                folder.resolve("plugins"),
                port,
                port + 1,
                port + 2);
    return Files.writeString(
        folder.resolve(worker + ".conf"), SETTINGS + features + issuer.settings() + own + settings);
  }

  /** Starts a worker in this JVM, and waits until it serves. */
  ConvergeNode start(String worker, String settings) throws Exception {
    ConvergeNode node =
        ConvergeNode.builder(ConfigLoader.load(configFile(worker, settings))).start();
    running.add(node);
    awaitServing(node);
    awaitHttp(worker);
    return node;
  }

  /** Starts a worker as a process of the release. */
  Process startReleased(String worker) throws IOException {
    String config = configFile(worker, "").toString();
    List<String> command = List.of("dev.converge.node.cli.Main", "node", "--config", config);
    return release.java(folder.resolve(worker + ".log"), List.of(), command);
  }

  void awaitReady(String worker) throws Exception {
    awaitHttp(worker);
    Members.await(worker + " is ready", () -> http(worker).get("/health/ready").status() == 200);
  }

  /** Waits for a first response, which also loads the classes and keys that check tokens. */
  void awaitHttp(String worker) throws Exception {
    Members.await(
        worker + " responds",
        () -> {
          try {
            return http(worker).get(Features.path("job", "none")).status() == 200;
          } catch (UncheckedIOException e) {
            return false;
          }
        });
  }

  private int httpPort(String worker) {
    return firstPort + 3 * NAMES.indexOf(worker);
  }

  String url(String worker) {
    return "http://127.0.0.1:" + httpPort(worker);
  }

  /** Returns the address at which other regions connect to a worker. */
  String link(String worker) {
    return "127.0.0.1:" + (httpPort(worker) + 1);
  }

  String operatorToken() {
    return issuer.token("admin", "operate");
  }

  /** Returns the token of a user to whom the access rules apply. */
  String userToken() {
    return issuer.token("ada", "write");
  }

  /** Asks a worker as its operator. */
  JsonHttp http(String worker) {
    return new JsonHttp(url(worker)).with("Authorization", "Bearer " + operatorToken());
  }

  Camera camera(String worker, String key) {
    return new Camera(url(worker), folder.resolve("devices"), key, operatorToken());
  }

  /** Waits until a worker serves both partitions, itself or through the other. */
  static void awaitServing(ConvergeNode node) throws Exception {
    Members.await(
        node.name() + " serves", () -> node.isReady() && node.unavailablePartitions().isEmpty());
  }

  @Override
  public void close() {
    try (databases;
        issuer;
        receiver) {
      running.stream()
          .map(node -> CompletableFuture.runAsync(node::stop, task -> new Thread(task).start()))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }
}
