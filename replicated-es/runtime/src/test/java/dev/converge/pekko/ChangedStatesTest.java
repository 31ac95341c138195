package dev.converge.pekko;

import static dev.converge.pekko.Deploys.ID;
import static dev.converge.pekko.Deploys.balance;
import static dev.converge.pekko.Deploys.checkpoint;
import static dev.converge.pekko.Deploys.compact;
import static dev.converge.pekko.Deploys.deploy;
import static dev.converge.pekko.Deploys.ledger;
import static dev.converge.pekko.Deploys.pay;
import static dev.converge.pekko.Deploys.state;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.Deploys.Balance;
import dev.converge.pekko.Deploys.Paid;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.replica.journal.history.StoredSnapshot;
import java.math.BigDecimal;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys that change a state or a handler, before and after compaction. */
class ChangedStatesTest {
  private static final EntityType<Paid, Paid, Balance> FIRST = balance("ledger", 1);

  record Counted(long cents, int postings, BigDecimal fees) {}

  record Renamed(long amount) {}

  private static final EntityType<Paid, Paid, Counted> COUNTED =
      ledger(
          "ledger",
          new Counted(0, 0, BigDecimal.ZERO),
          (old, cents) ->
              new Counted(old.cents() + cents, old.postings() + 1, old.fees().add(BigDecimal.ONE)));

  private static final EntityType<Paid, Paid, Renamed> RENAMED =
      ledger("ledger", new Renamed(0), (old, cents) -> new Renamed(old.amount() + cents));

  private TestCluster cluster;
  private Node node;

