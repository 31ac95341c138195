package tally;

import static dev.converge.pekko.javadsl.ReplicatedEventSourcing.noReply;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.converge.pekko.EntityTestKit;
import org.junit.jupiter.api.Test;

class TallyTest {
  @Test
  void aResetKeepsOnlyTheAdditionsThatItHasNotSeen() {
    var kit = EntityTestKit.of(Tally.TYPE, "a", "b");
    kit.at("a").run(new Tally.Add(10, noReply()));
    kit.deliverAll();

    kit.at("a").run(new Tally.Add(5, noReply()));
    kit.at("b").run(new Tally.ResetTo(0, noReply()));
    kit.deliverAll().assertConverged();

    assertEquals(5L, kit.at("b").state());
  }
}
