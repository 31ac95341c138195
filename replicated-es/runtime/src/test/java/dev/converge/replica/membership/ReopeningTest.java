package dev.converge.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Admission;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.suspension.Reopening;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Orderly stops, and returns without a new log, in the membership simulation. */
class ReopeningTest extends SimScript {
  private static final Duration AFTER = Duration.ofSeconds(3);

  private void form(int size) {
    form(size, AFTER);
  }

  private Set<ReplicaId> logs() {
    return world.node("n1").disk().held.entries().keySet();
  }

  @ParameterizedTest
  @CsvSource({"3, false", "5, false", "3, true", "5, true"})
  void slowRestartsUnderLoadAddNoLogAndDoNotStopFinality(int size, boolean isLinkFull) {
    form(size);
    int restarts = Boolean.getBoolean("tests.quick") ? 6 : 30;
    for (int round = 0; round < restarts; round++) {
      SimNode node = faults.inUse().get(round % size);
      SimNode other = faults.inUse().get((round + 1) % size);
      node.stop();
      world.later(
          4_000,
          () -> {
            node.start();
            node.process().link().isBacklogged = isLinkFull;
          });
      for (long end = now() + 5_500; now() < end; pass(100)) {
        load();
        assertThat(other.wallMillis() - replicas(other.name()).frontier().finalTime().millis())
            .as(() -> "the age of the final time\n" + String.join("\n", world.trace()))
            .matches(age -> age < 600 || writes < 10 * size);
      }
    }
    SimRun.converge(world, faults);
    assertThat(world.books().reopenings).isEqualTo(restarts);
    assertThat(logs()).hasSize(size);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aChangeOfTheEpochLetsNoWriteIntoTheLogOfAMemberThatCatchesUp(boolean isLinkFull) {
    form(5);
    stop("n3");
    for (int i = 0; i < 2_000; i++) {
      write("n1");
    }
    SimNode node = world.node("n3");
    cutOff("n3");
    node.start();
    pass(8_000); // until it has stopped waiting for its peers, and accepts writes
    node.process().link().isBacklogged = isLinkFull;
    world.heal();
    await(
        "the preparation", () -> String.valueOf(replicas("n3").refusesWrites()).contains("catch"));
    world.node("n5").stop();

    await(
        "the return",
        () -> {
          if (now() % 10 == 0) {
            world.node("n1").process().write("note", "load " + writes++);
          }
          if (node.process() != null) {
            node.process().write("note", "eager " + writes++);
          }
          return isBack("n3");
        });

    assertThat(world.books().suspended()).containsExactly("n5");
    assertThat(world.books().predecessors).as("new logs").isEmpty();
    SimRun.converge(world, faults);
  }

  @Test
  void aNodeThatTheMajorityNeedsStopsAtOnceAndIsNotSuspended() {
    form(3);
    stop("n3");
    long before = now();
    stop("n2");
    assertThat(now() - before).isLessThan(50);
    assertThat(world.books().suspended()).containsExactly("n3");
    SimRun.converge(world, faults);
    assertThat(world.books().predecessors).isEmpty();
  }

  @Test
  void allNodesMayStopTogether() {
    form(3);
    faults.inUse().forEach(SimNode::stop);
    await("the stop", () -> faults.inUse().stream().allMatch(it -> it.process() == null));
    SimRun.converge(world, faults);
    assertThat(finalizes("n1")).isTrue();
    assertThat(world.books().predecessors).isEmpty();
  }

  @Test
  void idleTimeInANetworkPartitionMakesNoTail() {
    form(3);
    assertThat(finalizes("n3")).isTrue();
    world.node("n3").crash();
    cutOff("n3");
    world.node("n3").start();
    pass(8_000);
    world.heal();
    SimRun.converge(world, faults);
    assertThat(world.books().reopenings).isOne();
  }

  @Test
  void aNodeThatHasLostPowerReturnsAsANewIncarnation() {
    form(3);
    assertThat(finalizes("n3")).isTrue();
    world.node("n3").losePower(0);
    await("the suspension", () -> world.books().suspended().contains("n3"));
    SimRun.converge(world, faults);
    assertThat(world.books().predecessors).hasSize(1);
  }

  @Test
  void aLogThatDiffersBeforeItsCutOffIsNotReopened() {
    form(5);
    SimNode node = world.node("n3");
    SimNode.Directory older = node.copyDirectory();
    assertThat(finalizes("n3")).isTrue();
    cutOff("n3");
    node.putBack(older);
    node.start();
    await("writes at n3", () -> replicas("n3").refusesWrites() == null);
    write("n3");
    await("the suspension", () -> world.books().suspended().contains("n3"));
    world.heal();
    SimRun.converge(world, faults);
    assertThat(world.books().reopenings).isZero();
  }

  /** A real journal may be committing a write when it is sealed; the simulated one never is. */
  @Test
  void aRequestThatAWriteHasOvertakenIsWithdrawnAfterACrash() {
    form(3);
    isolate("n3");
    write("n3");
    world.heal();
    SimDisk disk = world.node("n3").disk();
    await(
        "the news of the suspension",
        () -> MembershipCodec.durable(disk.states.get(Epochs.STATE)).history().epoch() == 1);
    world.node("n3").crash();
    disk.states.put(Reopening.STATE, new Reopening.Request(1, List.of()).encode());
    world.node("n3").start();
    await("the return", () -> isBack("n3"));
    SimRun.converge(world, faults);
  }

  /** The clock of the returning node is behind, so a write before its record would be too early. */
  @ParameterizedTest
  @Tag("integration")
  @CsvSource({
    "3, n3, false",
    "3, n3, true",
    "3, n1, false",
    "3, n2, false",
    "5, n3, true",
    "5, n1, false"
  })
  void aNodeMayDieAtEveryPointOfAStopAndAReturn(int size, String victim, boolean isCutOff) {
    boolean isAfterTheReturn = false;
    for (int commits = 0; !isAfterTheReturn; commits++) {
      form(size);
      write("n3");
      long last = world.commits + commits;
      world.node("n3").stop();
      world.later(
          1_000,
          () ->
              Optional.ofNullable(world.node("n1").process())
                  .ifPresent(it -> it.write("note", "meanwhile")));
      world.later(1_200, world.node("n3")::start);
      for (long end = now() + 2_500; world.commits < last && now() < end; ) {
        world.step();
      }
      isAfterTheReturn = world.commits < last;
      world.node(victim).crash();
      if (isCutOff) {
        cutOff(victim);
        world.node(victim).setClock(Duration.ofMinutes(-1));
        world.node(victim).start();
      }
      for (int i = 0; i < 10; i++) {
        load();
        pass(150);
      }
      SimDisk disk = world.node("n3").disk();
      if (world.books().reopenings == 1
          && disk.arrivals.stream().noneMatch(ReopeningTest::reopens)) {
        assertThat(disk.held.get(disk.id)).as("rows of a log that waits for its record").isOne();
      }
      world.heal();
      SimRun.converge(world, faults);
      assertThat(world.books().comebacks).as("returns without the vote").isZero();
    }
  }

  private static boolean reopens(LogRow row) {
    return row.entry() instanceof LogEntry.Join join && MembershipCodec.isReopening(join.encoded());
  }

  @Test
  void storedValuesKeepTheirFormats() {
    assertThat(Reopening.Request.decode(HexFormat.of().parseHex("9f01070109ff")))
        .isEqualTo(new Reopening.Request(7, List.of(9L)));
    ReplicaId member = new ReplicaId("b", 1);
    Admission admission = new Admission(member, new ReplicaId("a", 1));
    VersionVector none = VersionVector.empty();
    JoinRecord record =
        new JoinRecord(
            new EpochChange(2, admission, new TreeSet<>(), none),
            HybridTimestamp.ofPacked(5),
            none);
    byte[] bytes = MembershipCodec.reopeningRecord(record);
    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo("9f0202f561620161610100000500ff");
    LogSummary summary = new LogSummary();
    summary.take(new LogRow(admission.sponsor(), 1, none, new LogEntry.Join(bytes), 1));
    assertThat(HexFormat.of().formatHex(summary.encode()))
        .isEqualTo("9f020100000102f561620161610100000500ff");
    assertThat(LogSummary.decode(summary.encode()).reopeningOf(member)).isEqualTo(record);
    assertThat(summary.recordOf(member)).isNull();
  }
}
