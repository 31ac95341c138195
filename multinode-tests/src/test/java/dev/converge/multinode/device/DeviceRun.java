package dev.converge.multinode.device;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeEntity;
import dev.converge.edge.client.QueueStatistics;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.pekko.SessionToken;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Two devices write into one cart while a fault strikes; then everybody must have the same. */
final class DeviceRun {
  private static final int NODES = 3;
  private static final int WRITES = 20;
  private static final int PAUSE_MICROS = 60_000;
  private static final Duration HTTP_LIMIT = Duration.ofMinutes(2);

  /** Each message that a broker loses costs a device its whole time for an answer. */
  private static final Duration BROKER_LIMIT = Duration.ofMinutes(10);

  private final MultiNode group;
  private final List<Gate> gates;
  private final Fault.Rate rate;
  private final String cart;
  private final Path folder;
  private final Duration limit;

  /** Items that a device has acknowledged. */
  private final Set<String> written = new HashSet<>();

  private CompletableFuture<Void> restart = CompletableFuture.completedFuture(null);

  /**
   * The result of a run.
   *
   * @param lost items that were acknowledged and are missing
   * @param doubled items that count more than once
   * @param isStuck whether a device was not done in time
   * @param differ how many of nodes and devices show something else than the first node
   * @param millis how long it took
   */
  record Outcome(int lost, int doubled, boolean isStuck, int differ, long millis) {
    boolean isGood() {
      return lost == 0 && doubled == 0 && !isStuck && differ == 0;
    }
  }

  private DeviceRun(
      MultiNode group,
      List<Gate> gates,
      Fault.Rate rate,
      String cart,
      Path folder,
      Duration limit) {
    this.group = group;
    this.gates = gates;
    this.rate = rate;
    this.cart = cart;
    this.folder = folder;
    this.limit = limit;
  }

  /**
   * Runs it, over a broker if there is one; the same seed has the same dice, though not the same
   * times.
   */
  static Outcome run(
      MultiNode group, Optional<URI> broker, Fault fault, int percent, long seed, Path folder)
      throws IOException {
    String cart = fault.name() + "-" + percent + "-" + seed + "-" + System.nanoTime();
    Fault.Rate rate = new Fault.Rate(fault, percent, new Random(seed));
    List<Gate> gates = new ArrayList<>();
    try {
      if (broker.isPresent()) {
        gates.add(new FaultyBrokerGate(broker.get()));
      }
      for (int node = 1; node <= NODES && broker.isEmpty(); node++) {
        int next = node % NODES + 1;
        gates.add(
            new FaultyGate(group.servicePort("node-" + node), group.servicePort("node-" + next)));
      }
      Duration limit = broker.isPresent() ? BROKER_LIMIT : HTTP_LIMIT;
      return new DeviceRun(group, gates, rate, cart, folder.resolve(cart), limit).run();
    } finally {
      gates.forEach(Gate::close);
    }
  }

