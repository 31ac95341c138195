package dev.converge.node.types;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.converge.client.Batch;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.Entity;
import dev.converge.client.EntityClient;
import dev.converge.client.FeedQuery;
import dev.converge.client.Find;
import dev.converge.client.HistoryEntry;
import dev.converge.client.JsonMapping;
import dev.converge.client.Queued;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.Query;
import dev.converge.edge.client.TypedEntity;
import dev.converge.edge.client.Written;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.BadInputException;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.node.types.Expense.Approve;
import dev.converge.node.types.Expense.Event;
import dev.converge.node.types.Expense.Flag;
import dev.converge.node.types.Expense.Line;
import dev.converge.node.types.Expense.Marked;
import dev.converge.node.types.Expense.Order;
import dev.converge.node.types.Expense.State;
import dev.converge.node.types.Expense.Submit;
import dev.converge.node.types.Expense.Submitted;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.io.File;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client has conventions of its own, which must agree with those of nodes and devices. */
@Tag("integration")
class OwnClassesTest {
  private static final JsonMapping MAPPING = JsonMapping.withModules(Expense.MODULE);
  private static final Line FULL = Expense.line("100.00", true);
  private static final Line BARE = Expense.line("12345678901234567890.10", false);
  private static final Submit NOTED = new Submit(FULL, Optional.of("taxi"));
  private static final Submit PLAIN = new Submit(BARE, Optional.empty());
  private static final EntityType<Signal, Signal, Signals> SIGNALS =
      EntityType.of("signals", Signaller::new).withStates();

  private static ClusterTestKit cluster;
  private static ConvergeClient client;
  private static EntityClient expenses;

  /** An interface that is not sealed. */
  interface Signal {}

  record Send(Shape shape, Tone tone) implements Signal {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  @JsonSubTypes(@JsonSubTypes.Type(value = Dot.class, name = "point"))
  interface Shape {}

  record Dot(int size) implements Shape {}

  @JsonSubTypes(@JsonSubTypes.Type(Beep.class))
  interface Tone {}

  record Beep(int pitch) implements Tone {}

  record Signals(List<Signal> all) {}

  static final class Signaller extends ReplicatedEntity<Signal, Signal, Signals> {
    @Override
    public Signals emptyState() {
      return new Signals(List.of());
    }

    @Override
    public Effect<Signal> onCommand(Signals state, Signal command) {
      return Effect.persist(command);
    }

    @Override
    public Signals onEvent(Signals state, Signal event, EventContext context) {
      return new Signals(List.of(event));
    }
  }

