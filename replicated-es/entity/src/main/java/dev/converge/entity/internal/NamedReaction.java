package dev.converge.entity.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.internal.Sha256;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Folded;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.Reaction;
import dev.converge.pekko.ReactionContext;
import dev.converge.pekko.WriteLevelNotReachedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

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
    ReactionCall<S> at =
        new ReactionCall<>(event.id(), state, key(name, awaitsFinality, event), commands);
    E effect = event.outcome().effect().orElseThrow(IllegalStateException::new);
    CompletionStage<?> returned =
        Objects.requireNonNull(
            reaction.react(effect, at), "reaction '" + name + "' returned null instead of a stage");
    return returned.thenCompose(done -> at.commandsDone());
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

  private static String key(String name, String type, String id, String identity) {
    String text = type + " " + id.length() + " " + id + " " + identity;
    return name + "-" + Sha256.hex(text.getBytes(UTF_8)).substring(0, KEY_DIGITS);
  }

  /** One call of a reaction, which names and tracks the commands that it sends. Thread-safe. */
  static final class ReactionCall<S> implements ReactionContext<S> {
    /** Clients cannot send a request id with a leading tilde, so they cannot preempt a command. */
    private static final String REQUEST_PREFIX = "~reaction/";

    private final String id;
    private final S state;
    private final String key;
    private final Commands commands;

    // Guarded by this:
    private final Map<String, Integer> sentTo = new HashMap<>();
    private final List<CompletableFuture<?>> outcomes = new ArrayList<>();

    ReactionCall(String id, S state, String key, Commands commands) {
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
}
