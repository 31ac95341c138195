package dev.converge.pekko.javadsl.internal;

import dev.converge.pekko.Entities;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Finds the entities of an actor system's node. Thread-safe. */
public final class EntitiesExtension implements Extension {
  /** A consumer of actor systems, in a module that depends on this one. */
  private static final String STARTER = "dev.converge.node.extension.internal.OnDemand";

  private static final Id ID = new Id();

  public final LateMessages lateMessages = new LateMessages();

  private final ExtendedActorSystem system;
  private volatile @Nullable CompletionStage<? extends Node> attached;

  /** One run of a node. */
  public interface Node {
    /** Returns the entities, which are usable until the run has ended. */
    Entities entities();

    /** Returns a stage that completes or fails when the run has ended. */
    CompletionStage<Void> terminated();
  }

  private static final class Id extends AbstractExtensionId<EntitiesExtension> {
    @Override
    public EntitiesExtension createExtension(ExtendedActorSystem system) {
      return new EntitiesExtension(system);
    }
  }

  private EntitiesExtension(ExtendedActorSystem system) {
    this.system = system;
  }

  /** Returns the extension of an actor system. */
  public static EntitiesExtension get(ActorSystem<?> system) {
    return ID.get(system);
  }

  /** Attaches a node that is running or starting, in place of any earlier one. */
  public void attach(CompletionStage<? extends Node> node) {
    attached = node;
  }

  /** Returns the entities of {@link #node}. A restart replaces them. */
  public CompletionStage<Entities> entities() {
    return node().thenApply(Node::entities);
  }

  /**
   * Returns the system's node, and starts one from the system's configuration if none is attached.
   * Call it again once that node has terminated.
   *
   * @return a stage that is pending while the node starts or restarts, and fails if there is no
   *     node, or it has stopped and does not restart
   */
  public CompletionStage<Node> node() {
    CompletionStage<? extends Node> node = attached;
    if (node == null) {
      try {
        start();
      } catch (RuntimeException e) {
        return CompletableFuture.failedStage(e);
      }
      return node();
    }
    return node.thenCompose(it -> {
      if (!it.terminated().toCompletableFuture().isDone()) {
        return CompletableFuture.<Node>completedStage(it);
      }
      if (attached != node) {
        return node();
      }
      throw missing("its node has stopped; attach a running one with node.attach(system)");
    });
  }

  @SuppressWarnings("unchecked") // see STARTER
  private void start() {
    if (!system.settings().config().hasPath("converge.node.name")) {
      throw missing("set converge.node.name to start one, or call node.attach(system)");
    }
    try {
      var constructor = Class.forName(STARTER).getDeclaredConstructor();
      ((Consumer<ExtendedActorSystem>) constructor.newInstance()).accept(system);
    } catch (ReflectiveOperationException e) {
      throw missing("add converge-cluster-node to the class path (" + e + ")");
    }
  }

  private IllegalStateException missing(String remedy) {
    return new IllegalStateException(
        "the actor system " + system.name() + " has no Converge node: " + remedy);
  }
}
