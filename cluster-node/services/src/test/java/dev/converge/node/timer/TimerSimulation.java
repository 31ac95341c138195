package dev.converge.node.timer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes that run the real {@link TimerQueue} and {@link TimerRules} over a model of the index
 * and of replication, through network partitions, restarts, clock skew and outages that outlast the
 * deduplication window.
 */
final class TimerSimulation {
  private static final int ENTITIES = 30;
  private static final int RATE = 10;
  private static final long STEP = 200;
  private static final long TAKEOVER = 2_000;
  private static final long WINDOW = 10_000;
  private static final long FAULTS_END = 60_000;
  private static final long END = 160_000;

  /** What an entity's timer command does. */
  private enum Kind {
    CLEARS,
    KEEPS_DUE_TIME,
    REJECTS,
    THROWS
  }

  private record Lot(String id, Kind kind, long due) {}

  private record Event(String id, String node, long time) {}

  private final Random random;
  private final boolean keepsDeadline;
  private final boolean hasFaults;
  private final Map<String, Lot> lots = new LinkedHashMap<>();
  private final List<Node> nodes = new ArrayList<>();
  private long now;

  /**
   * Creates a history.
   *
   * @param keepsDeadline false for the tempting design that relies on the request id alone
   */
  TimerSimulation(long seed, boolean hasFaults, boolean keepsDeadline) {
    this.random = new Random(seed);
    this.hasFaults = hasFaults;
    this.keepsDeadline = keepsDeadline;
    Kind[] kinds = Kind.values();
    for (int i = 0; i < ENTITIES; i++) {
      Kind kind = random.nextBoolean() ? Kind.CLEARS : kinds[random.nextInt(kinds.length)];
      Lot lot = new Lot(seed + "-" + i, kind, 5_000L + random.nextInt(50_000));
      lots.put(lot.id(), lot);
    }
    for (int i = 0; i < 3; i++) {
      nodes.add(new Node("node-" + i, hasFaults ? random.nextInt(4_000) : 0));
    }
  }

  private final class Node {
    final String name;
    final long skew;

    // Survives a restart.
    final Set<Event> events = new LinkedHashSet<>();
    final Map<String, DueTimer> index = new LinkedHashMap<>();
    final Map<String, Long> watermarks = new HashMap<>();
    final Set<String> rejected = new LinkedHashSet<>();
    long clock;

    TimerQueue queue = new TimerQueue(RATE, TAKEOVER, 0);
    final List<DueTimer> running = new ArrayList<>();
    @Nullable List<DueTimer> reading;
    int side;
    boolean isUp = true;
    long attempts;

    Node(String name, long skew) {
      this.name = name;
      this.skew = skew;
      lots.values().forEach(lot -> index.put(lot.id(), entry(lot.id(), lot.due(), 0)));
    }

    long wall() {
      return now + skew;
    }

    long tick() {
      clock = Math.max(clock + 1, wall());
      return clock;
    }

    List<Node> peers() {
      return nodes.stream().filter(it -> it != this && it.isUp && it.side == side).toList();
    }

    long firings(String id) {
      return events.stream().filter(event -> event.id().equals(id)).count();
    }

    void store(Event event) {
      if (events.add(event)) {
        clock = Math.max(clock, event.time());
        Lot lot = lot(event.id());
        index.remove(lot.id());
        if (lot.kind() != Kind.CLEARS) {
          index.put(lot.id(), entry(lot.id(), lot.due(), firings(lot.id())));
        }
      }
    }

    void receiveFrom(Node peer) {
      peer.events.forEach(this::store);
      watermarks.put(peer.name, peer.tick());
    }

    long finalTime() {
      return nodes.stream()
          .mapToLong(it -> it == this ? clock : watermarks.getOrDefault(it.name, 0L))
          .min()
          .orElseThrow();
    }

    void crash() {
      isUp = false;
      running.clear();
      reading = null;
      queue = new TimerQueue(RATE, TAKEOVER, now);
    }

