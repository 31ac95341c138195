package dev.converge.examples.ported;

import java.math.BigDecimal;
import java.util.List;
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
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Get;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.GetSuccess;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Update;
import org.apache.pekko.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;
import scala.Option;

/** A cache of values of any class, spread over several maps. */
public final class QuoteCache implements DataProgram {
  public record Quote(String currency, BigDecimal price) implements Stored {}

  sealed interface Command {}

  record Put(String name, Object value) implements Command {}

  record Evict(String name) implements Command {}

  record Find(String name) implements Command {}

  private record Reply(String text) implements Command {}

  static Behavior<Command> create(ActorRef<String> client) {
    return Behaviors.setup(context ->
        DistributedData.<Command, LWWMap<String, Object>>withReplicatorMessageAdapter(
            adapter -> running(context, adapter, client)));
  }

  private static Behavior<Command> running(
      ActorContext<Command> context,
      ReplicatorMessageAdapter<Command, LWWMap<String, Object>> adapter,
      ActorRef<String> client) {
    SelfUniqueAddress node = DistributedData.get(context.getSystem()).selfUniqueAddress();

    return Behaviors.receive(Command.class)
        .onMessage(
            Put.class,
            put -> {
              adapter.askUpdate(
                  replyTo ->
                      new Update<>(
                          keyOf(put.name()),
                          LWWMap.create(),
                          Replicator.writeLocal(),
                          replyTo,
                          map -> map.put(node, put.name(), put.value())),
                  response -> new Reply(response.getClass().getSimpleName()));
              return Behaviors.same();
            })
        .onMessage(
            Evict.class,
            evict -> {
              adapter.askUpdate(
                  replyTo ->
                      new Update<>(
                          keyOf(evict.name()),
                          LWWMap.create(),
                          Replicator.writeLocal(),
                          replyTo,
                          map -> map.remove(node, evict.name())),
                  response -> new Reply(response.getClass().getSimpleName()));
              return Behaviors.same();
            })
        .onMessage(
            Find.class,
            find -> {
              adapter.askGet(
                  replyTo -> new Get<>(keyOf(find.name()), Replicator.readLocal(), replyTo),
                  response ->
                      new Reply(
                          response instanceof GetSuccess<LWWMap<String, Object>> found
                              ? describe(found.dataValue().get(find.name()))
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

  private static Key<LWWMap<String, Object>> keyOf(String name) {
    return LWWMapKey.create("quotes-" + name.length());
  }

  private static String describe(Option<Object> value) {
    return value.isDefined() ? value.get().getClass().getSimpleName() + " " + value.get() : "miss";
  }

  @Override
  public List<String> run(ActorTestKit kit, TestProbe<String> replies) {
    var dialog = new Dialog<>(kit.spawn(create(replies.ref())), replies);
    dialog.ask(new Put("tea", new Quote("EUR", new BigDecimal("2.50"))));
    dialog.ask(new Find("salt"));
    dialog.ask(new Find("tea"));
    dialog.ask(new Put("tea", 7L));
    dialog.ask(new Find("tea"));
    dialog.ask(new Put("salt", "@long:7"));
    dialog.ask(new Evict("tea"));
    dialog.ask(new Find("tea"));
    dialog.ask(new Find("salt"));
    return dialog.replies();
  }
}
