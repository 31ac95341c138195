package dev.converge.entity.internal;

import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EventCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What an {@link EntityType} declares beside its codecs and its factory. Immutable: a field changes
 * only in a copy, before that is returned.
 */
public final class TypeOptions<C, E, S> {
  private int revision;
  private Map<Integer, UnaryOperator<ObjectNode>> migrations = Map.of();
  private boolean deletesEvents;
  private @Nullable EntityLifetime<C, S> lifetime;
  private List<EntityTimer<C, S>> timers = List.of();
  private List<NamedReaction<E, S>> reactions = List.of();
  private List<Class<?>> internalCommands = List.of();
  private @Nullable EventCodec<C> commands;
  private boolean acceptsLosses;
  private Writers writers = Writers.UNDECLARED;
  private List<Module> modules = List.of();
  private boolean isBuiltIn;

  /** What a type declares about commands that reach different nodes at once. */
  public enum Writers {
    UNDECLARED,
    /** Undeclared, for a {@link SingleWriter}. */
    MISSING,
    CONCURRENT,
    LINEARIZABLE
  }

  /** Returns 0 if the type declares no revision. */
  public int revision() {
    return revision;
  }

  /** Returns the migrations of states, by the revision that each starts from. */
  public Map<Integer, UnaryOperator<ObjectNode>> migrations() {
    return migrations;
  }

  public boolean deletesEvents() {
    return deletesEvents;
  }

  public @Nullable EntityLifetime<C, S> lifetime() {
    return lifetime;
  }

  /** Returns the timers, in the order of their declaration. */
  public List<EntityTimer<C, S>> timers() {
    return timers;
  }

  /** Returns the reactions, in the order of their declaration. */
  public List<NamedReaction<E, S>> reactions() {
    return reactions;
  }

  public List<Class<?>> internalCommands() {
    return internalCommands;
  }

  /** Returns null if the codec of commands is derived from their class. */
  public @Nullable EventCodec<C> commands() {
    return commands;
  }

  public boolean acceptsLosses() {
    return acceptsLosses;
  }

  public Writers writers() {
    return writers;
  }

  public List<Module> modules() {
    return modules;
  }

  /** Returns whether the type is Converge's own, whose handlers accept every event in any state. */
  public boolean isBuiltIn() {
    return isBuiltIn;
  }

  public TypeOptions<C, E, S> withRevision(int number) {
    return copy(it -> it.revision = number);
  }

  public TypeOptions<C, E, S> withMigration(int from, UnaryOperator<ObjectNode> migration) {
    Map<Integer, UnaryOperator<ObjectNode>> more = new TreeMap<>(migrations);
    more.put(from, migration);
    return copy(it -> it.migrations = Collections.unmodifiableMap(more));
  }

  public TypeOptions<C, E, S> deletingEvents() {
    return copy(it -> it.deletesEvents = true);
  }

  public TypeOptions<C, E, S> withLifetime(UnaryOperator<EntityLifetime<C, S>> change) {
    return copy(
        it -> it.lifetime = change.apply(lifetime == null ? EntityLifetime.compacted() : lifetime));
  }

  public TypeOptions<C, E, S> withTimer(EntityTimer<C, S> timer) {
    return copy(it -> it.timers = joined(timers, List.of(timer)));
  }

  public TypeOptions<C, E, S> withReaction(NamedReaction<E, S> reaction) {
    return copy(it -> it.reactions = joined(reactions, List.of(reaction)));
  }

  public TypeOptions<C, E, S> withTargets(int reaction, List<String> types) {
    List<NamedReaction<E, S>> changed = new ArrayList<>(reactions);
    changed.set(reaction, reactions.get(reaction).withTargets(types));
    return copy(it -> it.reactions = List.copyOf(changed));
  }

  public TypeOptions<C, E, S> withInternal(Class<?> command) {
    return copy(it -> it.internalCommands = joined(internalCommands, List.of(command)));
  }

  public TypeOptions<C, E, S> withCommands(EventCodec<C> codec) {
    return copy(it -> it.commands = codec);
  }

  public TypeOptions<C, E, S> acceptingLosses() {
    return copy(it -> it.acceptsLosses = true);
  }

  public TypeOptions<C, E, S> withWriters(Writers declared) {
    return copy(it -> it.writers = declared);
  }

  public TypeOptions<C, E, S> withModules(List<Module> added) {
    return copy(it -> it.modules = joined(modules, added));
  }

  public TypeOptions<C, E, S> builtIn() {
    return copy(it -> it.isBuiltIn = true);
  }

  private TypeOptions<C, E, S> copy(Consumer<TypeOptions<C, E, S>> change) {
    TypeOptions<C, E, S> copy = new TypeOptions<>();
    copy.revision = revision;
    copy.migrations = migrations;
    copy.deletesEvents = deletesEvents;
    copy.lifetime = lifetime;
    copy.timers = timers;
    copy.reactions = reactions;
    copy.internalCommands = internalCommands;
    copy.commands = commands;
    copy.acceptsLosses = acceptsLosses;
    copy.writers = writers;
    copy.modules = modules;
    copy.isBuiltIn = isBuiltIn;
    change.accept(copy);
    return copy;
  }

  private static <T> List<T> joined(List<T> first, List<T> second) {
    List<T> all = new ArrayList<>(first);
    all.addAll(second);
    return List.copyOf(all);
  }
}
