package dev.converge.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.replica.membership.loss.LostLogs;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.wire.LogEntry;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Database servers that lose the last commit, over simulated journals and links. */
class LostLogsTest {
  private final SimWorld world = new SimWorld(1, SimFault.NONE, true);
  private long elapsed;

  private List<SimNode> start(String... names) {
    for (String name : names) {
      TreeSet<String> others = new TreeSet<>(List.of(names));
      others.remove(name);
      SimNode node = new SimNode(world, name, others);
      world.nodes().add(node);
    }
    world.nodes().forEach(SimNode::start);
    awaitSettled();
    world.nodes().forEach(node -> write(node, "first of " + node));
    return List.copyOf(world.nodes());
  }

  private void pass(long millis) {
    elapsed += millis;
    world.runUntil(elapsed);
  }

  private void await(BooleanSupplier condition) {
    for (int millis = 0; !condition.getAsBoolean(); millis++) {
      assertThat(millis).as(() -> String.join("\n", world.trace())).isLessThan(30_000);
      pass(1);
    }
  }

  private void awaitSettled() {
    await(() -> {
      world.nodes().forEach(SimNode::start); // the simulation crashes some that restart
      return world.nodes().stream().allMatch(LostLogsTest::isSettled);
    });
    pass(1_000);
  }

  private static boolean isSettled(SimNode node) {
    ReplicaSet set = node.process() == null ? null : replicas(node).set();
    return set != null && set.superseded().isEmpty() && replicas(node).refusesWrites() == null;
  }

  private static Replicas replicas(SimNode node) {
    return Objects.requireNonNull(node.process()).replicas();
  }

  /** Returns the token of the write. */
  private VersionVector write(SimNode node, String request) {
    assertThat(replicas(node).refusesWrites()).isNull();
    Objects.requireNonNull(node.process()).write("note", request);
    pass(300);
    SimDisk disk = node.disk();
    long lsn =
        disk.log(disk.id).stream()
            .filter(row -> row.entry() instanceof LogEntry.Event)
            .mapToLong(row -> row.lsn())
            .max()
            .orElseThrow();
    return VersionVector.empty().with(disk.id, lsn);
  }

  /** Promotes a standby that lacks a write and all that follows, while the node is down. */
  private void failOverBefore(SimNode node, VersionVector token) {
    node.crash();
    SimDisk disk = node.disk();
    world.books().lostPower(disk, disk.failOverBefore(disk.id, token.get(disk.id)));
  }

  private <T> CompletableFuture<T> awaited(CompletionStage<T> stage) {
    await(stage.toCompletableFuture()::isDone);
    return stage.toCompletableFuture();
  }

  private List<String> notes(SimNode node) {
    return awaited(replicas(node).status()).join().notes();
  }

  @Test
  void theOnlyMemberContinuesAsASuccessorAndRefusesTheTokensOfLostWrites() {
    SimNode a = start("a").get(0);
    VersionVector kept = write(a, "kept");
    VersionVector lost = write(a, "lost");

    failOverBefore(a, lost);
    a.start();
    awaitSettled();
    VersionVector later = write(a, "later");

    assertThat(replicas(a).isGivenUp(lost)).isTrue();
    assertThat(replicas(a).isGivenUp(kept.merge(later))).isFalse();
    assertThat(replicas(a).isGivenUp(a.disk().held)).isFalse();
    assertThat(awaited(replicas(a).status()).join().finalityLagMillis()).isZero();
    a.crash();
    a.start();
    awaitSettled();
    assertThat(notes(a)).singleElement().asString().contains("of a may have lost acknowledged");
    assertThat(replicas(a).isGivenUp(lost)).isTrue();
  }

  @Test
  void theTokensOfAnIncarnationThatTheDatabaseHasForgottenAreRefused() {
    SimNode a = start("a").get(0);
    ReplicaId first = a.disk().id;
    a.newIncarnation();
    failOverBefore(a, write(a, "lost"));
    a.start();
    awaitSettled();

    ReplicaId forgotten = new ReplicaId("a", first.incarnation() + 1);
    ReplicaId future = new ReplicaId("a", a.disk().id.incarnation() + 1);
    assertThat(replicas(a).isGivenUp(VersionVector.empty().with(forgotten, 1))).isTrue();
    assertThat(replicas(a).isGivenUp(VersionVector.empty().with(future, 1))).isFalse();
  }

  @Test
  void everyMemberRefusesTheTokenOfAWriteThatReachedNoPeer() {
    for (SimNode node : loseAReplicatedAndALocalWrite(start("a", "b"))) {
      assertThat(notes(node)).singleElement().asString().contains("of a has lost acknowledged");
    }
  }

  @Test
  void soDoesEveryMemberOfThreeWhereTheReplicaJoinsAgain() {
    for (SimNode node : loseAReplicatedAndALocalWrite(start("a", "b", "c"))) {
      assertThat(notes(node)).singleElement().asString().contains("of a has lost acknowledged");
    }
  }

  private List<SimNode> loseAReplicatedAndALocalWrite(List<SimNode> nodes) {
    SimNode a = nodes.get(0);
    VersionVector replicated = write(a, "replicated");
    nodes.stream().skip(1).forEach(SimNode::crash);
    VersionVector local = write(a, "local");

    failOverBefore(a, replicated);
    nodes.forEach(SimNode::start);
    awaitSettled();
    write(a, "later");

    for (SimNode node : nodes) {
      assertThat(node.disk().held.covers(replicated)).isTrue();
      assertThat(replicas(node).isGivenUp(replicated)).isFalse();
      assertThat(replicas(node).isGivenUp(local)).isTrue();
    }
    return nodes;
  }

