package dev.converge.pekko;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.internal.Backports;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.ModelSource;
import dev.converge.engine.internal.replica.TimerItem;
import dev.converge.entity.internal.EntityLifetime;
import dev.converge.entity.internal.EntityTimer;
import dev.converge.entity.internal.ExampleEntity;
import dev.converge.entity.internal.KitChecks;
import dev.converge.entity.internal.MigratingCodec;
import dev.converge.entity.internal.NamedReaction;
import dev.converge.entity.internal.RevisedStates;
import dev.converge.entity.internal.SingleWriter;
import dev.converge.entity.internal.TypeCodecs;
import dev.converge.entity.internal.TypeCodecs.CborEventCodec;
import dev.converge.entity.internal.TypeCodecs.CborStateCodec;
import dev.converge.entity.internal.TypeCodecs.EntityClasses;
import dev.converge.entity.internal.TypeOptions;
import dev.converge.entity.internal.TypeOptions.Writers;
import dev.converge.entity.internal.types.CodecSettings;
import dev.converge.entity.internal.types.ConfiguredEntity;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.TypeGraph;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a type of replicated entity: its name, its event and state codecs, and its
 * factory. Immutable; each option returns a copy.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
 */
public final class EntityType<C, E, S> implements ModelSource<S, E> {
  private final String name;
  private final EventCodec<E> events;
  private final @Nullable StateCodec<S> states;
  private final SortedMap<Integer, Upcaster> upcasters;
  private final @Nullable FinalHook<E> finalHook;
  private final boolean escalates;
  private final Function<String, ReplicatedEntity<C, E, S>> factory;
  private final TypeOptions<C, E, S> options;

  private EntityType(
      String name,
      EventCodec<E> events,
      @Nullable StateCodec<S> states,
      SortedMap<Integer, Upcaster> upcasters,
      @Nullable FinalHook<E> finalHook,
      boolean escalates,
      Function<String, ReplicatedEntity<C, E, S>> factory,
      TypeOptions<C, E, S> options) {
    if (!name.matches("[A-Za-z0-9._-]{1,64}")) {
      throw new IllegalArgumentException(
          "an entity type name must be 1 to 64 characters of [A-Za-z0-9._-], but was '"
              + name
              + "'");
    }
    Objects.requireNonNull(events, "events");
    Objects.requireNonNull(factory, "factory");

    if (!upcasters.isEmpty() && upcasters.firstKey() < 1) {
      throw new IllegalArgumentException(
          "schema versions start at 1, but an upcaster of "
              + name
              + " is registered for version "
              + upcasters.firstKey());
    }
    CodecSettings settings = TypeCodecs.settingsOf(options, factory);
    this.name = name;
    this.events = TypeCodecs.configured(events, settings);
    this.states =
        states == null
            ? null
            : RevisedStates.of(name, TypeCodecs.configured(states, settings), options);
    this.upcasters = Collections.unmodifiableSortedMap(upcasters);
    this.finalHook = finalHook;
    this.escalates = escalates;
    this.factory = factory;
    this.options = options;
  }

  /**
   * Creates a type with an event codec and no optional features.
   *
   * @param name 1 to 64 characters of {@code [A-Za-z0-9._-]}; it is part of every key in the
   *     journal and must never change
   * @param factory creates the entity for an id
   * @throws IllegalArgumentException if the name is invalid
   */
  public EntityType(
      String name, EventCodec<E> events, Function<String, ReplicatedEntity<C, E, S>> factory) {
    this(name, events, null, new TreeMap<>(), null, false, factory, new TypeOptions<>());
  }

  /** Returns the name, which is part of every key in the journal. */
  public String name() {
    return name;
  }

  /** Returns the event codec. */
  public EventCodec<E> events() {
    return events;
  }

  /**
   * Returns the state codec, or null. Without one, no snapshots are stored, so loading an entity
   * replays its whole journal, and states are not compared between replicas.
   */
  public @Nullable StateCodec<S> states() {
    return states;
  }

