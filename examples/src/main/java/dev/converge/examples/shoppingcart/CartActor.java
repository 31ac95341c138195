package dev.converge.examples.shoppingcart;

import dev.converge.node.ddata.DistributedData;
import dev.converge.node.ddata.Key;
import dev.converge.node.ddata.ORSet;
import dev.converge.node.ddata.ORSetKey;
import dev.converge.node.ddata.Replicator;
import dev.converge.node.ddata.Replicator.Delete;
import dev.converge.node.ddata.Replicator.DeleteSuccess;
import dev.converge.node.ddata.Replicator.Get;
import dev.converge.node.ddata.Replicator.GetResponse;
import dev.converge.node.ddata.Replicator.GetSuccess;
import dev.converge.node.ddata.Replicator.NotFound;
import dev.converge.node.ddata.Replicator.Update;
import dev.converge.node.ddata.Replicator.UpdateSuccess;
import dev.converge.node.ddata.ReplicatorMessageAdapter;
import dev.converge.node.ddata.SelfUniqueAddress;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;

/** A shopping cart in an OR-Set, as an actor that uses Distributed Data as it would on Pekko. */
final class CartActor {
  sealed interface Command {}

  record AddItem(String item, ActorRef<StatusReply<Done>> replyTo) implements Command {}

  record RemoveItem(String item, ActorRef<StatusReply<Done>> replyTo) implements Command {}

  record GetItems(ActorRef<StatusReply<List<String>>> replyTo) implements Command {}

  record Discard(ActorRef<StatusReply<Done>> replyTo) implements Command {}

  /** A response of the replicator, adapted to the reply that it leads to. */
  record Respond<T>(ActorRef<StatusReply<T>> replyTo, StatusReply<T> reply) implements Command {
    void send() {
      replyTo.tell(reply);
    }
  }

  private final Key<ORSet<String>> key;
  private final ReplicatorMessageAdapter<Command, ORSet<String>> adapter;
  private final SelfUniqueAddress node;

  private CartActor(
      ActorContext<Command> context,
      ReplicatorMessageAdapter<Command, ORSet<String>> adapter,
      String id) {
    this.key = ORSetKey.create(id);
    this.adapter = adapter;
    this.node = DistributedData.get(context.getSystem()).selfUniqueAddress();
  }

  static Behavior<Command> create(String id) {
    return Behaviors.setup(context ->
        DistributedData.<Command, ORSet<String>>withReplicatorMessageAdapter(
            adapter -> Behaviors.receiveMessage(new CartActor(context, adapter, id)::onCommand)));
  }

  private Behavior<Command> onCommand(Command command) {
    if (command instanceof AddItem add) {
      update(set -> set.add(node, add.item()), add.replyTo());
    } else if (command instanceof RemoveItem remove) {
      update(set -> set.remove(node, remove.item()), remove.replyTo());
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

  private void update(UnaryOperator<ORSet<String>> change, ActorRef<StatusReply<Done>> caller) {
    adapter.askUpdate(
        replyTo -> new Update<>(key, ORSet.create(), Replicator.writeLocal(), replyTo, change),
        response -> new Respond<>(caller, statusOf(response)));
  }

  private static StatusReply<Done> statusOf(Object response) {
    return response instanceof UpdateSuccess || response instanceof DeleteSuccess
        ? StatusReply.ack()
        : StatusReply.error(response.toString());
  }

  private static StatusReply<List<String>> itemsOf(GetResponse<ORSet<String>> response) {
    if (response instanceof GetSuccess<ORSet<String>> found) {
      return StatusReply.success(found.dataValue().getElements().stream().sorted().toList());
    }
    return response instanceof NotFound
        ? StatusReply.success(List.of())
        : StatusReply.error(response.toString());
  }
}
