package dev.converge.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.membership.SimMistakes.Kind;
import dev.converge.replica.membership.SimRemedies.Remedy;
import dev.converge.replica.membership.state.ReplicasStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An operator's mistakes in the membership simulation. Each acknowledged write is present, or an
 * alarm names the loss; the exceptions are the writes whose last copy the operator has destroyed,
 * which no node can know of. All nodes converge, by themselves or with any remedies that the alarms
 * name.
 */
@Tag("integration")
class OperatorSimulationTest {
  private static final List<Kind> KINDS = List.of(Kind.values());
  private static final long MISTAKES_MS = 9_000;
  private static final long HEALING_MS = 40_000;

  private SimWorld world;
  private SimMistakes mistakes;

  @Test
  void noMistakeLosesAWriteOrSplitsTheClusterInSilence() {
    Map<Kind, Integer> made = new EnumMap<>(Kind.class);
    Map<String, Integer> ends = new TreeMap<>();
    long first = Long.getLong("converge.seed", 1);
    long seeds = Long.getLong("converge.seeds", Long.getLong("converge.seed") == null ? 200 : 1);
    for (long seed = first; seed < first + seeds; seed++) {
      try {
        ends.merge(run(seed), 1, Integer::sum);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "with -Dconverge.seed=" + seed + ": " + e + "\n" + String.join("\n", world.trace()), e);
      }
      mistakes.made.forEach((kind, count) -> made.merge(kind, count, Integer::sum));
    }
    System.out.println(made + ": " + ends);
    if (seeds >= 100) {
      assertThat(made).containsOnlyKeys(Kind.values());
    }
  }

  /** Runs one history, and returns how it has ended. */
  private String run(long seed) {
    world = SimWorld.withMistakes(seed * 0x9E3779B97F4A7C15L);
    Duration suspendAfter = Duration.ofSeconds(world.chance(0.7) ? 1 : 0);
    mistakes = new SimMistakes(world, world.chance(0.75) ? 3 : 5, suspendAfter);
    List<Kind> kinds = new ArrayList<>(List.of(KINDS.get((int) (seed % KINDS.size()))));
    while (kinds.size() < 3 && world.chance(0.4)) {
      kinds.add(KINDS.get(world.random().nextInt(KINDS.size())));
    }
    mistakes.start(kinds, MISTAKES_MS);
    world.runUntil(MISTAKES_MS + 3_000);
    world.calm();
    String end = "converged";
    for (int remedies = 0; !converges(); remedies++) {
      Map<SimNode, List<String>> alarms = alarms();
      SimNode orphan = toEmpty(alarms);
      if (orphan != null && remedies < 15) {
        mistakes.empty(orphan);
        continue;
      }
      List<Remedy> named = remedies(alarms);
      SimBooks.require(
          !named.isEmpty(), "no alarm names a remedy, but " + trouble() + ": " + alarms);
      SimBooks.require(remedies < 15, "the remedies do not help: " + alarms);
      Remedy remedy = named.get(world.random().nextInt(named.size()));
      world.send("the operator applies " + remedy);
      if (remedy.at().process() != null) {
        remedy.apply().whenComplete((done, error) -> world.send("the remedy ends with " + error));
      }
      end = "converged after the remedy";
    }
    Set<String> missing = new TreeSet<>(world.books().requests());
    missing.removeAll(world.nodes().get(0).disk().requests());
    missing.removeAll(mistakes.destroyed);
    SimBooks.require(
        missing.isEmpty() || hasAlarm(ReplicasStatus.UNRECOVERED), "lost in silence: " + missing);
    boolean isAhead = world.books().latestEvent.millis() > world.trueMillis() + 60_000;
    SimBooks.require(!isAhead || world.books().hasUnverifiedWrite, "a wrong clock has spread");
    SimBooks.require(!isAhead || hasAlarm(ReplicasStatus.EVENTS_AHEAD), "ahead in silence");
    return isAhead ? "events are ahead" : missing.isEmpty() ? end : "an alarm names a loss";
  }

  /** Waits until the nodes agree, or one has an alarm that only an operator can end. */
  private boolean converges() {
    long start = world.now() / SimWorld.MS;
    for (long at = start + 1_000; at < start + HEALING_MS; at += 500) {
      world.nodes().forEach(SimNode::start);
      world.runUntil(at);
      if (trouble() == null && remedies(alarms()).isEmpty()) {
        return true;
      } else if (at > start + 8_000 && !remedies(alarms()).isEmpty()) {
        break;
      }
    }
    return false;
  }

  private @Nullable String trouble() {
    SimNode first = world.nodes().get(0);
    for (SimNode node : world.nodes()) {
      Replicas replicas = node.process() == null ? null : node.process().replicas();
      if (replicas == null
          || replicas.refusesWrites() != null
          || replicas.set() == null
          || !node.isSound()) {
        return node + " does not serve";
      } else if (!replicas.activeSet().contains(node.disk().id) || replicas.hasPendingTail()) {
        return node + " is not back";
      } else if (!replicas.set().equals(first.process().replicas().set())) {
        return node
            + " is in "
            + replicas.set()
            + ", and "
            + first
            + " in "
            + first.process().replicas().set();
      } else if (!node.disk().hasSameRows(first.disk())) {
        return node.disk() + " differs from " + first.disk();
      } else if (replicas.frontier().finalTime().compareTo(node.disk().latestEvent()) < 0) {
        return "not all is final at " + node;
      }
    }
    return null;
  }

  /**
   * Returns what the status of each node would show as alarms, after five minutes at the latest.
   */
  private Map<SimNode, List<String>> alarms() {
    Map<SimNode, List<String>> alarms = new TreeMap<>((a, b) -> a.name().compareTo(b.name()));
    for (SimNode node : world.nodes()) {
      if (node.process() == null) {
        continue;
      }
      CompletableFuture<ReplicasStatus> response =
          node.process().replicas().status().toCompletableFuture();
      world.runUntil(world.now() / SimWorld.MS + 1);
      if (!response.isDone() || response.isCompletedExceptionally()) {
        continue;
      }
      ReplicasStatus status = response.join();
      List<String> found = new ArrayList<>(status.notes());
      found.removeIf(note -> ReplicasStatus.alarmOf(note) == null);
      if (status.refusesWrites() != null) {
        found.add(status.refusesWrites());
      }
      if (status.members().stream().anyMatch(ReplicasStatus.Member::suspended)) {
        found.add("a member is suspended");
      }
      if (status.finalityLagMillis() > HEALING_MS / 2) {
        found.add("finality waits for " + status.heldBackBy());
      }
      if (!found.isEmpty()) {
        alarms.put(node, found);
      }
    }
    return alarms;
  }

  private boolean hasAlarm(String words) {
    return alarms().values().stream().flatMap(List::stream).anyMatch(it -> it.contains(words));
  }

  private List<Remedy> remedies(Map<SimNode, List<String>> alarms) {
    List<Remedy> named = new ArrayList<>();
    alarms.forEach((node, notes) -> named.addAll(SimRemedies.in(world, node, notes)));
    return named;
  }

  private @Nullable SimNode toEmpty(Map<SimNode, List<String>> alarms) {
    return alarms.keySet().stream()
        .filter(it -> alarms.get(it).toString().contains("start this node with an empty data"))
        .findFirst()
        .orElse(null);
  }
}
