package dev.converge.examples.auction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.testkit.ReplicatedEntityTestKit;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReactionTestKit;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the timer and the reactions without nodes. */
class LotTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final Mailbox results = new Mailbox();
  private final EntityType<Lot.Action, Lot.Action, Lot.State> type =
      Lot.type(new Mailbox(), results);
  private final ReplicatedEntityTestKit<Lot.State, Lot.Action, Lot.Action> vase =
      EntityTestKit.of(type, "a", "b");
  private final ReplicatedEntityTestKit<Long, Account.Charge, Account.Charge> bob =
      EntityTestKit.of(Account.TYPE, "a", "b");
  private final ReactionTestKit reactions =
      ReactionTestKit.create().add(type, "vase", vase).add(Account.TYPE, "bob", bob);

  @BeforeEach
  void open() {
    vase.at("a").run(new Lot.Open(100, vase.now().plus(HOUR)));
    vase.deliverAll();
  }

  @Test
  void theHighestBidWinsAndIsChargedOnceIfBothReplicasClose() {
    vase.at("b").run(new Lot.Bid("bob", 150));
    vase.at("a").run(new Lot.Bid("ada", 120));
    vase.advance(HOUR);
    assertThat(vase.at("a").state().closed()).isTrue();
    assertThat(vase.at("a").state().leader()).contains("ada");

    vase.deliverAll().makeFinal();
    reactions.runDue();
    reactions.forgetProgress().runDue();

    assertThat(results.mails()).containsExactly("bob wins vase for 150");
    assertThat(bob.deliverAll().at("a").state()).isEqualTo(150L);
  }

  @Test
  void aLotWithoutValidBidsIsUnsold() {
    assertThat(vase.at("a").run(new Lot.Bid("bob", 100)).refusal())
        .contains("the bid must exceed 100");
    vase.advance(HOUR);
    assertThat(vase.at("b").run(new Lot.Bid("bob", 150)).refusal()).contains("the lot is not open");

    vase.deliverAll().makeFinal();
    reactions.runDue();

    assertThat(results.mails()).containsExactly("vase is unsold");
    assertThat(bob.deliverAll().at("a").state()).isZero();
  }
}
