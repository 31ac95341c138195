package dev.converge.examples.ordernumbers;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.pubsub.Topic;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.jspecify.annotations.Nullable;

/** Each node's front end, which submits orders and listens for their numbers. Thread-safe. */
final class Desk {
  private final ConvergeNode node;
  private final Set<String> heard = new ConcurrentSkipListSet<>();
  private volatile @Nullable ActorRef<Topic.Command<String>> orders;

  private Desk(ConvergeNode node) {
    this.node = node;
  }

  /** Starts the actors on a node. */
  static Desk at(ConvergeNode node) {
    Desk desk = new Desk(node);
    node.startActors(ConfigFactory.empty(), desk::open);
    return desk;
  }

  /**
   * Starts the actors. Called again with a new actor system if a network partition removes this
   * node from the Pekko cluster.
   */
  private void open(ActorSystem<Void> system) {
    ActorRef<Topic.Command<String>> incoming =
        system.systemActorOf(Topic.create(String.class, "orders"), "orders", Props.empty());
    orders = incoming;
    ActorRef<Topic.Command<String>> numbers =
        system.systemActorOf(Topic.create(String.class, "numbers"), "numbers", Props.empty());
    Behavior<String> ear =
        Behaviors.receiveMessage(number -> {
          heard.add(number);
          return Behaviors.same();
        });
    numbers.tell(Topic.subscribe(system.systemActorOf(ear, "ear", Props.empty())));
    ClusterSingleton.get(system).init(SingletonActor.of(clerk(incoming, numbers), "clerk"));
  }

  /** Returns the behavior of the cluster singleton, which fails over if its node stops. */
  private Behavior<String> clerk(
      ActorRef<Topic.Command<String>> incoming, ActorRef<Topic.Command<String>> numbers) {
    return Behaviors.setup(context -> {
      incoming.tell(Topic.subscribe(context.getSelf()));
      return Behaviors.receiveMessage(order -> {
        number(order, numbers);
        return Behaviors.same();
      });
    });
  }

  /**
   * Assigns a number. A majority read followed by a majority write ensures that the next singleton
   * instance sees every number that this one assigned.
   */
  private void number(String order, ActorRef<Topic.Command<String>> numbers) {
    EntityRef<Ledger.Numbered, ?, List<String>> ledger = node.entities().get(Ledger.TYPE, "2026");
    var unused =
        ledger
            .get(ReadLevel.majority(), null)
            .thenCompose(seen ->
                ledger.run(
                    new Ledger.Numbered(order),
                    RunOptions.DEFAULT.withLevel(WriteLevel.majority())))
            .thenAccept(answer -> {
              int number = answer.state().indexOf(order) + 1;
              numbers.tell(Topic.publish(order + " is number " + number));
            });
  }

  /** Submits an order. Actor messages are delivered at most once, so the caller must retry. */
  void handIn(String order) {
    ActorRef<Topic.Command<String>> present = orders;
    if (present != null) {
      present.tell(Topic.publish(order));
    }
  }

  /** Returns the announcements that this node has received. */
  Set<String> heard() {
    return Set.copyOf(heard);
  }
}
