package dev.converge.pekko;

import dev.converge.engine.event.OriginId;
import dev.converge.engine.replica.TimerRepeats;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * A timer of an entity type; see {@link EntityType#timer}.
 *
 * <p>For Converge's own modules; not part of the API.
 *
 * @param name unique within the type
 * @param due returns when the timer is due in a state, or empty if it is not set
 * @param command what a firing runs
 * @param <C> the command type
 * @param <S> the state type
 */
public record EntityTimer<C, S>(String name, Function<S, Optional<Instant>> due, C command) {
  /** A shorter deduplication window could end before a late node has learned what others fired. */
  static final long MIN_WINDOW_MILLIS = 10_000;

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

  /** Returns the request id under which every node first fires this timer for a due time. */
  public OriginId request(Instant time) {
    return TimerRepeats.request(name, time, 1);
  }

  /** Returns whether a request id could be that of one of this timer's firings. */
  public boolean reserves(OriginId request) {
    return request.value().startsWith(prefix());
  }

  private String prefix() {
    return "timer/" + name + "/";
  }
}
