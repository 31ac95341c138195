package dev.converge.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.cli.Main;
import dev.converge.node.cli.local.ChildCommand;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.cli.local.LocalCluster;
import dev.converge.node.cli.local.LocalLayout;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * What memory and disk nodes with a small heap take. Prints for each step how long it took, how
 * long its slowest request, the memory that the largest node has and had at most since its start,
 * and the bytes of all data folders. Ends with an error at the first answer that is not as it
 * should be. Linux, as memory is read from {@code /proc}.
 *
 * <p>{@code rows=values}: whether they carry values as large as they may be. A set of a million
 * elements, then texts at the limit, until there are ten or the node says that it has no memory for
 * more; written over HTTP, read before and after a restart, and deleted. {@code rows=disk}: a
 * counter under each of many keys; then an hour of 100 events a second to 1,000 entities, as fast
 * as it goes.
 *
 * <p>Further arguments, all optional: {@code heap=512m}, {@code nodes=1}, {@code elements=1000000},
 * {@code values=10}, {@code pieces=66} of half a megabyte that make a text at the limit, {@code
 * keys=100000}, {@code events=360000}, {@code port=} the first of two for each node, {@code jvm=}
 * further options of the nodes' JVMs, with commas between.
 */
public final class FootprintReport {
  private static final Duration START_LIMIT = Duration.ofMinutes(10);
  private static final int BATCH = 1_000;

  /** Bytes of a text that one write brings. */
  private static final int PIECE = 500_000;

  /** The status that says that the store has no room. */
  private static final int FULL = 507;

  private interface Requests {
    void send() throws Exception;
  }

  private final SideBySide<Boolean> options;
  private final HttpClient client = HttpClient.newHttpClient();
  private final LocalLayout layout;
  private LocalCluster cluster;
  private double slowest;

  /** The number of writes per text. */
  private final int pieces;

  /** The number of texts. */
  private int texts;

  private FootprintReport(String[] args, Path data) throws Exception {
    this.options = new SideBySide<>(args, Map.of("converge", true));
    int nodes = options.number("nodes", 1);
    this.pieces = options.number("pieces", 66);
    int port = options.number("port", FreePorts.row(2 * nodes, new Random()));
    this.layout = new LocalLayout(nodes, data, port, port + nodes, Optional.empty());
    this.cluster = start(true);
  }

  /** Prints the table. */
  public static void main(String[] args) throws Exception {
    Path data = Files.createTempDirectory("footprint");
    FootprintReport report = new FootprintReport(args, data);
    try {
      report.run();
    } finally {
      report.cluster.close();
      ConvergeHttpSide.delete(data);
    }
    System.exit(0);
  }

  private LocalCluster start(boolean isFresh) throws Exception {
    String jvm = "-Xmx" + options.option("heap", "512m") + "," + options.option("jvm", "-Xss1m");
    LocalCluster started =
        LocalCluster.start(
            layout,
            new ChildCommand(Main.class.getName(), List.of(jvm.split(","))),
            isFresh,
            line -> System.err.println("  " + line));
    if (!started.awaitUp(START_LIMIT)) {
      started.close();
      throw new IOException("the cluster did not start");
    }
    return started;
  }

  private void run() throws Exception {
    System.out.println(
        "| step | seconds | slowest request, ms | memory, MB | at most | disk, MB |");
    System.out.println("| --- | --- | --- | --- | --- | --- |");
    step("start", () -> {});
    if (options.list("rows", "values,disk").contains("disk")) {
      disk(options.number("keys", 100_000), options.number("events", 360_000));
    }
    if (options.list("rows", "values,disk").contains("values")) {
      values(options.number("elements", 1_000_000), options.number("values", 10));
    }
  }

  private void disk(int keys, int events) throws Exception {
    String key = "{\"key\":\"key-%s\",\"type\":\"gcounter\",\"op\":\"increment\"}";
    step(keys + " counters of the store", () -> batches(keys, "/v1/data", "operations", key));
    step("restart", this::restart);
    String event = "{\"id\":\"c-%s\",\"body\":{\"command\":\"increment\"}}";
    step(
        events + " events to " + BATCH + " entities",
        () -> batches(events, "/v1/entities/counter", "commands", event));
    step("restart", this::restart);
  }

