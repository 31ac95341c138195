package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static dev.converge.pekko.javadsl.ReplicatedEventSourcing.noReply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.EventSourcedBehavior;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.RecoveryCompleted;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.pekko.javadsl.SignalHandler;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Classes that were written for one writer stay readable and equal under conflicting commands. */
@Tag("integration")
@Tag("any-partitions")
class SetAsideOnNodesTest {
  /** A deposit, or a withdrawal if it is negative. */
  record Change(long amount) {}

  /** Checks the balance in both handlers, and has modified its state when it throws. */
  static final class Account extends EventSourcedBehavior<Change, Change, Account.State> {
    static final class State {
      public long balance;
    }

    Account(PersistenceId id) {
      super(id);
    }

    @Override
    public State emptyState() {
      return new State();
    }

    @Override
    protected CommandHandler<Change, Change, State> commandHandler() {
      return (state, change) ->
          state.balance + change.amount() < 0 ? Effect().none() : Effect().persist(change);
    }

    @Override
    protected EventHandler<State, Change> eventHandler() {
      return (state, change, context) -> {
        state.balance += change.amount();
        if (state.balance < 0) {
          throw new IllegalStateException("the balance must not be negative");
        }
        return state;
      };
    }
  }

  record Publish(String by) {}

  /** Has no case for a second publication. */
  static final class Post extends EventSourcedBehavior<Publish, Publish, String> {
    Post(PersistenceId id) {
      super(id);
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    protected CommandHandler<Publish, Publish, String> commandHandler() {
      return (by, publish) -> by.isEmpty() ? Effect().persist(publish) : Effect().none();
    }

    @Override
    protected EventHandler<String, Publish> eventHandler() {
      return newEventHandlerBuilder()
          .forState(String::isEmpty)
          .onEvent(Publish.class, Publish::by)
          .build();
    }
  }

  /** Arms its deadline in every actor, so a status request on a second node adds a timer. */
  static final class Order extends EventSourcedBehavior<Order.Command, Order.Event, String> {
    sealed interface Command {}

    record Place() implements Command {}

    record Status(ActorRef<String> replyTo) implements Command {}

    record Deadline() implements Command {}

    sealed interface Event {}

    record Placed() implements Event {}

    record Expired() implements Event {}

    /** Lets the test decide when the deadline has come. */
    static volatile boolean isDue;

    private final TimerScheduler<Command> timers;

    Order(TimerScheduler<Command> timers, PersistenceId id) {
      super(id);
      this.timers = timers;
    }

    @Override
    public String emptyState() {
      return "blank";
    }

    @Override
    public SignalHandler<String> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(
              RecoveryCompleted.instance(),
              state -> timers.startTimerWithFixedDelay(new Deadline(), Duration.ofMillis(50)))
          .build();
    }

    @Override
    protected CommandHandler<Command, Event, String> commandHandler() {
      return (state, command) -> {
        if (command instanceof Status status) {
          return Effect().reply(status.replyTo(), state);
        } else if (command instanceof Place) {
          return state.equals("blank") ? Effect().persist(new Placed()) : Effect().none();
        }
        return isDue && state.equals("open") ? Effect().persist(new Expired()) : Effect().none();
      };
    }

    @Override
    protected EventHandler<String, Event> eventHandler() {
      var builder = newEventHandlerBuilder();
      builder.forState("blank"::equals).onEvent(Placed.class, () -> "open");
      builder.forState("open"::equals).onEvent(Expired.class, () -> "over");
      return builder.build();
    }
  }

  /** Its state cannot be copied, and it accepts each name once. */
  static final class Guests extends ReplicatedEntity<Publish, Publish, StringJoiner> {
    @Override
    public StringJoiner emptyState() {
      return new StringJoiner(",");
    }

    @Override
    public dev.converge.pekko.Effect<Publish> onCommand(StringJoiner state, Publish guest) {
      return dev.converge.pekko.Effect.persist(guest);
    }

    @Override
    public StringJoiner onEvent(StringJoiner state, Publish guest, EventContext context) {
      boolean isKnown = state.toString().contains(guest.by());
      state.add(guest.by());
      if (isKnown) {
        throw new IllegalStateException("invited twice");
      }
      return state;
    }
  }

