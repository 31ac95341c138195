package dev.converge.entity.internal;

import dev.converge.engine.event.OriginId;
import dev.converge.engine.internal.replica.TimerItem;
import dev.converge.pekko.EntityType;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A timer of an entity type; see {@link EntityType#timer}.
 *
 * @param name unique within the type
 * @param due returns the due times of a state, by the key of their {@link TimerItem}
 * @param command creates what a firing runs from the item's key and due time
 * @param <C> the command type
 * @param <S> the state type
 */
public record EntityTimer<C, S>(
    String name, Function<S, Map<String, Instant>> due, BiFunction<String, Instant, C> command) {
  /** A shorter deduplication window could end before a late node has learned what others fired. */
  public static final long MIN_WINDOW_MILLIS = 10_000;

  /**
   * Validates the name.
   *
   * @throws IllegalArgumentException if it is not 1 to 64 characters of {@code [A-Za-z0-9._-]}
   */
  public EntityTimer {
    if (!name.matches("[A-Za-z0-9._-]{1,64}")) {
      throw new IllegalArgumentException(
          "a timer name must be 1 to 64 characters of [A-Za-z0-9._-], but was '" + name + "'");
    }
    Objects.requireNonNull(due, "due");
    Objects.requireNonNull(command, "command");
  }

  /** Returns the items of a state in the order in which they fire. */
  public List<TimerItem<Instant>> items(S state) {
    return TimerItem.inOrder(name, due.apply(state));
  }

  /** Returns the command that fires an item. */
  public C commandOf(TimerItem<Instant> item) {
    return Objects.requireNonNull(
        command.apply(item.key(), item.due()), "the command of timer '" + name + "' is null");
  }

  /** Returns whether a request id could be that of one of this timer's firings. */
  public boolean reserves(OriginId request) {
    return request.value().startsWith(prefix());
  }

  private String prefix() {
    return "timer/" + name + "/";
  }
}