  /**
   * Returns the upcasters, by the schema version that they convert from. If a version has none, the
   * next version reads its payloads unchanged.
   */
  public SortedMap<Integer, Upcaster> upcasters() {
    return upcasters;
  }

  /** Returns the hook that is called for each event that becomes final, or null. */
  public @Nullable FinalHook<E> finalHook() {
    return finalHook;
  }

  /** Returns whether conflicts may be {@linkplain #withEscalation escalated}. */
  public boolean escalates() {
    return escalates;
  }

  /** Returns the function that creates the entity for an id. */
  public Function<String, ReplicatedEntity<C, E, S>> factory() {
    return factory;
  }

  @InternalApi
  public TypeOptions<C, E, S> options() {
    return options;
  }

  @InternalApi
  public EntityType<C, E, S> with(TypeOptions<C, E, S> changed) {
    return new EntityType<>(
        name, events, states, upcasters, finalHook, escalates, factory, changed);
  }

  /** Returns a type whose events are encoded as CBOR with Jackson; see {@link EventCodec#cbor}. */
  public static <C, E, S> EntityType<C, E, S> of(
      String name, Class<E> events, Function<String, ReplicatedEntity<C, E, S>> factory) {
    return new EntityType<>(name, EventCodec.cbor(events), factory);
  }

  /**
   * Defines a type from its entity class: {@code EntityType.of("room", Room::new)}. The event class
   * is inferred from the entity's type arguments, and events are encoded with {@link
   * EventCodec#cbor}. A node or a test kit refuses the type if they cannot be read.
   */
  public static <C, E, S> EntityType<C, E, S> of(
      String name, Supplier<ReplicatedEntity<C, E, S>> entity) {
    ReplicatedEntity<C, E, S> example = entity.get();
    JavaType events = EntityClasses.of(example).events();
    return SingleWriter.marked(
        new EntityType<C, E, S>(
            name,
            new CborEventCodec<>(events, TypeGraph.Use.DATA, true, CodecSettings.NONE),
            id -> entity.get()),
        example);
  }

  /**
   * Returns a copy whose default codecs and derived JSON use these Jackson modules. A module that
   * changes the form of a class that is already stored must also read the earlier form.
   */
  public EntityType<C, E, S> withModules(Module... modules) {
    return with(options.withModules(Arrays.asList(modules)));
  }

  /** Works like {@link #withModules}, and gives {@code target} the annotations of {@code mixIn}. */
  public EntityType<C, E, S> withMixIn(Class<?> target, Class<?> mixIn) {
    return withModules(new SimpleModule().setMixInAnnotation(target, mixIn));
  }

  /**
   * Returns a copy whose events are encoded by {@code codec}, which must also read those that are
   * already stored.
   *
   * @throws IllegalArgumentException if the type has {@linkplain #withMigration migrations}
   */
  public EntityType<C, E, S> withEvents(EventCodec<E> codec) {
    if (events instanceof MigratingCodec) {
      throw new IllegalArgumentException(
          "the migrations of entity type '"
              + name
              + "' need the default codec; use withUpcaster instead");
    }
    return new EntityType<>(name, codec, states, upcasters, finalHook, escalates, factory, options);
  }

  /**
   * Returns a copy that stores snapshots. The state class is inferred from the entity's type
   * arguments. A node or a test kit refuses the type if it cannot be read.
   */
  public EntityType<C, E, S> withStates() {
    JavaType type = EntityClasses.of(this).states();
    return withStates(new CborStateCodec<S>(type, false, CodecSettings.NONE));
  }

  /** Returns a copy that stores snapshots, with states encoded by {@code codec}. */
  public EntityType<C, E, S> withStates(StateCodec<S> codec) {
    return new EntityType<>(name, events, codec, upcasters, finalHook, escalates, factory, options);
  }

  /**
   * Returns a copy that stores snapshots, with states encoded as CBOR; see {@link
   * StateCodec#cbor(Class)}.
   */
  public EntityType<C, E, S> withStates(Class<S> states) {
    return withStates(StateCodec.cbor(states));
  }

