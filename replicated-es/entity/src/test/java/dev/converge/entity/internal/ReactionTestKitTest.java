package dev.converge.entity.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.testkit.ReplicatedEntityTestKit;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.Reaction;
import dev.converge.pekko.ReactionContext;
import dev.converge.pekko.ReactionTestKit;
import dev.converge.pekko.ReplicatedEntity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Which events a reaction gets, with which state and key, and what its commands do. */
class ReactionTestKitTest {
  sealed interface Step {}

  record Place(String item) implements Step {}

  record Note() implements Step {}

  record Take(int pieces) {}

  /** Counts its events. Of concurrent orders for one item, the first wins. */
  private static final class Order extends ReplicatedEntity<Step, Step, Integer> {
    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public Effect<Step> onCommand(Integer count, Step step) {
      return Effect.persist(step);
    }

    @Override
    public Integer onEvent(Integer count, Step step, EventContext context) {
      return count + 1;
    }

    @Override
    public ConflictResolver<Integer, Step> conflicts() {
      return Resolvers.among(Place.class, Resolvers.firstWriterWins(Place::item));
    }
  }

  private static final class Stock extends ReplicatedEntity<Take, Take, Integer> {
    @Override
    public Integer emptyState() {
      return 10;
    }

    @Override
    public Effect<Take> onCommand(Integer left, Take take) {
      if (take.pieces() > left) {
        return Effect.refuse("sold out");
      }
      return Effect.persist(take);
    }

    @Override
    public Integer onEvent(Integer left, Take take, EventContext context) {
      return left - take.pieces();
    }
  }

  private static final EntityType<Step, Step, Integer> ORDER = EntityType.of("order", Order::new);
  private static final EntityType<Take, Take, Integer> STOCK = EntityType.of("stock", Stock::new);

  private final ReplicatedEntityTestKit<Integer, Step, Step> order =
      EntityTestKit.of(new Order(), "a", "b", "c");
  private final ReplicatedEntityTestKit<Integer, Take, Take> stock =
      EntityTestKit.of(new Stock(), "a", "b", "c");
  private final List<String> calls = new ArrayList<>();
  private final List<String> keys = new ArrayList<>();

  private CompletionStage<?> mail(Place place, ReactionContext<Integer> at) {
    calls.add(at.id() + " " + place.item() + " " + at.state());
    keys.add(at.key());
    return completedFuture(true);
  }

  private ReactionTestKit kitOf(EntityType<Step, Step, Integer> type) {
    return ReactionTestKit.create().add(type, "o1", order).add(STOCK, "tea", stock);
  }

  @Test
  void commandsFollowTheOrderOfEventsAcrossReactionsAndReplicas() {
    ReactionTestKit reactions =
        kitOf(
            ORDER
                .onFinal("take", Place.class, (place, at) -> take(at, 3))
                .onStored("return", Note.class, (note, at) -> take(at, -1)));
    order.at("b").run(new Place("tea"));
    order.deliverAll().at("a").run(new Note());
    order.deliverAll().makeFinal();
    reactions.runDue();
    assertThat(calls).containsExactly("7 left", "8 left");

    order.at("a").run(new Place("milk"));
    order.at("a").run(new Note());
    order.deliverAll();
    assertThat(reactions.runDue()).isZero();
    order.makeFinal();
    reactions.runDue();
    assertThat(calls).endsWith("5 left", "6 left");
  }

  private CompletionStage<?> take(ReactionContext<Integer> at, int pieces) {
    return at.run(STOCK, "tea", new Take(pieces)).thenApply(left -> calls.add(left + " left"));
  }

