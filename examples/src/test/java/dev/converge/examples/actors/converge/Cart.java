package dev.converge.examples.actors.converge;

import dev.converge.examples.actors.CartProtocol.AddItem;
import dev.converge.examples.actors.CartProtocol.Command;
import dev.converge.examples.actors.CartProtocol.Event;
import dev.converge.examples.actors.CartProtocol.GetItems;
import dev.converge.examples.actors.CartProtocol.ItemAdded;
import dev.converge.examples.actors.CartProtocol.Items;
import dev.converge.examples.actors.CartProtocol.QuantitySet;
import dev.converge.examples.actors.CartProtocol.SetQuantity;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.Effect;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.pekko.javadsl.ReplicationContext;
import java.util.Map;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.pattern.StatusReply;

public final class Cart extends ReplicatedEventSourcedBehavior<Command, Event, Items> {
  public static final EntityType<Command, Event, Items> TYPE =
      ReplicatedEventSourcing.actorType("basket", Cart::new).withStates();

  public static Behavior<Command> create(String id) {
    return ReplicatedEventSourcing.behavior(TYPE, id);
  }

  private Cart(ReplicationContext context) {
    super(context);
  }

  @Override
  public Items emptyState() {
    return new Items(Map.of());
  }

  @Override
  public CommandHandler<Command, Event, Items> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(AddItem.class, this::onAdd)
        .onCommand(SetQuantity.class, this::onSet)
        .onCommand(GetItems.class, (items, get) -> Effect().reply(get.replyTo(), items))
        .build();
  }

  private Effect<Event, Items> onAdd(AddItem add) {
    if (add.quantity() <= 0) {
      return Effect().reply(add.replyTo(), StatusReply.error("the quantity must be positive"));
    }
    return Effect()
        .persist(new ItemAdded(add.item(), add.quantity()))
        .thenReply(add.replyTo(), StatusReply::success);
  }

  private Effect<Event, Items> onSet(SetQuantity set) {
    return Effect()
        .persist(new QuantitySet(set.item(), set.quantity()))
        .thenReply(set.replyTo(), items -> items);
  }

  @Override
  public EventHandler<Items, Event> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onEvent(ItemAdded.class, (items, added) -> items.plus(added.item(), added.quantity()))
        .onEvent(QuantitySet.class, (items, set) -> items.with(set.item(), set.quantity()))
        .build();
  }
}