  private Outcome run() {
    long start = System.nanoTime();
    if (rate.fault().isOfRequests()) {
      gates.forEach(gate -> gate.fail(rate));
    }
    List<EdgeClient> devices = new ArrayList<>();
    for (String name : List.of("a", "b")) {
      File data = folder.resolve(name).toFile();
      int last = rate.fault() == Fault.DEVICE_KILL ? writeInProcesses(data, name) : 0;
      devices.add(WritingDevice.open(data, name, gateways(name)));
      for (int i = last + 1; i <= WRITES && rate.fault() != Fault.DEVICE_KILL; i++) {
        String item = name + "-" + i;
        WritingDevice.add(devices.get(devices.size() - 1), cart, item);
        written.add(item);
        killNode();
        LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(rate.upTo(PAUSE_MICROS)));
      }
    }
    boolean isDone = await(() -> devices.stream().allMatch(DeviceRun::isDone));
    gates.forEach(gate -> gate.fail(null));
    restart.join();
    await(() -> differ(devices) == 0);
    JsonNode items = settled();
    int lost = 0;
    int doubled = 0;
    for (String item : written) {
      lost += items.path(item).asInt() == 0 ? 1 : 0;
    }
    for (JsonNode quantity : items) {
      doubled += quantity.asInt() > 1 ? 1 : 0;
    }
    int differ = differ(devices);
    if (differ > 0) {
      System.out.println(cart + " at the first node: " + items);
      for (EdgeClient device : devices) {
        EdgeEntity shown = device.entity("cart", cart);
        System.out.println(
            cart
                + " at "
                + device.device()
                + ": "
                + shown.view()
                + " "
                + SessionToken.parse(shown.token())
                + " "
                + device.queue().statistics()
                + " "
                + device.queue().export());
      }
    }
    devices.forEach(EdgeClient::close);
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    return new Outcome(lost, doubled, !isDone, differ, millis);
  }

  /** Returns the gateways, rotated so that each device starts with a different node. */
  private List<String> gateways(String device) {
    List<String> urls = new ArrayList<>(gates.stream().map(Gate::url).toList());
    java.util.Collections.rotate(urls, device.equals("a") ? 0 : 1);
    return urls;
  }

  private static boolean isDone(EdgeClient device) {
    QueueStatistics queue = device.queue().statistics();
    return queue.pending() + queue.sending() == 0;
  }

  private boolean await(BooleanSupplier condition) {
    long end = System.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        return false;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }
    return true;
  }

  /** Returns the first node's items, retrying since a busy machine may be slow. */
  private JsonNode settled() {
    JsonNode[] items = {MissingNode.getInstance()};
    await(() -> {
      try {
        items[0] = items(1);
        return true;
      } catch (UncheckedIOException e) {
        return false;
      }
    });
    return items[0];
  }

  private JsonNode items(int node) {
    return new JsonHttp("http://127.0.0.1:" + group.servicePort("node-" + node))
        .get("/v1/entities/cart/" + cart)
        .body()
        .at("/state/items");
  }

  private int differ(List<EdgeClient> devices) {
    try {
      JsonNode first = items(1);
      int differ = items(2).equals(first) ? 0 : 1;
      differ += items(3).equals(first) ? 0 : 1;
      for (EdgeClient device : devices) {
        JsonNode seen = device.entity("cart", cart).view().value().path("items");
        // As text: a number that came over HTTP is of another class.
        differ += seen.toString().equals(first.toString()) ? 0 : 1;
      }
      return differ;
    } catch (UncheckedIOException e) {
      return 1;
    }
  }

  /** Kills one node at a time, so that a majority keeps running. */
  private void killNode() {
    if (rate.fault() == Fault.GATEWAY_KILL && restart.isDone() && rate.strikes()) {
      String node = "node-" + (1 + rate.upTo(NODES));
      restart = CompletableFuture.runAsync(() -> group.restart(node));
    }
  }

  /** Returns the last number that was written, or may have been. */
  private int writeInProcesses(File data, String name) {
    int last = 0;
    while (last < WRITES) {
      last = writeInProcess(data, name, last + 1);
    }
    return last;
  }

  private int writeInProcess(File data, String name, int first) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of(WritingDevice.class.getName(), data.getPath(), name, cart));
    command.addAll(List.of(Integer.toString(first), Integer.toString(WRITES)));
    command.addAll(gateways(name));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    int last = first - 1;
    try {
      Process process = builder.start();
      try (BufferedReader said = process.inputReader(StandardCharsets.UTF_8)) {
        for (String line = said.readLine(); line != null; line = said.readLine()) {
          if (!line.matches("\\d+")) {
            System.out.println(line); // the process logs to the same stream
            continue;
          }
          last = Integer.parseInt(line);
          written.add(name + "-" + last);
          if (process.isAlive() && rate.strikes()) {
            process.toHandle().destroyForcibly(); // the process itself would close what it said
          }
        }
      }
      // The write that was killed may be there, once: its number is not used again.
      return process.waitFor() == 0 ? last : last + 1;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