  private void batches(int count, String path, String field, String each) throws Exception {
    for (int from = 0; from < count; from += BATCH) {
      StringBuilder body = new StringBuilder("{\"").append(field).append("\":[");
      for (int i = 0; i < BATCH; i++) {
        int number = path.equals("/v1/data") ? from + i : i;
        body.append(i == 0 ? "" : ",").append(String.format(Locale.ROOT, each, number));
      }
      send("POST, minimal", path, body.append("]}").toString());
    }
  }

  private void values(int elements, int values) throws Exception {
    String add = "{\"key\":\"set\",\"type\":\"orset\",\"op\":\"add\",\"element\":\"m-%s\"}";
    step(
        elements + " elements added to a set",
        () -> batches(elements, "/v1/data", "operations", add));
    String more = add.replace("m-", "more-");
    step(BATCH + " more", () -> batches(BATCH, "/v1/data", "operations", more));
    step("GET of the set", () -> read("set"));
    step("restart", this::restart);
    step("GET of the set", () -> read("set"));
    step("the set deleted", () -> send("DELETE", "/v1/data/set", ""));
    step("up to " + values + " texts at the limit written", () -> write(values));
    System.err.println("  " + texts + " texts are complete");
    step("GET of each", this::readAll);
    step("restart", this::restart);
    step("GET of each", this::readAll);
    step("the texts deleted", this::delete);
    step("restart", this::restart);
    step("a minute later", () -> Thread.sleep(60_000));
  }

  private void restart() throws Exception {
    cluster.close();
    cluster = start(false);
  }

  private void write(int values) throws Exception {
    String body =
        "{\"type\":\"text\",\"op\":\"insert\",\"index\":0,\"text\":\"" + "x".repeat(PIECE) + "\"}";
    for (int i = 0; i < values * pieces; i++) {
      if (send("POST, minimal", "/v1/data/text-" + i / pieces, body) == FULL) {
        return;
      }
      texts = (i + 1) / pieces;
    }
  }

  private void readAll() throws Exception {
    for (int i = 0; i < texts; i++) {
      read("text-" + i);
    }
  }

  private void read(String key) throws Exception {
    send("GET", "/v1/data/" + key, "");
  }

  private void delete() throws Exception {
    for (int i = 0; i < texts; i++) {
      send("DELETE", "/v1/data/text-" + i, "");
    }
  }

  private int send(String method, String path, String body) throws Exception {
    String[] words = method.split(", ", 2);
    URI uri = cluster.urls().get(0).resolve(path);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri)
            .timeout(START_LIMIT)
            .header("content-type", "application/json")
            .method(words[0], BodyPublishers.ofString(body));
    if (words.length > 1) {
      request.header("prefer", "return=minimal");
    }
    long begun = System.nanoTime();
    HttpResponse<InputStream> answer = client.send(request.build(), BodyHandlers.ofInputStream());
    try (InputStream content = answer.body()) {
      String start = new String(content.readNBytes(300), UTF_8);
      if (answer.statusCode() == FULL) {
        return FULL;
      }
      if (answer.statusCode() >= 300 || start.contains("/problems/")) {
        throw new IOException(method + " " + path + ": " + answer.statusCode() + " " + start);
      }
      content.transferTo(OutputStream.nullOutputStream());
    }
    slowest = Math.max(slowest, (System.nanoTime() - begun) / 1e6);
    return answer.statusCode();
  }

  private void step(String name, Requests requests) throws Exception {
    slowest = 0;
    long begun = System.nanoTime();
    requests.send();
    System.out.printf(
        Locale.ROOT,
        "| %s | %.1f | %.0f | %s | %s | %s |%n",
        name,
        (System.nanoTime() - begun) / 1e9,
        slowest,
        memory("VmRSS:"),
        memory("VmHWM:"),
        disk() >> 20);
  }

  /** Returns the largest node's memory in MB. */
  private static long memory(String what) throws IOException {
    long most = 0;
    for (ProcessHandle node : ProcessHandle.current().children().toList()) {
      for (String line : Files.readAllLines(Path.of("/proc/" + node.pid() + "/status"))) {
        if (line.startsWith(what)) {
          most = Math.max(most, Long.parseLong(line.replaceAll("\\D", "")) >> 10);
        }
      }
    }
    return most;
  }

  private long disk() throws IOException {
    try (Stream<Path> files = Files.walk(layout.data())) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
