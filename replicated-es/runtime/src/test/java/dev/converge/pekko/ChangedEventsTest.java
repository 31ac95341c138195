package dev.converge.pekko;

import static dev.converge.pekko.Deploys.ID;
import static dev.converge.pekko.Deploys.balance;
import static dev.converge.pekko.Deploys.checkpoint;
import static dev.converge.pekko.Deploys.deploy;
import static dev.converge.pekko.Deploys.pay;
import static dev.converge.pekko.Deploys.state;
import static dev.converge.pekko.Deploys.type;
import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.pekko.Deploys.Balance;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.replica.snapshot.SnapshotHeader;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rolling deploys that change events. */
class ChangedEventsTest {
  private TestCluster cluster;

  sealed interface Old {
    record Placed(String item) implements Old {}
  }

  sealed interface New {
    record Placed(String item) implements New {}

    record Cancelled() implements New {}
  }

  @BeforeEach
  void cluster(@TempDir Path folder) {
    cluster = new TestCluster(folder);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void a_node_that_skipped_a_property_agrees_with_its_peer_once_it_is_deployed() {
    record Tipped(long cents, Optional<Long> tip) {}
    var old = balance("ledger", 1);
    var tipping =
        type(
                "ledger",
                Tipped.class,
                new Balance(0),
                (sum, paid) -> new Balance(sum.cents() + paid.cents() + paid.tip().orElse(0L)))
            .withStates(Balance.class);
    Node one = cluster.start("n1", tipping);
    Node two = cluster.start("n2", old);
    for (int i = 0; i < 12; i++) {
      join(one.get(tipping, ID).run(new Tipped(10, Optional.empty())));
    }
    checkpoint(cluster, two, old, 12);
    for (int i = 0; i < 12; i++) {
      join(one.get(tipping, ID).run(new Tipped(10, Optional.of(1L))));
    }
    checkpoint(cluster, one, tipping, 24);
    Node before = two;
    eventually(() -> {
      assertThat(join(before.get(old, ID).get()).isFinal()).isTrue();
      assertThat(before.entities.status().notSettled()).isZero();
    });
    assertThat(state(two, old)).isEqualTo(new Balance(240));

    two = deploy(cluster, two, old);
    assertThat(two.database.checkpoints(old.key(ID)))
        .extracting(stored -> SnapshotHeader.read(stored.bytes()).size())
        .as("only of the events without a tip")
        .containsExactly(12L);
    two = deploy(cluster, two, tipping);

    assertThat(state(two, tipping)).isEqualTo(new Balance(252)).isEqualTo(state(one, tipping));
  }

  @Test
  void an_unknown_kind_of_event_is_parked_while_known_kinds_keep_working() {
    var old = type("order", Old.class, "", (log, event) -> log + "p");
    var newer =
        type("order", New.class, "", (log, e) -> log + (e instanceof New.Placed ? "p" : "c"));
    Node one = cluster.start("n1", newer);
    Node two = cluster.start("n2", old);
    join(one.get(newer, ID).run(new New.Placed("tea")));
    join(one.get(newer, ID).run(new New.Cancelled()));
    join(one.get(newer, "other").run(new New.Placed("tea")));
    cluster.settle();

    EntityAnswer<String> answer = join(two.get(old, ID).get());
    assertThat(answer.state()).isEqualTo("p");
    assertThat(answer.parked()).isEqualTo(1);
    assertThat(answer.isFinal()).isFalse();
    assertThat(join(two.get(old, "other").get()).state()).isEqualTo("p");
    join(two.get(old, ID).run(new Old.Placed("milk")));
    assertThat(two.entities.status().damaged()).isEmpty();

    two = deploy(cluster, two, newer);
    cluster.settle();
    assertThat(state(two, newer)).isEqualTo("pcp").isEqualTo(state(one, newer));
  }

  @Test
  void a_constructor_that_rejects_a_stored_event_is_named_as_the_cause() {
    record Checked(long cents) {
      Checked {
        if (cents < 5) {
          throw new IllegalArgumentException("at least 5 cents");
        }
      }
    }
    var old = balance("ledger", 1);
    var strict = type("ledger", Checked.class, 0L, (sum, paid) -> sum + paid.cents());
    Node one = cluster.start("n1", old);
    Node two = cluster.start("n2", strict);
    join(two.get(strict, ID).run(new Checked(5)));
    pay(one, old, 1);
    cluster.settle();

    assertThatThrownBy(() -> state(two, strict))
        .cause()
        .isInstanceOf(IncompatibleDataException.class)
        .hasMessageContainingAll("ledger/a", "intact", "at least 5 cents")
        .hasMessageNotContaining("repair");
    assertThat(two.entities.status().damaged()).isEmpty();
    assertThat(state(deploy(cluster, two, old), old)).isEqualTo(new Balance(6));
  }
}