  /** Returns a copy that stores snapshots, with states of a generic type encoded as CBOR. */
  public EntityType<C, E, S> withStates(TypeReference<S> states) {
    return withStates(StateCodec.cbor(states));
  }

  /**
   * Returns a copy with an upcaster from schema version {@code from} to the next. New events are
   * written with the entity's {@link ReplicatedEntity#schemaVersion}.
   */
  public EntityType<C, E, S> withUpcaster(int from, Upcaster upcaster) {
    TreeMap<Integer, Upcaster> more = new TreeMap<>(upcasters);
    more.put(from, upcaster);
    return new EntityType<>(name, events, states, more, finalHook, escalates, factory, options);
  }

  /**
   * Returns a copy that migrates the events of one class, as an entry of {@code
   * pekko.serialization.jackson.migrations} does.
   *
   * @param className the binary name of the class, or its former name if it was renamed
   * @throws IllegalArgumentException if that is no event class, or the type has a custom codec
   */
  public EntityType<C, E, S> withMigration(String className, JacksonMigration migration) {
    EventCodec<E> migrating = new MigratingCodec<>(events, className, migration);
    return new EntityType<>(
        name, migrating, states, upcasters, finalHook, escalates, factory, options);
  }

  /** Returns a copy with a hook that runs when an event becomes final. */
  public EntityType<C, E, S> withFinalHook(FinalHook<E> hook) {
    return new EntityType<>(name, events, states, upcasters, hook, escalates, factory, options);
  }

  /**
   * Returns a copy whose conflicts may be escalated for manual resolution. The node scans for such
   * conflicts in the background.
   */
  public EntityType<C, E, S> withEscalation() {
    return new EntityType<>(name, events, states, upcasters, finalHook, true, factory, options);
  }

  /**
   * Returns a copy with the given revision of the entity's code. Increase it whenever the same
   * events would produce a different state: after a change to the state, to {@code onEvent} or to
   * the resolver. An entity with snapshots of an older revision is rebuilt if the journal has all
   * its events, and {@linkplain #migrateState migrated} if it was compacted.
   *
   * @param revision at least 1, which is the default
   */
  public EntityType<C, E, S> revision(int revision) {
    if (revision < 1) {
      throw new IllegalArgumentException(
          "revisions start at 1, but entity type '" + name + "' declares revision " + revision);
    }
    return with(options.withRevision(revision));
  }

  /** Returns the revision of the entity's code: the declared one, or its state codec's version. */
  public int revision() {
    return states != null ? states.version() : Math.max(1, options.revision());
  }

  /**
   * Returns a copy that converts the state of a compacted entity from revision {@code from} to the
   * next. A node does not start if one of its compacted entities needs a missing migration.
   *
   * @param migration a pure function, which may modify and return its argument. A state that is not
   *     a JSON object is passed as {@code {"value": state}}. Components that are missing from the
   *     result are taken from the empty state
   * @throws IllegalArgumentException if the type has a custom state codec
   */
  public EntityType<C, E, S> migrateState(int from, UnaryOperator<ObjectNode> migration) {
    if (from < 1) {
      throw new IllegalArgumentException(
          "revisions start at 1, but a migration of entity type '"
              + name
              + "' is registered for revision "
              + from);
    }
    return with(options.withMigration(from, Objects.requireNonNull(migration)));
  }

  /**
   * Returns a copy whose events may be deleted after {@code converge.entities.retention}, once a
   * {@linkplain #withStates() snapshot} covers them. By default, a type keeps all its events, so
   * that corrected code can fold them again. After a deletion, changed code needs {@link
   * #migrateState}.
   */
  public EntityType<C, E, S> withDeleteEventsOnSnapshot() {
    return with(options.deletingEvents());
  }

