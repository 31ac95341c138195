package dev.converge.pekko.javadsl;

import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Resolution;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.conflict.Rivals;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.SingleWriter;
import dev.converge.pekko.Choice;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.ReplicatedEntity;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/** A behavior with null states, as an entity with optional ones. */
@SuppressWarnings("NullAway") // the behavior accepts null
final class NullableEntity<C, E, S> extends ReplicatedEntity<C, E, Optional<S>>
    implements SingleWriter.Wrapper {
  private final ReplicatedEventSourcedBehavior<C, E, S> behavior;

  NullableEntity(ReplicatedEventSourcedBehavior<C, E, S> behavior) {
    this.behavior = behavior;
  }

  @Override
  public Optional<S> emptyState() {
    return Optional.ofNullable(behavior.emptyState());
  }

  @Override
  public Effect<E> onCommand(Optional<S> state, C command) {
    return behavior.onCommand(state.orElse(null), command);
  }

  @Override
  @SuppressWarnings("unchecked") // a behavior does not read its author's state
  public Effect<E> onCommand(Optional<S> state, C command, CommandAuthor<Optional<S>> author) {
    return behavior.onCommand(state.orElse(null), command, (CommandAuthor<S>) author);
  }

  @Override
  public Effect<E> onDecision(Optional<S> state, OpenConflict<E> conflict, Choice<C> choice) {
    return behavior.onDecision(state.orElse(null), conflict, choice);
  }

  @Override
  public Effect<E> onRestore(Optional<S> state, Optional<S> exported) {
    return behavior.onRestore(state.orElse(null), exported.orElse(null));
  }

  @Override
  public Optional<S> onEvent(Optional<S> state, E event, EventContext context) {
    return Optional.ofNullable(behavior.onEvent(state.orElse(null), event, context));
  }

  @Override
  public boolean commutes() {
    return behavior.commutes();
  }

  @Override
  public boolean usesContext() {
    return behavior.usesContext();
  }

  @Override
  public boolean usesContext(C command) {
    return behavior.usesContext(command);
  }

  @Override
  public int schemaVersion() {
    return behavior.schemaVersion();
  }

  @Override
  public long rememberRequestsMillis() {
    return behavior.rememberRequestsMillis();
  }

  @Override
  public ConflictResolver<Optional<S>, E> conflicts() {
    ConflictResolver<S, E> plain = behavior.conflicts();
    return plain == Resolvers.<S, E>none() ? Resolvers.none() : new Resolver<>(plain);
  }

  @Override
  public ReplicatedEntity<?, ?, ?> wrapped() {
    return behavior;
  }

  private record Resolver<S, E>(ConflictResolver<S, E> plain)
      implements ConflictResolver<Optional<S>, E> {
    @Override
    public Set<String> conflictKeys(E event) {
      return plain.conflictKeys(event);
    }

    @Override
    public Decision<E> decide(Conflict<Optional<S>, E> conflict) {
      return plain.decide(new Unwrapped<>(conflict));
    }

    @Override
    public boolean seesDiscarded() {
      return plain.seesDiscarded();
    }

    @Override
    public Set<String> kinds(E event) {
      return plain.kinds(event);
    }

    @Override
    public boolean readsState() {
      return plain.readsState();
    }

    @Override
    public Optional<Resolution> resolution(E event) {
      return plain.resolution(event);
    }
  }

  private record Unwrapped<S, E>(Conflict<Optional<S>, E> conflict) implements Conflict<S, E> {
    @Override
    public S state() {
      return conflict.state().orElse(null);
    }

    @Override
    public ReplicatedEvent<E> event() {
      return conflict.event();
    }

    @Override
    public Rivals<E> among() {
      return conflict.among();
    }

    @Override
    public Rivals<E> among(Collection<String> keys) {
      return conflict.among(keys);
    }
  }
}
