package dev.converge.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.wire.Forms;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A member of a release that cannot read the cluster format, in the membership simulation. */
class RefusedPeersTest extends SimScript {
  @Test
  void anOlderMemberIsRefusedWithTheRemedyAndKeepsItsWritesUntilItIsUpgraded() {
    form(3, Duration.ZERO);
    SimNode older = world.node("n3");
    faults.inUse().forEach(SimNode::crash);
    older.forms = new Forms(2, 5);
    faults.inUse().forEach(SimNode::start);
    await("the start", () -> isBack("n3"));
    var written = write("n3");
    pass(3_000);

    assertThat(world.node("n1").disk().held.covers(written)).isFalse();
    assertThat(notes("n1"))
        .containsExactly(
            "n3 supports peer protocol versions 2 to 5, and this node 6 to 6; they cannot replicate"
                + " until the older node is upgraded. Stop n3, and start the newer release on its data");

    older.crash();
    older.forms = Forms.OWN;
    older.start();
    await("its write", () -> world.node("n1").disk().held.covers(written));
    assertThat(notes("n1")).isEmpty();
    SimRun.converge(world, faults);
  }
}
