package dev.converge.node.lifecycle;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReactionContext;
import dev.converge.pekko.ReplicatedEntity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** The application of {@link TimersAndReactionsTest}: orders whose reactions command a stock. */
final class Depot {
  static final long PERIOD = Duration.ofHours(1).toMillis();
  static final int RENEWALS = 3;

  /** The labels of the events whose reaction fails once, before it sends its command. */
  static final Set<String> FAILS_ONCE = ConcurrentHashMap.newKeySet();

  static final EntityType<Move, Move, Stock> STOCK =
      EntityType.<Move, Move, Stock>of("stock", Stocks::new)
          .withStates()
          .withDeleteEventsOnSnapshot()
          .timer("expire", Stock::earliest, new Expire(List.of(), 0));

  static final EntityType<Step, Step, Order> ORDER =
      EntityType.<Step, Step, Order>of("order", Orders::new)
          .withStates()
          .withDeleteEventsOnSnapshot()
          .timer("renew", Order::renewsAt, new Renew(""))
          .timer("remind", Order::remindsAt, new Remind())
          .onFinal("reserve", Booking.class, Depot::send)
          .onFinal("release", Cancel.class, Depot::send)
          .onStored("note", Note.class, Depot::send);

  private Depot() {}

  private static CompletionStage<?> send(Labelled event, ReactionContext<Order> at) {
    if (FAILS_ONCE.remove(event.label())) {
      return failedFuture(new IllegalStateException("the test lets this call fail once"));
    }
    Move move = new Log(at.id(), event.label());
    if (event instanceof Place place) {
      move = new Hold(at.id(), place.label(), place.until());
    } else if (event instanceof Cancel) {
      move = new Release(at.id(), event.label());
    }
    return at.run(STOCK, at.state().stock(), move);
  }

  sealed interface Step {}

  /** An event that causes one command, which carries its label. */
  sealed interface Labelled extends Step {
    String label();
  }

  sealed interface Booking extends Labelled {}

  record Open(String stock, long firstDue) implements Step {}

  record Place(String label, long until) implements Booking {}

  record Renew(String label) implements Booking {}

  record Cancel(String label) implements Labelled {}

  record Note(String label) implements Labelled {}

  /** Leaves its due time set. */
  record Remind() implements Step {}

  record Order(String stock, long firstDue, int renewals, int reminders) {
    Optional<Instant> renewsAt() {
      return remindsAt()
          .filter(at -> renewals < RENEWALS)
          .map(at -> at.plusMillis(renewals * PERIOD));
    }

    Optional<Instant> remindsAt() {
      return firstDue == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(firstDue));
    }
  }

  private static final class Orders extends ReplicatedEntity<Step, Step, Order> {
    @Override
    public Order emptyState() {
      return new Order("", 0, 0, 0);
    }

    @Override
    public Effect<Step> onCommand(Order order, Step step) {
      return Effect.persist(
          step instanceof Renew ? new Renew("renewal " + order.renewals()) : step);
    }

    @Override
    public Order onEvent(Order order, Step step, EventContext context) {
      if (step instanceof Open open) {
        return new Order(open.stock(), open.firstDue(), 0, 0);
      }
      return new Order(
          order.stock(),
          order.firstDue(),
          order.renewals() + (step instanceof Renew ? 1 : 0),
          order.reminders() + (step instanceof Remind ? 1 : 0));
    }
  }

  sealed interface Move {}

  record Hold(String owner, String label, long until) implements Move {}

  record Release(String owner, String label) implements Move {}

  record Log(String owner, String label) implements Move {}

  /** As a command, it expires the earliest holds. */
  record Expire(List<String> owners, long until) implements Move {}

  /** {@code arrivals} has the labels of each owner's commands, in the order of their effects. */
  record Stock(Map<String, Long> holds, Map<String, List<String>> arrivals) {
    Optional<Instant> earliest() {
      return holds.values().stream().min(Long::compare).map(Instant::ofEpochMilli);
    }
  }

  private static final class Stocks extends ReplicatedEntity<Move, Move, Stock> {
    @Override
    public Stock emptyState() {
      return new Stock(Map.of(), Map.of());
    }

    @Override
    public Effect<Move> onCommand(Stock stock, Move move) {
      if (!(move instanceof Expire)) {
        return Effect.persist(move);
      }
      long until = stock.earliest().orElseThrow().toEpochMilli();
      List<String> owners = new ArrayList<>(new TreeMap<>(stock.holds()).keySet());
      owners.removeIf(owner -> !stock.holds().getOrDefault(owner, 0L).equals(until));
      return Effect.persist(new Expire(owners, until));
    }

    @Override
    public Stock onEvent(Stock stock, Move move, EventContext context) {
      Map<String, Long> holds = new TreeMap<>(stock.holds());
      Map<String, List<String>> arrivals = new TreeMap<>(stock.arrivals());
      if (move instanceof Hold hold) {
        holds.put(hold.owner(), hold.until());
        append(arrivals, hold.owner(), hold.label());
      } else if (move instanceof Release release) {
        holds.remove(release.owner());
        append(arrivals, release.owner(), release.label());
      } else if (move instanceof Log log) {
        append(arrivals, log.owner(), log.label());
      } else if (move instanceof Expire expire) {
        expire.owners().forEach(owner -> holds.remove(owner, expire.until()));
      }
      return new Stock(holds, arrivals);
    }

    private static void append(Map<String, List<String>> arrivals, String owner, String label) {
      List<String> labels = new ArrayList<>(arrivals.getOrDefault(owner, List.of()));
      labels.add(label);
      arrivals.put(owner, labels);
    }
  }
}
