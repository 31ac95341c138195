package depot;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.DerivedType;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.ReplicatedEntity;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDate;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** An entity type with derived codecs, checkpoints and a hook. */
public final class Ledger extends ReplicatedEntity<Ledger.Event, Ledger.Event, Ledger.State> {
  public static final EntityType<Event, Event, State> TYPE =
      EntityType.of("ledger", Ledger::new).withStates();

  public sealed interface Event {}

  public record Posted(String account, BigDecimal amount, Optional<LocalDate> day)
      implements Event {}

  public record Closed(String account) implements Event {}

  public record State(
      long events, Map<String, BigDecimal> balances, Set<String> closed, Optional<Event> last) {}

  /** The plug-in. Its hook appends a line to {@code hooks.log} beside the plug-in folder. */
  public static final class Type extends DerivedType<Event, Event, State> {
    public Type() {
      super(TYPE.withFinalHook(Ledger::log));
    }
  }

  private static CompletionStage<?> log(FinalEvent<Event> event) {
    try {
      Path jar = Path.of(Ledger.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return CompletableFuture.completedFuture(
          Files.writeString(
              jar.getParent().resolveSibling("hooks.log"),
              event.id() + "\n",
              StandardOpenOption.CREATE,
              StandardOpenOption.APPEND));
    } catch (IOException | URISyntaxException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public State emptyState() {
    return new State(0, Map.of(), Set.of(), Optional.empty());
  }

  @Override
  public Effect<Event> onCommand(State state, Event command) {
    return command instanceof Posted posted && state.closed().contains(posted.account())
        ? Effect.refuse(posted.account() + " is closed")
        : Effect.persist(command);
  }

  @Override
  public State onEvent(State state, Event event, EventContext context) {
    Map<String, BigDecimal> balances = new TreeMap<>(state.balances());
    Set<String> closed = new TreeSet<>(state.closed());
    if (event instanceof Posted posted) {
      balances.merge(posted.account(), posted.amount(), BigDecimal::add);
    } else {
      closed.add(((Closed) event).account());
    }
    return new State(state.events() + 1, balances, closed, Optional.of(event));
  }
}
