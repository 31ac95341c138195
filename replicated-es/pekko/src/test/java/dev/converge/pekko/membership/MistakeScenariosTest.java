package dev.converge.pekko.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.time.Duration;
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
          node.upgrade();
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
  void theForksKeepTheirFormat() {
    assertThat(LogAudit.decode(HexFormat.of().parseHex("9f0101626e330107ff")))
        .containsExactly(new Dot(new ReplicaId("n3", 1), 7));
  }
}
