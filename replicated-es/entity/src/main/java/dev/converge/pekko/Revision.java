package dev.converge.pekko;

import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.pekko.types.CodecSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An entity factory with its type's timers and what the type declares about changes to the entity's
 * code. It takes the place of the factory because {@link EntityType} is a released record and
 * cannot gain components.
 *
 * @param number 0 if the type declares no revision
 * @param migrations by the revision that each starts from
 */
record Revision<C, E, S>(
    Function<String, ReplicatedEntity<C, E, S>> factory,
    int number,
    Map<Integer, UnaryOperator<ObjectNode>> migrations,
    boolean deletesEvents,
    List<EntityTimer<C, S>> timers,
    Revision.Behavior<E, S> behavior,
    @Nullable EntityLifetime<C, S> lifetime)
    implements Function<String, ReplicatedEntity<C, E, S>> {

  static <C, E, S> Revision<C, E, S> of(Function<String, ReplicatedEntity<C, E, S>> factory) {
    return factory instanceof Revision<C, E, S> revision
        ? revision
        : new Revision<>(
            factory,
            0,
            Collections.emptyMap(),
            false,
            Collections.emptyList(),
            Behavior.none(),
            null);
  }

  @Override
  public ReplicatedEntity<C, E, S> apply(String id) {
    return factory.apply(id);
  }

  CodecSettings codecSettings() {
    return new CodecSettings(
        behavior.modules(), factory instanceof ActorClasses actors ? actors.serializers() : null);
  }

  Revision<C, E, S> withNumber(int revision) {
    return new Revision<>(factory, revision, migrations, deletesEvents, timers, behavior, lifetime);
  }

  Revision<C, E, S> withMigration(int from, UnaryOperator<ObjectNode> migration) {
    Map<Integer, UnaryOperator<ObjectNode>> more = new TreeMap<>(migrations);
    more.put(from, migration);
    return new Revision<>(
        factory,
        number,
        Collections.unmodifiableMap(more),
        deletesEvents,
        timers,
        behavior,
        lifetime);
  }

  Revision<C, E, S> deletingEvents() {
    return new Revision<>(factory, number, migrations, true, timers, behavior, lifetime);
  }

  Revision<C, E, S> withTimer(EntityTimer<C, S> timer) {
    List<EntityTimer<C, S>> more = new ArrayList<>(timers);
    more.add(timer);
    return new Revision<>(
        factory,
        number,
        migrations,
        deletesEvents,
        Collections.unmodifiableList(more),
        behavior,
        lifetime);
  }

  Revision<C, E, S> withBehavior(Behavior<E, S> changed) {
    return new Revision<>(factory, number, migrations, deletesEvents, timers, changed, lifetime);
  }

  Revision<C, E, S> withLifetime(UnaryOperator<EntityLifetime<C, S>> change) {
    EntityLifetime<C, S> changed =
        change.apply(lifetime == null ? EntityLifetime.compacted() : lifetime);
    return new Revision<>(factory, number, migrations, deletesEvents, timers, behavior, changed);
  }

  /** What a type declares about commands that reach different nodes at once. */
  enum Writers {
    UNDECLARED,
    /** Undeclared, for a {@link SingleWriter}. */
    MISSING,
    CONCURRENT,
    LINEARIZABLE
  }

  /** The reactions of an entity type, and how it treats commands and events. */
  record Behavior<E, S>(
      List<NamedReaction<E, S>> reactions,
      List<Class<?>> internal,
      @Nullable EventCodec<?> commands,
      boolean acceptsLosses,
      Writers writers,
      List<Module> modules) {
    static <E, S> Behavior<E, S> none() {
      return new Behavior<E, S>(List.of(), List.of(), null, false, Writers.UNDECLARED, List.of());
    }

    Behavior<E, S> withReaction(String type, NamedReaction<E, S> reaction) {
      if (reactions.stream().anyMatch(one -> one.name().equals(reaction.name()))) {
        throw new IllegalArgumentException(
            "entity type '"
                + type
                + "' has two reactions named '"
                + reaction.name()
                + "'; rename one of them");
      }
      List<NamedReaction<E, S>> more = new ArrayList<>(reactions);
      more.add(reaction);
      return new Behavior<>(List.copyOf(more), internal, commands, acceptsLosses, writers, modules);
    }

    Behavior<E, S> withTargets(int index, List<String> types) {
      NamedReaction<E, S> old = reactions.get(index);
      Set<String> targets = new TreeSet<>(old.targets());
      targets.addAll(types);
      List<NamedReaction<E, S>> changed = new ArrayList<>(reactions);
      changed.set(
          index,
          new NamedReaction<>(
              old.name(), old.awaitsFinality(), old.events(), old.reaction(), targets));
      return new Behavior<>(
          List.copyOf(changed), internal, commands, acceptsLosses, writers, modules);
    }

    Behavior<E, S> withInternal(Class<?> command) {
      List<Class<?>> more = new ArrayList<>(internal);
      more.add(command);
      return new Behavior<>(
          reactions, List.copyOf(more), commands, acceptsLosses, writers, modules);
    }

    Behavior<E, S> withCommands(EventCodec<?> codec) {
      return new Behavior<>(reactions, internal, codec, acceptsLosses, writers, modules);
    }

    Behavior<E, S> acceptingLosses() {
      return new Behavior<>(reactions, internal, commands, true, writers, modules);
    }

    Behavior<E, S> with(Writers declared) {
      return new Behavior<>(reactions, internal, commands, acceptsLosses, declared, modules);
    }

    Behavior<E, S> withModules(List<Module> added) {
      List<Module> more = new ArrayList<>(modules);
      more.addAll(added);
      return new Behavior<>(
          reactions, internal, commands, acceptsLosses, writers, List.copyOf(more));
    }

    boolean isInternal(Class<?> command) {
      for (Class<?> one : internal) {
        if (one.isAssignableFrom(command)) {
          return true;
        }
      }
      return false;
    }
  }
}
