package dev.converge.pekko;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.pekko.peer.Keys;
import dev.converge.pekko.wire.TypeGraph;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A kind of replicated entity: its name, how its events and states are written, and how one is
 * made.
 *
 * @param name part of every key and of the journal, 1 to 64 characters of {@code [A-Za-z0-9._-]};
 *     never change it
 * @param events how events become bytes
 * @param states how states become bytes; null: no checkpoints are stored, so an entity reads its
 *     whole journal when it wakes, and states are not compared between replicas
 * @param upcasters for a schema version, what brings a payload to the next; where there is none,
 *     the next version reads payloads as they are
 * @param finalHook called with each event that has become final, or null
 * @param escalates whether conflicts of this type may be handed to persons: then entities are woken
 *     to look for conflicts when others' events have come
 * @param factory makes the entity of an id
 * @param <C> commands
 * @param <E> events
 * @param <S> states
 */
public record EntityType<C, E, S>(
    String name,
    EventCodec<E> events,
    @Nullable StateCodec<S> states,
    SortedMap<Integer, Upcaster> upcasters,
    @Nullable FinalHook<E> finalHook,
    boolean escalates,
    Function<String, ReplicatedEntity<C, E, S>> factory) {
  /**
   * Checks the name and copies the upcasters.
   *
   * @throws IllegalArgumentException if the name cannot be one, or an upcaster starts below version
   *     1
   */
  public EntityType {
    if (!name.matches("[A-Za-z0-9._-]{1,64}")) {
      throw new IllegalArgumentException(
          "an entity type's name has 1 to 64 characters of [A-Za-z0-9._-], not '" + name + "'");
    }
    Objects.requireNonNull(events, "events");
    Objects.requireNonNull(factory, "factory");
    upcasters = Collections.unmodifiableSortedMap(new TreeMap<>(upcasters));
    if (!upcasters.isEmpty() && upcasters.firstKey() < 1) {
      throw new IllegalArgumentException(
          "schema versions start at 1, an upcaster of " + name + " at " + upcasters.firstKey());
    }
    if (states != null) {
      states = RevisedStates.of(name, states, Revision.of(factory));
    }
  }

  /** Creates a type with a codec for events, and nothing else yet. */
  public EntityType(
      String name, EventCodec<E> events, Function<String, ReplicatedEntity<C, E, S>> factory) {
    this(name, events, null, new TreeMap<>(), null, false, factory);
  }

  /** Returns a type whose events are CBOR by Jackson; see {@link EventCodec#cbor}. */
  public static <C, E, S> EntityType<C, E, S> of(
      String name, Class<E> events, Function<String, ReplicatedEntity<C, E, S>> factory) {
    return new EntityType<>(name, EventCodec.cbor(events), factory);
  }

  /**
   * Defines a type by its entity alone: {@code EntityType.of("room", Room::new)}. The class of
   * events is read off the entity's; they are written as by {@link EventCodec#cbor}.
   *
   * @throws IllegalArgumentException if the events could not be read back; the message says what to
   *     change
   */
  public static <C, E, S> EntityType<C, E, S> of(
      String name, Supplier<ReplicatedEntity<C, E, S>> entity) {
    JavaType events = EntityClasses.of(entity.get()).events();
    new TypeGraph(Cbor.MAPPER, events).requireReadable("The events of '" + name + "'");
    return new EntityType<>(name, Cbor.events(events), id -> entity.get());
  }

  /**
   * Adds checkpoints, with the class of states read off the entity's.
   *
   * @throws IllegalArgumentException if the states could not be read back; the message says what to
   *     change
   */
  public EntityType<C, E, S> withStates() {
    JavaType type = EntityClasses.of(this).states();
    String what = "The states of '" + name + "'";
    new TypeGraph(CborStates.MAPPER, type).requireReadable(what).requireNoComputedProperties(what);
    return withStates(CborStates.<S>of(type));
  }

  /** Returns a copy with checkpoints of states that {@code codec} writes. */
  public EntityType<C, E, S> withStates(StateCodec<S> codec) {
    return new EntityType<>(name, events, codec, upcasters, finalHook, escalates, factory);
  }

  /**
   * Returns a copy with checkpoints, states as CBOR by Jackson; see {@link StateCodec#cbor(Class)}.
   */
  public EntityType<C, E, S> withStates(Class<S> states) {
    return withStates(StateCodec.cbor(states));
  }

  /** Returns a copy with checkpoints, states of a generic type as CBOR by Jackson. */
  public EntityType<C, E, S> withStates(TypeReference<S> states) {
    return withStates(StateCodec.cbor(states));
  }

  /**
   * Returns a copy with an upcaster from schema version {@code from} to the next. The version that
   * is written is the entity's {@link ReplicatedEntity#schemaVersion}.
   */
  public EntityType<C, E, S> withUpcaster(int from, Upcaster upcaster) {
    TreeMap<Integer, Upcaster> more = new TreeMap<>(upcasters);
    more.put(from, upcaster);
    return new EntityType<>(name, events, states, more, finalHook, escalates, factory);
  }

  /** Returns a copy with a hook that runs when an event becomes final. */
  public EntityType<C, E, S> withFinalHook(FinalHook<E> hook) {
    return new EntityType<>(name, events, states, upcasters, hook, escalates, factory);
  }

  /** Returns a copy whose conflicts may be escalated to a person, and are searched for. */
  public EntityType<C, E, S> withEscalation() {
    return new EntityType<>(name, events, states, upcasters, finalHook, true, factory);
  }

  /**
   * Returns a copy with this revision of the entity's code. Raise it whenever the same events would
   * give another state: after a change to the state, to {@code onEvent} or to the resolver. An
   * entity with checkpoints of an older revision is folded again if the journal has all its events,
   * and {@linkplain #migrateState migrated} if it was compacted.
   *
   * @param revision from 1, which is the default
   */
  public EntityType<C, E, S> revision(int revision) {
    if (revision < 1) {
      throw new IllegalArgumentException(
          "revisions start at 1, that of entity type '" + name + "' is " + revision);
    }
    return with(Revision.of(factory).withNumber(revision));
  }

  /** Returns the revision of the entity's code: the declared one, or its state codec's version. */
  public int revision() {
    return states != null ? states.version() : Math.max(1, Revision.of(factory).number());
  }

  /**
   * Returns a copy that converts the state of a compacted entity from revision {@code from} to the
   * next. A node does not start if one of its compacted entities needs a missing migration.
   *
   * @param migration a pure function, which may change and return its argument. It sees a state
   *     that is not a JSON object as {@code {"value": state}}. Components that its result lacks are
   *     taken from the empty state
   * @throws IllegalArgumentException if the type has a custom state codec
   */
  public EntityType<C, E, S> migrateState(int from, UnaryOperator<ObjectNode> migration) {
    if (from < 1) {
      throw new IllegalArgumentException(
          "revisions start at 1, a migration of entity type '" + name + "' at " + from);
    }
    return with(Revision.of(factory).withMigration(from, Objects.requireNonNull(migration)));
  }

  /**
   * Returns a copy whose events are never compacted, so that corrected code can always fold them
   * again. The journal then grows without bound.
   */
  public EntityType<C, E, S> keepHistory() {
    return with(Revision.of(factory).keepingHistory());
  }

  /** Returns whether the type is {@linkplain #keepHistory exempt from compaction}. */
  public boolean keepsHistory() {
    return Revision.of(factory).keepsHistory();
  }

  private EntityType<C, E, S> with(Revision<C, E, S> revision) {
    return new EntityType<>(name, events, states, upcasters, finalHook, escalates, revision);
  }

  /** Returns the persistence id, and the key in the index, of {@code id}. */
  public String key(String id) {
    return Keys.key(name, id);
  }
}
