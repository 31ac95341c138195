package dev.converge.pekko.entity;

import dev.converge.engine.event.OriginId;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.NamedReaction;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs the commands of reactions on this node, in any of its partitions. Thread-safe. */
final class ReactionCommands implements NamedReaction.Commands {
  private final EntityRuntime hosting;

  ReactionCommands(EntityRuntime hosting) {
    this.hosting = hosting;
  }

  @Override
  @SuppressWarnings("unchecked") // a name identifies one type on a node
  public <C, T> CompletionStage<T> run(
      EntityType<C, ?, T> type, String id, C command, OriginId request) {
    // By name, because a plugin cannot always refer to the instance that the node hosts.
    EntityType<C, Object, T> hosted = (EntityType<C, Object, T>) hosting.types().get(type.name());
    if (hosted == null) {
      return CompletableFuture.failedFuture(
          new EntityUnavailableException(
              "entity type '" + type.name() + "' is not hosted on this node; deploy it", null));
    }
    // Peers learn that the call is done, so its events must survive the loss of this node.
    RunOptions options = RunOptions.DEFAULT.withRequest(request).withLevel(WriteLevel.majority());
    return hosting
        .shared()
        .target(hosting, hosted, id)
        .run(command, options)
        .thenApply(EntityAnswer::state);
  }
}
