package dev.converge.examples.ported;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Get;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.GetSuccess;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.ReadMajority;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Update;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.WriteMajority;
import org.apache.pekko.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;

/** A cart whose updates read the value that they change, with majority reads and writes. */
public final class GroceryCart implements DataProgram {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Key<LWWMap<String, Line>> KEY = LWWMapKey.create("cart");

  public static final class Line implements Stored {
    private final String item;
    private final int quantity;

    public Line(String item, int quantity) {
      this.item = item;
      this.quantity = quantity;
    }

    @Override
    public String toString() {
      return quantity + " " + item;
    }
  }

  sealed interface Command {}

  record Add(String item, int quantity) implements Command {}

  record Show() implements Command {}

  private record Reply(String text) implements Command {}

  static Behavior<Command> create(ActorRef<String> client) {
    return Behaviors.setup(context ->
        DistributedData.<Command, LWWMap<String, Line>>withReplicatorMessageAdapter(
            adapter -> running(context, adapter, client)));
  }

  private static Behavior<Command> running(
      ActorContext<Command> context,
      ReplicatorMessageAdapter<Command, LWWMap<String, Line>> adapter,
      ActorRef<String> client) {
    SelfUniqueAddress node = DistributedData.get(context.getSystem()).selfUniqueAddress();

    return Behaviors.receive(Command.class)
        .onMessage(
            Add.class,
            add -> {
              adapter.askUpdate(
                  replyTo ->
                      new Update<>(
                          KEY,
                          LWWMap.create(),
                          new WriteMajority(TIMEOUT),
                          replyTo,
                          cart -> cart.put(node, add.item(), lineAfter(cart, add))),
                  response -> new Reply(response.getClass().getSimpleName()));
              return Behaviors.same();
            })
        .onMessage(
            Show.class,
            show -> {
              adapter.askGet(
                  replyTo -> new Get<>(KEY, new ReadMajority(TIMEOUT, 3), replyTo),
                  response ->
                      new Reply(
                          response instanceof GetSuccess<LWWMap<String, Line>> found
                              ? new TreeMap<>(found.get(KEY).getEntries()).toString()
                              : response.getClass().getSimpleName()));
              return Behaviors.same();
            })
        .onMessage(
            Reply.class,
            reply -> {
              client.tell(reply.text());
              return Behaviors.same();
            })
        .build();
  }

  private static Line lineAfter(LWWMap<String, Line> cart, Add add) {
    int quantity =
        add.quantity() + (cart.contains(add.item()) ? cart.get(add.item()).get().quantity : 0);
    if (quantity > 10) {
      throw new IllegalArgumentException("at most 10");
    }
    return new Line(add.item(), quantity);
  }

  @Override
  public List<String> run(ActorTestKit kit, TestProbe<String> replies) {
    var dialog = new Dialog<>(kit.spawn(create(replies.ref())), replies);
    dialog.ask(new Show());
    dialog.ask(new Add("tea", 2));
    dialog.ask(new Add("tea", 3));
    dialog.ask(new Show());
    dialog.ask(new Add("tea", 6));
    dialog.ask(new Add("egg", 6));
    dialog.ask(new Show());
    return dialog.replies();
  }
}
