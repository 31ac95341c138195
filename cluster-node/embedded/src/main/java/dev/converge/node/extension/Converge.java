package dev.converge.node.extension;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.RestartingNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.RunningNode;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.store.internal.binding.EntitiesBinding;
import dev.converge.replica.threads.Daemon;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;

/**
 * A Pekko extension that runs a Converge node in an existing actor system. The node reads the
 * {@code converge} section of the system's configuration, discovers the nodes of the other members
 * of its Pekko cluster, and stops after the system's actors. Replication runs directly between the
 * nodes and continues regardless of the state of the Pekko cluster.
 *
 * <p>{@code converge.first-nodes} is the number of nodes that bootstrap the replica set together.
 * Nodes that start later join them. In a system without a cluster, the node starts at once with
 * {@code converge.peers}.
 *
 * <p>With {@code converge.region.name}, the node is a worker. It starts at once and finds the other
 * workers through its database, so the system's cluster and {@code converge.first-nodes} play no
 * part.
 */
public final class Converge implements Extension {
  private static final Id ID = new Id();
  private static final String FIRST_NODES = "converge.first-nodes";
  private static final String REGION = "converge.region.name";

  /** Keeps the application's Pekko settings out of the node's own actor system. */
  private static final Config GUEST = ConfigFactory.parseString("converge-guest = on");

  private final ExtendedActorSystem system;
  private final CompletableFuture<RunningNode> started = new CompletableFuture<>();

  /** Guarded by this. */
  private boolean isLaunched;

  private interface Launcher {
    RunningNode start(NodeBuilder builder) throws StartupException;
  }

  private static final class Id extends AbstractExtensionId<Converge>
      implements ExtensionIdProvider {
    @Override
    public Converge createExtension(ExtendedActorSystem system) {
      return new Converge(system);
    }

    @Override
    public Id lookup() {
      return ID;
    }
  }

  private Converge(ExtendedActorSystem system) {
    this.system = system;
  }

  /**
   * Starts the node of an actor system, with types or settings from code. The node restarts by
   * itself after a suspension, as a {@link RestartingNode} does. Call this before any actor uses
   * Converge, for example first in the guardian's setup.
   *
   * <pre>{@code
   * Converge.start(system, node -> node.serve(Cart.TYPE));
   * }</pre>
   *
   * @param configure runs once, on another thread; if it throws, {@link #started} fails
   * @throws IllegalArgumentException if the configuration is invalid; the message lists all errors
   * @throws IllegalStateException if the extension has already started the node
   */
  public static Converge start(ClassicActorSystemProvider system, Consumer<NodeBuilder> configure) {
    Converge extension = ID.get(system);
    Launcher launcher =
        builder -> {
          configure.accept(builder);
          return builder.startRestarting();
        };
    if (!extension.launch(launcher)) {
      throw new IllegalStateException(
          "the node of the actor system "
              + extension.system.name()
              + " has already been started; call Converge.start once, before Converge.get and before"
              + " any actor uses Converge");
    }
    return extension;
  }

  /**
   * Returns the extension of an actor system. If it has no node yet, this starts one that never
   * restarts, so that references to it stay valid; see {@link ConvergeNode#over}.
   *
   * @throws IllegalArgumentException if the configuration is invalid; the message lists all errors
   */
  public static Converge get(ClassicActorSystemProvider system) {
    Converge extension = ID.get(system);
    extension.launch(NodeBuilder::start);
    return extension;
  }

  @InternalApi
  public static void startIfAbsent(ClassicActorSystemProvider system) {
    ID.get(system).launch(NodeBuilder::startRestarting);
  }

  /**
   * Returns a stage that completes with the node once the system has joined a cluster and enough
   * other nodes have been discovered. During and after a restart, a new call returns the new node.
   * Does not block.
   *
   * @return a stage that fails with a {@link StartupException} if the node cannot start
   */
  public CompletionStage<ConvergeNode> started() {
    return started.minimalCompletionStage().thenCompose(Converge::current);
  }

  private static CompletionStage<ConvergeNode> current(RunningNode node) {
    return node instanceof RestartingNode restarting
        ? restarting.started()
        : CompletableFuture.completedStage((ConvergeNode) node);
  }

  /** Begins to start the node; returns false if an earlier call has done so. */
  private synchronized boolean launch(Launcher launcher) {
    if (isLaunched) {
      return false;
    }
    Config settings = system.settings().config();
    int firstNodes = settings.hasPath(FIRST_NODES) ? settings.getInt(FIRST_NODES) : 1;
    Config own = settings.withOnlyPath("converge").withoutPath(FIRST_NODES);
    NodeConfig node = load(own).node();
    // Not a phase of the coordinated shutdown: actors still write in its last one.
    system.registerOnTermination((Runnable) this::stop);
    EntitiesBinding binding = EntitiesBinding.of(system);
    // The node replaces this binding before it counts as started.
    binding.bind(started.thenCompose(_ -> binding.running()));
    isLaunched = true;
    if (own.hasPath(REGION)) {
      startNode(launcher, own);
    } else if (system.settings().HasCluster()) {
      discover(
          node, firstNodes, peers -> startNode(launcher, own.withFallback(Member.settings(peers))));
    } else if (firstNodes <= 1) {
      startNode(launcher, own);
    } else {
      fail(
          new StartupException(
              FIRST_NODES
                  + " is "
                  + firstNodes
                  + ", but the actor system "
                  + system.name()
                  + " has no cluster in which to find them; set pekko.actor.provider = cluster, or use"
                  + " converge.peers instead"));
    }
    return true;
  }

  private void discover(NodeConfig node, int firstNodes, Consumer<Collection<Member>> start) {
    ActorRef members = system.systemActorOf(Members.props(node, firstNodes, start), Members.NAME);
    started.thenAccept(running -> {
      if (running instanceof RestartingNode restarting) {
        restarting.onStart(it -> members.tell(it, ActorRef.noSender()));
      } else {
        members.tell(running, ActorRef.noSender());
      }
    });
  }

  private static LoadedConfig load(Config settings) {
    try {
      return ConfigLoader.load(settings);
    } catch (InvalidConfigException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Takes some seconds, so it has a thread of its own. */
  private void startNode(Launcher launcher, Config settings) {
    Thread thread =
        Daemon.thread(
            "converge-start",
            () -> {
              try {
                RunningNode node =
                    launcher.start(
                        ConvergeNode.builder(load(settings)).settings(GUEST).serializersOf(system));
                if (node instanceof RestartingNode restarting) {
                  restarting.attach(system);
                } else {
                  ((ConvergeNode) node).attach(system);
                }
                if (!started.complete(node)) {
                  node.stop(); // the system has stopped meanwhile
                }
              } catch (StartupException | RuntimeException | LinkageError e) {
                fail(e); // a type that is refused in a static initializer causes a LinkageError
              }
            });
    thread.start();
  }

  private void fail(Throwable cause) {
    system.log().error(cause, "Converge failed to start");
    started.completeExceptionally(cause);
  }

  private void stop() {
    started.completeExceptionally(new StartupException("the actor system is shutting down"));
    try {
      started.join().stop();
    } catch (CompletionException e) {
      // It has not started.
    }
  }
}
