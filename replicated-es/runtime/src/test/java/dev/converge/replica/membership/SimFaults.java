package dev.converge.replica.membership;

import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.loss.LostEventRecovery;
import dev.converge.replica.membership.state.Epochs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The injected faults and the simulated operators. */
final class SimFaults {
  private static final String SPARE = "n9";

  private final SimWorld world;
  private final Set<String> names = new TreeSet<>();
  private final boolean hasAbsences;
  private boolean lostEarly;
  private boolean spareUsed;
  private int requests;
  private long lastFault;

  SimFaults(SimWorld world, boolean hasAbsences) {
    this(world, hasAbsences, 3 + world.random().nextInt(3));
  }

  SimFaults(SimWorld world, boolean hasAbsences, int count) {
    this.hasAbsences = hasAbsences;
    this.world = world;
    for (int i = 1; i <= count; i++) {
      names.add("n" + i);
    }
    for (String name : names) {
      world.nodes().add(new SimNode(world, name, others(name)));
    }
    Set<String> all = new TreeSet<>(names);
    world.nodes().add(new SimNode(world, SPARE, all));
  }

  private Set<String> others(String name) {
    Set<String> others = new TreeSet<>(names);
    others.remove(name);
    return others;
  }

  void start() {
    for (String name : names) {
      world.later(world.random().nextInt(1_500), world.node(name)::start);
    }
    again();
    operate();
  }

  private SimNode any() {
    return world.nodes().get(world.random().nextInt(world.nodes().size()));
  }

  private void again() {
    if (world.isCalm()) {
      return;
    }
    SimNode node = any();
    int dice = world.random().nextInt(1_000);
    if (dice < 700) {
      SimProcess process = node.process();
      if (process != null) {
        process.write("note-" + world.random().nextInt(3), "request-" + requests++);
      }
    } else if (dice < 740) {
      crash(node);
    } else if (dice < (hasAbsences ? 770 : 748)) {
      losePower(node);
    } else if (dice < 780) {
      world.cut(node, any());
    } else if (dice < 830) {
      world.heal();
    } else if (dice < 845) {
      loseDisk(node);
    } else if (dice < 855) {
      retireAlive(node);
    } else if (dice < 865) {
      restore(node);
    } else if (dice < 870) {
      destroy(node);
    } else if (dice < 880) {
      useSpare();
    }
    world.later(1 + world.random().nextInt(40), this::again);
  }

  /** Returns whether nothing is under way that one more failure could make two failures at once. */
  private boolean isSettled(SimNode besides) {
    if (world.now() - lastFault < 500 * SimWorld.MS || !isSettledNow(besides)) {
      return false;
    }
    lastFault = world.now();
    return true;
  }

  private boolean isSettledNow(SimNode besides) {
    ReplicaSet set = world.books().latest();
    if (set == null) {
      return true;
    }
    int there = 0;
    int knowing = 0;
    boolean unsure = false;
    for (SimNode node : world.nodes()) {
      if (!node.isGone()
          && set.contains(node.disk().id)
          && !node.disk().states.containsKey(LostEventRecovery.OVER)) {
        there++;
        // At servers, one that is unsure may leave the set.
        unsure |=
            (set.members().size() < 5 || world.isAtServers() || hasAbsences) && node.isUnsure();
        knowing += knows(node.disk(), set) ? 1 : 0;
      }
    }
    if (unsure || !world.books().suspended().isEmpty()) {
      return false;
    }
    if (knowing != set.members().size()) {
      boolean early = set.epoch() == 0 && !lostEarly && there == set.members().size();
      lostEarly |= early;
      return early && set.members().size() > 2;
    }
    return !set.contains(besides.disk().id) || set.members().size() - 1 >= set.majority();
  }

  private static boolean knows(SimDisk disk, ReplicaSet set) {
    byte[] stored = disk.states.get(Epochs.STATE);
    if (stored == null || disk.states.containsKey(LostEventRecovery.OVER)) {
      return false;
    }
    Membership.Durable durable = MembershipCodec.durable(stored);
    return durable.history().epoch() == set.epoch()
        && disk.held.covers(Membership.of(durable).roster().base());
  }

