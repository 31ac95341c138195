package dev.converge.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.replica.membership.loss.Succession;
import dev.converge.replica.wire.LogEntry;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node b reboots while c is down, over simulated journals and links. */
class SuccessionTest {
  private final SimWorld world = new SimWorld(1, SimFault.NONE);
  private final SimNode a = node("a", "b", "c");
  private final SimNode b = node("b", "a", "c");
  private final SimNode c = node("c", "a", "b");
  private final ReplicaId former = b.disk().id;

  private SimNode node(String name, String... others) {
    SimNode node = new SimNode(world, name, Set.of(others));
    world.nodes().add(node);
    return node;
  }

  private void pass(long millis) {
    world.runUntil(world.now() / SimWorld.MS + millis);
  }

  private void await(BooleanSupplier condition) {
    for (int millis = 0; !condition.getAsBoolean(); millis++) {
      assertThat(millis).isLessThan(20_000);
      pass(1);
    }
  }

  private Optional<Succession.Choice> choice() {
    return Succession.Choice.in(SimLog.attic(world, b.disk()));
  }

  private void rebootWhileOneIsDown() {
    c.crash();
    b.losePower();
    b.start();
  }

  private static Replicas replicas(SimNode node) {
    return Objects.requireNonNull(node.process()).replicas();
  }

  private static ReplicaSet set(SimNode node) {
    return Objects.requireNonNull(replicas(node).set());
  }

  private void write(SimNode node, String request) {
    assertThat(replicas(node).refusesWrites()).isNull();
    Objects.requireNonNull(node.process()).write("note", request);
    pass(300);
  }

  private static List<String> requests(SimNode node) {
    return node.disk().arrivals.stream()
        .filter(row -> row.entry() instanceof LogEntry.Event)
        .map(row -> String.valueOf(((LogEntry.Event) row.entry()).record().originId()))
        .toList();
  }

  private void reboot(SimNode node) {
    node.losePower();
    node.start();
    pass(5_000);
  }

  private void assertConverged(String... requests) {
    pass(10_000);
    for (SimNode node : world.nodes()) {
      assertThat(requests(node)).as("%s", node).containsExactlyInAnyOrder(requests);
      assertThat(set(node).members()).containsExactly(a.disk().id, b.disk().id, c.disk().id);
      assertThat(replicas(node).refusesWrites()).isNull();
      assertThat(replicas(node).frontier().stable()).isEqualTo(node.disk().held);
      world.books().check(node.disk());
      world.books().same(node.disk(), a.disk());
    }
  }

  @BeforeEach
  void form() {
    world.calm();
    world.nodes().forEach(SimNode::start);
    pass(3_000);
    write(b, "first");
  }

  @Test
  void aRowThatOnlyTheAbsentNodeKeptIsStoredOnceWhenThatNodeReturns() {
    world.cut(a, b);
    world.cut(a, c);
    Objects.requireNonNull(b.process()).write("note", "only at c");
    while (requests(c).size() < 2) {
      pass(1);
    }
    c.crash();
    b.losePower(1);
    assertThat(requests(b)).containsExactly("first");
    world.heal();
    b.start();
    pass(5_000);
    write(b, "after");
    assertThat(set(a).superseded()).containsExactly(former);
    var majority = replicas(b).heldBy(0, b.disk().held, Duration.ofSeconds(1));
    pass(100);
    assertThat(majority).isCompleted();
    assertThat(requests(a)).containsExactly("first", "after");
    c.start();
    assertConverged("first", "only at c", "after");
  }

  @Test
  void theIncarnationStaysIfAllMembersAnswer() {
    reboot(b);
    write(b, "after");
    assertThat(b.disk().id).isEqualTo(former);
    assertConverged("first", "after");
  }

  @Test
  void withoutAMajorityWritesAreRefusedUntilOneMoreNodeIsBack() {
    a.crash();
    c.crash();
    reboot(b);
    assertThat(replicas(b).refusesWrites()).contains("[a, c]");
    a.start();
    pass(5_000);
    write(b, "after");
    c.start();
    assertConverged("first", "after");
  }