  @BeforeAll
  static void start() {
    cluster =
        ClusterTestKit.builder(1)
            .configure(
                node -> node.serve(HostedType.of(Expense.TYPE)).serve(HostedType.of(SIGNALS)))
            .start();
    client = ConvergeClient.of(cluster.uri(1));
    expenses = client.entities("expense");
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  private static Command command(Order order) {
    return Command.of(order, MAPPING);
  }

  private static State stored(String id) {
    return done(cluster.node(1).entities().get(Expense.TYPE, id).get()).state();
  }

  private static State state(String mark, Line... lines) {
    return new State(List.of(lines), Optional.ofNullable(mark));
  }

  @Test
  void commandsStatesAndHistoriesAreRecords() {
    Instant before = Instant.now().minusSeconds(1);
    done(expenses.run("one", command(NOTED)));
    assertThat(done(expenses.run("one", command(PLAIN))).state(State.class, MAPPING))
        .isEqualTo(state(null, FULL, BARE))
        .isEqualTo(stored("one"));
    done(expenses.run("one", Command.of(Flag.LOST)));
    done(expenses.run("one", Command.of(new Approve())));
    assertThat(done(expenses.get("one")).state(State.class, MAPPING))
        .isEqualTo(state("approved", FULL, BARE));

    List<HistoryEntry> history = done(expenses.events("one", 0, 10));
    assertThat(history)
        .map(it -> it.event(Event.class, MAPPING))
        .containsExactly(
            new Submitted(FULL, NOTED.note()),
            new Submitted(BARE, PLAIN.note()),
            new Marked("LOST"),
            new Marked("approved"));
    assertThat(history.getFirst().time()).isAfter(before);
    assertThat(history.getFirst().decision()).isEqualTo("applied");
  }

  @Test
  void batchesAndListsHaveRecords() {
    assertThat(
            done(
                client.run(
                    new Batch()
                        .add("expense", "all/a", command(NOTED))
                        .add("expense", "all/b", command(PLAIN)))))
        .map(it -> it.state(State.class, MAPPING))
        .containsExactly(state(null, FULL), state(null, BARE));
    assertThat(done(expenses.batch(List.of(new Queued("all/a", command(Flag.LATE))))))
        .map(it -> it.entity().orElseThrow().state(State.class, MAPPING))
        .containsExactly(state("LATE", FULL));
    assertThat(expenses.pages(Find.all().prefix("all/")).flatMap(it -> it.entities().stream()))
        .map(it -> it.state(State.class, MAPPING))
        .containsExactly(state("LATE", FULL), state(null, BARE));
  }

  @Test
  void theFeedAndStreamsHaveRecords() {
    List<Object> fed = new CopyOnWriteArrayList<>();
    List<State> watched = new CopyOnWriteArrayList<>();
    try (var _ = expenses.watch("fed", it -> watched.add(it.state(State.class, MAPPING)));
        var _ =
            client.feed(
                FeedQuery.from("start").withStates(),
                entry -> {
                  if (entry.event().id().equals("fed")) {
                    fed.add(entry.event().effect(Event.class, MAPPING).orElseThrow());
                    fed.add(entry.state(State.class, MAPPING).orElseThrow());
                  }
                })) {
      done(expenses.run("fed", command(NOTED)));
      await("the feed and the stream")
          .untilAsserted(() -> {
            assertThat(fed).containsExactly(new Submitted(FULL, NOTED.note()), state(null, FULL));
            assertThat(watched).contains(state(null, FULL));
          });
    }
  }

  @Test
  void openAndAnnotatedInterfacesAreNamedAsAtNodes() {
    Send send = new Send(new Dot(2), new Beep(440));
    EntityClient signals = client.entities("signals");
    assertThat(done(signals.run("s", Command.of(send))).id()).isEqualTo("s");
    assertThat(done(signals.events("s", 0, 1)).getFirst().event(Signal.class)).isEqualTo(send);
  }

  @Test
  void anErrorNamesTheClassAndTheRemedy() {
    Entity entity = done(expenses.run("wrong", command(NOTED)));
    assertThatThrownBy(() -> entity.state(State.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("'wrong'", State.class.getName(), "modules in a JsonMapping");
    assertThatThrownBy(() -> Command.of(Map.of("command", "ok")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("is not a command class", "Command.of(name)");
  }

  @Test
  void aDeviceWritesAndReadsRecordsOffline(@TempDir File folder) {
    EdgeConfig config =
        EdgeConfig.in(folder).type(HostedType.of(Expense.TYPE)).gateway(cluster.uri(1).toString());
    try (EdgeClient phone = EdgeClient.open(config)) {
      phone.pause();
      TypedEntity<Order, State> trip = phone.entity(Expense.TYPE, "phone/trip");
      List<State> watched = new CopyOnWriteArrayList<>();
      var _ = trip.watchState(watched::add);
      Written first = trip.write(NOTED);
      trip.after(first).write(Flag.LATE);
      Written last =
          phone.batch(b -> {
            trip.write(new Approve());
            b.entity(Expense.TYPE, "phone/meal").write(PLAIN);
          });
      assertThat(trip.state()).isEqualTo(state("approved", FULL));
      assertThat(phone.queue().all())
          .map(it -> phone.command(Expense.TYPE, it))
          .containsExactly(NOTED, Flag.LATE, new Approve(), PLAIN);
      assertThat(phone.query(Query.of("expense")))
          .map(row -> phone.state(Expense.TYPE, row.view()))
          .containsExactly(state(null, BARE), state("approved", FULL));

      phone.resume();
      done(last.verdict());
      assertThat(stored("phone/trip")).isEqualTo(state("approved", FULL));
      assertThat(stored("phone/meal")).isEqualTo(state(null, BARE));
      done(expenses.run("phone/trip", command(PLAIN)));
      await("the new state")
          .untilAsserted(() -> assertThat(watched).contains(state("approved", FULL, BARE)));

      assertThatThrownBy(() -> trip.write(new Submit(null, Optional.empty())))
          .isInstanceOf(BadInputException.class)
          .hasMessageContaining("field 'line' is missing");
      assertThatThrownBy(() -> phone.entity(EntityType.of("expense", Signaller::new), "x"))
          .hasMessageContaining("another entity type named 'expense'");
    }
  }
}
