package dev.converge.multinode.nemesis;

import dev.converge.multinode.MultiNode;
import dev.converge.multinode.history.Operation.Action;
import dev.converge.multinode.history.Operation.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** Three paced clients for each node, which keep using it while it is isolated or down. */
final class OutageLoad {
  /** Claims and documents change so often that an unknown outcome excuses little. */
  private static final long WINDOW_MICROS = 8_000_000;

  private static final int PAUSE_MILLIS_PER_NODE = 150;

  private final List<String> nodes;
  private final Recorder recorder;
  private final List<Runnable> clients = new ArrayList<>();
  private volatile boolean isRunning;
  private int round;

  private interface Step {
    void run(OutageClient client, String home, Random random);
  }

  OutageLoad(MultiNode group, Recorder recorder, long seed) {
    this.nodes = group.names();
    this.recorder = recorder;
    Random seeds = new Random(seed);
    for (String home : nodes) {
      for (Step step : List.<Step>of(this::inSession, this::withoutSession, this::withFinality)) {
        OutageClient client = new OutageClient(group, recorder, clients.size() + 1);
        Random random = new Random(seeds.nextLong());
        clients.add(() -> {
          while (isRunning) {
            step.run(client, home, random);
            Nemesis.pause(random.nextInt(2 * PAUSE_MILLIS_PER_NODE * nodes.size()));
          }
        });
      }
    }
  }

  /** Runs the clients during an action. They keep their sessions and cursors for the next one. */
  void during(Runnable action) {
    round++;
    isRunning = true;
    List<CompletableFuture<Void>> running =
        clients.stream()
            .map(client -> CompletableFuture.runAsync(client, task -> new Thread(task).start()))
            .toList();
    try {
      action.run();
    } finally {
      isRunning = false;
      running.forEach(CompletableFuture::join);
    }
  }

  private void inSession(OutageClient client, String home, Random random) {
    String node = random.nextInt(4) == 0 ? any(nodes, random) : home;
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> {
        List<String> carts = carts(random);
        client.add(List.of(home), carts, Level.SESSION);
        client.read(any(nodes, random), Action.READ, any(carts, random), Level.SESSION);
      }
      case 3 -> client.add(List.of(node), carts(random), Level.MAJORITY);
      case 4 -> {
        String document = document(random);
        client.put(home, document, Level.SESSION);
        client.put(node, document, Level.FINAL);
      }
      case 5 -> client.read(node, Action.READ, carts(random).get(0), Level.MAJORITY);
      case 6 -> client.readFeed(any(nodes, random));
      default -> client.read(node, Action.READ, carts(random).get(0), Level.SESSION);
    }
  }

  /** Waits for no other node, and so gives an isolated one a tail. */
  private void withoutSession(OutageClient client, String home, Random random) {
    switch (random.nextInt(5)) {
      case 0 -> client.add(List.of(home), carts(random), Level.LOCAL);
      case 1 -> client.add(List.of(home, any(nodes, random)), carts(random), Level.LOCAL);
      case 2 -> client.put(home, document(random), Level.LOCAL);
      default -> client.readFeed(home);
    }
  }

  private void withFinality(OutageClient client, String home, Random random) {
    String older = claim(-random.nextInt(4));
    switch (random.nextInt(10)) {
      // If this release ends in a tail, it returns after its owner's take.
      case 0, 1, 2 -> client.claim(any(nodes, random), Action.RELEASE, claim(1), Level.LOCAL);
      case 3 -> client.claim(home, Action.RELEASE, older, Level.FINAL);
      case 4 -> client.claim(home, Action.TAKE, older, Level.FINAL);
      case 5, 6, 7 -> client.claim(home, Action.TAKE, claim(0), Level.FINAL);
      default -> client.put(home, document(random), Level.FINAL);
    }
  }

  /** Returns one cart, or two with the same partition key. */
  private List<String> carts(Random random) {
    String prefix = "cart/r" + round + "-" + random.nextInt(2);
    List<String> both = List.of(prefix + "/a", prefix + "/b");
    return random.nextInt(3) == 0 ? both : List.of(any(both, random));
  }

  private String document(Random random) {
    return (random.nextBoolean() ? "note/w" : "profile/w") + (window() + random.nextInt(2));
  }

  private String claim(int offset) {
    return "claim/w" + (window() + offset);
  }

  private long window() {
    return recorder.now() / WINDOW_MICROS;
  }

  private static String any(List<String> all, Random random) {
    return all.get(random.nextInt(all.size()));
  }
}
