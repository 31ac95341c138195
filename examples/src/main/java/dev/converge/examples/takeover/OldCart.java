package dev.converge.examples.takeover;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.converge.examples.JsonEvents;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/** The legacy application's cart: a single persistent actor on one node. */
final class OldCart
    extends EventSourcedBehavior<OldCart.Take, OldCart.Event, SortedMap<String, Integer>> {
  private static final JsonEvents<Event> JSON = new JsonEvents<>(Event.class);

  /** A cart event. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "event")
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Added.class, name = "added"),
    @JsonSubTypes.Type(value = Removed.class, name = "removed"),
    @JsonSubTypes.Type(value = CheckedOut.class, name = "checkedOut")
  })
  sealed interface Event {}

  record Added(@JsonProperty("item") String item, @JsonProperty("quantity") int quantity)
      implements Event {}

  record Removed(@JsonProperty("item") String item) implements Event {}

  record CheckedOut(@JsonProperty("items") Map<String, Integer> items) implements Event {}

  /** Persists an event and replies with the resulting cart contents. */
  record Take(Event event, ActorRef<SortedMap<String, Integer>> replyTo) {}

  OldCart(String id) {
    super(PersistenceId.of("Cart", id));
  }

  @Override
  public SortedMap<String, Integer> emptyState() {
    return Collections.emptySortedMap();
  }

  @Override
  public CommandHandler<Take, Event, SortedMap<String, Integer>> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onAnyCommand(
            (items, take) -> Effect().persist(take.event()).thenRun(take.replyTo()::tell));
  }

  @Override
  public EventHandler<SortedMap<String, Integer>, Event> eventHandler() {
    return newEventHandlerBuilder().forAnyState().onAnyEvent(OldCart::after);
  }

  static SortedMap<String, Integer> after(SortedMap<String, Integer> items, Event event) {
    SortedMap<String, Integer> now = new TreeMap<>(items);
    if (event instanceof Added added) {
      now.merge(added.item(), added.quantity(), Integer::sum);
    } else if (event instanceof Removed removed) {
      now.remove(removed.item());
    }
    return now;
  }

  @Override
  public EventAdapter<Event, String> eventAdapter() {
    return JSON;
  }
}
