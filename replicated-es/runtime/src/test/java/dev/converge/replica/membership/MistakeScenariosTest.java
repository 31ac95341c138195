package dev.converge.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.membership.loss.LogAudit;
import dev.converge.replica.membership.loss.Succession;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.membership.suspension.Handover;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Wrong clocks, hanging disks and forked logs in the membership simulation. */
class MistakeScenariosTest extends SimScript {
  private static final Duration WRONG = Duration.ofDays(40);

  private void form(int size, int suspendSeconds) {
    form(
        SimWorld.withMistakes(1),
        size,
        node -> {
          node.suspendAfter(Duration.ofSeconds(suspendSeconds));
        });
    assertThat(finalizes("n1")).isTrue();
  }

  private void bootWith(String name, Duration offset) {
    world.node(name).crash();
    world.node(name).setClock(offset);
    world.node(name).start();
  }

  private void awaitContradiction(String name) {
    await(
        "the refusal",
        () -> String.valueOf(replicas(name).refusesWrites()).contains("40 days ahead"));
  }

  private void assertNothingIsAhead() {
    for (SimNode node : faults.inUse()) {
      assertThat(node.disk().promise.time().millis()).isLessThan(world.trueMillis() + 1_000);
    }
    assertThat(world.books().latestEvent.millis()).isLessThan(world.trueMillis() + 1_000);
  }

  @ParameterizedTest
  @CsvSource({"2, true", "3, true", "3, false", "5, true", "5, false"})
  void aClockThatIsFarAheadDatesNothingAndStopsNoOtherNode(int size, boolean isAtBoot) {
    form(size, 1);
    if (isAtBoot) {
      bootWith("n2", WRONG);
    } else {
      world.node("n2").setClock(WRONG);
    }
    for (int i = 0; i < 500; i++) {
      world.node("n2").process().write("note", "eager " + i);
      pass(5);
    }
    awaitContradiction("n2");
    assertThat(finalizes("n1")).isTrue();
    assertThat(world.books().suspended()).isEmpty();

    world.node("n2").setClock(Duration.ZERO);
    await("the end of the refusal", () -> isBack("n2"));
    assertThat(finalizes("n2")).isTrue();
    assertNothingIsAhead();
  }

  @Test
  void aWrongClockDoesNotSpreadIfThePeersAreReachedLate() {
    form(3, 0);
    cutOff("n3");
    bootWith("n3", WRONG);
    await("an isolated node is writable", () -> replicas("n3").refusesWrites() == null);
    pass(3_000);
    world.heal();
    awaitContradiction("n3");
    assertThat(finalizes("n1")).isTrue();
    assertNothingIsAhead();
  }