  /**
   * Returns whether the type's definition exempts it from compaction. That holds for a custom type
   * without {@link #withDeleteEventsOnSnapshot}, {@link #compactWhenIdle} or a lifetime.
   */
  public boolean keepsHistory() {
    return !options.deletesEvents() && options.lifetime() == null && !options.isBuiltIn();
  }

  /**
   * Returns a copy whose entities are compacted however few events they have. One snapshot replaces
   * the events of an entity that has been idle for the retention and the offline horizon, if that
   * saves space. Its history is then gone, and changed code needs {@link #migrateState}.
   *
   * <p>A node refuses such a type if it lacks {@link #withStates()}.
   */
  public EntityType<C, E, S> compactWhenIdle() {
    return with(options.withLifetime(same -> same));
  }

  /**
   * Returns a copy in which a node runs {@code command} for an entity that has had no event for the
   * time {@code idle}. This implies {@link #compactWhenIdle}.
   *
   * <p>The command should mark the entity as deleted and keep its data, because a write can be
   * concurrent with it; see {@link dev.converge.engine.view.Deletable}. Two nodes may both run it.
   * It waits while the entity has an open conflict, and while a member is unreachable or defines
   * the type differently.
   *
   * @param idle from a second to 100 years
   * @param isAlive a pure function that returns false for a state with nothing to expire. Increase
   *     the {@linkplain #revision(int) revision} when it changes
   * @throws IllegalArgumentException if the time is out of range
   */
  public EntityType<C, E, S> expireAfter(Duration idle, Predicate<S> isAlive, C command) {
    EntityLifetime.Stage<C, S> expiry = EntityLifetime.Stage.after(idle, isAlive, command);
    return with(options.withLifetime(it -> new EntityLifetime<>(expiry, it.purge())));
  }

  /**
   * Works like {@link #expireAfter} for a command that drops the data of a deleted entity. It also
   * waits until all events of the entity are beyond the offline horizon, so that no further write
   * can be concurrent with the deletion. A write that has seen the deletion can still be concurrent
   * with the purge, so its event must leave an entity alone that is alive again.
   *
   * @param isDeleted a pure function that returns true for a deleted state that still has data
   */
  public EntityType<C, E, S> purgeAfter(Duration idle, Predicate<S> isDeleted, C command) {
    EntityLifetime.Stage<C, S> purge = EntityLifetime.Stage.after(idle, isDeleted, command);
    return with(options.withLifetime(it -> new EntityLifetime<>(it.expiry(), purge)));
  }

  /**
   * Returns a copy with a timer. When the time that {@code due} derives from an entity's state has
   * come, a node runs {@code command} with the request id {@code timer/NAME/DUE}. A firing
   * therefore takes effect once, even if it happens on both sides of a network partition. Devices
   * do not fire timers.
   *
   * <p>The command should clear or move the due time. If other events set the same time again, the
   * timer fires again; a command that leaves the time set takes effect once. A rejected command is
   * not tried again until the entity changes. A cancellation can be concurrent with a firing, so
   * the event handler must accept both orders.
   *
   * @param name 1 to 64 characters of {@code [A-Za-z0-9._-]}, unique within the type
   * @param due a pure function that returns when the timer is due, or empty if it is not set.
   *     Increase the {@linkplain #revision(int) revision} when it changes
   * @throws IllegalArgumentException if the name is invalid or taken, or if the entity {@linkplain
   *     ReplicatedEntity#rememberRequestsMillis remembers requests} for less than 10 seconds
   */
  public EntityType<C, E, S> timer(String name, Function<S, Optional<Instant>> due, C command) {
    Objects.requireNonNull(due, "due");
    Objects.requireNonNull(command, "command");
    return timerPerItem(name, state -> TimerItem.single(due.apply(state)), (key, time) -> command);
  }

