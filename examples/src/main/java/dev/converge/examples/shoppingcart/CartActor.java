package dev.converge.examples.shoppingcart;

import dev.converge.crdt.ORSet;
import dev.converge.node.replicator.Keys;
import dev.converge.node.replicator.Replicator;
import dev.converge.node.replicator.Replicator.Delete;
import dev.converge.node.replicator.Replicator.DeleteSuccess;
import dev.converge.node.replicator.Replicator.Get;
import dev.converge.node.replicator.Replicator.GetResponse;
import dev.converge.node.replicator.Replicator.GetSuccess;
import dev.converge.node.replicator.Replicator.NotFound;
import dev.converge.node.replicator.Replicator.Update;
import dev.converge.node.replicator.Replicator.UpdateSuccess;
import dev.converge.node.replicator.ReplicatorMessageAdapter;
import dev.converge.node.store.Element;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;

/** A shopping cart in an OR-Set, as an actor that talks to the node's replicator. */
final class CartActor {
  sealed interface Command {}

  record AddItem(String item, ActorRef<StatusReply<Done>> replyTo) implements Command {}

  record RemoveItem(String item, ActorRef<StatusReply<Done>> replyTo) implements Command {}

  record GetItems(ActorRef<StatusReply<List<String>>> replyTo) implements Command {}

  record Discard(ActorRef<StatusReply<Done>> replyTo) implements Command {}

  /** A response of the replicator, adapted to the reply that it leads to. */
  private record Respond<T>(ActorRef<StatusReply<T>> replyTo, StatusReply<T> reply)
      implements Command {
    void send() {
      replyTo.tell(reply);
    }
  }

  private final Key<ORSet<Element>> key;
  private final ReplicatorMessageAdapter<Command, ORSet<Element>> adapter;

  private CartActor(
      ActorContext<Command> context, ActorRef<Replicator.Command> replicator, String id) {
    key = Keys.orSet(id);
    adapter = new ReplicatorMessageAdapter<>(context, replicator, Duration.ofSeconds(30));
  }

  static Behavior<Command> create(ActorRef<Replicator.Command> replicator, String id) {
    return Behaviors.setup(
        context -> Behaviors.receiveMessage(new CartActor(context, replicator, id)::onCommand));
  }

  private Behavior<Command> onCommand(Command command) {
    if (command instanceof AddItem add) {
      update((set, writer) -> set.with(writer.replica(), Element.of(add.item())), add.replyTo());
    } else if (command instanceof RemoveItem remove) {
      update((set, writer) -> set.without(Element.of(remove.item())), remove.replyTo());
    } else if (command instanceof GetItems get) {
      adapter.askGet(
          replyTo -> new Get<>(key, Replicator.readLocal(), replyTo),
          response -> new Respond<>(get.replyTo(), itemsOf(response)));
    } else if (command instanceof Discard discard) {
      adapter.askDelete(
          replyTo -> new Delete<>(key, Replicator.writeLocal(), replyTo),
          response -> new Respond<>(discard.replyTo(), statusOf(response)));
    } else if (command instanceof Respond<?> respond) {
      respond.send();
    }
    return Behaviors.same();
  }

  private void update(Mutation<ORSet<Element>> change, ActorRef<StatusReply<Done>> caller) {
    adapter.askUpdate(
        replyTo -> new Update<>(key, Replicator.writeLocal(), replyTo, change),
        response -> new Respond<>(caller, statusOf(response)));
  }

  private static StatusReply<Done> statusOf(Object response) {
    return response instanceof UpdateSuccess || response instanceof DeleteSuccess
        ? StatusReply.ack()
        : StatusReply.error(response.toString());
  }

  private static StatusReply<List<String>> itemsOf(GetResponse<ORSet<Element>> response) {
    if (response instanceof GetSuccess<ORSet<Element>> found) {
      return StatusReply.success(
          found.dataValue().elements().stream().map(Element::toString).sorted().toList());
    }
    return response instanceof NotFound
        ? StatusReply.success(List.of())
        : StatusReply.error(response.toString());
  }
}
