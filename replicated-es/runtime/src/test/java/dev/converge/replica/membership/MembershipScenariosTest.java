package dev.converge.replica.membership;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.Admission;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.state.Epochs;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Deadlocks that {@link ReplicasSimulationTest} once found. They are scripted, because a seed
 * yields a different history whenever the protocol changes.
 */
class MembershipScenariosTest {
  private final SimWorld world = new SimWorld(1, SimFault.NONE);

  @Test
  void aReplicaThatLostPowerDoesNotWaitForRowsOfALogThatItHasClosed() {
    SimFaults faults = form(3);
    SimNode rebooted = world.node("n1");
    SimNode holder = world.node("n2");
    SimNode writer = world.node("n3");
    ReplicaId log = writer.disk().id;
    world.cut(rebooted, holder);
    world.cut(rebooted, writer);
    requireNonNull(writer.process()).write("note", "beyond the fence");
    await(
        "n2 has a row that n1 lacks",
        () -> holder.disk().held.get(log) > rebooted.disk().held.get(log));
    requireNonNull(rebooted.process())
        .replicas()
        .retire(List.of(writer.name()), false, Duration.ofSeconds(3));
    await("n1 has fenced n3", () -> durable(rebooted).fenced().contains(log));

    rebooted.losePower();
    world.heal();
    SimRun.converge(world, faults);

    assertThat(rebooted.disk().held.get(log)).isEqualTo(holder.disk().held.get(log)).isPositive();
  }

  @Test
  void aSponsorThatLosesItsDiskBeforeTheJoinerStartsBlocksNobody() {
    SimFaults faults = form(3);
    faults.useSpare();
    await("a second member has voted for the admission", () -> secondedAdmission() != null);
    Admission admission = requireNonNull(secondedAdmission());
    assertThat(requireNonNull(world.books().latest()).members())
        .as("the sponsor has not yet stored the decision")
        .doesNotContain(admission.joiner());

    world.node(admission.sponsor().name()).loseDisk();
    SimRun.converge(world, faults);

    assertThat(world.books().retirementOf(admission.sponsor())).isNotNull();
    assertThat(world.books().retirementOf(admission.joiner()))
        .as("the retirement of the joiner, which was admitted but could never start")
        .isNotNull();
  }

  @Test
  void aReplacedReplicaLeavesTogetherWithARetiredOneBecauseNeitherCanVote() {
    SimFaults faults = form(4);
    faults.useSpare();
    SimRun.converge(world, faults);
    SimNode destroyed = world.node("n1");
    SimNode rebooted = world.node("n2");
    ReplicaId replaced = rebooted.disk().id;

    destroyed.destroy();
    rebooted.losePower();
    SimRun.converge(world, faults);

    EpochChange change = requireNonNull(world.books().retirementOf(destroyed.disk().id));
    assertThat(change.retired()).contains(replaced);
  }

  @Tag("integration")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopyContinuesAfterAShortPartitionButNotAfterARestartOfItsSource(boolean restarts) {
    SimFaults faults = form(3);
    for (int i = 0; i < 6_000; i++) {
      requireNonNull(world.node("n1").process()).write("note-" + i % 50, "request " + i);
      world.runUntil(world.now() / SimWorld.MS + 5);
    }
    SimRun.converge(world, faults);
    List<SimNode> members = world.nodes().stream().filter(it -> it.process() != null).toList();
    faults.useSpare();
    SimNode joiner = world.node("n9");
    await("most rows are copied", () -> joiner.disk().staged.size() > 5_000);

    members.forEach(member -> world.cut(member, joiner));
    if (restarts) {
      members.forEach(SimNode::crash);
      members.forEach(SimNode::start);
    }
    world.runUntil(world.now() / SimWorld.MS + 1_500);
    world.heal();

    int[] fewest = {Integer.MAX_VALUE};
    await(
        "the copy is complete",
        () -> {
          boolean isDone = !joiner.disk().held.isEmpty();
          fewest[0] = isDone ? fewest[0] : Math.min(fewest[0], joiner.disk().staged.size());
          return isDone;
        });
    assertThat(fewest[0] > 5_000).as("it has kept its pages").isEqualTo(!restarts);
    SimRun.converge(world, faults);
  }

  /** Forms a replica set that has the simulated operator, but no random faults. */
  private SimFaults form(int size) {
    SimFaults faults = new SimFaults(world, false, size);
    world.calm();
    faults.start();
    world.runUntil(5_000);
    SimRun.converge(world, faults);
    return faults;
  }

  private void await(String what, BooleanSupplier condition) {
    for (int millis = 0; !condition.getAsBoolean(); millis++) {
      assertThat(millis).as("simulated milliseconds until %s", what).isLessThan(20_000);
      world.runUntil(world.now() / SimWorld.MS + 1);
    }
  }

  private static Membership.Durable durable(SimNode node) {
    return MembershipCodec.durable(requireNonNull(node.disk().states.get(Epochs.STATE)));
  }

  /** Returns an admission for which a member other than its sponsor has stored a vote. */
  private @Nullable Admission secondedAdmission() {
    for (String name : List.of("n1", "n2", "n3")) {
      var vote = durable(world.node(name)).vote();
      Admission admission = vote == null ? null : vote.decision().change().admission();
      if (admission != null && !admission.sponsor().name().equals(name)) {
        return admission;
      }
    }
    return null;
  }
}
