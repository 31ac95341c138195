package dev.converge.entity.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.internal.Sha256;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.CommandBatch;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityQuery;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.Reaction;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/**
 * A reaction as its entity type declares it.
 *
 * @param awaitsFinality false if it is due once a majority has stored the event
 * @param targets the entity types to which it is declared to send commands
 */
public record NamedReaction<E, S>(
    String name,
    boolean awaitsFinality,
    Class<? extends E> events,
    Reaction<E, S> reaction,
    Set<String> targets) {
  private static final int KEY_DIGITS = 32;

  /** The receiver of a reaction's commands, reads and queries. */
  public interface Commands {
    /** Runs a command; completes with the target's state. */
    <C, T> CompletionStage<T> run(EntityType<C, ?, T> type, String id, C command, OriginId request);

    /**
     * Runs a batch; completes with the responses to its parts.
     *
     * @param content identifies the batch's entities
     */
    CompletionStage<List<EntityAnswer<?>>> run(
        CommandBatch<?> batch, OriginId request, byte[] content);

    <T> CompletionStage<T> get(EntityType<?, ?, T> type, String id);

    <P> CompletionStage<P> find(EntityType<?, ?, ?> type, EntityQuery<P> query);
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

  public static <E, X extends E, S> NamedReaction<E, S> of(
      String name, boolean awaitsFinality, Class<X> events, Reaction<X, S> reaction) {
    Objects.requireNonNull(events, "events");
    Objects.requireNonNull(reaction, "reaction");
    Reaction<E, S> widened = (event, at) -> reaction.react(events.cast(event), at);
    return new NamedReaction<E, S>(name, awaitsFinality, events, widened, Collections.emptySet());
  }

  NamedReaction<E, S> withTargets(List<String> types) {
    Set<String> more = new TreeSet<>(targets);
    more.addAll(types);
    return new NamedReaction<>(name, awaitsFinality, events, reaction, more);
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
    E effect = event.outcome().effect().orElseThrow(IllegalStateException::new);
    String entity = Keys.key(event.type(), event.id());
    return new ReactionCall<>(entity, state, key(name, awaitsFinality, event), commands)
        .complete(name, reaction, effect);
  }

  /**
   * Returns a reaction's idempotency key for an event. Receivers and journals store these keys, so
   * the derivation must never change.
   */
  public static String key(String name, boolean awaitsFinality, FinalEvent<?> event) {
    // Until finality, two nodes that ran one request may each see their own event take effect.
    OriginId origin = awaitsFinality ? null : event.outcome().event().originId();
    String identity =
        origin == null
            ? "event " + event.dot()
            : "request " + origin.number() + " " + origin.request().value();
    return key(name, event.type(), event.id(), identity);
  }

  /** Returns a reaction's idempotency key for the erasure of an entity. */
  public static String erasureKey(String name, String type, String id) {
    return key(name, type, id, "erasure");
  }

  /** Returns the idempotency key of a schedule's run for an entity. */
  public static String scheduleKey(String name, String type, String id, Instant time) {
    return key(name, type, id, "schedule " + time.toEpochMilli());
  }

  private static String key(String name, String type, String id, String identity) {
    String text = type + " " + id.length() + " " + id + " " + identity;
    return name + "-" + Sha256.hex(text.getBytes(UTF_8)).substring(0, KEY_DIGITS);
  }
}