  @Test
  void twoMembersThatHaveBothLostCommitsResumeAndReportIt() {
    List<SimNode> nodes = start("a", "b");
    List<VersionVector> lost = nodes.stream().map(it -> write(it, "of " + it)).toList();
    nodes.forEach(node -> replicas(node).wentBack());
    pass(100);

    awaitSettled();

    for (SimNode node : nodes) {
      assertThat(notes(node)).hasSize(2);
      assertThat(lost).allMatch(node.disk().held::covers);
    }
  }

  @Test
  void tokensOfLostWritesAreRefusedWhenAllMembersHaveLostCommits() {
    List<SimNode> nodes = start("a", "b");
    world.cut(nodes.get(0), nodes.get(1));
    List<VersionVector> lost = nodes.stream().map(it -> write(it, "of " + it)).toList();
    for (int i = 0; i < nodes.size(); i++) {
      failOverBefore(nodes.get(i), lost.get(i));
    }
    world.heal();
    awaitSettled();

    for (SimNode node : nodes) {
      VersionVector later = write(node, "later at " + node);
      assertThat(lost).allMatch(replicas(node)::isGivenUp);
      assertThat(replicas(node).isGivenUp(later)).isFalse();
      await(() -> awaited(replicas(node).status()).join().finalityLagMillis() == 0);
    }
  }

  @Test
  void aMemberThatHasLostItsMembershipDoesNotReuseItsLog() {
    List<SimNode> nodes = start("a", "b");
    SimNode a = nodes.get(0);
    VersionVector replicated = write(a, "replicated");
    failOverBefore(a, replicated);
    a.disk().states.remove(Epochs.STATE);
    world.cut(a, nodes.get(1));
    a.start();
    pass(2_000);
    assertThat(replicas(a).refusesWrites()).contains("may have lost commits");

    world.heal();
    awaitSettled();
    assertThat(a.disk().held.covers(replicated)).isTrue();
  }

  @Test
  void aCrashWithANewTimelineIsReportedAlthoughNoPeerHasTheLostWrite() {
    List<SimNode> nodes = start("a", "b");
    world.cut(nodes.get(0), nodes.get(1));
    VersionVector lost = write(nodes.get(0), "lost");
    failOverBefore(nodes.get(0), lost);
    world.heal();
    awaitSettled();

    for (SimNode node : nodes) {
      assertThat(notes(node)).singleElement().asString().contains("of a may have lost");
      assertThat(replicas(node).isGivenUp(lost)).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aForcedRetirementRestoresWritesIfTheSponsorDiesBeforeItsRecord(boolean restarts) {
    List<SimNode> nodes = start("a", "b");
    SimNode a = nodes.get(0);
    world.calm();
    failOverBefore(a, write(a, "lost"));
    a.start();
    await(() -> !world.books().latest().superseded().isEmpty());
    nodes.get(1).crash();
    if (restarts) {
      a.crash();
      a.start();
    }
    pass(10_000);
    assertThat(replicas(a).refusesWrites()).isNotNull();

    assertThat(awaited(replicas(a).retire(List.of("b"), true, Duration.ofSeconds(5))))
        .isCompleted();
    await(() -> isSettled(a));
    write(a, "later");
    assertThat(awaited(replicas(a).status()).join().finalityLagMillis()).isZero();
  }

  @Test
  void aForcedRetirementEndsTheCheckAndThePeerReturnsWithItsOwnWrites() {
    List<SimNode> nodes = start("a", "b");
    SimNode a = nodes.get(0);
    SimNode b = nodes.get(1);
    VersionVector lost = write(a, "lost");
    failOverBefore(a, lost);
    write(b, "only at b");
    b.crash();
    a.start();
    pass(5_000);

    assertThat(awaited(replicas(a).rejoin()))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("no other member is reachable");
    assertThat(awaited(replicas(a).retire(List.of("b"), false, Duration.ofSeconds(5))))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("--force");
    assertThat(awaited(replicas(a).retire(List.of("b"), true, Duration.ofSeconds(5))))
        .isCompleted();
    await(() -> {
      a.start();
      return isSettled(a);
    });
    write(a, "later");
    assertThat(replicas(a).isGivenUp(lost)).isTrue();

    ReplicaId former = b.disk().id;
    b.start();
    await(() -> {
      b.start();
      return !b.disk().id.equals(former);
    });
    awaitSettled();
    await(() -> a.disk().held.equals(b.disk().held));
    assertThat(a.disk().log(b.disk().id))
        .anyMatch(row ->
            row.entry() instanceof LogEntry.Event event
                && String.valueOf(event.record().originId()).contains("only at b"));
    assertThat(replicas(b).isGivenUp(lost)).isTrue();
  }

  @Test
  void theStoredListOfFormatVersionOneIsRead() {
    List<LostLogs.Loss> losses = List.of(new LostLogs.Loss(new ReplicaId("eu.3", 7), 1_000, true));
    String stored = "9f01016465752e33071903e8f5ff";

    assertThat(HexFormat.of().formatHex(LostLogs.encode(losses))).isEqualTo(stored);
    assertThat(LostLogs.decode(HexFormat.of().parseHex(stored))).isEqualTo(losses);
  }
}
