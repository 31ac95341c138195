package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.pekko.Deploys.Balance;
import dev.converge.pekko.Deploys.Paid;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.replica.linearizable.FaultyCommands;
import dev.converge.replica.wire.CborRecords;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a node does with the little that it may know of a member's linearizable option. */
@Tag("integration")
class LinearizableOptionsTest {
  private static final EntityType<Paid, Paid, Balance> ORDINARY = Deploys.balance("ledger", 1);
  private static final EntityType<Paid, Paid, Balance> LINEARIZABLE = ORDINARY.linearizable();

  /** The member n2 has the option for the type ledger. */
  private static final String STORED = "bf676d656d62657273bf626e3281666c6564676572ffff";

  @TempDir Path fsilent;

  private TestCluster cluster;

  @BeforeEach
  void start() {
    cluster = new TestCluster(fsilent);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static void assertRefused(Node node, EntityType<Paid, Paid, Balance> type, String why) {
    RunOptions briefly = RunOptions.DEFAULT.withLimit(Duration.ofMillis(300));
    assertThatThrownBy(() -> join(node.get(type, "a").run(new Paid(1), briefly)))
        .cause()
        .isExactlyInstanceOf(EntityUnavailableException.class)
        .hasMessageContaining(why);
    assertThat(node.database.persistenceIds("", "", 1)).isEmpty();
  }

  @Test
  void a_command_waits_for_the_option_of_a_member_that_was_never_heard() {
    Node member = cluster.start("n2", ORDINARY);
    join(member.entities.stop());
    member.close();

    assertRefused(cluster.start("n1", LINEARIZABLE), LINEARIZABLE, "needs every replica");
  }

  @Test
  void a_member_that_lacks_the_type_blocks_nothing() {
    Node node = cluster.start("n1", LINEARIZABLE);
    cluster.start("n2");
    join(node.entities.exchangeTypes());

    CompletableFuture<?> paid = node.get(LINEARIZABLE, "a").run(new Paid(1)).toCompletableFuture();

    eventually(() -> {
      cluster.settle();
      assertThat(paid).isCompleted();
    });
  }

  @ParameterizedTest
  @EnumSource
  void the_queue_moves_on_after_a_step_of_a_turn_has_thrown(FaultyCommands fault) {
    Node node = cluster.start("n1", LINEARIZABLE);
    join(node.entities.exchangeTypes());

    CompletableFuture<?> failed =
        fault.submit(node.entities.own().hosting(), LINEARIZABLE.key("a"));
    CompletableFuture<?> paid = node.get(LINEARIZABLE, "a").run(new Paid(1)).toCompletableFuture();

    eventually(() -> {
      cluster.settle();
      assertThat(failed).isCompletedExceptionally();
      assertThat(paid).isCompleted();
    });
  }

  @Test
  void a_member_that_announces_nothing_is_asked_again_after_a_refusal() {
    Node node = cluster.start("n1", ORDINARY);
    Node silent = cluster.start("n2");
    join(silent.entities.stop());
    respond(silent, "revision 1, linearizable, sealed []");
    join(node.entities.exchangeTypes());
    assertRefused(node, ORDINARY, "n2");

    respond(silent, "revision 1");

    eventually(() ->
        assertThat(node.get(ORDINARY, "a").run(new Paid(1)))
            .succeedsWithin(Duration.ofSeconds(20)));
  }

  private static void respond(Node node, String description) {
    byte[] response = CborRecords.write(Map.of("types", Map.of("ledger", description)));
    node.answer("entity-types", request -> CompletableFuture.completedFuture(response));
  }

  @Test
  void the_stored_format_outlasts_a_restart_until_the_member_is_retired() {
    Node before = cluster.start("n1", ORDINARY);
    Node member = cluster.start("n2", LINEARIZABLE);
    join(before.entities.exchangeTypes());
    eventually(() ->
        assertThat(before.database.state("linearizable-types").map(HexFormat.of()::formatHex))
            .contains(STORED));
    join(member.entities.stop());
    member.close();

    Node node = Deploys.deploy(cluster, before, ORDINARY);

    assertRefused(node, ORDINARY, "n2");
    assertThat(node.entities.types().differences())
        .extracting(TypesStatus.Difference::there)
        .containsExactly("linearizable");
    cluster.retire(member);
    Deploys.pay(node, ORDINARY, 1);
    assertThat(node.entities.types().differences()).isEmpty();
  }
}
