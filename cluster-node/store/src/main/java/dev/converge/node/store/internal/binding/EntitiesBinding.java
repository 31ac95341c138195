package dev.converge.node.store.internal.binding;

import dev.converge.node.store.DistributedData;
import dev.converge.pekko.Entities;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.javadsl.internal.EntitiesExtension;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;

/**
 * Connects an actor system to a node, for extensions and for plugins that Pekko creates from
 * configuration. Thread-safe.
 */
public final class EntitiesBinding implements Extension {
  private static final Id ID = new Id();

  private final EntitiesExtension entities;
  private volatile @Nullable CompletionStage<Node> node;

  /**
   * One run of a node.
   *
   * @param replicas the number of the store's replicas
   * @param clock the store's clock
   */
  public record Node(
      Entities entities,
      DistributedData store,
      IntSupplier replicas,
      NodeClock clock,
      CompletionStage<Void> terminated)
      implements EntitiesExtension.Node {}

  private static final class Id extends AbstractExtensionId<EntitiesBinding> {
    @Override
    public EntitiesBinding createExtension(ExtendedActorSystem system) {
      return new EntitiesBinding(system);
    }
  }

  private EntitiesBinding(ExtendedActorSystem system) {
    entities = EntitiesExtension.get(Adapter.toTyped(system));
  }

  /** Returns the binding of an actor system. */
  public static EntitiesBinding of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /** Binds the system to a node that is running or starting, in place of any earlier one. */
  public synchronized void bind(CompletionStage<Node> starting) {
    node = starting;
    entities.attach(starting);
  }

  /** Returns the running node, which it starts if necessary; see {@link EntitiesExtension#node}. */
  public CompletionStage<Node> running() {
    return entities.node().thenApply(Node.class::cast);
  }

  /** Returns the node; null if the system is bound to none. */
  public @Nullable CompletionStage<Node> node() {
    return node;
  }
}