  private static final EntityType<Change, Change, Account.State> ACCOUNT =
      ReplicatedEventSourcing.<Change, Change, Account.State>actorType(
              "account", it -> new Account(it.persistenceId()))
          .concurrentWriters()
          .withStates()
          .withDeleteEventsOnSnapshot();
  private static final EntityType<Publish, Publish, String> POST =
      ReplicatedEventSourcing.<Publish, Publish, String>actorType(
              "post", it -> new Post(it.persistenceId()))
          .concurrentWriters();
  private static final EntityType<Order.Command, Order.Event, String> ORDER =
      ReplicatedEventSourcing.<Order.Command, Order.Event, String>actorType(
              "order", (context, timers, it) -> new Order(timers, it.persistenceId()))
          .concurrentWriters();
  private static final EntityType<Publish, Publish, StringJoiner> GUESTS =
      EntityType.of("guests", Guests::new);

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static <C, S> S run(ConvergeNode node, EntityType<C, ?, S> type, C command) {
    return join(node.entities().get(type, "x").run(command)).state();
  }

  private static <S> S state(ConvergeNode node, EntityType<?, ?, S> type) {
    return join(node.entities().get(type, "x").get()).state();
  }

  @Test
  void pekkosDocumentedShapesSurviveConflictingCommands() {
    Order.isDue = false;
    try (var cluster = ClusterTestKit.start(3, ACCOUNT, POST, ORDER, GUESTS)) {
      run(cluster.node(1), ACCOUNT, new Change(100));
      run(cluster.node(1), ORDER, new Order.Place());
      run(cluster.node(1), GUESTS, new Publish("ada"));
      cluster.awaitConverged();
      var order = cluster.node(3).entityRefFor(ORDER, "x");
      assertThat(join(order.<String>ask(Order.Status::new, Waits.LIMIT))).isEqualTo("open");

      cluster.partition(3);
      Order.isDue = true;
      for (int node : List.of(1, 3)) {
        run(cluster.node(node), ACCOUNT, new Change(-70));
        run(cluster.node(node), POST, new Publish("editor"));
        run(cluster.node(node), GUESTS, new Publish("bob"));
        await("the deadline").until(() -> state(cluster.node(node), ORDER).equals("over"));
      }
      cluster.heal();
      cluster.awaitConverged();

      assertThat(run(cluster.node(3), ACCOUNT, new Change(5)).balance).isEqualTo(35);
      run(cluster.node(3), GUESTS, new Publish("eve"));
      cluster.restart(1);
      cluster.awaitConverged();
      for (ConvergeNode node : cluster.nodes()) {
        assertThat(state(node, ACCOUNT).balance).isEqualTo(35);
        assertThat(state(node, POST)).isEqualTo("editor");
        assertThat(run(node, ORDER, new Order.Status(noReply()))).isEqualTo("over");
        assertThat(state(node, GUESTS)).hasToString("ada,bob,eve");
        await("all conflicts are listed")
            .untilAsserted(() ->
                assertThat(node.entities().conflicted())
                    .extracting(EntityKey::type)
                    .containsExactly("account", "guests", "order", "post"));
        assertThat(node.entities().status().damaged()).isEmpty();
      }
    }
  }

  /** Which writes are concurrent depends on timing here, but most are. */
  @Test
  void ordersSurviveTwoPlacementsAndTwoTimersInAHealthyCluster() {
    Order.isDue = false;
    try (var cluster = ClusterTestKit.start(3, ORDER)) {
      List<String> ids = IntStream.range(0, 20).mapToObj(i -> "order-" + i).toList();
      for (String id : ids) {
        Stream.of(1, 2)
            .map(node -> cluster.node(node).entities().get(ORDER, id).run(new Order.Place()))
            .toList()
            .forEach(SetAsideOnNodesTest::join);
      }
      cluster.awaitConverged();
      Order.isDue = true;
      for (String id : ids) {
        var order = cluster.node(3).entityRefFor(ORDER, id);
        await(id + " expires")
            .until(() -> join(order.<String>ask(Order.Status::new, Waits.LIMIT)).equals("over"));
      }
      cluster.awaitConverged();
    }
  }

  @Test
  void aNewEventThatDoesNotFitIsRefused() {
    try (var cluster = ClusterTestKit.builder(2).configure(node -> node.host(GUESTS)).start()) {
      var guests = cluster.node(1).entities().get(GUESTS, "x");
      var early = join(guests.run(new Publish("ada"))).token();
      join(guests.run(new Publish("bob")));
      assertThatThrownBy(
              () -> join(guests.run(new Publish("bob"), RunOptions.DEFAULT.withSeen(early))))
          .hasMessageContaining("nothing was stored");
      assertThat(join(guests.conflicts())).isEmpty();
    }
  }

