package dev.converge.examples.auction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.Run;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuctionTest {
  @Tag("integration")
  @ParameterizedTest(name = "{0} partitions")
  @ValueSource(strings = {"1", "4"})
  void eachLotHasOneWinnerAndOneMailAfterANetworkPartition(String partitions) {
    Run run = Run.of(new Auction(), "--partitions", partitions);

    assertThat(run.lines())
        .containsSubsequence(
            "   Lots on node-3: [clock, lamp, vase]",
            "   HTTP status of the internal command close: 400",
            "   Leaders on node-1: ada [clock, vase], bob [], cy [lamp]",
            "   Leaders on node-3: ada [], bob [clock, vase], cy []",
            "   Closed lots on node-1: 3",
            "   Closed lots on node-3: 3",
            "   Mails to winners: []",
            "   Winners on node-3: ada [clock], bob [vase], cy [lamp]",
            "   Receipts: 5",
            "   Mails to winners: [ada wins clock for 90, bob wins vase for 150,"
                + " cy wins lamp for 25]",
            "   Rows in SQL: [clock ada 90, lamp cy 25, vase bob 150]",
            "   Accounts: [ada owes 90, bob owes 150, cy owes 25]",
            "Each lot has one winner and one mail.");
    assertThat(run.lines())
        .filteredOn(line -> line.startsWith("   {\"id\":"))
        .hasSize(3)
        .anySatisfy(line -> assertThat(line).contains("\"vase\"", "\"bob\"", "\"price\":150"));
    assertThat(run.exit()).isZero();
  }

  @Test
  void anInvalidPartitionCountIsAUsageError() {
    Run run = Run.of(new Auction(), "--partitions", "3");

    assertThat(run.lines()).contains("--partitions must be 1, 2, 4, 8, 16, 32 or 64, not 3");
    assertThat(run.exit()).isEqualTo(2);
  }
}
