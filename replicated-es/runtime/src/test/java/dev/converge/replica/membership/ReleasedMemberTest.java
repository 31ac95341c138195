package dev.converge.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code converge.replicas.release-after} in the membership simulation, where stable rows are
 * compacted at once.
 */
class ReleasedMemberTest extends SimScript {
  private void form(int size, Consumer<SimNode> more) {
    form(
        new SimWorld(1, SimFault.NONE),
        size,
        node -> {
          node.suspendAfter(Duration.ofSeconds(1));
          node.releaseAfter = Duration.ofMillis(500);
          more.accept(node);
        });
    world.books().compacts = true;
    SimRun.converge(world, faults);
  }

  private boolean compactsANewRow() {
    VersionVector rows = write("n1");
    return happens(() -> replicas("n1").frontier().stable().covers(rows));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nothingWaitsForItAndItRestoresTheMajorityOnACopy(boolean hasTail) {
    form(3, node -> {});
    isolate("n3");
    VersionVector token = hasTail ? write("n3") : VersionVector.empty();
    ReplicaId first = world.node("n1").disk().id;
    long row = write("n1").get(first);
    assertThat(replicas("n1").hasAwaitedTail()).isTrue();

    await("the floor", () -> replicas("n1").frontier().floor().get(first) >= row);
    assertThat(replicas("n1").hasAwaitedTail()).isFalse();
    assertThat(replicas("n1").awaitsTail(token)).isEqualTo(hasTail);
    world.node("n2").crash();
    world.heal();

    assertThat(finalizes("n1")).isTrue();
    assertThat(world.books().copies).isOne();
    assertThat(replicas("n3").ownFloor().get(first)).isGreaterThanOrEqualTo(row);
    SimRun.converge(world, faults);
    assertThat(world.books().comebacks).as("returns without the vote").isZero();
  }

  @Test
  void aCopyIsMadeAgainAfterAnotherRelease() {
    form(3, node -> {});
    isolate("n3");
    assertThat(compactsANewRow()).isTrue();
    world.heal();
    await("the copy", () -> world.books().copies == 1);
    world.node("n3").crash();
    assertThat(compactsANewRow()).isTrue();

    SimRun.converge(world, faults);

    assertThat(world.books().copies).isEqualTo(2);
  }

  @Test
  void nobodyIsReleasedWithoutTheSettingOfAll() {
    form(
        3,
        node -> {
          if (node.name().equals("n2")) {
            node.releaseAfter = Duration.ZERO;
          }
        });
    isolate("n3");
    assertThat(compactsANewRow()).isFalse();
  }

  @ParameterizedTest
  @Tag("integration")
  @CsvSource({"n3, true", "n3, false", "n1, true", "n2, false"})
  void aNodeMayDieAtEveryPointOfAReleaseAndAReturn(String victim, boolean hasTail) {
    boolean isAfterTheReturn = false;
    for (int commits = 0; !isAfterTheReturn; commits++) {
      form(5, node -> {});
      isolate("n3");
      if (hasTail) {
        write("n3");
      }
      write("n1");
      world.later(900, world::heal);
      long last = world.commits + commits;
      for (long end = now() + 15_000; world.commits < last && !hasReturned(); world.step()) {
        assertThat(now()).as("the time of the return").isLessThan(end);
      }
      isAfterTheReturn = hasReturned();
      world.node(victim).crash();
      // Long enough for another release in every other history.
      for (int i = 0; i < (commits % 2 == 0 ? 2 : 6); i++) {
        load();
        pass(400);
      }
      SimRun.converge(world, faults);
      assertThat(world.books().comebacks).as("returns without the vote").isZero();
    }
  }

  private boolean hasReturned() {
    return world.books().recalls > 0 && world.books().joins > 0 && !replicas("n1").hasPendingTail();
  }
}