  @Test
  void theEventsOutlastCompactionRestartsAndRestoresUntilAnOperatorDecides(@TempDir Path folder)
      throws Exception {
    Deployment deployment = new Deployment(Resolver.FIELD_MERGE, node -> node.serve(ACCOUNT));
    try (var cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(deployment, 0, 1, 2);
      cluster.write(0, "account/x", change(100)).expect(200);
      cluster.replicate();
      cluster.node(1).faults().cut(Set.of("node-1", "node-3"));
      cluster.write(0, "account/x", change(-100)).expect(200);
      cluster.write(1, "account/x", change(-60)).expect(200);
      cluster.write(1, "account/x", change(-40)).expect(200);
      cluster.node(1).faults().heal();

      // Nothing has asked the third node for the entity.
      await("the alarm").untilAsserted(() -> assertThat(alarms(cluster, 2)).hasSize(1));
      assertThat(alarms(cluster, 2).get(0))
          .contains("\"type\":\"account\",\"id\":\"x\"", "2 events", "linearizable()");
      assertThat(cluster.read(2, "account/x").expect(200).body().at("/state/balance").asLong())
          .isZero();
      assertThat(cluster.get(2, "/v1/entities/account/x/history").body().at("/events/2").toString())
          .contains("escalated", "not-applicable", "java.lang.IllegalStateException");
      assertThat(decide(cluster, 0, "side").body().toString()).contains("still does not fit");

      cluster.writeAll(0, "account/x", Collections.nCopies(120, change(1)));
      cluster.settle();
      cluster.pass(Duration.ofDays(1));
      restart(cluster, deployment);
      cluster.pass(Duration.ofDays(100));
      cluster.awaitCompaction("account/x");
      restart(cluster, deployment);
      cluster.running().forEach(node -> assertThat(alarms(cluster, node)).hasSize(1));
      assertThat(join(cluster.node(2).metrics()))
          .filteredOn(it -> it.getMetadata().getName().equals("converge_events_set_aside"))
          .singleElement()
          .extracting(it -> ((GaugeSnapshot) it).getDataPoints().get(0).getValue())
          .isEqualTo(2.0);

      decide(cluster, 0, "side").expect(200);
      cluster.replicate();
      cluster.settle();
      cluster.backUpAndRestore(0, deployment);
      cluster.running().forEach(node -> cluster.read(node, "account/x").expect(200));
      await("the other event").untilAsserted(() -> assertThat(alarms(cluster, 1)).hasSize(1));
      assertThat(alarms(cluster, 1).get(0)).contains("1 event ");
      decide(cluster, 1, "as-it-is").expect(200);
      for (int node : cluster.running()) {
        await("the alarm ends").untilAsserted(() -> assertThat(alarms(cluster, node)).isEmpty());
        assertThat(cluster.read(node, "account/x").body().at("/state/balance").asLong())
            .isEqualTo(60);
        assertThat(cluster.get(node, "/v1/conflicts").body().path("conflicts")).isEmpty();
      }
    }
  }

  private static void restart(ClockedCluster cluster, Deployment deployment) {
    cluster.close();
    cluster.start(deployment, 0, 1, 2);
  }

  private static JsonNode change(long amount) {
    return json("{'command':'change','amount':%s}", amount);
  }

  private static List<String> alarms(ClockedCluster cluster, int node) {
    return cluster
        .get(node, "/v1/status")
        .body()
        .path("alarms")
        .valueStream()
        .filter(alarm -> alarm.path("kind").asText().equals("set-aside"))
        .map(JsonNode::toString)
        .toList();
  }

  /** Decides the first open conflict, by choosing its side or by a fixed word. */
  private static Response decide(ClockedCluster cluster, int node, String choice) {
    JsonNode conflict = cluster.get(node, "/v1/conflicts").expect(200).body().at("/conflicts/0");
    String chosen = choice.equals("side") ? conflict.at("/sides/0/side").asText() : choice;
    return cluster.post(
        node, "/v1/conflicts/" + conflict.path("id").asText(), json("{'choose':'%s'}", chosen), "");
  }
}
