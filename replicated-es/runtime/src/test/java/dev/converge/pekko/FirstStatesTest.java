package dev.converge.pekko;

import static dev.converge.pekko.Deploys.ID;
import static dev.converge.pekko.Deploys.checkpoint;
import static dev.converge.pekko.Deploys.compact;
import static dev.converge.pekko.Deploys.pay;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.pekko.Deploys.Balance;
import dev.converge.pekko.Deploys.Paid;
import dev.converge.pekko.EntityTroubleTest.Counter;
import dev.converge.pekko.FinalFeed.ResultWithStates;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.replica.feed.rows.FeedScope;
import dev.converge.replica.feed.rows.StatesCursor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The states with which a read model begins, and the states after events. */
@Tag("integration")
class FirstStatesTest {
  private static final EntityType<Paid, Paid, Balance> LEDGER = Deploys.balance("ledger", 1);

  @TempDir Path folder;
  private TestCluster cluster;

  @BeforeEach
  void start() {
    cluster = new TestCluster(folder);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static void payTo(Node node, String id, long cents) {
    join(node.get(LEDGER, id).run(new Paid(cents)));
  }

  private static FirstStates states(Node node, String from, int limit) {
    return join(node.entities.feed().firstStates(from, limit, "", entity -> true));
  }

  private static ResultWithStates events(Node node, String from) {
    FinalFeed feed = node.entities.feed();
    return join(feed.readWithStates(feed.cursor(from), 1_000, entity -> true));
  }

  private static List<String> lines(FirstStates page) {
    return page.entries().stream().map(one -> one.entity().id() + " " + one.state()).toList();
  }

  private static List<Object> balances(long first, long last) {
    return LongStream.rangeClosed(first, last).<Object>mapToObj(Balance::new).toList();
  }

  @Test
  void states_end_exactly_at_the_cut_on_any_node_whatever_is_written_or_compacted_meanwhile() {
    Node n1 = cluster.start("n1", LEDGER);
    Node n2 = cluster.start("n2", LEDGER);
    payTo(n2, "0", 7);
    payTo(n2, "z", 9);
    pay(n1, LEDGER, 20);
    checkpoint(cluster, n2, LEDGER, 20);
    assertThat(compact(n2)).isGreaterThanOrEqualTo(20);
    pay(n1, LEDGER, 3);
    cluster.settle();
    FirstStates first = states(n1, FirstStates.START, 1);
    assertThat(lines(first)).containsExactly("0 " + new Balance(7));

    // After the cut: more events, a snapshot that covers them, and a new entity.
    pay(n1, LEDGER, 17);
    checkpoint(cluster, n1, LEDGER, 40);
    payTo(n1, "new", 100);
    cluster.settle();
    String resumed = first.entries().get(0).cursor();
    FirstStates rest = states(n2, resumed, 10);
    assertThat(lines(rest)).containsExactly(ID + " " + new Balance(23), "z " + new Balance(9));
    assertThat(states(n1, resumed, 10)).isEqualTo(rest);
    assertThat(FirstStates.isCursor(rest.next())).isFalse();

    List<Object> expected = new ArrayList<>(balances(24, 40));
    expected.add(new Balance(100));
    assertThat(events(n1, rest.next()).states()).isEqualTo(expected);
    assertThat(events(n2, rest.next()).states()).isEqualTo(expected);
  }

  @Test
  void a_compaction_beyond_the_cut_is_an_error_among_the_states_and_after_them() {
    Node node = cluster.start("n1", LEDGER);
    payTo(node, "0", 1);
    pay(node, LEDGER, 5);
    cluster.settle();
    String among = states(node, FirstStates.START, 1).next();
    String after = states(node, among, 10).next();
    pay(node, LEDGER, 15);
    checkpoint(cluster, node, LEDGER, 20);
    assertThat(compact(node)).isGreaterThanOrEqualTo(20);

    assertThatThrownBy(() -> states(node, among, 10)).hasCauseInstanceOf(FeedGoneException.class);
    assertThatThrownBy(() -> events(node, after)).hasCauseInstanceOf(FeedGoneException.class);
    assertThat(lines(states(node, FirstStates.START, 10))).contains(ID + " " + new Balance(20));
  }

  @Test
  void erased_and_unwanted_entities_appear_neither_as_states_nor_in_cursors() {
    Node node = cluster.start("n1", LEDGER);
    List.of("mine/1", "mine/2", "theirs").forEach(id -> payTo(node, id, 1));
    join(node.entities.erase(LEDGER, "mine/2", "on request", RunOptions.DEFAULT));
    cluster.settle();

    List<String> read = new ArrayList<>();
    String next = FirstStates.START;
    while (FirstStates.isCursor(next)) {
      FirstStates page =
          join(
              node.entities
                  .feed()
                  .firstStates(next, 1, "ledger", entity -> entity.id().startsWith("mine/")));
      assertThat(page.atEnd()).isFalse();
      read.addAll(lines(page));
      next = page.next();
      if (FirstStates.isCursor(next)) {
        assertThat(StatesCursor.parse(FeedScope.SINGLE, next).key()).contains("mine/");
      }
    }
    assertThat(read).containsExactly("mine/1 " + new Balance(1));
  }

  @Test
  void states_wait_for_newer_code_and_for_a_type_that_only_another_node_has() {
    var upgraded = Counter.type(2);
    Node n1 = cluster.start("n1", LEDGER, upgraded);
    Node n2 = cluster.start("n2", Counter.type(1));
    join(n1.get(upgraded, "newer").run(1));
    pay(n1, LEDGER, 1);
    cluster.settle();

    FinalFeed feed = n2.entities.feed();
    FirstStates old = join(feed.firstStates("states", 10, upgraded.name(), entity -> true));
    assertThat(old.blocked()).contains("newer code");
    FirstStates lacking = join(feed.firstStates("states", 10, "ledger", entity -> true));
    assertThat(lacking.blocked()).contains("'ledger'");
    assertThat(lacking.entries()).isEmpty();
    assertThat(lacking.atEnd()).isTrue();
    assertThat(states(n1, lacking.next(), 10).entries()).hasSize(2);
  }

  @Test
  void an_entity_whose_code_fails_is_reported_and_does_not_stop_the_reader() {
    Node n1 = cluster.start("n1", LEDGER, Fragile.CORRECTED);
    Node n2 = cluster.start("n2", LEDGER, Fragile.TYPE);
    join(n1.get(Fragile.CORRECTED, "merged").run("onEvent:stack"));
    join(n1.get(Fragile.CORRECTED, "rejected").run("decode:runtime"));
    join(n1.get(Fragile.CORRECTED, "factory:linkage").run("word"));
    pay(n1, LEDGER, 1);
    cluster.settle();

    FirstStates page = states(n2, FirstStates.START, 10);
    assertThat(page.entries())
        .filteredOn(one -> one.unreadable() != null)
        .extracting(one -> one.entity().id())
        .containsExactly("factory:linkage", "merged", "rejected");
    assertThat(lines(page)).contains(ID + " " + new Balance(1));
    assertThat(FirstStates.isCursor(page.next())).isFalse();
  }

  @Test
  void pages_with_states_are_bounded_and_follow_each_other() {
    Node node = cluster.start("n1", LEDGER);
    pay(node, LEDGER, 230);
    cluster.settle();

    ResultWithStates first = events(node, "start");
    assertThat(first.states()).isEqualTo(balances(1, 200));
    assertThat(first.result().page().atEnd()).isFalse();
    ResultWithStates second = events(node, first.result().page().next().text());
    assertThat(second.states()).isEqualTo(balances(201, 230));
    assertThat(second.result().page().atEnd()).isTrue();
  }
}
