package dev.converge.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.membership.suspension.Handover;
import dev.converge.replica.wire.LogEntry;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The choice between a return in place and a copy, in the membership simulation. */
class TailRemovalTest extends SimScript {
  private void form(long seed, int size, boolean mayKeepJournal) {
    form(
        new SimWorld(seed, SimFault.NONE),
        size,
        node -> {
          node.suspendAfter(Duration.ofSeconds(1));
          node.mayKeepJournal = mayKeepJournal;
        });
    SimRun.converge(world, faults);
  }

  @Test
  @Tag("integration")
  void bothWaysGiveTheSameEvents() {
    long first = Long.getLong("converge.seed", 1);
    for (long seed = first; seed < first + Long.getLong("converge.seeds", 20); seed++) {
      assertThat(events(seed, true)).as("-Dconverge.seed=" + seed).isEqualTo(events(seed, false));
    }
  }

  /** Plays a history with tails, and returns each event's request, author and context. */
  private List<String> events(long seed, boolean isInPlace) {
    Random random = new Random(seed);
    List<String> minority = random.nextInt(4) == 0 ? List.of("n4", "n5") : List.of("n3");
    writes = 0;
    form(seed, minority.size() * 2 + 1, isInPlace);
    for (int i = random.nextInt(6); i > 0; i--) {
      write("n" + (1 + random.nextInt(3)));
      pass(200);
    }
    isolate(minority.toArray(String[]::new));
    // Two tails with writes would be recovered in either order.
    write(minority.get(0));
    for (int i = random.nextInt(8); i > 0; i--) {
      write(random.nextBoolean() ? "n1" : minority.get(0));
      pass(200);
    }
    pass(200);
    if (random.nextBoolean()) {
      world.node(minority.get(0)).crash();
    }
    world.heal();
    SimRun.converge(world, faults);
    assertThat(world.books().returnsInPlace).isEqualTo(isInPlace ? minority.size() : 0);
    assertThat(world.books().copies).isEqualTo(isInPlace ? 0 : minority.size());
    return world.node(minority.get(0)).disk().arrivals.stream()
        .filter(row -> row.entry() instanceof LogEntry.Event)
        .map(row -> ((LogEntry.Event) row.entry()).record())
        .map(it -> it.originId() + " " + it.dot().replica().name() + " " + it.context().size())
        .sorted()
        .toList();
  }

  @Test
  void aNodeWithAnotherVersionOfASuspendedLogTakesACopy() {
    form(1, 5, true);
    SimNode.Directory before = world.node("n5").copyDirectory();
    cutOff("n4");
    VersionVector first = write("n5");
    await("the row at n1", () -> world.node("n1").disk().held.covers(first));
    world.node("n5").putBack(before);
    world.heal();
    cutOff("n4", "n5");
    world.node("n5").start();
    await("the start", () -> replicas("n5").refusesWrites() == null);
    write("n5");
    VersionVector other = write("n5");
    await("the other branch at n4", () -> world.node("n4").disk().held.covers(other));
    isolate("n4", "n5");
    world.node("n5").crash();

    world.heal();
    await("the return", () -> isBack("n4"));

    assertThat(world.books().returnsInPlace).isZero();
    assertThat(world.books().copies).isOne();
    world.books().same(world.node("n1").disk(), world.node("n4").disk());
  }

  @Test
  void anOlderDirectoryThatLacksCompactedRowsTakesACopyAfterAll() {
    form(1, 3, true);
    world.books().compacts = true;
    SimNode.Directory before = world.node("n3").copyDirectory();
    write("n1");
    SimRun.converge(world, faults);
    isolate("n3");
    world.node("n3").putBack(before);
    world.node("n3").start();
    await("the start", () -> replicas("n3").refusesWrites() == null);
    write("n3");

    world.heal();
    SimRun.converge(world, faults);

    assertThat(world.books().returnsInPlace).isOne();
    assertThat(world.books().copies).isOne();
  }

  @Test
  void theDecisionKeepsItsFormat() {
    Handover handover =
        new Handover(new ReplicaId("n3", 2), Handover.Way.WITHOUT_TAIL, new ReplicaId("n3", 1), 0);
    byte[] stored = HexFormat.of().parseHex("9f03626e3302f4626e330100ff");

    assertThat(Handover.decode(stored)).isEqualTo(handover);
    assertThat(handover.encode()).isEqualTo(stored);
  }
}
