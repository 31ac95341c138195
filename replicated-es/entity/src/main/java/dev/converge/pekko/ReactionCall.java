package dev.converge.pekko;

import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.FoldException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** One call of a reaction, which names and tracks the commands that it sends. Thread-safe. */
final class ReactionCall<S> implements ReactionContext<S> {
  /** Clients cannot send a request id with a leading tilde, so they cannot preempt a command. */
  private static final String REQUEST_PREFIX = "~reaction/";

  private final String id;
  private final S state;
  private final String key;
  private final NamedReaction.Commands commands;

  // Guarded by this:
  private final Map<String, Integer> sentTo = new HashMap<>();
  private final List<CompletableFuture<?>> outcomes = new ArrayList<>();

  ReactionCall(String id, S state, String key, NamedReaction.Commands commands) {
    this.id = id;
    this.state = state;
    this.key = key;
    this.commands = commands;
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public S state() {
    return state;
  }

  @Override
  public String key() {
    return key;
  }

  @Override
  public synchronized <C, T> CompletionStage<T> run(
      EntityType<C, ?, T> type, String target, C command) {
    int number = sentTo.getOrDefault(type.key(target), 0) + 1;
    sentTo.put(type.key(target), number);
    CompletionStage<T> result =
        commands.run(type, target, command, new OriginId(REQUEST_PREFIX + key + "/" + number));
    outcomes.add(result.handle((value, error) -> requireKnown(error)).toCompletableFuture());
    return result;
  }

  private static boolean requireKnown(@Nullable Throwable error) {
    Throwable cause = error;
    while (cause instanceof CompletionException) {
      cause = cause.getCause();
    }
    if (cause instanceof EntityUnavailableException
        || cause instanceof WriteLevelNotReachedException
        || cause instanceof EntityDamagedException
        || cause instanceof FoldException) {
      throw new CompletionException(cause);
    }
    return true;
  }

  /** Completes when all commands so far have ended; fails if one must be sent again. */
  synchronized CompletionStage<Void> commandsDone() {
    return CompletableFuture.allOf(outcomes.toArray(new CompletableFuture<?>[0]));
  }
}