  /**
   * Works like {@link #timer} for a state with several due times, such as the holds of a stock.
   * Each item fires on its own, earliest first, under the request id {@code timer/NAME/KEY/DUE}. An
   * item whose command is rejected, fails or leaves it set does not delay the others.
   *
   * @param due a pure function that returns the due times by the key of their item. It is called
   *     for each firing, so for a state with thousands of items, return a map that the state holds
   * @param command creates the command from an item's key and due time
   */
  public EntityType<C, E, S> timerPerItem(
      String name, Function<S, Map<String, Instant>> due, BiFunction<String, Instant, C> command) {
    EntityTimer<C, S> timer = new EntityTimer<>(name, due, command);
    if (options.timers().stream().anyMatch(other -> other.name().equals(name))) {
      throw new IllegalArgumentException(
          "entity type '" + this.name + "' has two timers named '" + name + "'; rename one");
    }
    long window = ExampleEntity.of(factory).rememberRequestsMillis();
    if (window < EntityTimer.MIN_WINDOW_MILLIS) {
      throw new IllegalArgumentException(
          "entity type '"
              + this.name
              + "' remembers requests for "
              + window
              + " ms, which is too short to deduplicate a timer; increase"
              + " rememberRequestsMillis() to at least "
              + EntityTimer.MIN_WINDOW_MILLIS);
    }
    return with(options.withTimer(timer));
  }

  /**
   * Returns a copy with a reaction that runs when an event has become final, if the event has an
   * effect of the given class. It applies to the events written after it was deployed.
   *
   * @param name 1 to 64 characters of {@code [A-Za-z0-9._-]}, unique within the type. It identifies
   *     the stored progress, so renaming a reaction drops its pending calls
   * @throws IllegalArgumentException if the name is invalid or taken
   */
  public <X extends E> EntityType<C, E, S> onFinal(
      String name, Class<X> events, Reaction<X, S> reaction) {
    return withReaction(NamedReaction.<E, X, S>of(name, true, events, reaction));
  }

  /**
   * Works like {@link #onFinal}, but runs as soon as a majority of the replicas has stored the
   * event, and therefore also while a minority is down. Use it only for events whose effect no
   * concurrent event can change: the reaction is neither undone nor made up for if that happens.
   */
  public <X extends E> EntityType<C, E, S> onStored(
      String name, Class<X> events, Reaction<X, S> reaction) {
    return withReaction(NamedReaction.<E, X, S>of(name, false, events, reaction));
  }

  /**
   * Returns a copy in which a reaction is known to send commands to these entity types. Reactions
   * to later events then wait for it even if it has never got as far as its first command.
   *
   * @throws IllegalArgumentException if the type has no such reaction
   */
  public EntityType<C, E, S> withTargets(String reaction, String... types) {
    int index = reactions().indexOf(reaction);
    if (index < 0) {
      throw new IllegalArgumentException(
          "entity type '"
              + name
              + "' has no reaction '"
              + reaction
              + "'; declare it before its targets");
    }
    return with(options.withTargets(index, Arrays.asList(types)));
  }

  private EntityType<C, E, S> withReaction(NamedReaction<E, S> reaction) {
    if (reactions().contains(reaction.name())) {
      throw new IllegalArgumentException(
          "entity type '"
              + name
              + "' has two reactions named '"
              + reaction.name()
              + "'; rename one of them");
    }
    return with(options.withReaction(reaction));
  }

  /** Returns the names of the type's reactions, in the order of their declaration. */
  public List<String> reactions() {
    return Backports.listOf(options.reactions().stream().map(NamedReaction::name));
  }

  /**
   * Returns a copy in which the commands of a class, including its subclasses, are internal.
   * Timers, reactions and embedded code can send them, but the HTTP API and devices treat them as
   * unknown.
   */
  public EntityType<C, E, S> internal(Class<? extends C> command) {
    Objects.requireNonNull(command, "command");
    return with(options.withInternal(command));
  }

