package dev.converge.pekko.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.pekko.wire.BatchMark;
import dev.converge.pekko.wire.Forms;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A set of replicas whose nodes are upgraded one by one, over simulated journals and links. */
class UpgradeTest {
  private final SimWorld world = new SimWorld(1, SimFault.NONE);
  private final SimNode a = node("a", "b", "c");
  private final SimNode b = node("b", "a", "c");
  private final SimNode c = node("c", "a", "b");

  private SimNode node(String name, String... others) {
    SimNode node = new SimNode(world, name, Set.of(others));
    world.nodes().add(node);
    return node;
  }

  private void pass(long millis) {
    world.runUntil(world.now() / SimWorld.MS + millis);
  }

  private void upgrade(SimNode node) {
    node.crash();
    node.upgrade();
    node.start();
    pass(3_000);
  }

  private static Replicas replicas(SimNode node) {
    return Objects.requireNonNull(node.process()).replicas();
  }

  private ReplicasStatus status(SimNode node) {
    List<ReplicasStatus> answers = new ArrayList<>();
    replicas(node).status().thenAccept(answers::add);
    pass(1);
    return answers.get(0);
  }

  private CompletableFuture<Void> requestBatches(SimNode node) {
    CompletableFuture<Void> done =
        replicas(node).reachLevel(BatchMark.FORMAT_VERSION).toCompletableFuture();
    pass(3_000);
    return done;
  }

  @Test
  void theLevelOfBatchesIsReachedOnlyOnRequestAndOnceAllReadIt() {
    world.calm();
    List.of(a, b, c).forEach(SimNode::start);
    pass(3_000);
    upgrade(a);
    upgrade(b);
    assertThatThrownBy(requestBatches(a)::join).hasMessageContaining("which c cannot read yet");

    upgrade(c);
    assertThat(List.of(a, b, c)).extracting(it -> replicas(it).level()).containsOnly(2);

    c.crash();
    assertThat(requestBatches(a)).as("an unreachable member has reported before").isCompleted();
    c.start();
    pass(3_000);
    assertThat(List.of(a, c)).extracting(it -> replicas(it).level()).containsOnly(3);
  }

  @Test
  void commandsAreMarkedOnlyOnceEveryPossibleHostReadsTheMark() {
    world.calm();
    List.of(a, b, c).forEach(SimNode::upgrade);
    List.of(a, b, c).forEach(SimNode::start);
    replicas(c).limitFormat(() -> Forms.WHOLE_COMMANDS - 1);
    pass(3_000);
    assertThat(status(a).notes()).isEmpty();
    assertThat(List.of(a, c)).noneMatch(it -> replicas(it).mayMarkCommands());
    assertThat(status(a).notes()).singleElement().asString().contains("in part", "c cannot read");

    upgrade(c);
    assertThat(status(a).notes()).isEmpty();
    assertThat(replicas(a).level()).as("until a command needs it").isEqualTo(Forms.AUTOMATIC);

    List.of(a, b, c).forEach(SimNode::crash);
    a.start();
    pass(1);
    assertThat(replicas(a).mayMarkCommands()).as("alone, after a restart").isTrue();
  }

  @Test
  void theLevelRisesWithTheLastOneAndWhoReadsLessIsRefusedFromThenOn() {
    world.calm();
    List.of(a, b, c).forEach(SimNode::start);
    pass(3_000);
    upgrade(a);
    upgrade(b);
    assertThat(List.of(replicas(a).level(), replicas(b).level())).containsOnly(1);
    assertThat(status(a).forms().read())
        .containsEntry(b.disk().id, Forms.NEWEST)
        .containsEntry(c.disk().id, 1);
    upgrade(c);
    for (SimNode node : List.of(a, b, c)) {
      assertThat(replicas(node).level()).isEqualTo(2);
    }
    a.crash();
    a.start();
    assertThat(replicas(a).level()).as("after a restart, alone").isEqualTo(2);

    SimNode old = node("d", "a", "b", "c");
    old.start();
    replicas(a).introduce("d", "d:1");
    pass(5_000);
    assertThat(status(a).members()).hasSize(3);
    assertThat(status(a).notes()).singleElement().asString().contains("d is rejected", "upgrade");
    upgrade(old);
    pass(5_000);
    assertThat(status(a).members()).hasSize(4);
    assertThat(status(a).notes()).isEmpty();
    assertThat(replicas(old).level()).isEqualTo(2);
  }
}
