package dev.converge.replica.entity.command;

import dev.converge.entity.internal.types.DiscardingEntity;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.StaleCommands;
import dev.converge.pekko.StaleContextException;
import dev.converge.replica.entity.memory.RefoldNeededException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides the commands whose author has missed an event below the floor, so that they cannot be
 * stored with the author's context. Single-threaded, without I/O.
 */
final class StaleContexts<C, E, S> {
  private final LiveEntity<C, E, S> live;

  /** The last request for which the journal did not reach back far enough. */
  private @Nullable CommandRequest lacksEvents;

  StaleContexts(LiveEntity<C, E, S> live) {
    this.live = live;
  }

  /**
   * Records that the journal no longer has the events that a request's author has missed.
   *
   * @return whether the request can now be decided, as a stale one
   */
  boolean markStale(CommandRequest request) {
    boolean isNew = request.seen() != null && request != lacksEvents;
    lacksEvents = request;
    return isNew;
  }

  /**
   * Returns the context in which to decide a command, or with null a decision on a conflict.
   *
   * @throws RefoldNeededException if events that have left memory are needed to tell
   */
  AuthorView.Context contextOf(
      @Nullable C command, AuthorView<S, E> author, CommandRequest request) {
    if (command != null
        && !request.hasLoaded()
        && live.entity() instanceof DiscardingEntity entity
        && entity.actsOnPresent(
            live.state(),
            command,
            () -> request == lacksEvents ? Optional.empty() : author.continued())) {
      return AuthorView.Context.ALL;
    }
    boolean isUsed = command == null || live.entity().usesContext(command);
    return isUsed && request == lacksEvents ? AuthorView.Context.STALE : author.context(isUsed);
  }

  /**
   * Decides a command with a stale context.
   *
   * @throws StaleContextException if the outcome depends on what the author had seen
   */
  Effect<E> decide(@Nullable C command, AuthorView<S, E> author, CommandAuthor<S> withoutState) {
    if (command == null) {
      throw stale();
    }
    StaleCommands<C, E, S> handler = live.kind().staleCommands();
    if (handler != null) {
      return handler
          .onStaleCommand(
              live.kind().copy(live.state()),
              command,
              event -> author.saw(event).orElseThrow(this::stale))
          .orElseThrow(this::stale);
    }
    Effect<E> effect = live.onCommand(command, withoutState);
    if (effect instanceof Effect.Persist<E> persist
        && ContextProbe.matters(
            live.kind(), live.replica(), persist.events(), live.clock().now())) {
      throw stale();
    }
    return effect;
  }

  /** Returns the author of a stale command, whose state is no longer known. */
  RequestAuthor<S> authorOf(CommandRequest request) {
    return new RequestAuthor<>(live, request) {
      @Override
      public S state() {
        throw stale();
      }
    };
  }

  private StaleContextException stale() {
    return new StaleContextException(live.kind().type().name(), live.id());
  }
}
