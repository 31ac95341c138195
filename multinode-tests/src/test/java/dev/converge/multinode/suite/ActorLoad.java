package dev.converge.multinode.suite;

import dev.converge.crdt.ORSet;
import dev.converge.multinode.NodeContext;
import dev.converge.multinode.TestNode;
import dev.converge.node.ConvergeNode;
import dev.converge.node.replicator.Keys;
import dev.converge.node.replicator.Replicator;
import dev.converge.node.replicator.Replicator.Update;
import dev.converge.node.replicator.Replicator.UpdateResponse;
import dev.converge.node.store.Element;
import dev.converge.node.store.Mutation;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.Effect;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** Writes through the actor APIs, from inside a node's JVM. */
final class ActorLoad {
  static final EntityType<Command, Note, List<String>> NOTES =
      ReplicatedEventSourcing.entityType("notes", Notes::new);

  /** The same class in real actors. */
  static final EntityType<Command, Note, List<String>> ACTOR_NOTES =
      ReplicatedEventSourcing.actorType(
          "actor-notes", replication -> new Notes(replication.persistenceId()));

  private static final Duration LIMIT = Duration.ofSeconds(60);

  sealed interface Command {}

  record Append(String text, ActorRef<List<String>> replyTo) implements Command {}

  record Read(ActorRef<List<String>> replyTo) implements Command {}

  record Note(String text) {}

  /** A list, whose event handler does not commute. */
  private static final class Notes
      extends ReplicatedEventSourcedBehavior<Command, Note, List<String>> {
    Notes(PersistenceId id) {
      super(id);
    }

    @Override
    public List<String> emptyState() {
      return List.of();
    }

    @Override
    public CommandHandler<Command, Note, List<String>> commandHandler() {
      return newCommandHandlerBuilder()
          .forAnyState()
          .onCommand(
              Append.class,
              it -> Effect().persist(new Note(it.text())).thenReply(it.replyTo(), all -> all))
          .onCommand(Read.class, (all, read) -> Effect().reply(read.replyTo(), all))
          .build();
    }

    @Override
    public EventHandler<List<String>, Note> eventHandler() {
      return newEventHandlerBuilder()
          .forAnyState()
          .onAnyEvent((all, note) -> Stream.concat(all.stream(), Stream.of(note.text())).toList());
    }
  }

  private ActorLoad() {}

  private static ConvergeNode running(NodeContext node) {
    return node.node(TestNode.class) instanceof ClusterMemberNode member
        ? member.running()
        : node.node(ConvergeTestNode.class).running();
  }

  static List<String> ask(
      NodeContext node,
      org.apache.pekko.japi.function.Function<ActorRef<List<String>>, Command> command) {
    return running(node)
        .entityRefFor(NOTES, "split")
        .ask(command, LIMIT)
        .toCompletableFuture()
        .join();
  }

  static UpdateResponse<ORSet<Element>> update(
      NodeContext node, String key, Mutation<ORSet<Element>> modify) {
    return AskPattern.<Replicator.Command, UpdateResponse<ORSet<Element>>>ask(
            running(node).replicator(),
            replyTo -> new Update<>(Keys.orSet(key), Replicator.writeLocal(), replyTo, modify),
            LIMIT,
            running(node).system().scheduler())
        .toCompletableFuture()
        .join();
  }
}
