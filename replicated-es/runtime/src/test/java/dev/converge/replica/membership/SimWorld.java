package dev.converge.replica.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;

/** Virtual time, chance, a network that loses, doubles, delays and cuts, and the machines on it. */
final class SimWorld {
  static final long MS = 1_000_000;

  private record Event(long at, long number, Runnable what) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(at, other.at);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  private final PriorityQueue<Event> agenda = new PriorityQueue<>();
  private final Random random;
  private final List<SimNode> nodes = new ArrayList<>();
  private final Set<String> cuts = new HashSet<>();
  private final SimBooks books = new SimBooks(this);
  private final List<String> trace = new ArrayList<>();
  private final SimFault fault;
  private final boolean isAtServers;
  private long now;
  private long number;
  private boolean calm;

  boolean hasMistakes;

  /** The number of commits on all disks. */
  long commits;

  SimWorld(long seed, SimFault fault) {
    this(seed, fault, false);
  }

  SimWorld(long seed, SimFault fault, boolean isAtServers) {
    this.isAtServers = isAtServers;
    this.random = new Random(seed);
    this.fault = fault;
  }

  /**
   * Returns a world in which an operator may void the guarantees, and clocks may be days behind.
   */
  static SimWorld withMistakes(long seed) {
    SimWorld world = new SimWorld(seed, SimFault.NONE);
    world.hasMistakes = true;
    return world;
  }

  long trueMillis() {
    return (hasMistakes ? Duration.ofDays(100).toMillis() : 1_000) + now / MS;
  }

  SimFault fault() {
    return fault;
  }

  /** Returns whether databases are at servers. */
  boolean isAtServers() {
    return isAtServers;
  }

  Random random() {
    return random;
  }

  boolean chance(double p) {
    return random.nextDouble() < p;
  }

  List<SimNode> nodes() {
    return nodes;
  }

  SimNode node(String name) {
    return nodes.stream().filter(n -> n.name().equals(name)).findFirst().orElseThrow();
  }

  SimBooks books() {
    return books;
  }

  long now() {
    return now;
  }

  void send(String line) {
    trace.add(now / MS + " " + line);
    if (trace.size() > 400) {
      trace.remove(0);
    }
  }

  List<String> trace() {
    return trace;
  }

  /** Ends the faults. */
  void calm() {
    calm = true;
    cuts.clear();
  }

  boolean isCalm() {
    return calm;
  }

  void laterNanos(long delay, Runnable what) {
    agenda.add(new Event(now + Math.max(0, delay), number++, what));
  }

  void later(long millis, Runnable what) {
    laterNanos(millis * MS, what);
  }

  void step() {
    Event next = agenda.remove();
    now = next.at();
    next.what().run();
  }

  void runUntil(long millis) {
    while (!agenda.isEmpty() && agenda.peek().at() <= millis * MS) {
      step();
    }
    now = millis * MS;
  }

  // The network

  void cut(SimNode a, SimNode b) {
    cuts.add(a.name() + ">" + b.name());
    cuts.add(b.name() + ">" + a.name());
  }

  boolean isCut(SimNode from, SimNode to) {
    return cuts.contains(from.name() + ">" + to.name());
  }

  void heal() {
    cuts.clear();
  }

  void send(SimNode from, SimNode to, Runnable arrives) {
    if (isCut(from, to) || (!calm && chance(0.03))) {
      return;
    }
    later(1 + random.nextInt(calm ? 5 : 30), arrives);
    if (!calm && chance(0.02)) {
      later(1 + random.nextInt(200), arrives);
    }
  }
}
