package dev.converge.examples.shoppingcart;

import dev.converge.node.ConvergeNode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.pattern.StatusReply;

/** Accesses the set of a node in this JVM, through a {@link CartActor}. Thread-safe. */
final class ActorSet implements SharedSet {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final ConvergeNode node;
  private final ActorRef<CartActor.Command> cart;

  ActorSet(ConvergeNode node, String key) {
    this.node = node;
    this.cart = node.system().systemActorOf(CartActor.create(key), key, Props.empty());
  }

  private <R> R ask(Function<ActorRef<StatusReply<R>>, CartActor.Command> command) {
    return AskPattern.askWithStatus(cart, command, LIMIT, node.system().scheduler())
        .toCompletableFuture()
        .join();
  }

  @Override
  public String name() {
    return node.name();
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
    node.faults().cut(Set.copyOf(others));
  }

  @Override
  public void heal() {
    node.faults().heal();
  }
}