  /** Crashes a node unless it is an unused spare, which would start without being introduced. */
  private void crash(SimNode node) {
    if (takesPart(node)) {
      node.crash();
      world.later(world.random().nextInt(800), node::start);
    }
  }

  private boolean takesPart(SimNode node) {
    return !node.isGone() && (!node.name().equals(SPARE) || spareUsed);
  }

  /**
   * Cuts a node's power or fails its server over; in a small set only one node at a time may depend
   * on the others.
   */
  private void losePower(SimNode node) {
    if (takesPart(node) && isSettled(node)) {
      if (world.isAtServers()) {
        node.failOver();
      } else {
        node.losePower();
      }
      if (hasAbsences) {
        keepAway(any(), node);
      }
      world.later(world.random().nextInt(800), node::start);
    }
  }

  private void keepAway(SimNode absent, SimNode rebooted) {
    if (absent != rebooted && takesPart(absent)) {
      int millis = 1_500 + world.random().nextInt(4_000);
      absent.stayDown(millis);
      world.later(millis + 1, absent::start);
    }
  }

  private void loseDisk(SimNode node) {
    if (takesPart(node) && isSettled(node)) {
      node.loseDisk();
      world.later(world.random().nextInt(800), node::start);
    }
  }

  private void destroy(SimNode node) {
    ReplicaSet set = world.books().latest();
    if (set != null && set.epoch() > 0 && set.members().size() > 3 && isSettled(node)) {
      if (set.contains(node.disk().id)) {
        node.destroy();
      }
    }
  }

  private void retireAlive(SimNode node) {
    ReplicaSet set = world.books().latest();
    SimProcess asked = any().process();
    if (set != null && asked != null && set.members().size() > 2 && isSettled(node)) {
      world.send(asked + " is asked to retire " + node.disk().id);
      asked.replicas().retire(List.of(node.name()), false, Duration.ofSeconds(3));
    }
  }

  private void restore(SimNode node) {
    SimProcess process = node.process();
    if (process != null && world.books().latest() != null && isSettled(node)) {
      world.send(process + " is taken for a backup");
      process.replicas().restored();
    }
  }

  /** Starts the spare node, which the operator then introduces. */
  void useSpare() {
    if (!spareUsed && world.books().latest() != null) {
      spareUsed = true;
      world.node(SPARE).start();
    }
  }

  /** Retires who is gone, and introduces who is new. */
  private void operate() {
    ReplicaSet set = world.books().latest();
    SimProcess process = any().process();
    if (set != null && process != null) {
      List<String> gone = new ArrayList<>();
      for (SimNode node : world.nodes()) {
        if (node.isGone() && set.contains(node.disk().id)) {
          gone.add(node.name());
        }
      }
      if (!gone.isEmpty()) {
        process.replicas().retire(gone, false, Duration.ofSeconds(3));
        restoreThoseWhoAsk(set);
      }
      if (spareUsed && !process.node().name().equals(SPARE)) {
        process.replicas().introduce(SPARE, SPARE + ":1");
      }
    }
    world.later(400, this::operate);
  }

  /**
   * Restores replicas that are unsure of their disks: they ask all members, and one that is gone
   * never answers.
   */
  private void restoreThoseWhoAsk(ReplicaSet set) {
    for (SimNode node : world.nodes()) {
      SimProcess process = node.process();
      if (process != null && set.contains(node.disk().id) && node.isUnsure()) {
        process.replicas().restored();
      }
    }
  }

  /** Lets happen what is due now. */
  void settle() {
    world.runUntil(world.now() / SimWorld.MS);
  }

  /** Returns the nodes that take part in the end. */
  List<SimNode> inUse() {
    List<SimNode> nodes = new ArrayList<>();
    for (SimNode node : world.nodes()) {
      if (takesPart(node)) {
        nodes.add(node);
      }
    }
    return nodes;
  }
}
