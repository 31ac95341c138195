package dev.converge.pekko;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.platform.Sha256;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.Folded;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/**
 * A reaction as its entity type declares it. For Converge's own modules; not part of the API.
 *
 * @param awaitsFinality false if it is due once a majority has stored the event
 */
public record NamedReaction<E, S>(
    String name, boolean awaitsFinality, Class<? extends E> events, Reaction<E, S> reaction) {
  private static final int KEY_DIGITS = 32;

  /** The receiver of a reaction's commands. */
  public interface Commands {
    /** Runs a command; completes with the target's state. */
    <C, T> CompletionStage<T> run(EntityType<C, ?, T> type, String id, C command, OriginId request);
  }

  /**
   * Validates the name.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public NamedReaction {
    if (!name.matches("[A-Za-z0-9._-]{1,64}")) {
      throw new IllegalArgumentException(
          "a reaction name must be 1 to 64 characters of [A-Za-z0-9._-], but was '" + name + "'");
    }
  }

  static <E, X extends E, S> NamedReaction<E, S> of(
      String name, boolean awaitsFinality, Class<X> events, Reaction<X, S> reaction) {
    Objects.requireNonNull(events, "events");
    Objects.requireNonNull(reaction, "reaction");
    Reaction<E, S> widened = (event, at) -> reaction.react(events.cast(event), at);
    return new NamedReaction<E, S>(name, awaitsFinality, events, widened);
  }

  /** Returns the reactions of a type, in the order of their declaration. */
  public static <C, E, S> List<NamedReaction<E, S>> allOf(EntityType<C, E, S> type) {
    return Revision.of(type.factory()).behavior().reactions();
  }

  /** Returns whether an event has an effect of this reaction's class. */
  public boolean appliesTo(Folded<E> outcome) {
    return outcome.effect().filter(events::isInstance).isPresent();
  }

  /**
   * Calls the reaction for an event that it {@linkplain #appliesTo applies to}.
   *
   * @param state the state after the event
   * @return completes when the reaction and its commands are done
   */
  public CompletionStage<?> call(FinalEvent<E> event, S state, Commands commands) {
    ReactionCall<S> at = new ReactionCall<>(event.id(), state, key(event), commands);
    E effect = event.outcome().effect().orElseThrow(IllegalStateException::new);
    CompletionStage<?> returned =
        Objects.requireNonNull(
            reaction.react(effect, at), "reaction '" + name + "' returned null instead of a stage");
    return returned.thenCompose(done -> at.commandsDone());
  }

  /** Receivers and journals store these keys, so the derivation must never change. */
  private String key(FinalEvent<E> event) {
    // Until finality, two nodes that ran one request may each see their own event take effect.
    OriginId origin = awaitsFinality ? null : event.outcome().event().originId();
    String identity =
        origin == null
            ? "event " + event.dot()
            : "request " + origin.number() + " " + origin.request().value();
    String text = event.type() + " " + event.id().length() + " " + event.id() + " " + identity;
    return name + "-" + Sha256.hex(text.getBytes(UTF_8)).substring(0, KEY_DIGITS);
  }
}
