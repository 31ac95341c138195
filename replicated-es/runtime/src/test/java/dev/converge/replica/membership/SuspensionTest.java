package dev.converge.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Change;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.membership.loss.LostTails;
import dev.converge.replica.membership.loss.UnconfirmedRows;
import dev.converge.replica.membership.state.PeerSets;
import dev.converge.replica.membership.state.SetName;
import dev.converge.replica.membership.suspension.Handover;
import dev.converge.replica.membership.suspension.ReturnDelay;
import dev.converge.replica.membership.suspension.SuspensionConsent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code converge.replicas.suspend-after} in the membership simulation. */
class SuspensionTest extends SimScript {
  private static final Duration AFTER = Duration.ofSeconds(1);

  private static void enable(SimNode node) {
    node.suspendAfter(AFTER);
  }

  private void form(int size) {
    form(size, SuspensionTest::enable);
  }

  private void form(int size, Consumer<SimNode> settings) {
    form(new SimWorld(1, SimFault.NONE), size, settings);
    SimRun.converge(world, faults);
  }

  @Test
  void aMemberWithoutATailKeepsItsJournalAndNothingIsStableMeanwhile() {
    form(3);
    world.node("n3").crash();
    assertThat(finalizes("n1")).isTrue();
    assertThat(world.books().suspended()).containsExactly("n3");
    assertThat(replicas("n1").frontier().stable()).isEqualTo(world.node("n3").disk().held);
    assertThat(replicas("n1").isRetired("n3")).isFalse();

    world.node("n3").start();
    await(
        "the return",
        () -> {
          if (world.node("n3").process() != null) {
            world.node("n3").process().write("note", "eager " + writes++);
          }
          return isBack("n3");
        });
    SimRun.converge(world, faults);
    assertThat(world.books().copies + world.books().comebacks).as("%s", world.trace()).isZero();
    assertThat(world.books().predecessors).as("new logs").isEmpty();
  }

  /** The simulated link needs 1 s to find a peer unreachable, and a slow one gets 1.5 s. */
  @ParameterizedTest
  @CsvSource({"true, 400, 400", "false, 400, 1500", "true, 3000, 3000", "false, 3000, 3000"})
  void theLimitCountsFromTheLastMessageAndOnlyADeadMemberGetsLessThanTheTimeout(
      boolean isDead, long limit, long expected) {
    form(
        3,
        node -> {
          enable(node);
          node.suspendAfter(Duration.ofMillis(limit));
        });
    long failedAt = now();
    if (isDead) {
      world.node("n3").crash();
    } else {
      cutOff("n3");
    }
    write("n1");
    await("the suspension", () -> world.books().suspended().contains("n3"));
    assertThat(now() - failedAt).isBetween(expected - 100, expected + 300);
  }

  @Test
  void aSessionWaitsUntilItsTailHasReturned() {
    form(3);
    isolate("n3");
    VersionVector token = write("n3");
    assertThat(finalizes("n1")).isTrue();
    assertThat(replicas("n1").awaitsTail(token)).isTrue();
    assertThat(replicas("n3").awaitsTail(token)).isFalse();

    world.heal();
    await("the tail", () -> !replicas("n1").awaitsTail(token));
    world.books().check(world.node("n1").disk());
    assertThat(world.books().returnsInPlace).isOne();
    assertThat(world.books().copies).isZero();
    SimRun.converge(world, faults);
  }

  @Test
  void aSessionKeepsTheTailOfARetiredMemberUntilAllOfItIsRecovered() {
    form(3);
    isolate("n2"); // a return raises the cluster format to that of short positions
    world.heal();
    SimRun.converge(world, faults);
    faults.inUse().forEach(node -> node.suspendAfter(Duration.ZERO));
    for (SimNode node : faults.inUse()) {
      node.crash();
      node.start();
      await("the restart", () -> isBack(node.name()));
    }
    cutOff("n3");
    for (int i = 0; i < 100; i++) {
      write("n3");
    }
    ReplicaId retired = world.node("n3").disk().id;
    pass(1_500);
    replicas("n1").retire(List.of("n3"), false, Duration.ofSeconds(3));
    await("the retirement", () -> !world.books().latest().contains(retired));
    assertThat(world.books().suspended()).isEmpty();

    world.heal();

    // The books check each change of a lineage against all acknowledged writes.
    await(
        "the omission of the tail",
        () -> {
          load();
          pass(100);
          return world.node("n1").process().log().lineage().tails().containsKey(retired);
        });
    SimRun.converge(world, faults);
  }

