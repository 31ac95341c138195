package dev.converge.replica.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.membership.join.RestoredSet;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** An operator who makes mistakes, while clients write and nodes crash and lose each other. */
final class SimMistakes {
  enum Kind {
    STARTED_ALONE,
    EARLIER_COPY,
    MISSED_RESTORE,
    EMPTY_DISK,
    WRONG_CLOCK,
    HANGING_DISK,
    SEVERAL_COPIES,
    SEVERAL_EMPTY_DISKS,
    CLONE,
    DELETED_LOG,
    OTHER_SETTINGS
  }

  private final SimWorld world;
  private final Map<SimNode, List<SimNode.Directory>> copies = new HashMap<>();
  final Map<Kind, Integer> made = new EnumMap<>(Kind.class);

  /** The acknowledged requests whose last copy the operator has destroyed or given up. */
  final Set<String> destroyed = new HashSet<>();

  private int requests;

  SimMistakes(SimWorld world, int count, Duration suspendAfter) {
    this.world = world;
    for (int i = 1; i <= count; i++) {
      Set<String> others = new TreeSet<>();
      for (int j = 1; j <= count; j++) {
        others.add("n" + j);
      }
      others.remove("n" + i);
      SimNode node = new SimNode(world, "n" + i, others);
      node.suspendAfter(suspendAfter);
      world.nodes().add(node);
      copies.put(node, new ArrayList<>());
    }
  }

  /** Schedules the faults, and so many mistakes within a time. */
  void start(List<Kind> kinds, long withinMillis) {
    boolean startsAlone = kinds.contains(Kind.STARTED_ALONE);
    SimNode first = any();
    for (SimNode node : world.nodes()) {
      if (startsAlone && (node == first || world.chance(0.5))) {
        startAlone(node);
      } else {
        world.later(world.random().nextInt(500), node::start);
      }
    }
    for (Kind kind : kinds) {
      world.later(2_500 + world.random().nextLong(withinMillis - 2_500), () -> make(kind, any()));
    }
    world.later(300, this::again);
  }

  private SimNode any() {
    return world.nodes().get(world.random().nextInt(world.nodes().size()));
  }

  private void again() {
    if (world.isCalm()) {
      return;
    }
    SimNode node = any();
    int dice = world.random().nextInt(100);
    if (dice < 75 && node.process() != null) {
      node.process().write("note-" + world.random().nextInt(3), "request-" + requests++);
    } else if (dice < 76) {
      restart(node);
    } else if (dice < 77) {
      node.stop();
      world.later(1_000 + world.random().nextInt(500), node::start);
    } else if (dice < 82) {
      world.cut(node, any());
    } else if (dice < 85) {
      world.heal();
    } else if (dice < 95) {
      copies.get(node).add(node.copyDirectory());
    }
    world.later(1 + world.random().nextInt(80), this::again);
  }

  private void restart(SimNode node) {
    node.crash();
    world.later(world.random().nextInt(800), node::start);
  }

  private void startAlone(SimNode node) {
    made.merge(Kind.STARTED_ALONE, 1, Integer::sum);
    node.knowPeers(false);
    node.start();
    world.later(
        world.random().nextInt(1_000),
        () -> {
          node.knowPeers(true);
          restart(node);
        });
  }

  private void make(Kind kind, SimNode node) {
    List<SimNode.Directory> earlier = copies.get(node);
    if (kind == Kind.STARTED_ALONE || earlier.isEmpty()) {
      return;
    }
    if (kind == Kind.EARLIER_COPY && world.chance(0.4)) {
      fork(node);
    } else if (kind == Kind.SEVERAL_COPIES || kind == Kind.SEVERAL_EMPTY_DISKS) {
      several(kind, node);
    } else {
      make(kind, node, earlier.get(earlier.size() - 1 - anyIndex(earlier.size())));
    }
  }

  void empty(SimNode node) {
    make(Kind.EMPTY_DISK, node, node.copyDirectory());
  }

  /** Replaces the files of all nodes but one, or of some, while that one may be down. */
  private void several(Kind kind, SimNode spared) {
    spared.stayDown(world.chance(0.7) ? 500 + world.random().nextInt(3_000) : 0);
    for (SimNode node : world.nodes()) {
      List<SimNode.Directory> earlier = copies.get(node);
      if (node != spared && !earlier.isEmpty() && world.chance(0.85)) {
        make(kind, node, earlier.get(world.random().nextInt(earlier.size())));
      }
    }
    world.later(3_500, spared::start);
  }

