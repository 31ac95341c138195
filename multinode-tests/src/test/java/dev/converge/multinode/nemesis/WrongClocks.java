package dev.converge.multinode.nemesis;

import dev.converge.multinode.MultiNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/** Wrong clocks at a minority of the nodes, or at one of two, once with each other fault. */
final class WrongClocks {
  private enum Fault {
    CRASH_OF_A_RIGHT_NODE,
    CRASH_OF_A_WRONG_NODE,
    ISOLATION_OF_A_RIGHT_NODE,
    ISOLATION_OF_THE_WRONG_NODES,
    QUIET_PERIOD
  }

  /** Within the tolerance of clock checks, beyond it, and beyond each other limit of a node. */
  private static final List<Duration> ERRORS =
      List.of(
          Duration.ofSeconds(4),
          Duration.ofSeconds(20),
          Duration.ofMinutes(20),
          Duration.ofHours(2),
          Duration.ofDays(42));

  /** Long enough for the nodes to compare their clocks. */
  private static final int CHECK_MILLIS = 3_000;

  private final Callers callers;
  private final MultiNode group;
  private final Random random;
  private final List<String> wrong;
  private final List<String> right;

  /** The time that quiet periods have skipped at all nodes. */
  private volatile Duration skipped = Duration.ZERO;

  WrongClocks(Callers callers, long seed) {
    this.callers = callers;
    this.group = callers.group;
    this.random = new Random(new SplittableRandom(seed).nextLong());
    List<String> nodes = shuffled(group.names());
    this.wrong = nodes.subList(0, Math.max(1, (nodes.size() - 1) / 2));
    this.right = nodes.subList(wrong.size(), nodes.size());
  }

  Instant trueTime() {
    return Instant.now().plus(skipped);
  }

  private <T> List<T> shuffled(List<T> items) {
    List<T> copy = new ArrayList<>(items);
    Collections.shuffle(copy, random);
    return copy;
  }

  /** Injects each fault and each error once, and leaves the group without any. */
  void run() {
    List<Duration> errors = shuffled(ERRORS);
    for (Fault fault : shuffled(List.of(Fault.values()))) {
      Duration error = errors.removeLast().multipliedBy(random.nextBoolean() ? 1 : -1);
      System.out.printf("%s: %s, with %s off by %s%n", Instant.now(), fault, wrong, error);
      String victim = right.get(random.nextInt(right.size()));
      switch (fault) {
        case CRASH_OF_A_RIGHT_NODE -> crash(victim, error);
        case CRASH_OF_A_WRONG_NODE -> crash(wrong.getFirst(), error);
        case ISOLATION_OF_A_RIGHT_NODE -> isolate(List.of(victim), error);
        case ISOLATION_OF_THE_WRONG_NODES -> isolate(wrong, error);
        case QUIET_PERIOD -> callers.keepQuietDuring(() -> idle(error));
      }
      Nemesis.pause(CHECK_MILLIS);
      setClocks(wrong, Duration.ZERO);
      Nemesis.pause(random.nextInt(CHECK_MILLIS));
    }
  }

  /** The wrong clocks agree, which is their best chance to pass for a majority. */
  private void setClocks(List<String> nodes, Duration error) {
    nodes.forEach(node -> group.setClock(node, skipped.plus(error)));
  }

  private void crash(String node, Duration error) {
    during(() -> group.kill(node), error);
    group.start(node);
  }

  private void isolate(List<String> side, Duration error) {
    List<String> others = group.names().stream().filter(it -> !side.contains(it)).toList();
    during(() -> group.cut(side, others), error);
    group.heal();
  }

  /** The peers may or may not contradict the clocks before the fault. */
  private void during(Runnable fault, Duration error) {
    int gap = random.nextInt(CHECK_MILLIS);
    List<Runnable> steps = List.of(() -> setClocks(wrong, error), () -> Nemesis.pause(gap), fault);
    (random.nextBoolean() ? steps : steps.reversed()).forEach(Runnable::run);
    Nemesis.pause(CHECK_MILLIS + random.nextInt(CHECK_MILLIS));
  }

  /** Lets what is due expire, and then lets a lifetime pass without even an expiry. */
  private void idle(Duration error) {
    for (Duration offset : List.of(Duration.ZERO, error)) {
      skipped = skipped.plus(ExpiryLoad.SHORT).plusSeconds(10);
      setClocks(right, Duration.ZERO);
      setClocks(wrong, offset);
      Nemesis.pause(CHECK_MILLIS);
    }
  }
}
