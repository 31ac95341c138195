package dev.converge.pekko.javadsl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.codec.StateTrees;
import dev.converge.node.entity.HostedType;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EventCodec;
import dev.converge.pekko.JacksonMigration;
import dev.converge.pekko.javadsl.crdt.Counter;
import dev.converge.pekko.javadsl.crdt.LwwTime;
import dev.converge.pekko.javadsl.crdt.ORSet;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The test kit, and the stored forms of what Pekko programs put into events and states. */
class BehaviorTestKitTest {
  private static final ActorTestKit ACTORS =
      ActorTestKit.create(
          "kit",
          EventSourcedBehaviorTestKit.config()
              .withFallback(
                  ConfigFactory.parseString("pekko.actor.testkit.typed.default-timeout = 60s")));

  private static final EntityType<Command, Event, Optional<Shelf>> TYPE =
      ReplicatedEventSourcing.nullableActorType(
          "shelf", (context, timers, replication) -> new Library(replication));

  record Book(String title, BigDecimal price) {}

  interface Command {}

  record Put(Book book, ActorRef<Integer> replyTo) implements Command {}

  record Store(Event event) implements Command {}

  interface Event {}

  record Built(String room) implements Event {}

  record Changed(ORSet.DeltaOp change) implements Event {}

  enum Removed implements Event {
    INSTANCE
  }

  interface Shelf {}

  record Filled(ORSet<Book> books, Counter seen, LwwTime built) implements Shelf {}

  static final class Library extends ReplicatedEventSourcedBehavior<Command, Event, Shelf> {
    Library(ReplicationContext replication) {
      super(replication);
    }

    @Override
    public Shelf emptyState() {
      return null;
    }

    @Override
    protected RetentionCriteria retentionCriteria() {
      return RetentionCriteria.snapshotEvery(10, 2);
    }

    @Override
    protected CommandHandler<Command, Event, Shelf> commandHandler() {
      var cases = newCommandHandlerBuilder();
      cases.forNullState().onCommand(Put.class, () -> Effect().stash());
      cases
          .forStateType(Filled.class)
          .onCommand(
              Put.class,
              (shelf, put) ->
                  Effect()
                      .persist(new Changed(shelf.books().add(put.book())))
                      .thenReply(put.replyTo(), it -> ((Filled) it).books().size()));
      cases
          .forAnyState()
          .onCommand(Store.class, it -> Effect().persist(it.event()).thenUnstashAll());
      return cases.build();
    }

    @Override
    protected EventHandler<Shelf, Event> eventHandler() {
      ReplicationContext at = getReplicationContext();
      var cases = newEventHandlerBuilder();
      cases
          .forAnyState()
          .onEvent(
              Built.class,
              () ->
                  new Filled(
                      ORSet.empty(at.origin()), Counter.empty(), new LwwTime(1, at.origin())))
          .onEvent(Removed.class, () -> null);
      cases
          .forStateType(Filled.class)
          .onEvent(
              Changed.class,
              (shelf, it) ->
                  new Filled(
                      shelf.books().applyOperation(it.change()),
                      shelf
                          .seen()
                          .applyOperation(
                              new Counter.Updated((int) CausalContext.of(at.vectorClock()).size())),
                      shelf.built()));
      return cases.build();
    }

    @Override
    public ConflictResolver<Shelf, Event> conflicts() {
      return Resolvers.among(Built.class, Resolvers.firstWriterWins(built -> "shelf"));
    }
  }

  private static final Book EMMA = new Book("Emma", new BigDecimal("9.50"));

  private final EventSourcedBehaviorTestKit<Command, Event, Shelf> kit =
      EventSourcedBehaviorTestKit.create(
          ACTORS.system(), ReplicatedEventSourcing.behavior(TYPE, "s"));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void the_kit_gives_events_states_and_replies_across_restarts() {
    var stashed = kit.<Integer>runCommand(replyTo -> new Put(EMMA, replyTo));
    assertThat(stashed.hasNoEvents() && stashed.hasNoReply()).isTrue();
    var built = kit.runCommand(new Store(new Built("hall")));
    assertThat(built.eventOfType(Built.class).room()).isEqualTo("hall");
    assertThat(built.events()).hasSize(2);
    assertThat(stashed.reply()).isEqualTo(1);
    assertThat(stashed.hasNoReply()).isFalse();
    assertThat(built.stateOfType(Filled.class).seen().value().intValue())
        .as("the size of the vector clock")
        .isEqualTo(2);
    assertThat(kit.restart().state()).isEqualTo(built.state());
    var snapshots = StoredStates.current(TYPE.states());
    assertThat(snapshots.decode(snapshots.encode(Optional.of(built.state()))))
        .contains(built.state());
    kit.initialize(new Built("attic"));
    assertThat(((Filled) kit.getState()).books().isEmpty()).isTrue();
    kit.clear();
    assertThat(kit.getState()).isNull();
    assertThat(kit.runCommand(new Store(Removed.INSTANCE)).state()).isNull();
  }

