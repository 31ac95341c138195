package dev.converge.node.timer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.access.Holds;
import dev.converge.node.access.Holds.Hold;
import dev.converge.pekko.EntityTestKit;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The test kit fires the items of {@link Holds} as the nodes in {@link TimersTest} do. */
class ItemTimersInTestKitTest {
  @Test
  void eachItemFiresOnceAtItsTimeWhateverEarlierItemsDo() {
    var kit = EntityTestKit.of(Holds.TYPE, "a", "b");
    Instant now = kit.now();
    Instant due = now.plusSeconds(60);
    kit.at("a")
        .run(
            new Hold(
                Map.of(
                    "rejects", now, "stays", now, "x", due, "y", due, "z", due.plusSeconds(600))));
    kit.deliverAll().advance(Duration.ofMinutes(2)).deliverAll().assertConverged();
    assertThat(kit.at("b").state().expired()).isEqualTo(Map.of("stays", 1, "x", 1, "y", 1));
    assertThat(kit.at("b").history())
        .extracting(one -> String.valueOf(one.event().originId()))
        .contains("timer/expire/x/" + due);

    kit.at("b").run(new Hold(Map.of("x", due)));
    kit.deliverAll().advance(Duration.ofHours(1)).deliverAll().assertConverged();
    assertThat(kit.at("a").state().expired()).isEqualTo(Map.of("stays", 1, "x", 2, "y", 1, "z", 1));
  }
}
