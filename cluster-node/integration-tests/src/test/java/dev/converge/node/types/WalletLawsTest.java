package dev.converge.node.types;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.testkit.EntityLaws;
import dev.converge.node.types.Wallets.Balances;
import dev.converge.node.types.Wallets.Debited;
import dev.converge.node.types.Wallets.Save;
import dev.converge.node.types.Wallets.Saved;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.TypeFixture;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The test kits set a command aside as nodes do. */
class WalletLawsTest {
  @Test
  void theLawsHoldForCommandsOfSeveralEvents() {
    EntityLaws.of(Wallets.PLAIN)
        .expectSetAside()
        .commands((author, random) ->
            author.state().current() >= 70
                ? List.of(new Debited(70), new Saved(70))
                : List.of(new Saved(-70), new Debited(-70)))
        .invariant("a transfer keeps the total", it -> it.current() + it.savings() == 100)
        .check();
  }

  /** Two concurrent transfers with the mark of cluster format 6, of which one is set aside. */
  @Test
  void storedCommandsKeepTheirResult() {
    Path stored = Path.of("src/test/resources/fixtures/wallet-commands.json");

    assertThat(TypeFixture.verify(stored, Wallets.PLAIN).refolded())
        .isEqualTo(new Balances(30, 70));
  }

  @Test
  void simulatedReplicasSetTheWholeCommandAside() {
    for (int at = 0; at <= 2; at++) {
      var kit = EntityTestKit.of(Wallets.PLAIN, "a", "b").expectSetAside();
      kit.at("a").run(new Save(70, 2, at));
      kit.at("b").run(new Save(70, 2, at));
      kit.deliverAll();
      kit.assertConverged();

      assertThat(kit.at("a").state()).isEqualTo(new Balances(30, 70));
      assertThat(kit.at("a").conflicts()).hasSize(1);
    }
  }
}
