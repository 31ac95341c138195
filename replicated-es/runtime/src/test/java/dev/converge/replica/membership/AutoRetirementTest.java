package dev.converge.replica.membership;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.membership.suspension.AutoRetirement;
import dev.converge.replica.membership.suspension.SilenceWatch;
import dev.converge.replica.membership.suspension.SilenceWatch.Silence;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code converge.replicas.retire-after} in the membership simulation. */
class AutoRetirementTest {
  private static final long AFTER = 5_000;

  /** Covers the link's own silence timeout and the decision. */
  private static final long SLACK = 3_000;

  private final SimWorld world = new SimWorld(1, SimFault.NONE);

  /** Forms a replica set without faults; the named nodes lack the setting. */
  private SimFaults form(int size, String... without) {
    SimFaults faults = new SimFaults(world, false, size);
    for (SimNode node : faults.inUse()) {
      if (!List.of(without).contains(node.name())) {
        node.retireAfter(Duration.ofMillis(AFTER));
      }
    }
    world.calm();
    faults.start();
    world.runUntil(5_000);
    SimRun.converge(world, faults);
    return faults;
  }

  private void pass(long millis) {
    world.runUntil(world.now() / SimWorld.MS + millis);
  }

  private SimProcess process(String name) {
    return requireNonNull(world.node(name).process());
  }

  private void cut(String one, String... others) {
    for (String other : others) {
      world.cut(world.node(one), world.node(other));
    }
  }

  private List<String> members() {
    return requireNonNull(world.books().latest()).members().stream().map(ReplicaId::name).toList();
  }

  /** Checks that nobody is retired for most of the period, and then that node is. */
  private void assertRetiredAfterAFullPeriod(String name) {
    pass(AFTER - 500);
    assertThat(members()).contains(name);
    pass(500 + SLACK);
    assertThat(members()).doesNotContain(name);
  }

  @Test
  void aMajorityRetiresASilentMemberWhichReturnsAsANewIncarnationWithItsWrites() {
    SimFaults faults = form(3);
    ReplicaId former = world.node("n3").disk().id;
    cut("n3", "n1", "n2");
    process("n3").write("note", "only at n3");
    process("n1").write("note", "at the majority");
    long writtenAt = world.node("n1").wallMillis();

    assertRetiredAfterAFullPeriod("n3");
    assertThat(process("n1").replicas().frontier().finalTime().millis())
        .isGreaterThanOrEqualTo(writtenAt);
    assertThat(requireNonNull(process("n3").replicas().set()).epoch()).isZero();

    world.heal();
    SimRun.converge(world, faults);
    assertThat(world.node("n3").disk().id).isNotEqualTo(former);
    assertThat(world.books().carried).isPositive();
  }

  @Test
  void aRetiredMemberServesFromItsJournalUntilAQuorumCanAdmitIt() {
    SimFaults faults = form(3);
    SimDisk disk = world.node("n3").disk();
    world.node("n3").crash();
    assertRetiredAfterAFullPeriod("n3");
    world.node("n2").crash();
    for (int start = 0; start < 2; start++) {
      world.node("n3").crash();
      world.node("n3").start();
      pass(AFTER);
      assertThat(process("n3").replicas().isRetired("n3")).isTrue();
      assertThat(world.node("n3").disk()).isSameAs(disk);
      process("n3").write("note", "while retired " + start);
      pass(100);
    }
    SimRun.converge(world, faults);
    assertThat(world.books().carried).isEqualTo(2);
  }

  @Test
  void halfOfTheMembersRetireNobodyAndTheirTimeApartDoesNotCount() {
    form(4);
    cut("n1", "n3", "n4");
    cut("n2", "n3", "n4");
    pass(3 * AFTER);
    assertThat(members()).hasSize(4);

    world.heal();
    cut("n4", "n1", "n2", "n3");
    assertRetiredAfterAFullPeriod("n4");
  }

  @Test
  void aMemberThatAnotherStillHearsIsNotRetired() {
    form(3);
    cut("n1", "n3");
    pass(3 * AFTER);
    assertThat(members()).hasSize(3);
  }

  @Test
  void nobodyIsRetiredWhileARemainingMemberLacksTheSetting() {
    form(3, "n2");
    world.node("n3").crash();
    pass(3 * AFTER);
    assertThat(members()).hasSize(3);
  }

  @Test
  void theSilenceIsMeasuredAgainAfterARestart() {
    form(3);
    world.node("n3").crash();
    pass(AFTER - 500);
    world.node("n1").crash();
    world.node("n1").start();
    assertRetiredAfterAFullPeriod("n3");
  }

