package dev.converge.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EventContext;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** New versions of a ledger against the data of its first version. */
class TypeFixtureTest {
  /** Payments of 1, then concurrently of 10 and 100. Also the fixture of the file format. */
  private static final Path FIRST = Path.of("src/test/resources/fixtures/ledger-1.json");

  record Paid(long cents) {}

  record Balance(long cents) {}

  private static final class Ledger<E, S> extends ReplicatedEntity<E, E, S> {
    private final S empty;
    private final BiFunction<S, E, S> handler;
    ConflictResolver<S, E> resolver = Resolvers.none();
    int schemaVersion = 1;

    Ledger(S empty, BiFunction<S, E, S> handler) {
      this.empty = empty;
      this.handler = handler;
    }

    @SuppressWarnings("unchecked") // a record's class is that of all its values
    EntityType<E, E, S> type(Class<E> events) {
      return EntityType.<E, E, S>of("ledger", events, id -> this)
          .withStates((Class<S>) empty.getClass())
          .withDeleteEventsOnSnapshot();
    }

    @Override
    public S emptyState() {
      return empty;
    }

    @Override
    public Effect<E> onCommand(S state, E command) {
      return Effect.persist(command);
    }

    @Override
    public S onEvent(S state, E event, EventContext context) {
      return handler.apply(state, event);
    }

    @Override
    public ConflictResolver<S, E> conflicts() {
      return resolver;
    }

    @Override
    public int schemaVersion() {
      return schemaVersion;
    }
  }

  private static Ledger<Paid, Balance> balance(int factor) {
    return new Ledger<>(
        new Balance(0), (old, paid) -> new Balance(old.cents() + factor * paid.cents()));
  }

  private static void assertRejected(EntityType<?, ?, ?> type, String... words) {
    assertThatThrownBy(() -> TypeFixture.verify(FIRST, type))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(words);
  }

  @Test
  void the_recorded_version_passes(@TempDir Path folder) {
    var type = balance(1).type(Paid.class);
    var kit = EntityTestKit.of(balance(1), "a", "b");
    kit.at("a").run(new Paid(1));
    kit.deliverAll();
    kit.at("a").run(new Paid(10));
    kit.at("b").run(new Paid(100));
    Path file = folder.resolve("ledger.json");

    TypeFixture.record(file, type, kit.deliverAll().at("a").history());

    assertThat(TypeFixture.verify(file, type))
        .isEqualTo(new TypeFixture.Outcome<>(new Balance(111), Optional.of(new Balance(111))))
        .isEqualTo(TypeFixture.verify(FIRST, type));
  }

  @Test
  void another_handler_or_resolver_needs_a_revision_and_that_a_migration() {
    var firstWins = balance(1);
    firstWins.resolver = Resolvers.firstWriterWins(paid -> "one key");
    assertRejected(firstWins.type(Paid.class), "Paid[cents=100]", "revision(2)");
    var doubled = balance(2).type(Paid.class);
    assertRejected(doubled, "Paid[cents=1]", "revision(2)");
    assertRejected(doubled.revision(2), "migrateState(1,");

    var outcome =
        TypeFixture.verify(
            FIRST,
            doubled
                .revision(2)
                .migrateState(1, json -> json.put("cents", 2 * json.get("cents").asLong())));

    assertThat(outcome.migrated()).contains(outcome.refolded()).contains(new Balance(222));
  }

  @Test
  void a_new_component_passes_and_a_renamed_one_or_no_states_do_not() {
    record Purse(long cents, BigDecimal fees) {}
    record Renamed(long amount) {}
    var purse =
        new Ledger<Paid, Purse>(
            new Purse(0, BigDecimal.ZERO),
            (old, paid) -> new Purse(old.cents() + paid.cents(), old.fees().add(BigDecimal.ONE)));

    var outcome = TypeFixture.verify(FIRST, purse.type(Paid.class));

    assertThat(outcome.refolded()).isEqualTo(new Purse(111, BigDecimal.valueOf(3)));
    assertThat(outcome.migrated()).contains(new Purse(111, BigDecimal.ZERO));
    assertRejected(
        new Ledger<Paid, Renamed>(new Renamed(0), (old, paid) -> old).type(Paid.class),
        "compacted entity",
        "cents");
    assertRejected(EntityType.of("ledger", Paid.class, id -> balance(1)), "withStates()");
    assertRejected(EntityType.of("account", Paid.class, id -> balance(1)), "name");
  }

  @Test
  void a_renamed_property_of_an_event_needs_an_upcaster() {
    record Booked(Optional<Long> amount) {}
    var ledger =
        new Ledger<Booked, Balance>(
            new Balance(0), (old, booked) -> new Balance(old.cents() + booked.amount().orElse(0L)));
    var upcasting =
        ledger
            .type(Booked.class)
            .withUpcaster(
                1,
                Upcaster.json(json ->
                    ((ObjectNode) json).set("amount", ((ObjectNode) json).remove("cents"))));
    assertRejected(upcasting, "Booked.cents", "upcaster");

    ledger.schemaVersion = 2;

    assertThat(TypeFixture.verify(FIRST, upcasting).refolded()).isEqualTo(new Balance(111));
  }

  @Test
  void a_state_that_is_read_back_as_another_value_is_reported() {
    record Loose(Object cents) {}
    var loose = new Ledger<Paid, Loose>(new Loose(0L), (old, paid) -> new Loose(paid.cents()));

    assertRejected(loose.type(Paid.class), "is decoded as");
  }
}