  /** Returns whether the commands of a class are {@linkplain #internal internal}. */
  public boolean isInternal(Class<?> command) {
    for (Class<?> one : options.internalCommands()) {
      if (one.isAssignableFrom(command)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether any commands are {@linkplain #internal internal}. */
  public boolean hasInternalCommands() {
    return !options.internalCommands().isEmpty();
  }

  /**
   * Returns a copy whose commands travel between the workers of a region in the format of {@code
   * codec}. By default, they are encoded like {@linkplain EventCodec#cbor events}, and a worker
   * does not start if that is impossible. Commands are never stored.
   */
  public EntityType<C, E, S> withCommands(EventCodec<C> codec) {
    Objects.requireNonNull(codec, "codec");
    return with(options.withCommands(codec));
  }

  /**
   * Returns a copy that stores an event even if the codec loses a part of it, such as the class of
   * a value in an {@code Object} field, a private field that Jackson cannot store, or a null that
   * is read back as an empty value. By default, the command fails. The node names each such field
   * once in its log and its status. Handlers get the event as it was stored, so use this only if
   * none of them needs the lost part.
   *
   * <p>A node then also accepts the type if only some of its events can be stored.
   */
  public EntityType<C, E, S> warnOnLossyEvents() {
    return with(options.acceptingLosses());
  }

  /**
   * Returns a copy whose commands behave as if one actor ran them one at a time, whichever nodes
   * they reach. An invariant that the command handler checks then holds. In exchange, each command
   * waits for every member that is not suspended, and times out during a network partition.
   *
   * <p>A command that has missed another node's event is discarded and run again, so its handler
   * may be called several times. Only its last response and side effects count. After a timeout,
   * its outcome is unknown: repeat it with the same request id. The type cannot be used in batches.
   *
   * <p>The option applies to the events that are written with it, so setting or removing it needs
   * no new {@linkplain #revision(int) revision}. The guarantee requires it on all nodes.
   *
   * @throws IllegalArgumentException if the entity has a resolver, commutes, or ignores contexts,
   *     or if the type declares {@link #concurrentWriters}
   */
  public EntityType<C, E, S> linearizable() {
    ReplicatedEntity<C, E, S> entity = ExampleEntity.of(factory);
    // The resolver of a configured type still judges the events from before the option.
    boolean resolves =
        entity.conflicts() != Resolvers.<S, E>none() && !(entity instanceof ConfiguredEntity);
    String override =
        resolves
            ? "conflicts()"
            : entity.commutes() ? "commutes()" : entity.usesContext() ? null : "usesContext()";
    if (override != null) {
      throw new IllegalArgumentException(
          ("entity type '" + name + "' cannot be linearizable, because it overrides " + override)
              + ", which is for concurrent events; remove that method or the option");
    }
    return withWriters(Writers.LINEARIZABLE);
  }

  /** Returns whether the type is {@linkplain #linearizable linearizable}. */
  public boolean isLinearizable() {
    return options.writers() == Writers.LINEARIZABLE;
  }

  /**
   * Returns a copy in which every node accepts commands by itself, so that the event handler must
   * accept every event in every state. This is the default, except for a class that extends the
   * single-writer {@code EventSourcedBehavior}, which must declare either this or {@link
   * #linearizable}.
   *
   * @throws IllegalArgumentException if the type is {@linkplain #linearizable linearizable}
   */
  public EntityType<C, E, S> concurrentWriters() {
    return withWriters(Writers.CONCURRENT);
  }

  private EntityType<C, E, S> withWriters(Writers writers) {
    Writers declared = options.writers();
    if (declared != Writers.UNDECLARED && declared != Writers.MISSING && declared != writers) {
      throw new IllegalArgumentException(
          ("entity type '" + name + "' declares both linearizable() and concurrentWriters(),")
              + " which exclude each other; remove one of them");
    }
    return with(options.withWriters(writers));
  }

  @Override
  public EntityModel<S, E> model() {
    return new KitChecks(this).model(ExampleEntity.of(factory).model());
  }

  /** Returns the persistence id of the entity {@code id}, which is also its key in the index. */
  public String key(String id) {
    return Keys.key(name, id);
  }

  @Override
  public String toString() {
    return "EntityType[" + name + "]";
  }
}
