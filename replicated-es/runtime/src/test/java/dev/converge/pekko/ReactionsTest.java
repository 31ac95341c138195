package dev.converge.pekko;

import static dev.converge.pekko.Deploys.deploy;
import static dev.converge.pekko.Deploys.pay;
import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.pekko.Deploys.Balance;
import dev.converge.pekko.Deploys.Paid;
import dev.converge.pekko.TestCluster.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Named reactions across deploys, compaction, outages and retirements. */
@Tag("integration")
class ReactionsTest {
  private static final EntityType<Paid, Paid, Balance> PLAIN = Deploys.balance("ledger", 1);
  private static final EntityKey LEDGER = new EntityKey("ledger", Deploys.ID);

  @TempDir Path folder;
  private TestCluster cluster;

  // The balances that each reaction has seen:
  private final List<Long> mails = new CopyOnWriteArrayList<>();
  private final List<Long> audits = new CopyOnWriteArrayList<>();

  private volatile boolean isMailDown;

  private final EntityType<Paid, Paid, Balance> reacting =
      PLAIN
          .onFinal("mail", Paid.class, (paid, at) -> mail(at))
          .onStored(
              "audit",
              Paid.class,
              (paid, at) -> CompletableFuture.completedFuture(audits.add(at.state().cents())));

  private CompletionStage<?> mail(ReactionContext<Balance> at) {
    if (isMailDown) {
      return CompletableFuture.failedFuture(new IllegalStateException("no mailbox"));
    }
    return CompletableFuture.completedFuture(mails.add(at.state().cents()));
  }

  private static List<Long> balances(long from, long to) {
    return LongStream.rangeClosed(from, to).boxed().toList();
  }

