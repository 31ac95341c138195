package dev.converge.node;

import com.typesafe.config.Config;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.RunningNode;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.store.internal.binding.EntitiesBinding;
import dev.converge.node.wiring.NodeSetup;
import dev.converge.replica.clock.MachineClock;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Daemon;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.slf4j.Logger;

/**
 * A node that restarts automatically within its process when its incarnation ends or its database
 * is rolled back. If necessary, it rejoins as a new incarnation. Thread-safe.
 */
public final class RestartingNode implements RunningNode, AutoCloseable {
  private static final Logger LOG = Loggers.of(RestartingNode.class);

  private final NodeSetup setup;
  private final CompletableFuture<Void> terminated = new CompletableFuture<>();

  /** Guarded by this. */
  private ConvergeNode node;

  /** Incomplete during a restart. */
  private volatile CompletableFuture<ConvergeNode> current;

  private final List<Consumer<ConvergeNode>> actions = new ArrayList<>();
  private final List<EntitiesBinding> bindings = new ArrayList<>();
  private boolean stopping;

  private RestartingNode(NodeSetup setup, ConvergeNode node) {
    this.setup = setup;
    this.node = node;
    this.current = CompletableFuture.completedFuture(node);
  }

  /**
   * Starts a node with the built-in entity types.
   *
   * @throws StartupException if the node cannot start; anything already started is stopped
   */
  public static RestartingNode start(NodeConfig config) throws StartupException {
    return ConvergeNode.builder(config).startRestarting();
  }

  /**
   * Starts a node with the built-in entity types and more settings.
   *
   * @throws StartupException if the node cannot start; anything already started is stopped
   */
  public static RestartingNode start(NodeConfig config, Config raw) throws StartupException {
    return start(config, raw, MachineClock.SYSTEM);
  }

  /**
   * Starts a node with a custom wall clock, for example to test clock skew.
   *
   * @param wallMillis milliseconds since the Unix epoch; need not be monotonic
   * @throws StartupException if the node cannot start; anything already started is stopped
   */
  public static RestartingNode start(NodeConfig config, Config raw, LongSupplier wallMillis)
      throws StartupException {
    return ConvergeNode.builder(config).settings(raw).clock(wallMillis).startRestarting();
  }

  static RestartingNode start(NodeSetup setup) throws StartupException {
    ConvergeNode first = ConvergeNode.startIncarnation(setup);
    RestartingNode node = new RestartingNode(setup, first);
    node.watch(first);
    return node;
  }

  /** Returns the current node, and waits during a restart. Each restart creates a new instance. */
  public synchronized ConvergeNode node() {
    return node;
  }

  /**
   * Works like {@link #node}, but does not block.
   *
   * @return a stage that fails if the restart does
   */
  public CompletionStage<ConvergeNode> started() {
    return current.minimalCompletionStage();
  }

  /**
   * Runs an action with the current node, and again after each restart. Use it to start what stops
   * with a node, such as actors, projections and subscriptions. If it throws after a restart, the
   * node stops and {@link #terminated} fails.
   */
  public synchronized void onStart(Consumer<ConvergeNode> action) {
    action.accept(node);
    actions.add(action);
  }

  /**
   * Works like {@link ConvergeNode#attach}, across restarts. During a restart, the system's actors
   * wait for the new node.
   */
  public synchronized void attach(ClassicActorSystemProvider system) {
    node.attach(system);
    bindings.add(EntitiesBinding.of(system));
  }

  private void watch(ConvergeNode running) {
    running
        .terminated()
        .whenComplete((_, error) -> {
          if (error != null) {
            terminated.completeExceptionally(error);
          } else if (running.isLeaving()) {
            terminated.complete(null);
          }
        });
    running.over().thenAccept(_ -> inBackground(() -> restart(running)));
  }

  private static void inBackground(Runnable task) {
    Daemon.thread("node restart", task).start();
  }

  private void restart(ConvergeNode running) {
    CompletableFuture<ConvergeNode> restarted = new CompletableFuture<>();
    try {
      // Outside the lock, because the callers' functions run here.
      restarted.complete(replace(running, restarted));
    } catch (StartupException | RuntimeException | Error e) {
      terminated.completeExceptionally(e);
      restarted.completeExceptionally(e);
    }
  }

  private synchronized ConvergeNode replace(
      ConvergeNode running, CompletableFuture<ConvergeNode> restarted) throws StartupException {
    if (stopping || running.isLeaving()) {
      return running;
    }
    current = restarted;
    LOG.info(
        "{} is restarting to return after a suspension, a retirement or a loss of commits",
        running.name());
    CompletableFuture<EntitiesBinding.Node> next = new CompletableFuture<>();
    bindings.forEach(binding -> binding.bind(next));
    running.stopToRestart();
    if (running.isLeaving()) {
      next.complete(running.binding());
      return running;
    }
    try {
      node = ConvergeNode.startIncarnation(setup);
      watch(node);
      // An action may ask for the node, and must not wait for its own end.
      current = CompletableFuture.completedFuture(node);
      next.complete(node.binding());
      List.copyOf(actions).forEach(action -> action.accept(node));
      return node;
    } catch (StartupException | RuntimeException e) {
      current = restarted;
      next.completeExceptionally(e);
      node.stopToRestart();
      throw e;
    }
  }

  @Override
  public void stop() {
    ConvergeNode last;
    synchronized (this) {
      stopping = true;
      last = node;
    }
    last.stop();
    terminated.complete(null);
  }

  /** Stops the node; equivalent to {@link #stop()}. */
  @Override
  public void close() {
    stop();
  }

  @Override
  public CompletionStage<Void> terminated() {
    return terminated;
  }
}
