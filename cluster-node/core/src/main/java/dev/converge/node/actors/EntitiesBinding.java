package dev.converge.node.actors;

import dev.converge.pekko.Entities;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.jspecify.annotations.Nullable;

/**
 * Connects an actor system to a node's entities, for plugins that Pekko creates from configuration.
 * Thread-safe.
 *
 * <p>For Converge's own modules; not part of the API.
 */
public final class EntitiesBinding implements Extension {
  private static final Id ID = new Id();

  private volatile @Nullable CompletionStage<Node> node;

  /** The entities of a node, and a stage that completes when it has stopped. */
  public record Node(Entities entities, CompletionStage<Void> terminated) {}

  private static final class Id extends AbstractExtensionId<EntitiesBinding> {
    @Override
    public EntitiesBinding createExtension(ExtendedActorSystem system) {
      return new EntitiesBinding();
    }
  }

  private EntitiesBinding() {}

  /** Returns the binding of an actor system. */
  public static EntitiesBinding of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /** Binds the system to a running node, in place of any earlier one. */
  public void bind(Entities entities, CompletionStage<Void> terminated) {
    bind(CompletableFuture.completedFuture(new Node(entities, terminated)));
  }

  /** Binds the system to a node that is starting. */
  public void bind(CompletionStage<Node> starting) {
    node = starting;
  }

  /** Returns the node; null if the system is bound to none. */
  public @Nullable CompletionStage<Node> node() {
    return node;
  }
}
