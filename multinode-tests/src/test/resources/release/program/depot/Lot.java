package depot;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.DerivedType;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An entity type with a timer and reactions. Its due time stays set after the timer has fired, so
 * only what a node has stored keeps {@code closings} at one.
 */
public final class Lot extends ReplicatedEntity<Lot.Action, Lot.Action, Lot.State> {
  public static final EntityType<Action, Action, State> TYPE =
      EntityType.of("lot", Lot::new)
          .withStates()
          .timer("close", State::closesAt, new Close())
          .internal(Close.class);

  public sealed interface Action {}

  public record Open(Instant closesAt) implements Action {}

  public record Bid(long amount) implements Action {}

  public record Close() implements Action {}

  public record State(long price, Optional<Instant> closesAt, long closings) {}

  /**
   * The plugin. Its reactions append a line to {@code reactions.log} beside the plugin folder. They
   * fail for ids that end in {@code held} while the file {@code outage} is there too.
   */
  public static final class Type extends DerivedType<Action, Action, State> {
    public Type() {
      super(
          TYPE.onStored("receipt", Bid.class, (bid, at) -> log("bid " + bid.amount(), at.id()))
              .onFinal("result", Close.class, (close, at) -> log("close", at.id())));
    }
  }

  private static CompletionStage<?> log(String event, String id) {
    try {
      Path jar = Path.of(Lot.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      if (id.endsWith("held") && Files.exists(jar.getParent().resolveSibling("outage"))) {
        throw new IOException("the receiver is down");
      }
      return CompletableFuture.completedFuture(
          Files.writeString(
              jar.getParent().resolveSibling("reactions.log"),
              id + " " + event + "\n",
              StandardOpenOption.CREATE,
              StandardOpenOption.APPEND));
    } catch (IOException | URISyntaxException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** The fixtures get older each day, and a firing must stay deduplicated. */
  @Override
  public long rememberRequestsMillis() {
    return Duration.ofDays(36_500).toMillis();
  }

  @Override
  public State emptyState() {
    return new State(0, Optional.empty(), 0);
  }

  @Override
  public Effect<Action> onCommand(State lot, Action command) {
    if (command instanceof Bid bid && bid.amount() < 0) {
      throw new IllegalStateException("a negative bid");
    }
    return command instanceof Bid && lot.closings() > 0
        ? Effect.refuse("the lot is closed")
        : Effect.persist(command);
  }

  @Override
  public State onEvent(State lot, Action event, EventContext context) {
    if (event instanceof Open open) {
      return new State(lot.price(), Optional.of(open.closesAt()), lot.closings());
    }
    return event instanceof Bid bid
        ? new State(bid.amount(), lot.closesAt(), lot.closings())
        : new State(lot.price(), lot.closesAt(), lot.closings() + 1);
  }
}