  @Test
  void bothRemainingNodesMayRebootAgainAndAgain() {
    c.crash();
    for (int round = 0; round < 2; round++) {
      for (SimNode node : List.of(b, a)) {
        reboot(node);
        write(node, node + "" + round);
      }
    }
    assertThat(set(a).superseded()).hasSize(4);
    c.start();
    assertConverged("first", "b0", "a0", "b1", "a1");
  }

  @Test
  void theAbsentNodeMayHaveLostPowerToo() {
    c.losePower();
    reboot(b);
    write(b, "after");
    ReplicaId absent = c.disk().id;
    c.start();
    assertConverged("first", "after");
    assertThat(c.disk().id).isEqualTo(absent);
  }

  @Test
  void retiringTheAbsentNodeClosesTheOldLogToo() {
    c.destroy();
    reboot(b);
    write(b, "after");
    replicas(a).retire(List.of("c"), false, Duration.ofSeconds(3));
    pass(3_000);
    assertThat(set(b).members()).containsExactly(a.disk().id, b.disk().id);
    assertThat(replicas(b).frontier().stable()).isEqualTo(b.disk().held);
    assertThat(requests(a)).containsExactly("first", "after");
  }

  @Test
  void twoOfFiveMayRebootWhileAThirdLosesItsDisk() {
    for (SimNode joiner : List.of(node("d", "a", "b", "c"), node("e", "a", "b", "c"))) {
      joiner.start();
      replicas(a).introduce(joiner.name(), joiner.name() + ":1");
      pass(5_000);
    }
    a.loseDisk();
    b.losePower();
    c.losePower();
    world.nodes().forEach(SimNode::start);
    pass(20_000);
    write(b, "after");
    for (SimNode node : world.nodes()) {
      assertThat(replicas(node).refusesWrites()).as("%s", node).isNull();
      assertThat(requests(node)).containsExactly("first", "after");
    }
  }

  @Test
  void aChoiceThatWasNeverProposedIsDropped() {
    rebootWhileOneIsDown();
    await(() -> choice().isPresent());
    a.crash();
    c.start();
    pass(5_000);
    world.cut(a, c);
    a.start();
    pass(5_000);
    world.heal();
    assertConverged("first");
    assertThat(b.disk().id).isEqualTo(former);
    assertThat(choice()).isEmpty();
  }

  @Test
  void aSnapshotWithTheChoiceDoesNotBecomeTheSuccessorASecondTime() {
    rebootWhileOneIsDown();
    await(() -> choice().isPresent());
    SimDisk snapshot = b.disk().copy();
    pass(5_000);
    write(b, "after");
    ReplicaId successor = b.disk().id;
    b.putBack(snapshot);
    a.crash(); // A running peer ignores an incarnation older than one that it has met.
    a.start();
    b.start();
    await(() -> !b.disk().id.equals(former));
    assertThat(b.disk().id).isNotEqualTo(successor);
    assertThat(b.attics()).containsExactly(snapshot);
  }

  @Test
  void aHostThatDoesNotRestartLearnsOfAHandoverInFlight() {
    rebootWhileOneIsDown();
    Replicas first = replicas(b);
    await(() -> !set(a).superseded().isEmpty());
    first.keepIncarnation();
    pass(5_000);
    assertThat(first.succeeded()).isCompletedWithValue(true);
  }

  @Test
  void aHostIsNotToldThatTheIncarnationStaysWhileTheJoinRecordIsOnItsWay() {
    rebootWhileOneIsDown();
    Replicas first = replicas(b);
    await(() -> first.set() != null && !set(b).superseded().isEmpty());
    a.crash();
    first.keepIncarnation();
    c.start();
    pass(5_000);
    assertThat(first.succeeded()).isNotDone();
    a.start();
    assertConverged("first");
    assertThat(first.succeeded()).isCompletedWithValue(true);
  }

  @Test
  void aHostThatDoesNotRestartKeepsWaiting() {
    rebootWhileOneIsDown();
    await(() -> choice().isPresent());
    replicas(b).keepIncarnation();
    pass(10_000);
    assertThat(replicas(b).succeeded()).isCompletedWithValue(false);
    assertThat(choice()).isEmpty();
    assertThat(replicas(b).refusesWrites()).contains("[c]");
    c.start();
    assertConverged("first");
    assertThat(b.disk().id).isEqualTo(former);
  }
}