  @BeforeEach
  void start() {
    cluster = new TestCluster(folder);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aFailingReactionDelaysNoOtherAndLaterGetsTheStatesOfACompactedEntity() {
    Node plain = cluster.start("n1", PLAIN);
    pay(plain, PLAIN, 30);
    Deploys.checkpoint(cluster, plain, PLAIN, 30);
    assertThat(Deploys.compact(plain)).isPositive();

    isMailDown = true;
    Node failing = deploy(cluster, plain, reacting);
    pay(failing, reacting, 20);
    cluster.settle();
    FinalHooks hooks = failing.entities.hooks();
    eventually(() -> assertThat(hooks.named("mail").failures()).hasSize(1));
    eventually(() -> assertThat(audits).isEqualTo(balances(31, 50)));
    assertThat(hooks.names()).containsExactly("audit", "mail");
    assertThat(hooks.named("audit").failures()).isEmpty();
    eventually(() -> assertThat(failing.entities.status().notSettled()).isZero());

    Node node = deploy(cluster, failing, reacting);
    Deploys.checkpoint(cluster, node, reacting, 50);
    Deploys.compact(node);
    assertThat(join(node.entities.hooks().named("audit").skip(LEDGER))).isZero();
    assertThat(join(node.entities.hooks().named("mail").skip(LEDGER))).isEqualTo(1);
    eventually(
        () -> assertThat(node.entities.hooks().failures()).anyMatch(next -> next.waiting() == 19));
    isMailDown = false;
    node.entities.hooks().retry(LEDGER);
    eventually(() -> assertThat(mails).isEqualTo(balances(32, 50)));
    assertThat(audits).isEqualTo(balances(31, 50));
  }

  sealed interface Step {}

  record Placed(int number) implements Step {}

  record Cancelled(int number) implements Step {}

  @Test
  @Tag("integration")
  void aReactionWithDeclaredTargetsIsNotOvertakenBeforeItsFirstCommand() {
    EntityType<String, String, String> stock =
        Deploys.type("stock", String.class, "", (log, line) -> log + line);
    AtomicBoolean isBroken = new AtomicBoolean(true);
    EntityType<Step, Step, Integer> order =
        Deploys.type("order", Step.class, 0, (count, step) -> count + 1)
            .onFinal(
                "reserve",
                Placed.class,
                (placed, at) -> isBroken.get() ? failure() : at.run(stock, at.id(), "+"))
            .withTargets("reserve", "stock")
            .onFinal("release", Cancelled.class, (cancelled, at) -> at.run(stock, at.id(), "-"));
    Node node = cluster.start("n1", order, stock);
    join(node.get(order, "other").run(new Cancelled(0)));
    awaitState(node, stock, "other", "-");
    List.of(new Placed(1), new Cancelled(1)).forEach(it -> join(node.get(order, "a").run(it)));
    cluster.settle();

    eventually(
        () -> assertThat(node.entities.status().hookFailures()).containsKey("order/a (release)"));
    isBroken.set(false);
    node.entities.hooks().retry(new EntityKey("order", "a"));
    awaitState(node, stock, "a", "+-");
  }

  @Test
  void aCommandWaitsForEarlierCommandsButNotIndefinitelyForAFailingMail() {
    EntityType<String, String, String> stock =
        Deploys.type("stock", String.class, "", (log, line) -> log + line);
    AtomicBoolean isBroken = new AtomicBoolean();
    EntityType<Step, Step, Integer> order =
        Deploys.type("order", Step.class, 0, (count, step) -> count + 1)
            .onFinal(
                "mail",
                Placed.class,
                (placed, at) ->
                    at.id().equals("no-mail") ? failure() : CompletableFuture.completedFuture(true))
            .onFinal(
                "reserve",
                Placed.class,
                (placed, at) ->
                    isBroken.get() && at.id().equals("stuck")
                        ? failure()
                        : at.run(stock, at.id(), "+" + placed.number()))
            .onFinal(
                "release",
                Cancelled.class,
                (cancelled, at) -> at.run(stock, at.id(), "-" + cancelled.number()));
    Node first = cluster.start("n1", order, stock);
    List.of(new Placed(1), new Cancelled(1)).forEach(it -> join(first.get(order, "stuck").run(it)));
    awaitState(first, stock, "stuck", "+1-1");

    // Which reactions send commands must survive a restart.
    Node node = deploy(cluster, first, order, stock);
    isBroken.set(true);
    for (String id : List.of("stuck", "no-mail", "healthy")) {
      List.of(new Placed(2), new Cancelled(2)).forEach(it -> join(node.get(order, id).run(it)));
    }
    awaitState(node, stock, "healthy", "+2-2");
    awaitState(node, stock, "no-mail", "+2-2");
    eventually(() ->
        assertThat(node.entities.status().hookFailures())
            .hasEntrySatisfying(
                "order/stuck (release)",
                why -> assertThat(why).contains("wait for the reaction 'reserve'")));
    assertThat(join(node.get(stock, "stuck").get()).state()).isEqualTo("+1-1");

    // The waiting call survives a crash, and is not skipped with the one that it waits for.
    node.close();
    Node last = cluster.start("n1", order, stock);
    cluster.settle();
    assertThat(join(last.entities.hooks().skip(new EntityKey("order", "stuck")))).isEqualTo(1);
    awaitState(last, stock, "stuck", "+1-1-2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nodesHandOverTheTurnWithoutMajorityReadsUnlessOneIsOfRelease4(boolean isMixed) {
    EntityType<String, String, String> stock =
        Deploys.type("stock", String.class, "", (log, line) -> log + line);
    EntityType<Step, Step, Integer> order =
        Deploys.type("order", Step.class, 0, (count, step) -> count + 1)
            .onFinal("reserve", Placed.class, (placed, at) -> at.run(stock, "s", "+" + at.state()));
    List<Node> nodes =
        Stream.of("n1", "n2", "n3").map(name -> cluster.start(name, order, stock)).toList();
    AtomicInteger notices = new AtomicInteger();
    for (Node node : nodes) {
      node.shipsAwaitedRows = true;
      node.answerers.replaceAll((topic, answerer) ->
          question -> {
            notices.addAndGet(topic.startsWith("reaction-done/") ? 1 : 0);
            return answerer.answer(question);
          });
    }
    nodes.get(0).answerers.keySet().removeIf(topic -> isMixed && topic.startsWith("reaction-"));
    // It also loses the notices that are sent to it, which costs a second each.
    int events = isMixed ? 9 : 30;
    StringBuilder expected = new StringBuilder();
    for (int i = 1; i <= events; i++) {
      join(nodes.get(i % 3).get(order, "o").run(new Placed(i)));
      cluster.shipAll();
      expected.append("+").append(i);
    }

    awaitState(nodes.get(0), stock, "s", expected.toString());

    int reads = nodes.stream().mapToInt(node -> node.majorityReads.get()).sum();
    if (isMixed) {
      assertThat(reads).isGreaterThanOrEqualTo(6);
    } else {
      // The last two calls need not ask a node that has reported the end of its calls.
      assertThat(reads).isLessThanOrEqualTo(2);
      assertThat(notices).hasPositiveValue();
    }
  }

  private static CompletionStage<?> failure() {
    return CompletableFuture.failedFuture(new IllegalStateException("the service is down"));
  }

  private void awaitState(Node node, EntityType<?, ?, String> type, String id, String state) {
    cluster.settle();
    eventually(() -> assertThat(join(node.get(type, id).get()).state()).isEqualTo(state));
  }

  @Test
  void onStoredRunsForWhatAMajorityHasWhileOneNodeOfThreeIsDown() {
    Node n1 = cluster.start("n1", reacting);
    Node n2 = cluster.start("n2", reacting);
    cluster.start("n3", reacting).close();
    // The first event reaches a majority, and the second does not.
    pay(n1, reacting, 1);
    cluster.ship(n1, n2);
    pay(n1, reacting, 1);
    eventually(() -> assertThat(audits).containsExactly(1L));
    eventually(() -> assertThat(n1.entities.hooks().named("audit").waiting()).isEqualTo(1));

    cluster.ship(n1, n2);
    eventually(() -> assertThat(audits).containsExactly(1L, 2L));
    assertThat(mails).isEmpty();

    cluster.start("n3", reacting);
    cluster.settle();
    eventually(() -> assertThat(mails).containsExactly(1L, 2L));
  }

  @Test
  void aRetiredReplicasReactionsAreTakenOverAndARemovedOneStartsAgainAtTheEnd() {
    Node n1 = cluster.start("n1", reacting);
    Node n2 = cluster.start("n2", reacting);
    pay(n2, reacting, 2);
    cluster.shipAll();
    cluster.retire(n2);
    cluster.settle();
    eventually(() -> assertThat(mails).containsExactly(1L, 2L));
    eventually(() -> assertThat(audits).contains(1L, 2L));

    n1 = deploy(cluster, n1, PLAIN);
    pay(n1, PLAIN, 3);
    n1 = deploy(cluster, n1, reacting);
    pay(n1, reacting, 1);
    cluster.settle();
    eventually(() -> assertThat(mails).containsExactly(1L, 2L, 6L));
  }
}
