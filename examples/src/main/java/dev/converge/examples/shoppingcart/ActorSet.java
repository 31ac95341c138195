package dev.converge.examples.shoppingcart;

import dev.converge.node.ConvergeNode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.pattern.StatusReply;

/**
 * Accesses the set of a node in this JVM, through an actor with the commands of {@link CartActor}.
 * Thread-safe.
 */
final class ActorSet implements SharedSet {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final String name;
  private final ActorSystem<?> system;
  private final ActorRef<CartActor.Command> cart;
  private final Consumer<List<String>> cut;
  private final Runnable heal;

  ActorSet(
      String name,
      ActorSystem<?> system,
      Behavior<CartActor.Command> cart,
      Consumer<List<String>> cut,
      Runnable heal) {
    this.name = name;
    this.system = system;
    this.cart = system.systemActorOf(cart, "cart", Props.empty());
    this.cut = cut;
    this.heal = heal;
  }

  static ActorSet on(ConvergeNode node, String key) {
    return new ActorSet(
        node.name(),
        node.system(),
        CartActor.create(key),
        others -> node.faults().cut(Set.copyOf(others)),
        () -> node.faults().heal());
  }

  private <R> R ask(Function<ActorRef<StatusReply<R>>, CartActor.Command> command) {
    return AskPattern.askWithStatus(cart, command, LIMIT, system.scheduler())
        .toCompletableFuture()
        .join();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void add(String element) {
    this.<Done>ask(replyTo -> new CartActor.AddItem(element, replyTo));
  }

  @Override
  public void remove(String element) {
    this.<Done>ask(replyTo -> new CartActor.RemoveItem(element, replyTo));
  }

  @Override
  public List<String> elements() {
    return ask(CartActor.GetItems::new);
  }

  @Override
  public void forget() {
    this.<Done>ask(CartActor.Discard::new);
  }

  @Override
  public void cutFrom(List<String> others) {
    cut.accept(others);
  }

  @Override
  public void heal() {
    heal.run();
  }
}