  @Test
  void anIsolatedWriteWithAWrongClockRaisesAnAlarmEverywhere() {
    form(3, 0);
    cutOff("n3");
    bootWith("n3", WRONG);
    await("an isolated node is writable", () -> replicas("n3").refusesWrites() == null);
    VersionVector token = write("n3");
    world.heal();
    awaitContradiction("n3");
    bootWith("n3", Duration.ZERO);
    await(
        "the write everywhere",
        () -> faults.inUse().stream().allMatch(it -> it.disk().held.covers(token)) && isBack("n3"));
    for (String name : List.of("n1", "n2", "n3")) {
      assertThat(notes(name)).map(ReplicasStatus::alarmOf).containsExactly("events-ahead");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clocksThatJumpTogetherAreTrusted(boolean isOneDown) {
    form(3, 1);
    if (isOneDown) {
      world.node("n3").crash();
    }
    faults.inUse().forEach(node -> node.setClock(WRONG));
    pass(300);
    assertThat(finalizes("n1")).isTrue();
    assertThat(world.books().latestEvent.millis())
        .isGreaterThan(world.trueMillis() + WRONG.toMillis() / 2);
  }

  @Test
  void aClockThatIsFarBehindStopsNoNodeAndRaisesAnAlarm() {
    form(3, 1);
    world.node("n3").crash();
    bootWith("n2", WRONG.negated());
    bootWith("n1", Duration.ofHours(5));
    await("writes at n1", () -> replicas("n1").refusesWrites() == null);
    assertThat(finalizes("n1")).isTrue();
    assertThat(notes("n2")).map(ReplicasStatus::alarmOf).contains("events-ahead");
  }

  @ParameterizedTest
  @CsvSource({"3, n1, n2", "3, n3, n1", "5, n1, n2"})
  void aMemberThatCannotCommitIsSuspendedAndReturnsWhenItCan(int size, String hung, String other) {
    form(size, 1);
    if (size == 5) {
      world.node("n5").crash();
    }
    world.node(hung).disk().hangsUntil = world.now() + 20_000 * SimWorld.MS;
    assertThat(finalizes(other)).isTrue();
    assertThat(world.books().suspended()).contains(hung).hasSize(size / 2);
    pass(20_000);
    await("the return", () -> isBack(hung));
    assertThat(finalizes(hung)).isTrue();
  }

  @Test
  void nobodyIsSuspendedForADiskThatHangsBrieflyOrWhileNothingWaits() {
    form(3, 1);
    world.node("n3").disk().hangsUntil = world.now() + 5_000 * SimWorld.MS;
    pass(5_000);
    for (int i = 0; i < 10; i++) {
      world.node("n3").disk().hangsUntil = world.now() + 700 * SimWorld.MS;
      assertThat(finalizes("n1")).isTrue();
    }
    assertThat(world.books().latest().epoch()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"2, 2", "2, 5", "5, 2"})
  void membersWithDifferentBranchesOfALogRaiseAnAlarm(int first, int second) {
    form(3, 0);
    cutOff("n2");
    SimNode.Directory copy = world.node("n3").copyDirectory();
    writeTo("n1", first);
    world.heal();
    cutOff("n1");
    world.node("n3").putBack(copy);
    world.node("n3").start();
    await("writes at n3", () -> replicas("n3").refusesWrites() == null);
    writeTo("n2", second);
    world.node("n3").crash();
    world.heal();
    pass(2_000);
    world.node("n3").start();
    pass(5_000);

    for (int i = 0; i < 3 && !hasSameRows(); i++) {
      List<SimNode> named =
          faults.inUse().stream()
              .filter(it -> notes(it.name()).toString().contains(ReplicasStatus.REJOIN_HERE))
              .toList();
      assertThat(named).as("the nodes whose alarm asks for a rejoin").hasSize(1);
      named.get(0).process().replicas().rejoin();
      pass(5_000);
    }
    assertThat(hasSameRows()).isTrue();
    List<String> alarms =
        faults.inUse().stream()
            .flatMap(it -> notes(it.name()).stream())
            .map(ReplicasStatus::alarmOf)
            .toList();
    assertThat(alarms).contains("unrecovered").doesNotContain("forked-log");
  }

  private void startFromCopies(List<SimNode> restored) {
    startFromCopies(
        restored, () -> faults.inUse().forEach(it -> assertThat(finalizes(it.name())).isTrue()));
  }

  /** Starts some nodes on copies that lack final writes, and leaves the others down. */
  private void startFromCopies(List<SimNode> restored, Runnable writes) {
    List<SimNode.Directory> copies = restored.stream().map(SimNode::copyDirectory).toList();
    writes.run();
    faults.inUse().forEach(SimNode::crash);
    restored.forEach(node -> node.putBack(copies.get(restored.indexOf(node))));
    restored.forEach(SimNode::start);
  }

  /** Leaves two members on older copies with new writes, and the suspended third with the rest. */
  private void restoreTwoOfThree() {
    form(3, 1);
    List<SimNode> restored = List.of(world.node("n1"), world.node("n2"));
    startFromCopies(restored);
    await("the suspension", () -> replicas("n1").suspended().size() == 1 && isBack("n2"));
    restored.forEach(node -> assertThat(finalizes(node.name())).isTrue());
    world.node("n3").start();
    pass(5_000);
    for (SimNode node : restored) {
      assertThat(node.attics()).as("the former journals of %s", node).isEmpty();
      assertThat(replicas(node.name()).refusesWrites()).contains("older copy");
      assertThat(notes(node.name())).map(ReplicasStatus::alarmOf).contains("forked-log");
    }
  }

  private void awaitWorkingCluster() {
    await("equal journals", () -> hasSameRows() && !replicas("n1").hasPendingTail());
    pass(5_000);
    faults.inUse().forEach(node -> assertThat(finalizes(node.name())).isTrue());
    assertThat(faults.inUse().stream().flatMap(it -> notes(it.name()).stream()))
        .map(ReplicasStatus::alarmOf)
        .doesNotContain("forked-log", "majority-lost", "foreign-peer");
  }

  @Test
  void twoRestoredMembersKeepTheirJournalsAndContinueIfTheThirdRejoins() {
    restoreTwoOfThree();
    replicas("n3").rejoin();
    awaitWorkingCluster();
    assertThat(notes("n3")).map(ReplicasStatus::alarmOf).contains("unrecovered");
  }

  /** Restores the others to before some final writes of n2, which then only n3 has. */
  private void loseWritesOfN2(int size, Runnable beforeWrites) {
    form(size, 1);
    startFromCopies(
        faults.inUse().stream().filter(node -> !node.name().equals("n3")).toList(),
        () -> {
          beforeWrites.run();
          for (int i = 0; i < 3; i++) {
            assertThat(finalizes("n2")).isTrue();
          }
        });
    pass(5_000);
  }

  /** Ends the incarnation of n3 before it has seen a fork. */
  private void rejoinN3Unaware() {
    cutOff("n3");
    world.node("n3").start();
    pass(500);
    replicas("n3").restored();
    pass(500);
    world.heal();
  }

  private void awaitAlarmAboutN2() {
    awaitWorkingCluster();
    pass(60_000);
    assertThat(world.node("n3").attics()).hasSize(1);
    assertThat(notes("n3").toString()).containsPattern("may lack rows \\d+ to \\d+ of n2");
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "false, 1", "false, 8", "true, 0", "true, 1", "true, 8"})
  void aRejoinKeepsTheLastCopyOfAnotherNodesWrites(boolean areOfLaterIncarnation, int newWrites) {
    loseWritesOfN2(
        3,
        () -> {
          if (areOfLaterIncarnation) {
            replicas("n2").rejoin();
            pass(5_000);
          }
        });
    for (int i = 0; i < newWrites; i++) {
      assertThat(finalizes("n2")).isTrue();
    }
    rejoinN3Unaware();
    awaitAlarmAboutN2();
  }

  @Test
  void aRejoinKeepsTheLastCopyOfTheWritesOfAnIncarnationThatEndedWithoutThem() {
    loseWritesOfN2(5, () -> {});
    replicas("n2").rejoin();
    pass(5_000);
    rejoinN3Unaware();
    awaitAlarmAboutN2();
  }

  @Test
  void aRejoinKeepsTheLastCopyOfTheWritesOfANodeThatIsThenSuspended() {
    loseWritesOfN2(3, () -> {});
    rejoinN3Unaware();
    await("the return of n3", () -> isBack("n3"));
    isolate("n2");
    pass(10_000);
    assertThat(world.node("n3").attics()).hasSize(1);
    assertThat(notes("n3")).map(ReplicasStatus::alarmOf).doesNotContain("unrecovered");

    world.heal();
    await("the return of n2", () -> isBack("n2"));
    awaitAlarmAboutN2();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopyOfAnotherNodesTailIsKeptUntilThatNodeHasRecoveredIt(boolean losesDisk) {
    form(5, 1);
    isolate("n2", "n3");
    VersionVector tail = write("n2");
    await("the write at n3", () -> world.node("n3").disk().held.covers(tail));
    world.node("n2").crash();
    world.heal();
    await("the return of n3", () -> isBack("n3"));
    pass(10_000);
    assertThat(world.node("n3").attics()).hasSize(1);
    assertThat(notes("n3")).map(ReplicasStatus::alarmOf).doesNotContain("unrecovered");

    if (losesDisk) {
      world.node("n2").loseDisk();
    }
    world.node("n2").start();
    await("the return of n2", () -> isBack("n2"));
    if (losesDisk) {
      awaitAlarmAboutN2();
    } else {
      pass(60_000);
      assertThat(world.node("n3").attics()).isEmpty();
      assertThat(notes("n3")).map(ReplicasStatus::alarmOf).doesNotContain("unrecovered");
    }
  }

  @ParameterizedTest
  @CsvSource({"3, 30", "3, 100", "3, 3000", "5, 100", "5, 3000"})
  void aRestoredMemberDoesNotCountOnOthersThatHaveYetToLearnOfTheirOwnForks(int size, int late) {
    form(size, 0);
    List<SimNode> restored = world.nodes().subList(0, size / 2 + 1);
    List<SimNode> current = world.nodes().subList(size / 2 + 1, size);
    startFromCopies(restored);
    for (SimNode node : restored) {
      await("writes at " + node, () -> replicas(node.name()).refusesWrites() == null);
      write(node.name());
    }
    pass(1_000);

    for (SimNode node : restored.subList(1, restored.size())) {
      current.forEach(other -> world.cut(node, other));
    }
    current.forEach(SimNode::start);
    await(
        "the fork at n1",
        () ->
            !world.node("n1").attics().isEmpty()
                || String.valueOf(replicas("n1").refusesWrites()).contains("older copy"));
    pass(late);
    world.heal();
    pass(5_000);
    for (SimNode node : restored) {
      assertThat(node.attics()).as("the former journals of %s", node).isEmpty();
      assertThat(notes(node.name())).map(ReplicasStatus::alarmOf).contains("forked-log");
    }

    current.forEach(node -> replicas(node.name()).rejoin());
    awaitWorkingCluster();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSuspendedMemberRetiresTheRestoredOnesByForce(boolean haveRejoined) {
    restoreTwoOfThree();
    List<String> restored = List.of("n1", "n2");
    if (haveRejoined) {
      restored.forEach(name -> replicas(name).rejoin());
      pass(5_000);
      assertThat(SimRemedies.in(world, world.node("n3"), notes("n3")))
          .containsExactly(new SimRemedies.Remedy(world.node("n3"), restored));
    }
    var partly = new SimRemedies.Remedy(world.node("n3"), List.of("n1")).apply();
    var retired = new SimRemedies.Remedy(world.node("n3"), restored).apply();
    pass(5_000);
    assertThat(partly).isCompletedExceptionally();
    assertThat(retired).isCompleted();
    if (!haveRejoined) {
      for (String name : restored) {
        assertThat(notes(name).toString()).contains(ReplicasStatus.REJOIN_HERE);
        replicas(name).rejoin();
        pass(3_000);
      }
    }
    awaitWorkingCluster();
    assertThat(world.node("n1").disk().requests()).containsAll(world.books().requests());
  }

  @Test
  void aMemberWithAForkedLogWaitsForAMajorityAndDoesNotSpreadTheFork() {
    form(3, 0);
    SimNode.Directory copy = world.node("n3").copyDirectory();
    world.node("n2").crash();
    writeTo("n1", 2);
    cutOff("n3");
    world.node("n3").putBack(copy);
    world.node("n3").start();
    await("writes at n3", () -> replicas("n3").refusesWrites() == null);
    write("n3");
    world.heal();
    pass(5_000);
    assertThat(world.node("n3").disk().id).isEqualTo(copy.disk().id);
    assertThat(notes("n3")).map(ReplicasStatus::alarmOf).contains("forked-log");
    world.node("n2").start();
    awaitWorkingCluster();
    assertThat(world.node("n1").disk().requests()).containsAll(world.books().requests());
  }

  @Test
  void bothSidesOfAForkedMembershipRaiseTheAlarm() {
    form(3, 1);
    SimNode.Directory copy = world.node("n2").copyDirectory();
    isolate("n3");
    world.node("n1").crash();
    world.node("n2").putBack(copy);
    world.node("n2").start();
    world.heal();
    await("the other decision", () -> replicas("n3").suspended().size() == 1);
    world.node("n1").start();
    pass(1_000);
    for (SimNode node : faults.inUse()) {
      List<String> notes = new ArrayList<>(notes(node.name()));
      notes.removeIf(note -> !"forked-membership".equals(ReplicasStatus.alarmOf(note)));
      assertThat(SimRemedies.in(world, node, notes))
          .containsOnly(new SimRemedies.Remedy(world.node("n1"), List.of()));
    }
    replicas("n1").rejoin();
    awaitWorkingCluster();
    assertThat(notes("n2")).map(ReplicasStatus::alarmOf).doesNotContain("forked-membership");
  }

  private void writeTo(String peer, int count) {
    for (int i = 0; i < count; i++) {
      ReplicaId origin = world.node("n3").disk().id;
      long lsn = write("n3").get(origin);
      await("the row at " + peer, () -> world.node(peer).disk().held.get(origin) >= lsn);
    }
  }

  private boolean hasSameRows() {
    return faults.inUse().stream().allMatch(it -> it.disk().hasSameRows(world.node("n1").disk()));
  }

  @Test
  void branchesOfEqualLengthRaiseTheAlarmWithoutTheirWriter() {
    form(3, 0);
    cutOff("n2");
    SimNode.Directory copy = world.node("n3").copyDirectory();
    writeTo("n1", 2);
    world.heal();
    cutOff("n1");
    world.node("n3").putBack(copy);
    world.node("n3").start();
    await("writes at n3", () -> replicas("n3").refusesWrites() == null);
    writeTo("n2", 2);
    world.node("n3").crash();
    pass(2_000);
    ReplicaId writer = copy.disk().id;
    assertThat(world.node("n1").disk().held.get(writer))
        .isEqualTo(world.node("n2").disk().held.get(writer));
    world.heal();
    pass(2_000);

    assertThat(notes("n1")).map(ReplicasStatus::alarmOf).contains("forked-log");
  }

  @Test
  void aRetirementThatIsForcedOnBothSidesRaisesTheAlarm() {
    form(2, 0);
    cutOff("n2");
    new SimRemedies.Remedy(world.node("n1"), List.of("n2")).apply();
    new SimRemedies.Remedy(world.node("n2"), List.of("n1")).apply();
    pass(2_000);
    write("n2");
    world.heal();
    pass(2_000);
    for (String name : List.of("n1", "n2")) {
      assertThat(notes(name)).map(ReplicasStatus::alarmOf).contains("forked-membership");
    }
    var rejoined = SimRemedies.in(world, world.node("n2"), notes("n2")).get(0).apply();
    pass(5_000);
    assertThat(rejoined).isCompleted();
    assertThat(hasSameRows()).isTrue();
    assertThat(world.node("n1").disk().requests()).containsAll(world.books().requests());
  }

  @Test
  void aSuccessorThatHasAskedForACopyStillAwaitsItsAdmission() {
    form(3, 1);
    isolate("n3");
    SimDisk former = world.node("n3").disk();
    ReplicaId second = new ReplicaId("n3", former.id.incarnation() + 1);
    ReplicaId third = new ReplicaId("n3", former.id.incarnation() + 2);
    SimDisk disk = new SimDisk(second);
    disk.states.putAll(
        new Handover(second, Handover.Way.SAME_JOURNAL, second, 0)
            .states(SimLog.attic(world, former)));
    disk.states.put(Handover.STATE, new Handover(third, Handover.Way.COPY, third, 0).encode());

    assertThat(Handover.awaitsAdmission(SimLog.attic(world, disk))).isTrue();
  }

  @Test
  void theChoiceOfAFounderKeepsItsFormat() {
    assertThat(Succession.Choice.decode(HexFormat.of().parseHex("9f02626e3301f5ff")))
        .isEqualTo(new Succession.Choice(new ReplicaId("n3", 1), true, true));
  }

  @Test
  void theForksKeepTheirFormat() {
    assertThat(LogAudit.decode(HexFormat.of().parseHex("9f0101626e330107ff")))
        .containsExactly(new Dot(new ReplicaId("n3", 1), 7));
  }
}
