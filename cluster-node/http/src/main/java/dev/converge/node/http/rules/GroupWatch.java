package dev.converge.node.http.rules;

import dev.converge.node.security.access.User;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Notifies open streams when the groups of their users have changed. It only ends idle streams:
 * every state is checked when it is sent. Thread-safe.
 */
public final class GroupWatch {
  public static final Duration EVERY = Duration.ofSeconds(1);

  private final Function<User, CompletionStage<User>> withGroups;
  private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();

  /** One stream; equal to no other. */
  private static final class Watcher {
    private final User user;
    private final Runnable listener;

    /** Null before the first look-up, and after one that failed. */
    private volatile @Nullable User seen;

    Watcher(User user, Runnable listener) {
      this.user = user;
      this.listener = listener;
    }

    void found(@Nullable User present) {
      User before = seen;
      seen = present;
      if (present == null || !present.equals(before)) {
        listener.run();
      }
    }
  }

  public GroupWatch(Function<User, CompletionStage<User>> withGroups) {
    this.withGroups = withGroups;
  }

  /**
   * Calls a listener at the next look-up, and whenever the groups then differ or cannot be read.
   *
   * @return what removes the listener
   */
  Runnable add(User user, Runnable listener) {
    Watcher watcher = new Watcher(user, listener);
    watchers.add(watcher);
    return () -> watchers.remove(watcher);
  }

  /** Looks up the groups once for each user. */
  public void look() {
    Map<User, CompletionStage<User>> present = new HashMap<>();
    for (Watcher watcher : watchers) {
      present
          .computeIfAbsent(watcher.user, withGroups)
          .whenComplete((user, error) -> watcher.found(error == null ? user : null));
    }
  }
}
