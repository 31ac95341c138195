package dev.converge.replica.entity;

import dev.converge.engine.fold.FoldException;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.command.LiveEntity;
import java.util.concurrent.CompletableFuture;

/** Notification of an entity's subscribers and of callers waiting for a condition. */
final class ChangePublisher<S> {
  private static final int MAX_WAITERS = 1_000;

  private final String key;
  private final ActorState state;
  private final EntityHost host;

  ChangePublisher(String key, ActorState state, EntityHost host) {
    this.key = key;
    this.state = state;
    this.host = host;
  }

  static <A> void respond(EntityMsg.Query<A> look, LiveEntity<?, ?, ?> live) {
    try {
      look.response().complete(UserCode.call("the state codec", () -> look.query().apply(live)));
    } catch (RuntimeException e) {
      look.response().completeExceptionally(e);
    }
  }

  void add(EntityMsg.Await<?> await, LiveEntity<?, ?, ?> live) {
    if (check(await, live)) {
      return;
    }
    state.waiters.removeIf(waiter -> waiter.response().isDone());
    if (state.waiters.size() >= MAX_WAITERS) {
      await
          .response()
          .completeExceptionally(
              new EntityUnavailableException(
                  "too many requests are waiting for this entity; retry later", null));
    } else {
      state.waiters.add(await);
    }
  }

  void add(Feed<S> feed, LiveEntity<?, ?, S> live) {
    state.feeds.removeIf(one -> one.ended().isDone());
    // A followed entity cannot be evicted.
    if (state.feeds.isEmpty() && !host.hasRoomToFollow(live.memory().bytes())) {
      feed.ended()
          .completeExceptionally(
              new EntityUnavailableException(
                  Keys.shown(key)
                      + " cannot be subscribed to: large entities with subscribers have used up"
                      + " their share of converge.memory.budget; read it instead, use another"
                      + " node, or increase the heap",
                  null));
      return;
    }
    state.feeds.add(feed);
    try {
      feed.offer(live.response());
    } catch (FoldException e) {
      feed.ended().completeExceptionally(e);
    }
  }

  /** Rechecks waiters and updates subscribers after a possible change. */
  void changed(LiveEntity<?, ?, S> live) {
    if (!state.waiters.isEmpty()) {
      state.waiters.removeIf(waiter -> check(waiter, live));
    }
    if (state.feeds.isEmpty()) {
      return;
    }
    try {
      EntityAnswer<S> response = live.response();
      state.feeds.removeIf(feed -> offer(feed, response));
    } catch (FoldException e) {
      state.feeds.forEach(feed -> feed.ended().completeExceptionally(e));
      state.feeds.clear();
    }
  }

  @SuppressWarnings("unchecked") // the list has only this entity's feeds
  private static <S> boolean offer(Feed<?> feed, EntityAnswer<S> response) {
    if (feed.ended().isDone()) {
      return true;
    }
    ((Feed<S>) feed).offer(response);
    return false;
  }

  private static <A> boolean check(EntityMsg.Await<A> await, LiveEntity<?, ?, ?> live) {
    CompletableFuture<A> response = await.response();
    if (response.isDone()) {
      return true;
    }
    try {
      A found = await.query().apply(live);
      return found != null && response.complete(found);
    } catch (RuntimeException e) {
      return response.completeExceptionally(e);
    }
  }
}
