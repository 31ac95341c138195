package dev.converge.pekko;

import static dev.converge.pekko.Deploys.ID;
import static dev.converge.pekko.Deploys.checkpoint;
import static dev.converge.pekko.Deploys.compact;
import static dev.converge.pekko.Deploys.deploy;
import static dev.converge.pekko.Deploys.pay;
import static dev.converge.pekko.Deploys.state;
import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.testkit.EntityLaws;
import dev.converge.entity.internal.codec.LoggedWarnings;
import dev.converge.pekko.Deploys.Paid;
import dev.converge.pekko.TestCluster.Node;
import java.nio.file.Path;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.text.NumberFormat;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What nodes and test kits do about states that cannot be copied, and events that lose a part. */
class SafePathTest {
  private TestCluster cluster;

  @BeforeEach
  void create(@TempDir Path folder) {
    cluster = new TestCluster(folder);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static class Program<E, S> extends ReplicatedEntity<E, E, S> {
    private final Supplier<S> empty;
    private final BiFunction<S, E, S> handler;

    Program(Supplier<S> empty, BiFunction<S, E, S> handler) {
      this.empty = empty;
      this.handler = handler;
    }

    @Override
    public S emptyState() {
      return empty.get();
    }

    @Override
    public Effect<E> onCommand(S state, E command) {
      return Effect.persist(command);
    }

    @Override
    public S onEvent(S state, E event, EventContext context) {
      return handler.apply(state, event);
    }
  }

  private static <S> EntityType<Paid, Paid, S> type(
      Supplier<S> empty, BiFunction<S, Paid, S> handler) {
    return EntityType.of("ledger", Paid.class, id -> new Program<>(empty, handler));
  }

  static final class Log {
    public long cents;
    private final StringJoiner text = new StringJoiner(",");

    Log add(Paid paid) {
      cents += paid.cents();
      text.add("" + paid.cents());
      return this;
    }
  }

  private static final EntityType<Paid, Paid, Log> LOG =
      type(Log::new, Log::add).withStates(Log.class).withDeleteEventsOnSnapshot();

  @Test
  void reactions_get_the_state_after_their_own_event() {
    List<String> seen = new CopyOnWriteArrayList<>();
    var type =
        LOG.onFinal(
            "record",
            Paid.class,
            (paid, context) ->
                CompletableFuture.completedFuture(seen.add(context.state().text.toString())));
    Node node = cluster.start("n1", type);
    LongStream.of(1, 2, 3).forEach(cents -> join(node.get(type, ID).run(new Paid(cents))));
    eventually(() -> {
      cluster.settle();
      assertThat(seen).containsExactly("1", "1,2", "1,2,3");
    });
    assertThat(state(node, type).text).hasToString("1,2,3");
  }

  @Test
  void commands_that_arrive_together_get_their_own_states() {
    Node node = cluster.start("n1", LOG);
    var entity = node.get(LOG, ID);
    var responses = IntStream.range(0, 200).mapToObj(i -> entity.run(new Paid(1))).toList();
    assertThat(responses.stream().map(it -> join(it).state().cents))
        .containsExactlyElementsOf(LongStream.rangeClosed(1, 200).boxed().toList());
  }

  @Test
  void a_long_history_leaves_memory_and_is_read_again_for_a_late_event() {
    Node one = cluster.start("n1", LOG);
    Node two = cluster.start("n2", LOG);
    pay(one, LOG, 1_200);
    cluster.settle();
    one = deploy(cluster, one, LOG);
    assertThat(compact(one)).isZero();
    assertThat(state(one, LOG).text.length()).isEqualTo(2_399);
    cluster.settle();

    join(two.get(LOG, ID).run(new Paid(7)));
    one.clock.observe(two.clock.now());
    join(one.get(LOG, ID).run(new Paid(8)));
    cluster.settle();
    for (Node node : List.of(one, two)) {
      assertThat(state(node, LOG).text).hasToString("1,".repeat(1_200) + "7,8");
      assertThat(node.entities.warnings()).singleElement().asString().contains("Log.text");
      assertThat(node.entities.status().differing()).isEmpty();
    }
  }

  @Test
  void a_custom_codec_keeps_the_snapshots_of_such_a_state() {
    var type =
        LOG.withStates(
            new StateCodec<>() {
              @Override
              public byte[] encode(Log state) {
                return state.text.toString().getBytes(UTF_8);
              }

              @Override
              public Log decode(byte[] bytes) {
                Log log = new Log();
                for (String cents : new String(bytes, UTF_8).split(",", -1)) {
                  log.add(new Paid(Long.parseLong(cents)));
                }
                return log;
              }
            });
    Node one = cluster.start("n1", type);
    Node two = cluster.start("n2", type);
    pay(one, type, 12);
    checkpoint(cluster, one, type, 12);
    assertThat(compact(one)).isEqualTo(12);
    one = deploy(cluster, one, type);
    for (String expected : List.of("7,8", "7,8,7,8")) {
      two.clock.observe(one.clock.now());
      join(two.get(type, ID).run(new Paid(7)));
      one.clock.observe(two.clock.now());
      join(one.get(type, ID).run(new Paid(8)));
      cluster.settle();
      assertThat(state(one, type).text).hasToString("1,".repeat(12) + expected);
    }
  }

  @Test
  void an_old_snapshot_that_dropped_the_field_is_not_used() {
    var earlier = Deploys.balance("ledger", 1); // writes the same snapshots as 0.5.0 did for a Log
    Node node = cluster.start("n1", earlier);
    pay(node, earlier, 12);
    checkpoint(cluster, node, earlier, 12);
    node = deploy(cluster, node, LOG);
    assertThat(state(node, LOG).text.length()).isEqualTo(23);

    node = deploy(cluster, node, earlier);
    assertThat(compact(node)).isEqualTo(12);
    node = deploy(cluster, node, LOG);
    assertThat(state(node, LOG).cents).isEqualTo(12);
    assertThat(node.entities.status().differing().get("ledger/a")).contains("Log.text");
  }

  /** Returns the warnings that the test kits log during an action. */
  private static List<String> logged(Runnable action) {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger(LoggedWarnings.class.getName());
    logger.setFilter(record -> !warnings.add(record.getMessage()));
    try {
      action.run();
      return warnings;
    } finally {
      logger.setFilter(null);
    }
  }

  static final class Price {
    public long cents;
    private final NumberFormat format =
        new DecimalFormat("0.00", DecimalFormatSymbols.getInstance(Locale.ROOT));

    Price add(Paid paid) {
      cents += paid.cents();
      return this;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Price price && price.cents == cents;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(cents);
    }

    @Override
    public String toString() {
      return format.format(cents / 100.0);
    }
  }

  @Test
  void the_test_kits_fail_and_name_the_field() {
    var prices = type(Price::new, Price::add).withStates(Price.class);
    List<Consumer<EntityType<Paid, Paid, Price>>> kits =
        List.of(
            type -> {
              var kit = EntityTestKit.of(type, "a", "b");
              kit.at("a").run(new Paid(1));
              kit.at("b").run(new Paid(2));
              assertThat(kit.deliverAll().at("a").state().cents).isEqualTo(3);
            },
            type -> EntityLaws.of(type).events(random -> new Paid(1)).histories(5).check());
    for (var kit : kits) {
      assertThatThrownBy(() -> kit.accept(prices))
          .hasMessageContainingAll("Price.format", "java.text.DecimalFormat", "transient");
    }
  }

  record Ticket(UUID id, long cents) {}

  @Test
  void a_random_empty_state_raises_the_alarm_and_fails_a_test() {
    var type =
        type(
            () -> new Ticket(UUID.randomUUID(), 0),
            (it, paid) -> new Ticket(it.id(), it.cents() + paid.cents()));
    Node node = cluster.start("n1", type);
    pay(node, type, 1);
    assertThat(node.entities.status().differing().get("ledger/a"))
        .contains("emptyState() is not deterministic", "Ticket.id");
    assertThatThrownBy(() -> EntityTestKit.of(type, "a")).hasMessageContaining("Ticket.id");
  }

  record Shared(LongSummaryStatistics all) {}

  @Test
  void a_shared_empty_state_that_cannot_be_copied_raises_the_alarm() {
    Shared empty = new Shared(new LongSummaryStatistics());
    var type =
        type(
            () -> empty,
            (it, paid) -> {
              it.all().accept(paid.cents());
              return it;
            });
    Node node = cluster.start("n1", type);
    pay(node, type, 1);
    assertThat(node.entities.status().differing().get("ledger/a")).contains("all entities share");
  }

  record Amounts(List<Long> all) {}

  @Test
  void entities_that_modify_one_empty_state_at_once_do_not_see_each_other() {
    Amounts empty = new Amounts(new ArrayList<>());
    var type =
        type(
            () -> empty,
            (it, paid) -> {
              it.all().add(paid.cents());
              return it;
            });
    Node node = cluster.start("n1", type);
    var responses =
        IntStream.range(0, 100).mapToObj(i -> node.get(type, "e" + i).run(new Paid(i))).toList();
    for (int i = 0; i < responses.size(); i++) {
      assertThat(join(responses.get(i)).state().all()).containsExactly((long) i);
    }
    assertThat(empty.all()).isEmpty();
    assertThat(node.entities.status().differing()).isEmpty();
    assertThat(node.entities.warnings()).singleElement().asString().contains("constant");
  }

  static final class Basket {
    static final List<Long> NONE = new ArrayList<>();

    public List<Long> items = new ArrayList<>();

    Basket add(Paid paid) {
      if (paid.cents() == 0) {
        items = NONE;
      } else {
        items.add(paid.cents());
      }
      return this;
    }
  }

  @Test
  void a_constant_that_is_assigned_and_then_modified_during_a_replay_raises_the_alarm() {
    var type = type(Basket::new, Basket::add);
    Node node = cluster.start("n1", type);
    for (int i = 0; i < 40; i++) {
      join(node.get(type, ID).run(new Paid(i % 2)));
    }
    assertThat(state(node, type).items).containsExactly(1L);
    node = deploy(cluster, node, type);
    state(node, type);
    assertThat(node.entities.status().differing().get("ledger/a")).contains("static constant");
  }

  record Tagged(long cents, Map<String, Object> meta) {}

  @Test
  void a_type_can_accept_a_lossy_event_with_a_warning() {
    var strict = Deploys.type("tags", Tagged.class, 0L, (sum, it) -> sum + it.cents());
    var event = new Tagged(5, Map.of("by", new Paid(1)));
    Node refusing = cluster.start("n1", strict);
    assertThatThrownBy(() -> join(refusing.get(strict, ID).run(event)))
        .hasMessageContainingAll("Tagged.meta", "Deploys$Paid", "warnOnLossyEvents");

    var lenient = strict.warnOnLossyEvents();
    Node node = deploy(cluster, refusing, lenient);
    join(node.get(lenient, ID).run(event));
    assertThat(join(node.get(lenient, ID).run(event)).state()).isEqualTo(10);
    assertThat(node.entities.warnings()).singleElement().asString().contains("Tagged.meta");
    assertThat(EntityTestKit.of(lenient, "a").at("a").run(event).state()).isEqualTo(5);
  }

  record Noted(String text, Optional<String> tag) {}

  @Test
  @SuppressWarnings("NullOptional")
  void a_null_optional_is_refused_and_those_that_were_stored_stay_readable() {
    var type = Deploys.type("notes", Noted.class, 0L, (sum, it) -> sum + it.text().length());
    var lossy = type.warnOnLossyEvents();
    var event = new Noted("hi", null);
    Node node = cluster.start("n1", lossy);
    join(node.get(lossy, ID).run(event));
    assertThat(join(node.get(lossy, ID).run(event)).state()).isEqualTo(4);
    assertThat(node.entities.warnings())
        .singleElement()
        .asString()
        .contains("Noted.tag", "instead of null")
        .doesNotContain("comparator");

    Node refusing = deploy(cluster, node, type);
    assertThatThrownBy(() -> join(refusing.get(type, ID).run(event)))
        .hasMessageContainingAll("Noted.tag", "instead of null", "warnOnLossyEvents()");
    assertThat(join(refusing.get(type, ID).run(new Noted("hi", Optional.empty()))).state())
        .isEqualTo(6);
  }

  record Booked(@JsonFormat(pattern = "yyyy-MM-dd HH:mm") LocalDateTime at) {}

  static final class Filtered {
    public String name = "codes";
    private Pattern format;
  }

  @Test
  void nodes_and_kits_refuse_an_event_that_a_format_or_a_private_field_would_shorten() {
    assertRefused(Booked.class, new Booked(LocalDateTime.of(2027, 1, 1, 9, 30, 45)), "Booked.at");
    Filtered filtered = new Filtered();
    filtered.format = Pattern.compile("[0-9]+");
    assertRefused(Filtered.class, filtered, "Filtered.format");
    assertThat(filtered.format).isNotNull();
  }

  private <E> void assertRefused(Class<E> events, E event, String field) {
    var type = Deploys.type("lossy", events, 0L, (sum, it) -> sum + 1);
    Node node = cluster.start(events.getSimpleName(), type);
    assertThatThrownBy(() -> join(node.get(type, ID).run(event))).hasMessageContaining(field);
    assertThat(state(node, type)).isZero();
    assertThatThrownBy(() -> EntityTestKit.of(type, "a").at("a").run(event))
        .hasMessageContaining(field);
  }

  record NotedAndTagged(Optional<String> tag, Object by) {}

  @Test
  @SuppressWarnings("NullOptional")
  void a_small_loss_does_not_hide_a_serious_one() {
    var type = Deploys.type("notes", NotedAndTagged.class, 0L, (sum, it) -> sum + 1);
    var kit = EntityTestKit.of(type, "a");
    assertThatThrownBy(() -> kit.at("a").run(new NotedAndTagged(null, new Paid(1))))
        .hasMessageContainingAll("NotedAndTagged.by", "warnOnLossyEvents");
  }

  @Test
  void a_state_for_another_process_leaves_out_such_a_field_with_a_warning() {
    StateCodec<Log> codec = StateCodec.cbor(Log.class);
    Log log = new Log().add(new Paid(5));
    assertThat(logged(() -> assertThat(codec.decode(codec.encode(log)).cents).isEqualTo(5)))
        .singleElement()
        .asString()
        .contains("Java devices", "Log.text");
  }

  static final class Cart {
    private final Map<String, Long> items = new HashMap<>();

    public boolean isEmpty() {
      return items.isEmpty();
    }

    public long getTotal() {
      return items.values().stream().mapToLong(it -> it).sum();
    }

    Cart add(Paid paid) {
      items.merge("tea", paid.cents(), Long::sum);
      return this;
    }
  }

  @Test
  void a_getter_without_a_field_needs_no_annotation() {
    var inferred =
        EntityType.of("inferred", () -> new Program<Paid, Cart>(Cart::new, Cart::add) {});
    var named = type(Cart::new, Cart::add).withStates(Cart.class);
    for (var type :
        List.of(
            inferred.withStates().withDeleteEventsOnSnapshot(),
            named.withDeleteEventsOnSnapshot())) {
      Node node = cluster.start("n1", type);
      pay(node, type, 12);
      checkpoint(cluster, node, type, 12);
      assertThat(compact(node)).isEqualTo(12);
      node = deploy(cluster, node, type);
      assertThat(state(node, type).getTotal()).isEqualTo(12);
      node.close();
    }
  }
}