  /**
   * Lets a copy of a node take its place for a while. Peers hear only one process of a name at a
   * time, which the link ensures.
   */
  private void swapInClone(SimNode node, SimNode.Directory clone) {
    SimNode.Directory original = node.copyDirectory();
    node.putBack(clone);
    world.later(200 + world.random().nextInt(2_500), () -> make(Kind.EARLIER_COPY, node, original));
  }

  private void changeSettings(SimNode node) {
    switch (world.random().nextInt(3)) {
      case 0 -> node.suspendAfter(Duration.ofSeconds(node.suspendAfter().isZero() ? 1 : 0));
      case 1 -> node.retireAfter(Duration.ofSeconds(1));
      default -> node.releaseAfter = Duration.ofSeconds(2);
    }
  }

  /** Puts a copy back so that its first rows reach a node that lacks those of the original. */
  private void fork(SimNode node) {
    SimNode behind = any();
    SimNode.Directory copy = node.copyDirectory();
    world.nodes().forEach(other -> world.cut(behind, other));
    world.later(
        100 + world.random().nextInt(500),
        () -> {
          make(Kind.EARLIER_COPY, node, copy);
          world.heal();
          for (SimNode other : world.nodes()) {
            if (other != node && other != behind) {
              world.cut(node, other);
              world.cut(behind, other);
            }
          }
        });
  }

  private void make(Kind kind, SimNode node, SimNode.Directory copy) {
    world.send("the operator's mistake at " + node + ": " + kind);
    made.merge(kind, 1, Integer::sum);
    switch (kind) {
      case EARLIER_COPY, SEVERAL_COPIES -> node.putBack(copy);
      case CLONE -> swapInClone(node, copy);
      case DELETED_LOG -> node.deleteLog(copy.disk());
      case OTHER_SETTINGS -> changeSettings(node);
      case MISSED_RESTORE -> restore(node, copy.disk());
      case EMPTY_DISK, SEVERAL_EMPTY_DISKS -> node.loseDisk();
      case WRONG_CLOCK -> setClock(node);
      default -> node.disk().hangsUntil = world.now() + world.random().nextInt(6_000) * SimWorld.MS;
    }
    if (kind != Kind.WRONG_CLOCK && kind != Kind.HANGING_DISK) {
      Set<String> left = new HashSet<>();
      world.nodes().stream()
          .flatMap(it -> Stream.concat(Stream.of(it.disk()), it.attics().stream()))
          .forEach(disk -> left.addAll(disk.requests()));
      world.books().requests().stream().filter(it -> !left.contains(it)).forEach(destroyed::add);
      restart(node);
    }
  }

  /** Prefers small numbers, because a recent copy is the hardest to tell from the original. */
  private int anyIndex(int size) {
    return world.random().nextInt(world.chance(0.5) ? Math.min(2, size) : size);
  }

  private void setClock(SimNode node) {
    Duration offset = Duration.ofDays(world.chance(0.7) ? 40 : -40);
    if (world.chance(0.5)) {
      restart(node);
    }
    node.setClock(offset);
    // The clocks of a majority confirm each other, however wrong they are.
    world.books().hasUnverifiedWrite |=
        2 * world.nodes().stream().filter(SimNode::isFast).count() > world.nodes().size();
    world.later(world.random().nextInt(4_000), () -> node.setClock(Duration.ZERO));
  }

  /** Restores the cluster at one node from a backup, and forgets another. */
  private void restore(SimNode at, SimDisk backup) {
    SimNode missed = any();
    world.nodes().stream().filter(it -> it != missed || it == at).forEach(SimNode::loseDisk);
    RestoredSet set = new RestoredSet();
    for (LogRow row : backup.arrivals) {
      byte[] join = row.entry() instanceof LogEntry.Join it ? it.encoded() : null;
      set.see(row.origin(), join);
      at.disk().store(row);
    }
    ReplicaId self = at.disk().id;
    at.disk().states.putAll(set.states(self, backup.held, 1));
    Set<String> kept = backup.requests();
    world.books().requests().stream().filter(it -> !kept.contains(it)).forEach(destroyed::add);
    world.nodes().forEach(this::restart);
  }
}
