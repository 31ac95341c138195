package dev.converge.pekko.javadsl;

import dev.converge.pekko.RefusalCodes;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The effects that a command handler can return.
 *
 * @param <E> the event type
 * @param <S> the state type
 */
public final class EffectFactories<E, S> {
  EffectFactories() {}

  /** Persists one event. */
  public EffectBuilder<E, S> persist(E event) {
    return new EffectBuilder<>(dev.converge.pekko.Effect.persist(event));
  }

  /** Persists events atomically. An empty list is the same as {@link #none}. */
  public EffectBuilder<E, S> persist(List<E> events) {
    return events.isEmpty()
        ? none()
        : new EffectBuilder<>(dev.converge.pekko.Effect.persist(events));
  }

  /** Persists nothing. */
  public EffectBuilder<E, S> none() {
    return new EffectBuilder<>(dev.converge.pekko.Effect.none());
  }

  /**
   * Persists nothing, and replies. For a caller that has no {@code ActorRef}, such as an HTTP
   * client or a device, a {@code StatusReply.error} rejects the command.
   */
  public <R> ReplyEffect<E, S> reply(ActorRef<R> replyTo, R message) {
    return none().thenReply(replyTo, _ -> message);
  }

  /** Persists nothing, and does not reply. */
  public ReplyEffect<E, S> noReply() {
    return none().thenNoReply();
  }

  /**
   * Rejects the command for every kind of caller. An actor gets a {@link
   * dev.converge.pekko.CommandRefusedException} as the command's {@linkplain CommandFailed
   * failure}.
   */
  public ReplyEffect<E, S> refuse(String reason) {
    return refuse(RefusalCodes.REFUSED, reason);
  }

  /**
   * Rejects the command {@linkplain dev.converge.pekko.Effect#refuse(String, String) with a code}.
   */
  public ReplyEffect<E, S> refuse(String code, String reason) {
    return new EffectBuilder<E, S>(dev.converge.pekko.Effect.refuse(code, reason)).thenNoReply();
  }

  /**
   * Rejects a command that is not valid in the current state. If one actor sent it to another, it
   * is instead published as an {@code UnhandledMessage}, and its side effects run.
   */
  public EffectBuilder<E, S> unhandled() {
    return refuse("the command is not supported in the entity's current state")
        .steps
        .with(EffectBuilder.Action.UNHANDLED);
  }

  /** Stops the actor. Its entity is not affected. */
  public EffectBuilder<E, S> stop() {
    return none().thenStop();
  }

  /** Keeps the command in the actor's memory until {@link #unstashAll}. */
  public ReplyEffect<E, S> stash() {
    return none().with(EffectBuilder.Action.STASH).thenNoReply();
  }

  /** Runs the actor's stashed commands next, before any other. */
  public Effect<E, S> unstashAll() {
    return none().thenUnstashAll();
  }
}
