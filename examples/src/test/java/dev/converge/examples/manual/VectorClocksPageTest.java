package dev.converge.examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.Causality;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.examples.manual.Seats.Hold;
import dev.converge.pekko.EntityTestKit;
import org.junit.jupiter.api.Test;

/** The vector clocks of {@code docs/how-it-works.md}. */
class VectorClocksPageTest {
  @Test
  void clocksTellConcurrentWritesFromConsecutiveOnes() {
    var kit = EntityTestKit.of(Seats.TYPE, "a", "b");
    var until = kit.now().plusSeconds(60);
    kit.at("a").run(new Hold("7A", until));
    kit.deliverAll();
    VersionVector shared = kit.at("b").vector(); // {a=1}

    kit.at("a").run(new Hold("7B", until));
    kit.at("b").run(new Hold("7C", until));
    VersionVector atA = kit.at("a").vector(); // {a=2}
    VersionVector atB = kit.at("b").vector(); // {a=1, b=1}
    assertThat(shared.compare(atA)).isEqualTo(Causality.BEFORE);
    assertThat(atA.compare(atB)).isEqualTo(Causality.CONCURRENT);

    kit.deliverAll();
    assertThat(kit.at("a").vector()).isEqualTo(atA.merge(atB)); // {a=2, b=1}

    var history = kit.at("a").history();
    var first = history.get(0).event();
    var second = history.get(1).event();
    var third = history.get(2).event();
    assertThat(third.dependsOn(first)).isTrue();
    assertThat(third.concurrentWith(second)).isTrue();
  }
}
