package dev.converge.pekko;

import java.util.concurrent.CompletionStage;

/**
 * A side effect outside the cluster, such as sending an email, that runs when an event has become
 * final. Register it with {@link EntityType#withFinalHook}. It applies to the events written after
 * it was deployed.
 *
 * <p>The replica that wrote an event calls the hook, even if the event was discarded. Calls for one
 * entity are made one at a time, in the order of that replica's log. When a replica is retired, the
 * member with the smallest replica id takes over its calls.
 *
 * <p>Delivery is at least once: a call is repeated after a failure, a timeout or a crash. Use type,
 * id and {@linkplain FinalEvent#dot dot} as the idempotency key. A failing call delays only the
 * later events of its entity.
 *
 * <p>Implementations must be thread-safe. A call that has not completed within {@code
 * converge.entities.hook-timeout} is treated as failed, and its thread is interrupted.
 *
 * @param <E> the event type
 */
@FunctionalInterface
public interface FinalHook<E> {
  /**
   * Handles a final event.
   *
   * @return a stage that completes when the action is done; if it fails, the hook is retried later
   */
  CompletionStage<?> onFinal(FinalEvent<E> event);
}