    void step() {
      // A read ends a step after it began, so attempts finish in between.
      List<DueTimer> read = reading;
      if (read != null) {
        queue.read(0, read, name, peers().stream().map(it -> it.name).toList(), now);
      }
      queue.reading(0);
      reading =
          index.values().stream()
              .filter(it -> it.time().toEpochMilli() <= wall())
              .sorted(DueTimer.EARLIEST_FIRST)
              .limit(8)
              .toList();
      for (DueTimer due : List.copyOf(running)) {
        if (!hasFaults || random.nextBoolean()) {
          running.remove(due);
          finish(due);
        }
      }
      List<DueTimer> started = queue.start(now);
      assertThat(started).isSortedAccordingTo(DueTimer.EARLIEST_FIRST);
      for (DueTimer due : started) {
        assertThat(running).noneMatch(other -> other.id().equals(due.id()));
        running.add(due);
      }
      attempts += started.size();
      assertThat(attempts).isLessThanOrEqualTo(now * RATE / 1_000);
    }

    private void finish(DueTimer due) {
      Lot lot = lot(due.id());
      Outcome outcome = attempt(lot);
      if (due.equals(index.get(lot.id()))) {
        Optional<Instant> retry =
            TimerRules.retry(
                outcome, Instant.ofEpochMilli(lot.due()), Instant.ofEpochMilli(wall()));
        index.remove(lot.id());
        retry.ifPresent(at -> index.put(lot.id(), entry(lot.id(), at.toEpochMilli(), due.stamp())));
      }
      queue.finished(due);
    }

    private Outcome attempt(Lot lot) {
      assertThat(wall()).as("the clock at an attempt of %s", lot).isGreaterThanOrEqualTo(lot.due());
      if (firings(lot.id()) > 0) {
        return lot.kind() == Kind.CLEARS ? Outcome.CANCELLED : Outcome.DUPLICATE;
      }
      if (lot.kind() == Kind.THROWS || (hasFaults && now < FAULTS_END && random.nextInt(10) == 0)) {
        return Outcome.FAILED;
      }
      if (lot.kind() == Kind.REJECTS) {
        assertThat(rejected.add(lot.id())).as("%s tries %s only once", name, lot).isTrue();
        return Outcome.REJECTED;
      }
      long deadline = TimerRules.deadline(Instant.ofEpochMilli(lot.due()), finalTime(), WINDOW);
      long time = tick();
      if (keepsDeadline && time > deadline) {
        return Outcome.WAITING;
      }
      store(new Event(lot.id(), name, time));
      return Outcome.FIRED;
    }
  }

  private static DueTimer entry(String id, long millis, long stamp) {
    return new DueTimer(0, "lot", "close", id, Instant.ofEpochMilli(millis), stamp);
  }

  private Lot lot(String id) {
    return Optional.ofNullable(lots.get(id)).orElseThrow();
  }

  /** Runs the history, and checks that every timer that can take effect did so once. */
  TimerSimulation run() {
    for (now = STEP; now <= END; now += STEP) {
      disturb();
      for (Node node : nodes) {
        if (node.isUp) {
          node.peers().stream()
              .filter(peer -> !hasFaults || random.nextBoolean())
              .forEach(node::receiveFrom);
          node.step();
        }
      }
    }
    for (Node node : nodes) {
      assertThat(node.events).isEqualTo(nodes.get(0).events);
    }
    for (Lot lot : lots.values()) {
      boolean fires = lot.kind() == Kind.CLEARS || lot.kind() == Kind.KEEPS_DUE_TIME;
      assertThat(effects(lot)).as("effects of %s", lot).isEqualTo(fires ? 1 : 0);
    }
    return this;
  }

  private void disturb() {
    if (now == FAULTS_END) {
      for (Node node : nodes) {
        node.isUp = true;
        node.side = 0;
      }
    } else if (hasFaults && now < FAULTS_END && random.nextInt(20) == 0) {
      Node node = nodes.get(random.nextInt(nodes.size()));
      if (random.nextBoolean()) {
        node.side = random.nextInt(3);
      } else if (node.isUp) {
        node.crash();
      } else {
        node.isUp = true;
      }
    }
  }

  private List<Event> firings(Lot lot) {
    return nodes.get(0).events.stream()
        .filter(event -> event.id().equals(lot.id()))
        .sorted(Comparator.comparingLong(Event::time).thenComparing(Event::node))
        .toList();
  }

  /** Counts as the fold does: a firing is a duplicate only within the window of the counted one. */
  private int effects(Lot lot) {
    int effects = 0;
    long counted = 0;
    for (Event event : firings(lot)) {
      if (effects == 0 || event.time() - counted > WINDOW) {
        counted = event.time();
        effects++;
      }
    }
    return effects;
  }

  /** Returns the number of stored firings that were discarded as duplicates. */
  int duplicates() {
    return lots.values().stream().mapToInt(lot -> firings(lot).size() - effects(lot)).sum();
  }
}
