package dev.converge.node.device;

import static dev.converge.node.device.OneGateway.offline;
import static dev.converge.node.device.OneGateway.settle;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.Query;
import dev.converge.edge.client.View;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.Status;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The figures of {@code docs/benchmarks.md} for one device. Bytes and memory are asserted, times
 * printed.
 */
@Tag("full")
class DeviceFiguresTest {
  private static final int PENDING = Integer.getInteger("converge.device.pending", 100_000);
  private static final int CARDS = 160;
  private static OneGateway gateway;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    gateway = new OneGateway(folder);
  }

  @AfterAll
  static void stop() {
    gateway.close();
  }

  private static Map<String, Object> note(int number) {
    return Map.of(
        "title", "note " + number, "done", number % 2 == 0, "count", number * 7_919 % 1_000);
  }

  private static double secondsSince(long start) {
    return (System.nanoTime() - start) / 1e9;
  }

  @ParameterizedTest
  @ValueSource(strings = {"websocket", "http"})
  void bytes_on_the_wire(String kind) throws Exception {
    UnaryOperator<EdgeConfig> over = config -> kind.equals("http") ? config.httpOnly() : config;
    try (ThinLink link = new ThinLink(gateway.port);
        EdgeClient writer = offline(over.apply(gateway.device("w-" + kind).gateway(link.url())))) {
      writer.want("note", kind + "/");
      for (int i = 0; i < 1_000; i++) {
        writer.document("note", kind + "/" + i).patch(note(i));
      }
      settle(writer);
      assertThat(writer.query(Query.of("note")))
          .hasSize(1_000)
          .allMatch(row -> row.view().pending() == 0);
      long written = link.bytes();
      System.out.printf(
          Locale.ROOT,
          "%s: a write %.1f up, %.1f down%n",
          kind,
          link.up.bytes() / 1e3,
          link.down.bytes() / 1e3);
      for (int i = 0; i < 10; i++) {
        writer.sync().join();
      }
      long idle = (link.bytes() - written) / 10;
      long before = link.bytes();
      try (EdgeClient reader =
          offline(over.apply(gateway.device("r-" + kind).gateway(link.url())))) {
        reader.want("note", kind + "/");
        settle(reader);
        assertThat(reader.entities()).hasSize(1_000);
      }
      long loaded = link.bytes() - before;
      for (int i = 0; i < 20; i++) {
        writer.document("note", kind + "/" + i).patch(note(i + 1));
        writer.sync().join();
      }
      System.out.printf(
          Locale.ROOT,
          "%s: nothing new %d, a document %.1f, a write that is synced alone %d%n",
          kind,
          idle,
          loaded / 1e3,
          (link.bytes() - before - loaded) / 20);
      if (kind.equals("websocket")) {
        assertThat(written).isLessThan(60_000);
        assertThat(idle).isLessThan(300);
        assertThat(loaded).isLessThan(60_000);
      }
    }
  }

  /** The milliseconds until a new device has its first and its last document, and its bytes. */
  private record Load(long first, long last, long bytes) {}

  @Test
  void a_first_load_at_two_kilobytes_a_second() throws Exception {
    Random random = new Random(1);
    for (int i = 0; i < CARDS; i++) {
      String text = new String(random.ints(2_000, 'a', 'z' + 1).toArray(), 0, 2_000);
      gateway.call(
          "POST",
          "/v1/entities/note/card-" + i,
          "{\"command\":\"patch\",\"fields\":{\"text\":\"" + text + "\"}}");
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    Map<String, Future<List<Load>>> loads = new TreeMap<>();
    for (String client : List.of("java", "js")) {
      for (String kind : List.of("websocket", "http")) {
        loads.put(
            client + " " + kind,
            threads.submit(
                () -> List.of(load(client, kind, Long.MAX_VALUE), load(client, kind, 16_000))));
      }
    }
    threads.shutdown();
    for (var load : loads.entrySet()) {
      System.out.println(load.getKey() + ", fast and slow: " + load.getValue().get());
    }
    for (var load : loads.entrySet()) {
      List<Load> both = load.getValue().get();
      assertThat(both.get(1).bytes()).as(load.getKey()).isLessThan(both.get(0).bytes() * 12 / 10);
    }
  }

  private static Load load(String client, String kind, long bitsPerSecond) throws Exception {
    try (ThinLink link = new ThinLink(gateway.port, bitsPerSecond, Duration.ofMillis(100), 0)) {
      if (client.equals("js")) {
        Process node =
            new ProcessBuilder(
                    "node",
                    "../../edge/js/test/first-load.js",
                    link.url(),
                    kind,
                    "card-",
                    "" + CARDS)
                .redirectErrorStream(true)
                .start();
        List<Long> times =
            node.inputReader(StandardCharsets.UTF_8).lines().map(Long::valueOf).toList();
        return new Load(times.get(0), times.get(1), link.down.bytes());
      }
      EdgeConfig config = gateway.device(kind + "-" + bitsPerSecond).gateway(link.url());
      long start = System.nanoTime();
      try (EdgeClient phone = EdgeClient.open(kind.equals("http") ? config.httpOnly() : config)) {
        phone.want("note", "card-");
        OneGateway.await(() -> !phone.entities().isEmpty());
        long first = (System.nanoTime() - start) / 1_000_000;
        OneGateway.settle(phone);
        assertThat(phone.entities()).hasSize(CARDS);
        return new Load(first, (System.nanoTime() - start) / 1_000_000, link.down.bytes());
      }
    }
  }

  @Test
  void five_thousand_writes_at_fifty_kilobits() throws Exception {
    try (ThinLink link = new ThinLink(gateway.port, 50_000, Duration.ofMillis(700), 0.02);
        EdgeClient phone = offline(gateway.device("thin").gateway(link.url()))) {
      phone.want("note", "thin/");
      List<Written> critical = new ArrayList<>();
      List<Written> normal = new ArrayList<>();
      for (int i = 1; i <= 5_000; i++) {
        boolean isCritical = i % 100 == 0;
        (isCritical ? critical : normal)
            .add(
                phone
                    .document("note", "thin/" + i)
                    .priority(isCritical ? Priority.CRITICAL : Priority.NORMAL)
                    .patch(note(i)));
      }
      link.cutAt = 40_000;
      long start = System.nanoTime();
      phone.resume();
      critical.forEach(write -> write.verdict().join());
      System.out.printf(Locale.ROOT, "thin: critical after %.1f s%n", secondsSince(start));
      normal.get(4_000).verdict().join();
      long alarm = System.nanoTime();
      phone.document("note", "thin/1").priority(Priority.CRITICAL).patch(note(0)).verdict().join();
      System.out.printf(
          Locale.ROOT, "thin: a critical one in between after %.1f s%n", secondsSince(alarm));
      assertThat(normal).allMatch(write -> write.verdict().join().status() == Status.APPLIED);
      System.out.printf(Locale.ROOT, "thin: all confirmed after %.1f s%n", secondsSince(start));
      settle(phone);
      System.out.printf(
          Locale.ROOT,
          "thin: all states back after %.1f s, %d bytes%n",
          secondsSince(start),
          link.bytes());
      assertThat(phone.query(Query.of("note")))
          .hasSize(5_000)
          .allMatch(row -> row.view().pending() == 0);
    }
  }

  @Test
  void a_long_queue_in_64_mebibytes(@TempDir Path folder) throws Exception {
    for (String entities :
        System.getProperty("converge.device.entities", "1000,100000").split(",", -1)) {
      for (String step : List.of("write", "sync")) {
        Process device =
            new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xmx64m",
                    "-XX:+UseSerialGC",
                    "-XX:+ExitOnOutOfMemoryError",
                    "-XX:TieredStopAtLevel=1",
                    "-Dconverge.device.pending=" + PENDING,
                    "-cp",
                    System.getProperty("java.class.path"),
                    getClass().getName(),
                    step,
                    entities,
                    folder.resolve(entities).toString(),
                    gateway.url())
                .redirectErrorStream(true)
                .start();
        device.getInputStream().transferTo(System.out);
        assertThat(device.waitFor()).isZero();
      }
    }
  }

  /** The device with the small heap. Arguments: step, number of entities, folder, gateway. */
  public static void main(String[] args) {
    int entities = Integer.parseInt(args[1]);
    String prefix = "of-" + entities + "/";
    long start = System.nanoTime();
    try (EdgeClient phone =
        offline(EdgeConfig.in(new File(args[2])).documents("note").gateway(args[3]))) {
      double opened = secondsSince(start);
      if (args[0].equals("write")) {
        phone.want("note", prefix);
        for (long i = 0; i < PENDING; i++) {
          phone.document("note", prefix + i * entities / PENDING).increment("count", 1);
        }
      } else {
        settle(phone);
        for (int i = 0; i < entities; i++) {
          View view = phone.document("note", prefix + i).view();
          assertThat(view.pending()).isZero();
          assertThat(view.value().at("/fields/count").asInt()).isEqualTo(PENDING / entities);
        }
      }
      System.out.printf(
          Locale.ROOT,
          "queue: %s, %d entities: open after %.1f s, done after %.1f s%n",
          args[0],
          entities,
          opened,
          secondsSince(start));
    }
  }
}
