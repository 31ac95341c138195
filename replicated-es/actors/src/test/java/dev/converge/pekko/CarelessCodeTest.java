package dev.converge.pekko;

import static dev.converge.pekko.Deploys.ID;
import static dev.converge.pekko.Deploys.checkpoint;
import static dev.converge.pekko.Deploys.compact;
import static dev.converge.pekko.Deploys.deploy;
import static dev.converge.pekko.Deploys.pay;
import static dev.converge.pekko.Deploys.state;
import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.testkit.EntityLaws;
import dev.converge.entity.internal.SnapshotStates;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.TypeCodecs;
import dev.converge.entity.internal.types.ReplyRefs;
import dev.converge.pekko.Deploys.Balance;
import dev.converge.pekko.Deploys.Paid;
import dev.converge.pekko.OrdinaryClasses.Bean;
import dev.converge.pekko.OrdinaryClasses.PrivateField;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handlers and callers that modify what they get, or that are not deterministic. */
class CarelessCodeTest {
  private TestCluster cluster;

  @BeforeEach
  void create(@TempDir Path folder) {
    cluster = new TestCluster(folder);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** Spoils every object that it is given. */
  private static final class Spoiling extends ReplicatedEventSourcedBehavior<String, Bean, Bean> {
    private static final Bean EMPTY = new Bean();

    Spoiling(PersistenceId id) {
      super(id);
    }

    @Override
    public Bean emptyState() {
      return EMPTY;
    }

    @Override
    protected CommandHandler<String, Bean, Bean> commandHandler() {
      return (state, word) -> {
        state.add("command handler");
        return Effect()
            .persist((Bean) new Bean().apply(word))
            .thenRun(after -> after.add("side effect"));
      };
    }

    @Override
    protected EventHandler<Bean, Bean> eventHandler() {
      return (state, event, context) -> {
        state.words().addAll(event.words());
        event.add("event handler");
        return state;
      };
    }
  }

  @Test
  void only_the_event_handler_changes_a_state_and_nobody_an_event() {
    var type = ReplicatedEventSourcing.entityType("words", Spoiling::new);
    Node one = cluster.start("n1", type);
    Node two = cluster.start("n2", type);
    join(two.get(type, ID).run("late"));
    one.clock.observe(two.clock.now());
    var entity = one.get(type, ID);
    join(entity.get()).state().add("reader of the empty state");
    join(entity.run("own")).state().add("writer");
    join(entity.get()).state().add("reader");
    join(entity.history(0, 1)).events().get(0).event().payload().add("reader of the history");
    assertThat(state(one, type).words()).containsExactly("own");

    cluster.settle();
    assertThat(state(one, type).words()).containsExactly("late", "own");
    assertThat(state(two, type).words()).containsExactly("late", "own");
    assertThat(join(one.get(type, "other").get()).state().words()).isEmpty();
    assertThat(one.entities.status().differing()).isEmpty();
  }

  record Receipt(long cents, String id) {}

  @Test
  void a_single_node_reports_random_values_and_clocks_with_the_type_and_the_field() {
    AtomicLong clock = new AtomicLong();
    var random =
        Deploys.ledger(
            "random",
            new Receipt(0, ""),
            (old, cents) -> new Receipt(cents, UUID.randomUUID().toString()));
    var timed = Deploys.ledger("timed", new Balance(0), (old, cents) -> new Balance(clock.get()));
    Node node = cluster.start("n1", random, timed);
    pay(node, random, 1);
    pay(node, timed, 1);
    clock.incrementAndGet();
    pay(node, timed, 1);

    Map<String, String> alarms = node.entities.status().differing();
    assertThat(alarms).containsOnlyKeys("random/a", "timed/a");
    assertThat(alarms.get("random/a"))
        .contains("type 'random'", "not deterministic", "Receipt.id")
        .doesNotContain(state(node, random).id());
    assertThat(alarms.get("timed/a")).contains("type 'timed'", "Balance.cents");
  }

  /** Version 0.4.0 wrote the same snapshots for this class as for a {@link Balance}. */
  static final class Counting {
    public long cents;
    private int count;
  }

  private static final EntityType<Paid, Paid, Counting> COUNTING =
      Deploys.type(
              "ledger",
              Paid.class,
              new Counting(),
              (state, paid) -> {
                state.cents += paid.cents();
                state.count++;
                return state;
              })
          .withStates(Counting.class)
          .withDeleteEventsOnSnapshot();

  private Node withSnapshotThatLacksTheCount() {
    var earlier = Deploys.balance("ledger", 1);
    Node node = cluster.start("n1", earlier);
    pay(node, earlier, 12);
    checkpoint(cluster, node, earlier, 12);
    return node;
  }

  @Test
  void an_old_snapshot_without_private_fields_is_rebuilt_and_justifies_no_compaction() {
    Node node = deploy(cluster, withSnapshotThatLacksTheCount(), COUNTING);
    assertThat(compact(node)).isZero();
    assertThat(state(node, COUNTING).count).isEqualTo(12);
    cluster.settle();
    eventually(() -> assertThat(compact(node)).isEqualTo(12));

    Node restarted = deploy(cluster, node, COUNTING);
    assertThat(state(restarted, COUNTING).count).isEqualTo(12);
    assertThat(restarted.entities.status().differing()).isEmpty();
  }

  @Test
  void such_a_snapshot_raises_an_alarm_if_its_events_are_gone() {
    Node node = withSnapshotThatLacksTheCount();
    assertThat(compact(node)).isEqualTo(12);
    node = deploy(cluster, node, COUNTING);
    assertThat(state(node, COUNTING).cents).isEqualTo(12);
    assertThat(node.entities.status().differing().get("ledger/a")).contains("Counting.count");

    for (int events = 24; events <= 36; events += 12) {
      pay(node, COUNTING, 12);
      checkpoint(cluster, node, COUNTING, events);
      assertThat(compact(node)).isPositive();
      node = deploy(cluster, node, COUNTING);
      assertThat(state(node, COUNTING).cents).isEqualTo(events);
      assertThat(node.entities.status().differing().get("ledger/a")).contains("Counting.count");
    }
    var accepted = COUNTING.revision(2).migrateState(1, json -> json);
    node = deploy(cluster, node, accepted);
    assertThat(state(node, accepted).cents).isEqualTo(36);
    assertThat(node.entities.status().differing()).isEmpty();
  }

  static final class Desk {
    static final Bean NOBODY = new Bean();

    Bean clerk = NOBODY;
    int idle;
  }

  @Test
  void a_constant_in_a_state_keeps_its_identity_and_its_modification_is_reported() {
    var type =
        Deploys.type(
            "desk",
            Paid.class,
            new Desk(),
            (desk, paid) -> {
              desk.idle += desk.clerk == Desk.NOBODY ? 1 : 0;
              if (desk.idle == 3) {
                desk.clerk.add("modified");
              }
              return desk;
            });
    Node node = cluster.start("n1", type);
    pay(node, type, 2);
    assertThat(state(node, type).idle).isEqualTo(2);
    assertThat(node.entities.status().differing()).isEmpty();
    pay(node, type, 1);
    assertThat(node.entities.status().differing().get("desk/a"))
        .contains("Bean.words", "static constant");
  }

  record Untyped(Object value) {}

  @Test
  void the_test_kit_finds_what_a_node_would_refuse_or_report() {
    var event = Deploys.type("event", Untyped.class, 0, (count, it) -> count + 1);
    assertThatThrownBy(() -> EntityTestKit.of(event, "a").at("a").run(new Untyped(new Paid(1))))
        .hasMessageContainingAll("would lose information", "Untyped.value");
    var state =
        Deploys.ledger("state", new Untyped(""), (old, cents) -> new Untyped(new Paid(cents)));
    assertThatThrownBy(() -> EntityTestKit.of(state, "a").at("a").run(new Paid(1)))
        .hasMessageNotContaining("handler")
        .hasMessageContainingAll("would lose information", "Untyped.value");
    var random =
        Deploys.ledger(
            "random",
            new Receipt(0, ""),
            (old, cents) -> new Receipt(cents, "" + UUID.randomUUID()));
    assertThatThrownBy(() -> EntityTestKit.of(random, "a").at("a").run(new Paid(1)))
        .hasMessageContaining("Receipt.id");
  }

  @Test
  void the_test_kit_accepts_a_mutable_state_without_equals() {
    var kit = EntityTestKit.of(COUNTING, "a", "b");
    kit.at("a").run(new Paid(1));
    kit.at("b").run(new Paid(2));
    kit.deliverAll().assertConverged();
    assertThat(kit.at("b").state().count).isEqualTo(2);
  }

  private static final AtomicInteger COPIES = new AtomicInteger();

  record Growing(List<Long> amounts) {
    Growing {
      COPIES.incrementAndGet();
    }
  }

  @Test
  void a_replay_does_not_copy_a_mutable_state_for_each_event() {
    var type =
        Deploys.type(
            "growing",
            Paid.class,
            new Growing(new ArrayList<>()),
            (state, paid) -> {
              state.amounts().add(paid.cents());
              return state;
            });
    Node node = cluster.start("n1", type);
    pay(node, type, 1_000);
    node = deploy(cluster, node, type);
    COPIES.set(0);
    assertThat(state(node, type).amounts()).hasSize(1_000);
    assertThat(COPIES).hasValueBetween(1, 150);
  }

  @SuppressWarnings("unused")
  static final class WithDerivedField {
    public final long cents;
    private final String shown;

    @JsonCreator
    WithDerivedField(@JsonProperty("cents") long cents) {
      this.cents = cents;
      this.shown = cents + " ct";
    }
  }

  @Test
  void an_event_that_needs_no_private_field_keeps_its_bytes() {
    assertThat(EventCodec.cbor(WithDerivedField.class).encode(new WithDerivedField(5)))
        .isEqualTo(EventCodec.cbor(Paid.class).encode(new Paid(5)));
  }

  @Test
  void the_format_of_private_fields_stays_readable() {
    String fields = "bf6563656e74730565636f756e7402ff";
    var snapshots = StoredStates.current(COUNTING.states());
    Counting read = EventCodec.cbor(Counting.class).decode(HexFormat.of().parseHex(fields));
    assertThat(read.count).isEqualTo(2);
    assertThat(snapshots.encode(read)).asHexString().isEqualToIgnoringCase("da45a7510f" + fields);

    List<String> lacking = new ArrayList<>();
    new SnapshotStates<>(COUNTING.states(), lacking::add)
        .current()
        .decode(HexFormat.of().parseHex("da65a7510f" + fields));
    assertThat(lacking).containsExactly("Counting.count");
  }

  static final class Add {
    private final String word;
    public final ActorRef<String> replyTo;

    Add(String word, ActorRef<String> replyTo) {
      this.word = word;
      this.replyTo = replyTo;
    }
  }

  private static final class Adding extends ReplicatedEntity<Add, String, PrivateField> {
    @Override
    public PrivateField emptyState() {
      return new PrivateField();
    }

    @Override
    public Effect<String> onCommand(PrivateField state, Add add) {
      return Effect.persist(add.word);
    }

    @Override
    public PrivateField onEvent(PrivateField state, String word, EventContext context) {
      state.add(word);
      return state;
    }
  }

  @Test
  void commands_and_states_keep_their_private_fields_between_workers() {
    var type = EntityType.of("words", Adding::new);
    var codecs = new TypeCodecs<>(type);
    Node node = cluster.start("n1", type);
    List<ReplyRefs.Address> addresses = new ArrayList<>();
    byte[] sent = codecs.encodeExporting(new Add("tea", node.system.deadLetters()), addresses);
    PrivateField state = join(node.get(type, ID).run(codecs.commands().decode(sent))).state();
    assertThat(addresses).hasSize(1);
    assertThat(codecs.states().decode(codecs.encode(state)).words()).containsExactly("tea");
  }

  @Test
  void a_late_event_makes_later_ones_concurrent_even_if_it_leaves_the_state_unchanged() {
    var entity =
        new ReplicatedEntity<Integer, Integer, Integer>() {
          @Override
          public Integer emptyState() {
            return 0;
          }

          @Override
          public Effect<Integer> onCommand(Integer state, Integer by) {
            return Effect.persist(by);
          }

          @Override
          public Integer onEvent(Integer state, Integer by, EventContext context) {
            return context.concurrent() ? state + by : state;
          }
        };
    EntityLaws.of(entity.model()).events(random -> random.nextInt(3)).check();
    var type =
        EntityType.<Integer, Integer, Integer>of("races", Integer.class, id -> entity)
            .withStates(Integer.class)
            .withDeleteEventsOnSnapshot();
    Node one = cluster.start("n1", type);
    Node two = cluster.start("n2", type);
    for (int round = 1; round <= 2; round++) {
      join(two.get(type, ID).run(0));
      one.clock.observe(two.clock.now());
      for (int i = 0; i < 40; i++) {
        join(one.get(type, ID).run(i / 39));
      }
      checkpoint(cluster, one, type, 41L * round);
      assertThat(List.of(state(one, type), state(two, type))).containsOnly(round);
      assertThat(compact(one)).isPositive();
      one = deploy(cluster, one, type);
    }
    assertThat(join(one.get(type, ID).run(100)).state()).isEqualTo(2);
  }

  static final class Ranking {
    private final TreeSet<String> names = new TreeSet<>(Comparator.reverseOrder());
    private final TreeSet<Paid> payments = new TreeSet<>(Comparator.comparing(Paid::cents));
  }

  static final class Caching {
    public long cents;
    private final Map<String, Object> cache = new HashMap<>();

    @Override
    public boolean equals(Object other) {
      return other instanceof Caching it && it.cents == cents;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(cents);
    }
  }

  @Test
  void a_state_that_cannot_be_stored_is_sent_with_its_data_or_not_at_all() {
    var codec = StateCodec.cbor(Ranking.class);
    Ranking ranking = new Ranking();
    ranking.names.addAll(List.of("a", "b"));
    assertThat(codec.decode(codec.encode(ranking)).names).containsOnly("a", "b");
    ranking.names.clear();
    ranking.payments.add(new Paid(1));
    assertThatThrownBy(() -> codec.encode(ranking))
        .hasMessageContainingAll("would lose information", "Ranking.payments");

    Caching caching = new Caching();
    caching.cache.put("last", new Paid(1));
    assertThat(StateCodec.cbor(Caching.class).encode(caching))
        .isEqualTo(StateCodec.cbor(Balance.class).encode(new Balance(0)));
  }

  @Test
  void an_enum_in_an_untyped_field_reaches_the_handler_as_its_name() {
    var type = Deploys.type("day", Untyped.class, "", (old, it) -> it.value().toString());
    Node node = cluster.start("n1", type);
    assertThat(join(node.get(type, ID).run(new Untyped(DayOfWeek.MONDAY))).state())
        .isEqualTo("MONDAY");
    assertThat(state(deploy(cluster, node, type), type)).isEqualTo("MONDAY");
  }

  private static final class Comparing extends ReplicatedEntity<String, String, Bean> {
    private static final Bean EMPTY = new Bean();
    private static final Bean CLOSED = new Bean();

    @Override
    public Bean emptyState() {
      return EMPTY;
    }

    @Override
    public Effect<String> onCommand(Bean state, String word) {
      return CLOSED == state ? Effect.refuse("closed") : Effect.persist(word);
    }

    @Override
    public Bean onEvent(Bean state, String word, EventContext context) {
      Bean opened = state == EMPTY ? (Bean) new Bean().apply("opened") : state;
      return word.equals("close") ? CLOSED : (Bean) opened.apply(word);
    }
  }

  @Test
  void a_constant_state_that_the_entity_compares_keeps_its_identity() {
    var type = EntityType.of("words", Comparing::new);
    Node node = cluster.start("n1", type);
    join(node.get(type, ID).run("tea"));
    Node restarted = deploy(cluster, node, type);
    assertThat(state(restarted, type).words()).containsExactly("opened", "tea");
    join(restarted.get(type, ID).run("close"));
    assertThatThrownBy(() -> join(restarted.get(type, ID).run("milk")))
        .hasMessageContaining("closed");
    assertThat(restarted.entities.status().differing()).isEmpty();
  }

  private static final class SpoilingResolver extends ReplicatedEntity<String, Bean, Bean>
      implements ConflictResolver<Bean, Bean> {
    @Override
    public Bean emptyState() {
      return new Bean();
    }

    @Override
    public Effect<Bean> onCommand(Bean state, String word) {
      return Effect.persist((Bean) new Bean().apply(word));
    }

    @Override
    public Bean onEvent(Bean state, Bean event, EventContext context) {
      state.words().addAll(event.words());
      return state;
    }

    @Override
    public ConflictResolver<Bean, Bean> conflicts() {
      return this;
    }

    @Override
    public Set<String> conflictKeys(Bean event) {
      event.add("keys");
      return Set.of("all");
    }

    @Override
    public Decision<Bean> decide(Conflict<Bean, Bean> conflict) {
      conflict.state().add("state");
      conflict.latestRival().event().payload().add("rival");
      conflict.event().payload().add("merged");
      return new Decision.Replace<>(conflict.event().payload(), "merged");
    }
  }

  @Test
  void a_resolver_changes_nothing_but_its_result() {
    var type = EntityType.of("words", SpoilingResolver::new);
    Node one = cluster.start("n1", type);
    Node two = cluster.start("n2", type);
    join(two.get(type, ID).run("late"));
    one.clock.observe(two.clock.now());
    join(one.get(type, ID).run("own"));
    cluster.settle();
    assertThat(state(one, type).words()).containsExactly("late", "own", "merged");
    assertThat(state(two, type).words()).containsExactly("late", "own", "merged");
  }
}
