package dev.converge.pekko;

import static dev.converge.pekko.Deploys.ID;
import static dev.converge.pekko.Deploys.balance;
import static dev.converge.pekko.Deploys.checkpoint;
import static dev.converge.pekko.Deploys.compact;
import static dev.converge.pekko.Deploys.deploy;
import static dev.converge.pekko.Deploys.pay;
import static dev.converge.pekko.Deploys.state;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.pekko.Deploys.Balance;
import dev.converge.pekko.Deploys.Paid;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.pekko.TypesStatus.Difference;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.snapshot.SnapshotHeader;
import dev.converge.replica.wire.CborRecords;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes whose handler counted every cent twice, and the deploy that fixes it. */
@Tag("integration")
class DifferingNodesTest {
  private static final EntityType<Paid, Paid, Balance> FAULTY = balance("ledger", 2);
  private static final EntityType<Paid, Paid, Balance> FIXED =
      balance("ledger", 1).revision(2).migrateState(1, json -> json);

  private TestCluster cluster;
  private Node one;
  private Node two;

  @BeforeEach
  void twelve_events_in_checkpoints(@TempDir Path folder) {
    cluster = new TestCluster(folder);
    one = cluster.start("n1", FAULTY);
    two = cluster.start("n2", FAULTY);
    write(one, 12, 12);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void write(Node node, int events, int total) {
    pay(node, FAULTY, events);
    checkpoint(cluster, one, FAULTY, total);
    checkpoint(cluster, two, FAULTY, total);
  }

  @Test
  void a_type_is_not_compacted_while_a_member_differs_or_its_types_are_unknown() {
    two = deploy(cluster, two, FIXED);
    assertThat(compact(one)).isZero();
    Difference difference = one.entities.types().differences().get(0);
    assertThat(difference.type()).isEqualTo("ledger");
    assertThat(difference.here()).startsWith("revision 1");
    assertThat(difference.there()).startsWith("revision 2");

    record Purse(long cents, long fees) {}
    two = deploy(cluster, two, Deploys.ledger("ledger", new Purse(0, 0), (old, cents) -> old));
    assertThat(compact(one)).as("another state under the same revision").isZero();

    two.close();
    assertThat(compact(one)).as("a member is down").isZero();

    two = cluster.start("n2", FAULTY);
    two.entities.declareSettings("ledger", "resolver manual");
    assertThat(compact(one)).as("other settings").isZero();

    one.entities.declareSettings("ledger", "resolver manual");
    assertThat(compact(one)).isEqualTo(12);
    assertThat(one.entities.types()).isEqualTo(TypesStatus.NONE);

    two.answer("entity-types", request -> CompletableFuture.failedFuture(new Exception("topic?")));
    write(one, 10, 22);
    assertThat(compact(one)).as("a member does not respond").isZero();
  }

  @Test
  void definitions_are_sent_again_only_if_they_have_changed() {
    List<byte[]> requests = new CopyOnWriteArrayList<>();
    List<Integer> responses = new CopyOnWriteArrayList<>();
    PeerQuestions.Answerer real = two.answerers.get("entity-types");
    two.answer(
        "entity-types",
        request -> {
          requests.add(request);
          return real.answer(request).whenComplete((bytes, _) -> responses.add(bytes.length));
        });
    join(one.entities.exchangeTypes());
    join(one.entities.exchangeTypes());
    assertThat(responses.getLast()).isZero();
    assertThat(one.entities.types()).isEqualTo(TypesStatus.NONE);

    // A reader that does not know the digest must find no types of any member.
    record WithoutDigest(String member, Map<String, String> types) {}
    assertThat(CborRecords.read(requests.getLast(), WithoutDigest.class))
        .isEqualTo(new WithoutDigest("", Map.of()));
    byte[] older = CborRecords.write(new WithoutDigest("", Map.of()));
    assertThat(join(real.answer(older))).isNotEmpty();

    two.entities.declareSettings("ledger", "resolver manual");
    for (int i = 0; i < 2; i++) {
      join(one.entities.exchangeTypes());
      assertThat(one.entities.types().differences()).hasSize(1);
    }
    assertThat(responses.getLast()).isZero();
  }

  @Test
  void a_repair_folds_a_whole_history_again_after_a_fix_without_a_revision() {
    var unrevised = balance("ledger", 1);
    one = deploy(cluster, one, unrevised);
    assertThat(state(one, unrevised)).isEqualTo(new Balance(24));

    assertThat(join(one.entities.repair(unrevised, ID)).repaired()).hasSize(1);

    assertThat(state(one, unrevised)).isEqualTo(new Balance(12));
    assertThat(join(one.entities.repair(unrevised, ID)).repaired()).isEmpty();
  }

  private void compactAtDifferentPlacesAndFix() {
    assertThat(compact(one)).isEqualTo(12);
    write(two, 10, 22);
    assertThat(compact(two)).isEqualTo(22);
    pay(one, FAULTY, 3);
    one = deploy(cluster, one, FIXED);
    two = deploy(cluster, two, FIXED);
    cluster.settle();
    assertThat(state(one, FIXED)).isEqualTo(new Balance(2 * 12 + 13));
    assertThat(state(two, FIXED)).isEqualTo(new Balance(2 * 22 + 3));
  }

  @Test
  void nodes_that_compacted_at_different_places_are_found_and_adopt_the_longer_history() {
    compactAtDifferentPlacesAndFix();
    join(one.entities.exchangeTypes());
    join(one.entities.compareBatch());
    assertThat(one.entities.status().differing()).containsOnlyKeys("ledger/a at n2");

    repairFrom("n1", 37);
    assertThat(two.database.checkpoints(FIXED.key(ID)))
        .extracting(stored -> SnapshotHeader.read(stored.bytes()))
        .as("the adopted checkpoint drops no rival above the floor")
        .anyMatch(header -> header.size() == 22 && header.dropped().get(two.database.self()) == 0);

    join(one.entities.compareBatch());
    assertThat(one.entities.status().differing()).isEmpty();
  }

  @Test
  void nodes_also_adopt_the_state_of_the_node_that_compacted_more() {
    compactAtDifferentPlacesAndFix();

    repairFrom("n2", 47);
  }

  private void repairFrom(String source, long cents) {
    for (Node node : List.of(one, two)) {
      join(node.entities.repair(FIXED, ID, source));
      assertThat(state(node, FIXED)).isEqualTo(new Balance(cents));
    }
    pay(one, FIXED, 1);
    pay(two, FIXED, 1);
    cluster.settle();
    two = deploy(cluster, two, FIXED);
    assertThat(state(one, FIXED)).isEqualTo(new Balance(cents + 2)).isEqualTo(state(two, FIXED));
  }

  @Test
  void a_repair_from_a_node_with_other_code_or_from_no_node_changes_nothing() {
    compact(one);
    two = deploy(cluster, two, FIXED);

    for (String source : List.of("n2", "n9")) {
      assertThatThrownBy(() -> join(one.entities.repair(FAULTY, ID, source)))
          .cause()
          .isInstanceOf(EntityUnavailableException.class)
          .hasMessageContainingAll("ledger/a is unchanged", source);
    }
    assertThat(state(one, FAULTY)).isEqualTo(new Balance(24));
  }

  @Test
  void a_damaged_checkpoint_of_a_compacted_entity_is_replaced_from_a_peer() {
    compact(one);
    pay(one, FAULTY, 1);
    StoredSnapshot only = one.database.checkpoints(FAULTY.key(ID)).get(0);
    join(one.database.saveCheckpoint(FAULTY.key(ID), only.position(), new byte[] {1}));
    one.close();
    one = cluster.start("n1", FAULTY);
    assertThatThrownBy(() -> state(one, FAULTY)).hasMessageContaining("--from");
    assertThat(one.entities.types().incompatible()).containsOnlyKeys("ledger/a");

    join(one.entities.repair(FAULTY, ID, "n2"));

    assertThat(state(one, FAULTY)).isEqualTo(new Balance(26));
    assertThat(one.entities.types().incompatible()).isEmpty();
  }
}
