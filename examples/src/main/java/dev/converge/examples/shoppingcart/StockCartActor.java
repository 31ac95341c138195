package dev.converge.examples.shoppingcart;

import dev.converge.examples.shoppingcart.CartActor.AddItem;
import dev.converge.examples.shoppingcart.CartActor.Command;
import dev.converge.examples.shoppingcart.CartActor.Discard;
import dev.converge.examples.shoppingcart.CartActor.GetItems;
import dev.converge.examples.shoppingcart.CartActor.RemoveItem;
import dev.converge.examples.shoppingcart.CartActor.Respond;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ORSet;
import org.apache.pekko.cluster.ddata.ORSetKey;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Delete;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.DeleteSuccess;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Get;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.GetResponse;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.GetSuccess;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.NotFound;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Update;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.UpdateSuccess;
import org.apache.pekko.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;
import org.apache.pekko.pattern.StatusReply;

/** {@link CartActor} on Pekko's own Distributed Data. Only the imports differ. */
final class StockCartActor {
  private final Key<ORSet<String>> key;
  private final ReplicatorMessageAdapter<Command, ORSet<String>> adapter;
  private final SelfUniqueAddress node;

  private StockCartActor(
      ActorContext<Command> context,
      ReplicatorMessageAdapter<Command, ORSet<String>> adapter,
      String id) {
    this.key = ORSetKey.create(id);
    this.adapter = adapter;
    this.node = DistributedData.get(context.getSystem()).selfUniqueAddress();
  }

  static Behavior<Command> create(String id) {
    return Behaviors.setup(context ->
        DistributedData.<Command, ORSet<String>>withReplicatorMessageAdapter(adapter ->
            Behaviors.receiveMessage(new StockCartActor(context, adapter, id)::onCommand)));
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