  record Order(int count, boolean isChecked, ActorRef<Long> replyTo) {}

  /** Parses its id, and replies only after a message to itself. */
  static final class Till extends EventSourcedBehavior<Order, Integer, Long> {
    private final ActorContext<Order> context;

    Till(ActorContext<Order> context, String id) {
      super(PersistenceId.ofUniqueId(UUID.fromString(id).toString()));
      this.context = context;
    }

    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    protected CommandHandler<Order, Integer, Long> commandHandler() {
      return (sum, order) -> {
        if (order.isChecked()) {
          return Effect().persist(order.count()).thenReply(order.replyTo(), after -> after);
        }
        Executor later = CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS);
        context.pipeToSelf(
            CompletableFuture.supplyAsync(order::count, later),
            (count, error) -> new Order(count, true, order.replyTo()));
        return Effect().none();
      };
    }

    @Override
    protected EventHandler<Long, Integer> eventHandler() {
      return EventHandler.of((sum, count) -> sum + count);
    }
  }

  @Test
  void a_ported_actor_may_parse_its_unique_id_and_reply_after_a_pipe() {
    EntityType<Order, Integer, Long> type =
        ReplicatedEventSourcing.<Order, Integer, Long>actorType(
                "till", (context, timers, replication) -> new Till(context, replication.entityId()))
            .withStates()
            .linearizable();
    EventSourcedBehaviorTestKit<Order, Integer, Long> till =
        EventSourcedBehaviorTestKit.create(
            ACTORS.system(), ReplicatedEventSourcing.behavior(type, new UUID(1, 2).toString()));
    var result = till.<Long>runCommand(replyTo -> new Order(3, false, replyTo));
    assertThat(result.events()).containsExactly(3);
    assertThat(result.state()).isEqualTo(result.reply()).isEqualTo(3);
    assertThat(PersistenceId.ofUniqueId("till|7")).isEqualTo(PersistenceId.of("till", "7"));
    assertThat(PersistenceId.ofUniqueId("7").id()).isEqualTo("7");
  }

  @Test
  void the_kit_finds_an_event_that_cannot_be_stored() {
    record Elsewhere(int x) implements Event {}
    assertThatThrownBy(() -> kit.runCommand(new Store(new Elsewhere(1))))
        .cause()
        .hasMessageContaining("make it sealed");
    assertThatThrownBy(() -> kit.runCommand(new Store(Removed.INSTANCE)))
        .hasMessageContaining("has stopped");
  }

  @Test
  void a_resolver_decides_between_events_of_a_null_state() {
    var replicas = EntityTestKit.of(TYPE, "a", "b");
    replicas.at("a").run(new Store(new Built("hall")));
    replicas.at("b").run(new Store(new Built("attic")));
    replicas.deliverAll().assertConverged();
    assertThat(((Filled) replicas.at("b").state().orElseThrow()).built().originReplica().id())
        .isEqualTo("a");
  }

  private static byte[] stored(String json) throws IOException {
    return StateTrees.write(new ObjectMapper().readTree(json.replace('\'', '"')));
  }

  private static String shown(byte[] bytes) {
    return StateTrees.read(bytes).toString().replace('"', '\'');
  }

  @Test
  void the_formats_of_sets_counters_and_times_do_not_change() throws IOException {
    String state =
        "{'@type':'filled','books':[{'element':{'price':9,'title':'Emma'},'tags':['t']}],'built':{'originReplica':{'id':'a'},'timestamp':1},'seen':{'total':2}}";
    Optional<Shelf> shelf = TYPE.states().decode(stored(state));
    assertThat(shown(TYPE.states().encode(shelf))).isEqualTo(state);
    assertThat(HostedType.of(TYPE).parseState(HostedType.of(TYPE).state(shelf))).isEqualTo(shelf);
    assertThat(
            shown(
                TYPE.events().encode(new Changed(((Filled) shelf.orElseThrow()).books().clear()))))
        .isEqualTo(
            "{'@type':'changed','change':{'observed':{'{\\'price\\':9,\\'title\\':\\'Emma\\'}':['t']},'tag':''}}");
    assertThat(shown(TYPE.states().encode(Optional.empty()))).isEqualTo("null");
    assertThat(TYPE.keepsHistory()).isTrue();
    assertThatThrownBy(() -> ORSet.<Object>empty(new ReplicaId("a")).add(EMMA))
        .hasMessageContaining("not equal to itself");
  }

  record Log(StringJoiner text) {}

  private static final class Logging extends ReplicatedEventSourcedBehavior<Built, Built, Log> {
    Logging(ReplicationContext replication) {
      super(replication);
    }

    @Override
    public Log emptyState() {
      return new Log(new StringJoiner(","));
    }

    @Override
    protected CommandHandler<Built, Built, Log> commandHandler() {
      return (state, built) -> Effect().persist(built);
    }

    @Override
    protected EventHandler<Log, Built> eventHandler() {
      return (state, built, context) -> new Log(state.text().add(built.room()));
    }
  }

  @Test
  void the_kit_refuses_a_field_that_cannot_be_copied() {
    EntityType<Built, Built, Log> type =
        ReplicatedEventSourcing.actorType(
            "log", (context, timers, replication) -> new Logging(replication));
    assertThatThrownBy(() ->
            EventSourcedBehaviorTestKit.create(
                ACTORS.system(), ReplicatedEventSourcing.behavior(type, "a")))
        .hasMessageContainingAll("Log.text", "cannot be copied");
  }

  static final class Asked {
    public String question = "when";
    private ActorRef<Integer> replyTo;
  }

  private static final class Reception
      extends ReplicatedEventSourcedBehavior<Asked, Asked, Integer> {
    Reception(ReplicationContext replication) {
      super(replication);
    }

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    protected CommandHandler<Asked, Asked, Integer> commandHandler() {
      return (before, asked) -> Effect().persist(asked).thenReply(asked.replyTo, count -> count);
    }

    @Override
    protected EventHandler<Integer, Asked> eventHandler() {
      return (count, asked, context) -> count + 1;
    }
  }

  @Test
  void a_private_actor_reference_is_left_out_of_an_event_if_the_type_accepts_that() {
    EntityType<Asked, Asked, Integer> type =
        ReplicatedEventSourcing.actorType(
            "desk", (context, timers, replication) -> new Reception(replication));
    var replies = ACTORS.<Integer>createTestProbe();
    Asked asked = new Asked();
    asked.replyTo = replies.ref();
    EventSourcedBehaviorTestKit<Asked, Asked, Integer> kit =
        EventSourcedBehaviorTestKit.create(
            ACTORS.system(), ReplicatedEventSourcing.behavior(type.warnOnLossyEvents(), "a"));
    assertThat(kit.runCommand(asked).event().replyTo).isNull();
    replies.expectMessage(1);
  }

  private static final class PlaceIsRoom extends JacksonMigration {
    @Override
    public int currentVersion() {
      return 2;
    }

    @Override
    public String transformClassName(int from, String className) {
      return Built.class.getName();
    }

    @Override
    public JsonNode transform(int from, JsonNode json) {
      return ((ObjectNode) json).set("room", ((ObjectNode) json).remove("place"));
    }
  }

  @Test
  void a_migration_reads_older_versions_and_names_and_leaves_newer_ones_to_be_parked()
      throws IOException {
    EventCodec<Event> codec =
        TYPE.withMigration(Built.class.getName(), new PlaceIsRoom())
            .withMigration("old.Library$Erected", new PlaceIsRoom())
            .events();
    Built built = new Built("hall");
    byte[] current = codec.encode(built);
    assertThat(shown(current)).isEqualTo("{'@type':'built#2','room':'hall'}");
    assertThat(
            Stream.of(
                    current,
                    stored("{'@type':'built','place':'hall'}"),
                    stored("{'@type':'erected','place':'hall'}"))
                .map(codec::decode))
        .containsOnly(built);
    assertThat(codec.decode(codec.encode(Removed.INSTANCE))).isEqualTo(Removed.INSTANCE);
    assertThatThrownBy(() -> TYPE.events().decode(current))
        .hasCauseInstanceOf(InvalidTypeIdException.class);
    assertThatThrownBy(() -> codec.decode(stored("{'@type':'built#3'}")))
        .hasCauseInstanceOf(InvalidTypeIdException.class);
  }

  @Test
  void a_class_that_has_moved_to_another_package_is_written_and_read() throws IOException {
    EventCodec<Event> codec = TYPE.withMigration("shop.old.Built", new PlaceIsRoom()).events();
    Built built = new Built("hall");
    assertThat(codec.decode(stored("{'@type':'built','place':'hall'}"))).isEqualTo(built);
    assertThat(codec.decode(codec.encode(built))).isEqualTo(built);

    JacksonMigration later =
        new JacksonMigration() {
          @Override
          public int currentVersion() {
            return 3;
          }

          @Override
          public String transformClassName(int from, String className) {
            return from == 1 ? Built.class.getName() : className;
          }

          @Override
          public JsonNode transform(int from, JsonNode json) {
            return json;
          }
        };
    assertThat(TYPE.withMigration("shop.old.Built", later).events().decode(codec.encode(built)))
        .isEqualTo(built);
  }
}
