package dev.converge.multinode.nemesis;

import dev.converge.multinode.history.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

/** Does what goes wrong: faults from a seed, one or two at a time, each over after some seconds. */
final class Nemesis {
  private static final long MILLIS_BEFORE = 500;
  private static final long MILLIS_MORE = 1_000;

  private final Deck faults;
  private final Recorder recorder;
  private final Random random;
  private final List<Integer> deck = new ArrayList<>();

  /** A fault; two whose {@code node} has a word in common do not overlap. */
  record Planned(String kind, String target, String node, Runnable begin, Runnable end) {}

  /** The faults that a group can have. */
  interface Deck {
    int kinds();

    int longestMillis();

    /** Returns a fault of the kind that {@code kind} draws. */
    Planned plan(Random random, IntSupplier kind);
  }

  Nemesis(Deck faults, Recorder recorder, long seed) {
    this.faults = faults;
    this.recorder = recorder;
    this.random = new Random(seed);
  }

  /** Goes on until some time is over. */
  void run(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() < end) {
      pause(MILLIS_BEFORE + random.nextInt((int) MILLIS_MORE));
      List<Planned> planned = new ArrayList<>(List.of(faults.plan(random, this::nextKind)));
      if (random.nextInt(3) == 0) {
        Planned second = faults.plan(random, this::nextKind);
        if (Collections.disjoint(
            List.of(second.node().split(" ")), List.of(planned.get(0).node().split(" ")))) {
          planned.add(second);
        }
      }
      long from = recorder.now();
      planned.forEach(fault -> fault.begin().run());
      pause(MILLIS_MORE + random.nextInt(faults.longestMillis() - (int) MILLIS_MORE));
      planned.forEach(fault -> fault.end().run());
      planned.forEach(
          fault -> recorder.add(new Fault(fault.kind(), fault.target(), from, recorder.now())));
    }
  }

  static void pause(long millis) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    for (long left = 1; left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  /** Draws fault kinds from a shuffled deck, so that even a short run has them all. */
  private int nextKind() {
    if (deck.isEmpty()) {
      for (int kind = 0; kind < faults.kinds(); kind++) {
        deck.add(kind);
      }
      Collections.shuffle(deck, random);
    }
    return deck.remove(deck.size() - 1);
  }
}
