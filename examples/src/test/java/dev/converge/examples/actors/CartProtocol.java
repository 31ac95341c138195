package dev.converge.examples.actors;

import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;

/** The commands, events and state that both versions of the cart share. */
public interface CartProtocol {
  sealed interface Command {}

  record AddItem(String item, int quantity, ActorRef<StatusReply<Items>> replyTo)
      implements Command {}

  record SetQuantity(String item, int quantity, ActorRef<Items> replyTo) implements Command {}

  record GetItems(ActorRef<Items> replyTo) implements Command {}

  sealed interface Event {}

  record ItemAdded(String item, int quantity) implements Event {}

  /** The event that does not commute. */
  record QuantitySet(String item, int quantity) implements Event {}

  record Items(Map<String, Integer> quantities) {
    public Items plus(String item, int quantity) {
      return with(item, quantities.getOrDefault(item, 0) + quantity);
    }

    public Items with(String item, int quantity) {
      Map<String, Integer> changed = new HashMap<>(quantities);
      changed.put(item, quantity);
      return new Items(Map.copyOf(changed));
    }
  }
}
