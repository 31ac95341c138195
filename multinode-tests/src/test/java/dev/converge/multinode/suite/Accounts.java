package dev.converge.multinode.suite;

import com.typesafe.config.Config;
import dev.converge.multinode.NodeContext;
import dev.converge.node.NodeBuilder;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.EventSourcedBehavior;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;

/**
 * The linearizable actor type {@code account}, which a test node serves if {@code test.accounts} is
 * set. Each command writes two events, and as its side effect adds its name to a file.
 */
public final class Accounts
    extends EventSourcedBehavior<Accounts.Add, Accounts.Event, Accounts.State> {
  /** Adds an amount, unless that overdraws the account. */
  public record Add(String name, int amount, ActorRef<StatusReply<State>> replyTo) {}

  /** Half of a command. */
  public record Event(int amount) {}

  /** The number of events makes every stale response wrong. */
  public record State(int balance, int events) {}

  private final Path effects;

  private Accounts(PersistenceId id, Path effects) {
    super(id);
    this.effects = effects;
  }

  /** Returns the file of a node's side effects, which outlasts its incarnations. */
  public static Path effects(Path dataFolder, String node) {
    return dataFolder.resolveSibling(node + ".effects");
  }

  static NodeBuilder servedIfSet(NodeBuilder node, NodeContext context, Config settings) {
    Path effects = effects(context.dataFolder(), context.name());
    return !settings.hasPath("test.accounts")
        ? node
        : node.serve(
            ReplicatedEventSourcing.<Add, Event, State>actorType(
                    "account", it -> new Accounts(it.persistenceId(), effects))
                .withStates()
                .linearizable());
  }

  @Override
  public State emptyState() {
    return new State(0, 0);
  }

  @Override
  protected CommandHandler<Add, Event, State> commandHandler() {
    return (state, add) ->
        state.balance() + add.amount() < 0
            ? Effect().reply(add.replyTo(), StatusReply.error("refused in " + state))
            : Effect()
                .persist(List.of(new Event(0), new Event(add.amount())))
                .thenRun(() ->
                    Files.write(
                        effects,
                        List.of(add.name()),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND))
                .thenReply(add.replyTo(), StatusReply::success);
  }

  @Override
  protected EventHandler<State, Event> eventHandler() {
    return (state, event, context) ->
        new State(state.balance() + event.amount(), state.events() + 1);
  }
}
