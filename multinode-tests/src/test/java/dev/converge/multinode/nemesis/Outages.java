package dev.converge.multinode.nemesis;

import dev.converge.multinode.MultiNode;
import dev.converge.multinode.history.Fault;
import dev.converge.multinode.history.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Outages of a minority that last until the majority has resumed without it. One thread. */
final class Outages {
  /** Generous, because a node that returns repeatedly delays its return. */
  static final Duration LIMIT = Duration.ofSeconds(Integer.getInteger("converge.limit", 240));

  enum Scenario {
    PARTITION,
    STOP,
    KILL,
    PAUSE,
    FLAPPING,
    KILL_RETURNING,
    KILL_OTHER,
    SECOND_FAILURE
  }

  private final MultiNode group;
  private final Recorder recorder;
  private final Random random;
  private final int silenceMillis;
  private final List<String> order;
  private boolean isStalled;

  /**
   * @param silence after which the majority continues without a member
   */
  Outages(MultiNode group, Recorder recorder, Random random, Duration silence) {
    this.group = group;
    this.recorder = recorder;
    this.random = random;
    this.silenceMillis = (int) silence.toMillis();
    this.order = new ArrayList<>(group.names());
    Collections.shuffle(order, random);
  }

  /** Runs a scenario, and waits until all nodes make progress again. */
  void run(Scenario scenario) {
    int most = order.size() / 2;
    int count = scenario == Scenario.SECOND_FAILURE ? most : 1 + random.nextInt(most);
    // The nodes take turns, or the delay of one node's returns would keep doubling.
    Collections.rotate(order, count);
    List<String> minority = List.copyOf(order.subList(0, count));
    String other = without(minority).get(random.nextInt(order.size() - count));
    long from = recorder.now();
    log(scenario + " of " + minority);
    begin(scenario, minority);
    awaitProgress(scenario.name(), without(minority));
    Nemesis.pause(3_000 + random.nextInt(5_000));
    switch (scenario) {
      case FLAPPING -> flap(minority);
      case KILL_RETURNING -> killDuringReturn(minority.get(0), minority.get(0));
      case KILL_OTHER -> killDuringReturn(minority.get(0), other);
      case SECOND_FAILURE -> {
        kill(other);
        restore(minority);
        awaitProgress("a return that a majority needs", without(List.of(other)));
      }
      default -> {}
    }
    restore(order);
    recorder.add(new Fault(scenario.name(), String.join(" ", minority), from, recorder.now()));
    awaitProgress("the return", order);
  }

  private void begin(Scenario scenario, List<String> minority) {
    switch (scenario) {
      case STOP -> minority.forEach(group::terminate);
      case PAUSE -> minority.forEach(group::pause);
      case KILL, SECOND_FAILURE -> {
        if (random.nextBoolean()) { // On loopback, a kill alone rarely leaves a tail.
          isolate(minority);
          Nemesis.pause(silenceMillis / 4);
        }
        minority.forEach(this::kill);
      }
      default -> isolate(minority);
    }
  }

  /** Interrupts returns, and heals at about the moment of the next suspension. */
  private void flap(List<String> minority) {
    for (int i = 0; i < 3; i++) {
      beginReturn(minority.get(0));
      isolate(minority);
      Nemesis.pause(silenceMillis + random.nextInt(silenceMillis));
    }
  }

  /** Expects no progress meanwhile, because the victim alone may have part of an epoch's base. */
  private void killDuringReturn(String returning, String victim) {
    beginReturn(returning);
    kill(victim);
    Nemesis.pause(random.nextInt(silenceMillis * 3 / 2));
  }

  /** Heals the network, and waits for a random moment before or just after the node's restart. */
  private void beginReturn(String node) {
    restore(List.of(node));
    String ready = "http://127.0.0.1:" + group.servicePort(node) + "/health/ready";
    poll(
        Duration.ofMillis(random.nextInt(silenceMillis)),
        100,
        () -> new Client().plain(ready, null).status() != 200);
    Nemesis.pause(random.nextInt(3_000));
  }

  /** Uses the proxies, because a node forgets its injected faults when it restarts to return. */
  private void isolate(List<String> minority) {
    log("isolating " + minority);
    for (String one : minority) {
      for (String other : without(minority)) {
        group.cutOneWay(one, other);
        group.cutOneWay(other, one);
      }
    }
  }

  private void kill(String node) {
    log("killing " + node);
    group.kill(node);
  }

  private void restore(List<String> nodes) {
    log("healing the network, and running " + nodes);
    group.heal();
    nodes.forEach(group::resume);
    group.start(nodes.toArray(String[]::new));
  }

  /** Waits for progress at these nodes, and records the period for the checker to judge. */
  void awaitProgress(String cause, List<String> nodes) {
    if (isStalled) {
      return;
    }
    long from = recorder.now();
    Supplier<Fault> period = () -> Progress.period(cause, nodes, from, recorder.now());
    poll(
        LIMIT,
        250,
        () ->
            !nodes.stream().allMatch(group::isRunning)
                || Progress.stalled(recorder.since(from), period.get()).isEmpty());
    group.start(); // Starts nothing, but reports a node that has exited by itself.
    Fault waited = period.get();
    recorder.add(waited);
    isStalled = !Progress.stalled(recorder.since(from), waited).isEmpty();
    log(
        String.format(
            Locale.ROOT,
            "%s %s %.1f s after %s",
            nodes,
            isStalled ? "are stalled" : "resumed",
            (recorder.now() - from) / 1e6,
            cause));
    if (isStalled) {
      nodes.forEach(node ->
          log(
              node
                  + ": "
                  + new Client()
                      .plain(
                          "http://127.0.0.1:" + group.servicePort(node) + "/v1/replicas", null)));
    }
  }

  boolean isStalled() {
    return isStalled;
  }

  /** Returns whether a condition came true in time. */
  static boolean poll(Duration limit, long intervalMillis, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > limit.toNanos()) {
        return false;
      }
      Nemesis.pause(intervalMillis);
    }
    return true;
  }

  private List<String> without(List<String> some) {
    return group.names().stream().filter(node -> !some.contains(node)).toList();
  }

  /** Prints the times of both the nodes' log and the history. */
  private void log(String message) {
    System.out.printf(
        Locale.ROOT,
        "%tT %7.1f s  %s%n",
        System.currentTimeMillis(),
        recorder.now() / 1e6,
        message);
  }
}