  @Test
  void theSilenceIsMeasuredAgainAfterAPause() {
    form(3);
    world.node("n3").crash();
    pass(AFTER - 500);
    process("n1").pause(2 * AFTER);
    process("n2").pause(2 * AFTER);
    pass(2 * AFTER);
    assertRetiredAfterAFullPeriod("n3");
  }

  @Test
  void membersThatFellSilentAtDifferentTimesLeaveTogether() {
    form(5);
    world.node("n1").crash();
    pass(AFTER / 2);
    world.node("n5").crash();
    assertRetiredAfterAFullPeriod("n1");
    assertThat(members()).containsExactly("n2", "n3", "n4");
  }

  @Test
  void aGapBetweenObservationsRestartsTheMeasurement() {
    SilenceWatch watch = new SilenceWatch(Duration.ofNanos(5));
    var silent = Map.of(new ReplicaId("n3", 1), new Silence(Duration.ZERO, Duration.ofNanos(10)));
    for (long now : new long[] {0, 5, 9, 15, 20, 24}) {
      assertThat(watch.observe(silent, now)).as("at %d", now).isEmpty();
    }
    assertThat(watch.observe(silent, 25)).isEqualTo(silent.keySet());
  }

  @Test
  void theTimeToDetectAFailureCountsOnlyWhileItWasObserved() {
    SilenceWatch watch = new SilenceWatch(Duration.ofNanos(50));
    var silent =
        Map.of(new ReplicaId("n3", 1), new Silence(Duration.ofNanos(8), Duration.ofNanos(10)));
    assertThat(watch.observe(Map.of(), 0)).isEmpty();
    assertThat(watch.observe(silent, 20)).isEmpty();
    assertThat(watch.observe(silent, 22)).isEqualTo(silent.keySet());

    watch.interrupt();
    assertThat(watch.observe(silent, 23)).isEmpty();
    assertThat(watch.observe(silent, 32)).isEmpty();
    assertThat(watch.observe(silent, 33)).isEqualTo(silent.keySet());
  }

  @Test
  void theResponseKeepsItsFormat() {
    Set<ReplicaId> silent = Set.of(new ReplicaId("n3", 1));
    assertThat(HexFormat.of().formatHex(AutoRetirement.encode(silent)))
        .isEqualTo("9f0101626e3301ff");
    assertThat(AutoRetirement.decode(AutoRetirement.encode(silent))).isEqualTo(silent);
  }

  @Test
  @Tag("integration")
  void nothingAcknowledgedOrFinalIsLostThroughRandomOutages() {
    int retirements = 0;
    long first = Long.getLong("converge.seed", 1);
    for (long seed = first; seed < first + Long.getLong("converge.seeds", 10); seed++) {
      SimWorld stormy = new SimWorld(seed, SimFault.NONE);
      try {
        runOutages(stormy, node -> node.retireAfter(Duration.ofSeconds(1)));
      } catch (AssertionError | RuntimeException e) {
        String trace = String.join("\n", stormy.trace());
        throw new AssertionError("with -Dconverge.seed=" + seed + ": " + e + "\n" + trace, e);
      }
      retirements += stormy.books().retirements;
    }
    assertThat(retirements).isPositive();
  }

  /** Runs crashes, pauses and network partitions with message loss, and without an operator. */
  static void runOutages(SimWorld stormy, Consumer<SimNode> settings) {
    SimFaults faults = new SimFaults(stormy, false);
    List<SimNode> nodes = faults.inUse();
    nodes.forEach(settings);
    Random random = stormy.random();
    for (long millis = 0; millis < 25_000; millis += 100) {
      stormy.runUntil(millis);
      nodes.forEach(SimNode::start);
      SimNode node = nodes.get(random.nextInt(nodes.size()));
      SimProcess process = node.process();
      int dice = random.nextInt(100);
      if (millis < 2_000 || process == null) {
        continue;
      }
      if (dice < 2) {
        node.stayDown(random.nextInt(6_000));
      } else if (dice < 4) {
        nodes.forEach(other -> stormy.cut(node, other));
      } else if (dice < 5) {
        process.pause(random.nextInt(4_000));
      } else if (dice < 8) {
        stormy.heal();
      } else if (dice < 12) {
        node.stop();
      } else if (dice < 50) {
        String request = "request-" + millis;
        process.execute(() -> process.write("note", request));
      }
    }
    stormy.calm();
    SimRun.converge(stormy, faults);
  }
}