  @Test
  void retiringASuspendedMemberEndsTheWaitForItsTail() {
    form(
        3,
        node -> {
          enable(node);
          node.retireAfter(Duration.ofSeconds(5));
        });
    isolate("n3");
    VersionVector token = write("n3");
    VersionVector rows = write("n1");
    await("the retirement", () -> replicas("n1").frontier().stable().covers(rows));
    assertThat(replicas("n1").awaitsTail(token)).isFalse();
    world.heal();
    SimRun.converge(world, faults);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSuspendedMemberRestoresTheMajority(boolean hasTail) {
    form(3);
    isolate("n3");
    if (hasTail) {
      write("n3");
    }
    world.node("n2").crash();
    assertThat(finalizes("n1")).isFalse();
    world.heal();
    assertThat(finalizes("n1")).isTrue();
    assertThat(world.books().suspended()).containsExactly("n2");
    SimRun.converge(world, faults);
  }

  @Test
  void anEmptyDiskHasNoVote() {
    form(3);
    isolate("n3");
    world.node("n2").crash();
    world.node("n3").loseDisk();
    world.node("n3").start();
    world.heal();
    assertThat(finalizes("n1")).isFalse();
    SimRun.converge(world, faults);
  }

  @Test
  void twoOfFiveShareATailAndReplaceTwoOthers() {
    form(5);
    isolate("n4", "n5");
    VersionVector token = write("n4");
    await("the row at n5", () -> world.node("n5").disk().held.covers(token));
    world.node("n2").crash();
    world.node("n3").crash();
    world.heal();
    assertThat(finalizes("n1")).isTrue();
    assertThat(world.books().returnsInPlace).isEqualTo(2);
    assertThat(world.books().copies).isZero();
    SimRun.converge(world, faults);
  }

  @ParameterizedTest
  @ValueSource(strings = {"two members", "no setting"})
  void nobodyIsSuspendedWith(String obstacle) {
    form(
        obstacle.equals("two members") ? 2 : 3,
        node -> {
          if (!node.name().equals("n2") || !obstacle.equals("no setting")) {
            node.suspendAfter(AFTER);
          }
        });
    world.node("n2").crash();
    assertThat(finalizes("n1")).isFalse();
  }

  @Test
  void aNewClusterHoldsWritesOnlyUntilItsMembersHaveReported() {
    world = new SimWorld(1, SimFault.NONE);
    faults = new SimFaults(world, false, 3);
    faults.inUse().forEach(SuspensionTest::enable);
    world.calm();
    faults.inUse().forEach(SimNode::start);
    await("the set", () -> replicas("n1").set() != null);
    long formed = now();
    assertThat(replicas("n1").refusesWrites()).contains("whether it is suspended");

    await("the end of the hold", () -> isBack("n1"));

    assertThat(now() - formed).isLessThan(SimProcess.GRACE.toMillis());
    assertThat(finalizes("n1")).isTrue();
    assertThat(world.books().suspended()).isEmpty();
  }

  @Test
  void aMemberThatIsMissingAfterARestartOfAllIsSuspended() {
    form(3);
    faults.inUse().forEach(SimNode::crash);
    world.node("n1").start();
    world.node("n2").start();
    await("the suspension", () -> world.books().suspended().contains("n3"));
  }

  @Test
  void aNodeThatJoinsAgreesToSuspendAMemberThatItHasNeverMet() {
    form(3);
    world.node("n3").crash();
    enable(world.node("n9"));
    faults.useSpare();
    replicas("n1").introduce("n9", "n9:1");
    assertThat(finalizes("n1")).isTrue();
    assertThat(world.books().latest().members()).hasSize(4);
  }

  @Test
  void finalityDoesNotWaitForAReplacementThatCopiesSlowly() {
    form(3);
    write("n1");
    world.node("n3").loseDisk();
    world.node("n3").start();
    await("the admission", () -> world.books().joins == 1);
    world.node("n3").process().pause(8_000);
    pass(500);
    assertThat(finalizes("n1")).isTrue();
    assertThat(world.books().suspended()).containsExactly("n3");
    SimRun.converge(world, faults);
    assertThat(world.books().copies + world.books().comebacks).as("second copies").isZero();
  }

  @Test
  void aFlappingMemberWaitsLongerEachTimeUnlessItIsNeeded() {
    form(3);
    long took = 0;
    for (int i = 0; i < 8; i++) {
      isolate("n3");
      long healed = now();
      world.heal();
      await("return " + i, () -> isBack("n3"));
      took = now() - healed;
    }
    assertThat(took).isGreaterThan(6_400);
    isolate("n3");
    world.node("n2").crash();
    world.heal();
    pass(3_000);
    assertThat(isBack("n3")).isTrue();
  }

  @Test
  void theDelayEndsAtTenMinutesAndAfterASteadyPeriod() {
    Duration after = Duration.ofSeconds(10);
    List<Long> joins = new ArrayList<>();
    List<Long> delays = new ArrayList<>();
    long now = 0;
    for (int i = 0; i < 13; i++) {
      now += 30_000;
      Duration delay = ReturnDelay.after(joins, now, after);
      delays.add(delay.toSeconds());
      now += delay.toMillis();
      joins.add(now);
    }
    assertThat(delays).startsWith(0L, 1L, 2L, 4L).endsWith(512L, 600L, 600L);
    assertThat(ReturnDelay.after(joins, now + 120_000, after)).isZero();
  }

  @Test
  void storedValuesKeepTheirFormats() {
    Handover handover =
        new Handover(new ReplicaId("n3", 2), Handover.Way.SAME_JOURNAL, new ReplicaId("n3", 1), 0);
    assertThat(Handover.decode(HexFormat.of().parseHex("9f01626e3302f4626e3301ff")))
        .isEqualTo(handover);
    assertThat(SuspensionConsent.decode(HexFormat.of().parseHex("9f0101626e33ff")))
        .containsExactly("n3");
    ReplicaId first = new ReplicaId("n3", 1);
    SetName set = new SetName(new TreeSet<>(List.of(first)));
    assertThat(PeerSets.decode(HexFormat.of().parseHex("9f0101626e3301626e3301ff")))
        .isEqualTo(Map.of("n3", set));
    assertThat(SetMove.decode(HexFormat.of().parseHex("9f0101626e3301ff"))).isEqualTo(set);
    assertThat(UnconfirmedRows.decode(HexFormat.of().parseHex("9f01626e330107ff"), first))
        .isEqualTo(7);
    assertThat(LostTails.decode(HexFormat.of().parseHex("9f0101626e330201626e330107ff")))
        .isEqualTo(Map.of(handover.successor(), VersionVector.empty().with(first, 7)));
    Change change = Change.suspend(List.of(new ReplicaId("n3", 2)));
    assertThat(Roster.decision(1, change, VersionVector.empty()).retired())
        .containsExactly(new ReplicaId("n3", 0x4000_0000_0000_0002L));
  }

  @ParameterizedTest
  @Tag("integration")
  @CsvSource({
    "3, n3, WITHOUT_TAIL",
    "3, n3, COPY",
    "3, n3, SAME_JOURNAL",
    "3, n1, WITHOUT_TAIL",
    "3, n1, COPY",
    "3, n2, WITHOUT_TAIL",
    "3, n2, COPY",
    "5, n3, WITHOUT_TAIL",
    "5, n3, COPY"
  })
  void aNodeMayDieAtEveryPointOfAReturn(int size, String victim, Handover.Way way) {
    boolean isAfterTheReturn = false;
    for (int commits = 0; !isAfterTheReturn; commits++) {
      form(size);
      world.node("n3").mayKeepJournal = way != Handover.Way.COPY;
      isolate("n3");
      if (way != Handover.Way.SAME_JOURNAL) {
        write("n3");
        write("n3");
      }
      write("n1");
      pass(300);
      world.heal();
      long last = world.commits + commits;
      while (world.commits < last && replicas("n1").hasPendingTail()) {
        world.step();
      }
      isAfterTheReturn = world.commits < last;
      world.node(victim).crash();
      assertThat(finalizes(victim.equals("n1") ? "n2" : "n1"))
          .as("after %d commits: %s", commits, String.join("\n", world.trace()))
          .isTrue();
      SimRun.converge(world, faults);
      assertThat(world.books().comebacks).as("returns without the vote").isZero();
      // A successor that dies before its first row is confirmed takes a copy for its second return.
      assertThat(world.books().returnsInPlace > 0)
          .as("a return in place")
          .isEqualTo(way == Handover.Way.WITHOUT_TAIL);
    }
  }

  @ParameterizedTest
  @Tag("integration")
  @CsvSource({"outages, 0", "disks, 0", "servers, 0", "outages, 300", "disks, 300", "servers, 300"})
  void nothingAcknowledgedOrFinalIsLostThroughRandomFaultsOf(String kind, int releaseMillis) {
    Consumer<SimNode> settings =
        node -> {
          enable(node);
          node.releaseAfter = Duration.ofMillis(releaseMillis);
        };
    int returns = 0;
    long first = Long.getLong("converge.seed", 1);
    for (long seed = first; seed < first + Long.getLong("converge.seeds", 10); seed++) {
      world = new SimWorld(seed, SimFault.NONE, kind.equals("servers"));
      try {
        if (kind.equals("outages")) {
          world.books().compacts = true;
          AutoRetirementTest.runOutages(world, settings);
        } else {
          faults = new SimFaults(world, true);
          world.nodes().forEach(settings);
          faults.start();
          for (int i = 0; i < 3; i++) {
            pass(4_000);
            SimNode absent = faults.inUse().get(i);
            absent.stayDown(3_000);
            world.later(3_001, absent::start);
          }
          pass(5_000);
          world.calm();
          SimRun.converge(world, faults);
        }
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "with -Dconverge.seed=" + seed + ": " + e + "\n" + String.join("\n", world.trace()), e);
      }
      returns +=
          releaseMillis > 0
              ? world.books().recalls
              : world.books().returnsInPlace + world.books().reopenings;
    }
    assertThat(returns).isPositive();
  }
}
