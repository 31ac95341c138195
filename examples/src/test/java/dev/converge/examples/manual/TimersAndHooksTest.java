package dev.converge.examples.manual;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.fold.EventContext;
import dev.converge.engine.testkit.ReplicatedEntityTestKit;
import dev.converge.examples.manual.Seats.Expire;
import dev.converge.examples.manual.Seats.Hold;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReactionContext;
import dev.converge.pekko.ReactionTestKit;
import dev.converge.pekko.ReplicatedEntity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The examples of {@code docs/timers.md} and {@code docs/hooks.md}. */
class TimersAndHooksTest {
  private final List<String> mails = new ArrayList<>();

  private CompletionStage<?> send(String key, String text) {
    mails.add(text);
    return completedFuture(key);
  }

  @Test
  void eachHoldExpiresAtItsTime() {
    var kit = EntityTestKit.of(Seats.TYPE, "a", "b");
    kit.at("a").run(new Hold("7A", kit.now().plusSeconds(60)));
    kit.at("a").run(new Hold("7B", kit.now().plusSeconds(600)));

    kit.deliverAll().advance(Duration.ofMinutes(2)).deliverAll().assertConverged();
    assertThat(kit.at("b").state().holds()).containsOnlyKeys("7B");
  }

  @Test
  void aReactionRunsOnceItsEventIsFinal() {
    var type =
        Seats.TYPE.onFinal(
            "notify", Expire.class, (expire, at) -> send(at.key(), expire.seat() + " is free"));

    var show = EntityTestKit.of(type, "a", "b");
    var reactions = ReactionTestKit.create().add(type, "premiere", show);
    show.at("a").run(new Hold("7A", show.now().plusSeconds(60)));
    show.deliverAll().advance(Duration.ofMinutes(2)).deliverAll();

    reactions.runDue();
    assertThat(mails).isEmpty();
    show.makeFinal();
    reactions.runDue();
    assertThat(mails).containsExactly("7A is free");
  }

  record Take(int pieces) {}

  /** Has one piece. */
  static final class Stock extends ReplicatedEntity<Take, Take, Integer> {
    @Override
    public Integer emptyState() {
      return 1;
    }

    @Override
    public Effect<Take> onCommand(Integer left, Take take) {
      return take.pieces() > left ? Effect.refuse("sold out") : Effect.persist(take);
    }

    @Override
    public Integer onEvent(Integer left, Take take, EventContext context) {
      return left - take.pieces();
    }
  }

  private static final EntityType<Take, Take, Integer> STOCK = EntityType.of("stock", Stock::new);

  private CompletionStage<?> reserve(Hold hold, ReactionContext<Seats.State> at) {
    return at.run(STOCK, "program", new Take(1))
        .<Object>thenApply(left -> left)
        .exceptionallyCompose(error -> {
          Throwable cause = error instanceof CompletionException ? error.getCause() : error;
          return cause instanceof CommandRefusedException refused
              ? send(at.key(), hold.seat() + ": " + refused.getMessage()).thenApply(sent -> 0)
              : CompletableFuture.failedFuture(cause);
        });
  }

  @Test
  void aRejectedCommandIsHandled() {
    var type = Seats.TYPE.onFinal("reserve", Hold.class, this::reserve);
    ReplicatedEntityTestKit<Seats.State, Seats.Action, Seats.Action> show =
        EntityTestKit.of(type, "a");
    var stock = EntityTestKit.of(STOCK, "a");
    show.at("a").run(new Hold("7A", show.now().plusSeconds(60)));
    show.at("a").run(new Hold("7B", show.now().plusSeconds(60)));
    show.makeFinal();

    ReactionTestKit.create().add(type, "premiere", show).add(STOCK, "program", stock).runDue();
    assertThat(stock.at("a").state()).isZero();
    assertThat(mails).singleElement().asString().contains("7B", "sold out");
  }
}