  @Test
  void onFinalGetsOnlyFinalEventsOfItsClassThatHaveAnEffectWithTheStateAfterEach() {
    ReactionTestKit reactions = kitOf(ORDER.onFinal("mail", Place.class, this::mail));
    order.at("a").run(new Place("tea"));
    order.at("b").run(new Place("tea"));
    for (int i = 0; i < 40; i++) {
      order.at("c").run(new Note());
    }
    order.at("b").run(new Place("milk"));
    order.at("c").run(new Note());
    order.deliverAll();
    assertThat(reactions.runDue()).isZero();

    order.makeFinal();
    assertThat(reactions.runDue()).isEqualTo(2);
    assertThat(calls).containsExactly("o1 tea 1", "o1 milk 42");
    // Never change this key: receivers have stored it.
    assertThat(keys).doesNotHaveDuplicates().startsWith("mail-34e51a3574ba4453703e3364339f1ca7");
    assertThat(reactions.runDue()).isZero();
  }

  @Test
  void onStoredWaitsForAMajorityAndHasOneKeyForARequestThatTwoReplicasRan() {
    ReactionTestKit reactions = kitOf(ORDER.onStored("mail", Place.class, this::mail));
    order.at("a").run(new Place("tea"), new OriginId("r1"));
    order.at("b").run(new Place("tea"), new OriginId("r1"));
    assertThat(reactions.runDue()).isZero();

    order.deliver("a", "c").deliver("b", "c");
    assertThat(reactions.runDue()).isEqualTo(2);
    assertThat(keys).containsOnly("mail-2c7fbeb495f8ae6b19a62769e7d56c41");
  }

  @Test
  void aRepeatedCallDoesNotRepeatItsCommands() {
    Reaction<Place, Integer> reserve =
        (place, at) ->
            at.run(STOCK, place.item(), new Take(1))
                .thenCompose(left -> at.run(STOCK, place.item(), new Take(2)));
    ReactionTestKit reactions = kitOf(ORDER.onFinal("reserve", Place.class, reserve));
    order.at("b").run(new Place("tea"));
    order.deliverAll().makeFinal();

    assertThat(reactions.runDue()).isEqualTo(1);
    assertThat(reactions.forgetProgress().runDue()).isEqualTo(1);
    assertThat(stock.at("b").state()).isEqualTo(7);
    assertThat(stock.at("a").state()).isEqualTo(10);
  }

  @Test
  void anUnhandledRejectionFailsTheCallWhichRemainsDue() {
    Reaction<Place, Integer> reserve = (place, at) -> at.run(STOCK, place.item(), new Take(11));
    ReactionTestKit reactions = kitOf(ORDER.onFinal("reserve", Place.class, reserve));
    order.at("a").run(new Place("tea"));
    order.deliverAll().makeFinal();
    assertThatThrownBy(reactions::runDue).hasMessageContainingAll("'reserve'", "sold out");

    stock.at("a").run(new Take(-5));
    assertThat(reactions.runDue()).isEqualTo(1);
    assertThat(stock.at("a").state()).isEqualTo(4);
  }

  @Test
  void aCommandWithAnUnknownOutcomeFailsTheCallEvenIfItIsIgnored() {
    var unavailable = new FailingCommands(new EntityUnavailableException("closed", null));
    ReactionCall<Integer> at = new ReactionCall<>(ORDER.key("o1"), 0, "key", unavailable);
    at.run(STOCK, "tea", new Take(1));
    assertThat(at.commandsDone().toCompletableFuture().isCompletedExceptionally()).isTrue();
    assertThatThrownBy(() -> at.get(STOCK, "tea").toCompletableFuture().join())
        .hasMessageContaining("closed");
  }

  @Test
  void namesAreValidatedAndSurviveOtherOptions() {
    EntityType<Step, Step, Integer> type = ORDER.onFinal("mail", Place.class, this::mail);
    assertThat(type.withStates().revision(2).withDeleteEventsOnSnapshot().reactions())
        .containsExactly("mail");
    assertThatThrownBy(() -> type.onStored("mail", Place.class, this::mail))
        .hasMessageContaining("two reactions named 'mail'");
    assertThatThrownBy(() -> type.onFinal("a/b", Place.class, this::mail))
        .hasMessageContaining("a reaction name must be");
  }
}