  @BeforeEach
  void twelve_cents_in_a_checkpoint(@TempDir Path folder) {
    cluster = new TestCluster(folder);
    node = cluster.start("n1", FIRST);
    pay(node, FIRST, 12);
    checkpoint(cluster, node, FIRST, 12);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void a_whole_history_is_folded_again_when_components_or_the_revision_change() {
    record Purse(long cents, BigDecimal fees) {}
    var purse =
        ledger(
            "ledger",
            new Purse(0, BigDecimal.ZERO),
            (old, cents) -> new Purse(old.cents() + cents, old.fees().add(BigDecimal.ONE)));
    node = deploy(cluster, node, purse);
    assertThat(compact(node)).as("onto a checkpoint of other code").isZero();
    assertThat(state(node, purse)).isEqualTo(new Purse(12, BigDecimal.valueOf(12)));

    var doubled = balance("ledger", 2).revision(2).migrateState(1, json -> json.put("cents", -1));
    node = deploy(cluster, node, doubled);
    assertThat(compact(node)).isZero();
    assertThat(state(node, doubled)).isEqualTo(new Balance(24));
    checkpoint(cluster, node, doubled, 12);

    node = deploy(cluster, node, FIRST);
    assertThat(state(node, FIRST)).as("after a rollback").isEqualTo(new Balance(12));
  }

  @Test
  void new_components_of_a_compacted_entity_start_empty_and_a_rollback_keeps_later_writes() {
    assertThat(compact(node)).isEqualTo(12);

    node = deploy(cluster, node, COUNTED);
    assertThat(state(node, COUNTED)).isEqualTo(new Counted(12, 0, BigDecimal.ZERO));
    pay(node, COUNTED, 10);
    checkpoint(cluster, node, COUNTED, 22);
    assertThat(state(node, COUNTED)).isEqualTo(new Counted(22, 10, BigDecimal.TEN));
    assertThat(join(node.get(COUNTED, ID).history(12, 100)).events()).hasSize(10);

    node = deploy(cluster, node, FIRST);
    assertThat(state(node, FIRST)).isEqualTo(new Balance(22));
  }

  @Test
  void a_compacted_entity_is_neither_served_nor_written_by_code_that_would_lose_its_data() {
    compact(node);

    node = deploy(cluster, node, RENAMED);
    assertRefused(RENAMED, Renamed.class.getName(), "migrateState");

    var stateless = Deploys.type("ledger", Paid.class, 0L, (sum, paid) -> sum + paid.cents());
    node = deploy(cluster, node, stateless);
    assertRefused(stateless, "java.lang.Long", "withStates()");

    node = deploy(cluster, node, FIRST);
    assertThat(state(node, FIRST)).isEqualTo(new Balance(12));
  }

  @Test
  void a_node_starts_only_with_the_migrations_that_its_compacted_entities_need() {
    compact(node);
    var third = RENAMED.revision(3).migrateState(2, json -> json);

    assertThatThrownBy(() -> deploy(cluster, node, third))
        .isInstanceOf(IncompatibleDataException.class)
        .hasMessageContainingAll("ledger/a", "migrateState(1,");

    var migrating = third.migrateState(1, json -> json.set("amount", json.remove("cents")));
    node = cluster.start("n1", migrating);
    pay(node, migrating, 10);
    assertThat(state(node, migrating)).isEqualTo(new Renamed(22));
    checkpoint(cluster, node, migrating, 22);
    assertThat(compact(node)).isEqualTo(10);

    node = deploy(cluster, node, FIRST);
    assertRefused(FIRST, Balance.class.getName(), "revision 3");

    node = deploy(cluster, node, third);
    assertThat(state(node, third)).isEqualTo(new Renamed(22));
  }

  @Test
  void a_damaged_checkpoint_is_replaced_by_a_fold_only_while_the_history_is_whole() {
    damageCheckpoints();
    node = deploy(cluster, node, FIRST);
    assertThat(state(node, FIRST)).isEqualTo(new Balance(12));
    checkpoint(cluster, node, FIRST, 12);
    assertThat(compact(node)).isEqualTo(12);

    damageCheckpoints();
    node = deploy(cluster, node, FIRST);
    assertRefused(FIRST, "damaged", "--from");
  }

  @Test
  void a_type_that_does_not_ask_for_it_or_is_not_hosted_is_not_compacted() {
    node =
        deploy(
            cluster,
            node,
            new EntityType<>(FIRST.name(), FIRST.events(), id -> FIRST.factory().apply(id))
                .withStates(FIRST.states()));
    assertThat(compact(node)).isZero();

    node = deploy(cluster, node);
    assertThat(compact(node)).isZero();
  }

  @Test
  void a_type_whose_code_fails_does_not_stop_compaction() {
    var failing =
        new EntityType<Paid, Paid, Balance>(
                "ledger",
                FIRST.events(),
                id -> {
                  throw new NoClassDefFoundError("com/example/Missing");
                })
            .withStates(Balance.class)
            .withDeleteEventsOnSnapshot();
    var other = balance("other", 1);
    node = deploy(cluster, node, failing, other);
    pay(node, other, 10);
    checkpoint(cluster, node, other, 10);

    assertThat(compact(node)).isEqualTo(10);
  }

  private void damageCheckpoints() {
    for (StoredSnapshot stored : node.database.checkpoints(FIRST.key(ID))) {
      stored.bytes()[40] ^= 1;
      join(node.database.saveCheckpoint(FIRST.key(ID), stored.position(), stored.bytes()));
    }
  }

  private void assertRefused(EntityType<Paid, Paid, ?> type, String... words) {
    VersionVector before = node.database.held();
    assertThatThrownBy(() -> state(node, type))
        .cause()
        .isInstanceOf(EntityUnavailableException.class)
        .hasMessageContainingAll(words);
    assertThatThrownBy(() -> pay(node, type, 1)).cause().hasMessageContainingAll(words);
    assertThatThrownBy(() -> join(node.get(type, ID).history(0, 10)))
        .cause()
        .hasMessageContainingAll(words);
    assertThat(node.database.held()).isEqualTo(before);
    assertThat(node.entities.status().damaged()).isEmpty();
  }
}
