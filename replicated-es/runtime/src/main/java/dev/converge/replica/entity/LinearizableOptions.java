package dev.converge.replica.entity;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.ReplaceableStates;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.TypesStatus.Difference;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.replication.ReplicaState;
import dev.converge.replica.wire.CborRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What this replica has last heard about the members' {@code linearizable} options. A command at a
 * member without the option breaks the guarantee of all others, so a type gets no commands while an
 * active member differs. A suspended one completes no linearizable command, and is not waited for.
 *
 * <p>A node without the option accepts commands before it reaches anyone, so the members that have
 * it are remembered across restarts. A node with the option needs all members anyway, and waits
 * until it knows theirs. Thread-safe.
 */
public final class LinearizableOptions {
  private static final Logger LOG = Loggers.of(LinearizableOptions.class);

  static final String STATE = "linearizable-types";

  /** The option, as an item in the description of a type. */
  public static final String OPTION = "linearizable";

  /** Part of the description of a type with {@link ReplaceableStates}. */
  public static final String BUILT_IN = ", built-in";

  /** Follows {@link #BUILT_IN}, with the number, if the type has events of a version above 1. */
  public static final String EVENT_VERSION = ", event version ";

  /** The description of a type that a node lacks. It cannot write those entities either. */
  public static final String NOT_HOSTED = "not hosted";

  /** The names of the linearizable types, for each member that has some. */
  record Stored(SortedMap<String, SortedSet<String>> members) {}

  /**
   * One member's types.
   *
   * @param hosted null if only remembered from before the start
   * @param builtIn the descriptions of those with {@link ReplaceableStates}
   */
  private record Known(
      SortedSet<String> linearizable, @Nullable Set<String> hosted, Map<String, String> builtIn) {
    boolean differsIn(EntityType<?, ?, ?> type) {
      return linearizable.contains(type.name())
          ? !type.isLinearizable()
          : type.isLinearizable() && hosted != null && hosted.contains(type.name());
    }
  }

  private final ReplicaLog log;
  private final ReplicaState replicas;
  private final Map<String, EntityType<?, ?, ?>> types;
  private final Map<String, Known> members = new ConcurrentHashMap<>();
  private volatile Consumer<String> ask = _ -> {};

  /** The types in which any of the {@link #members} differs, so that commands test only this. */
  private volatile Set<String> disputed = Set.of();

  /** Null if the last write has failed. */
  private volatile @Nullable Stored stored = new Stored(new TreeMap<>());

  /** Reads what is remembered. Blocks on the database. */
  public LinearizableOptions(
      ReplicaLog log, ReplicaState replicas, Map<String, EntityType<?, ?, ?>> types) {
    this.log = log;
    this.replicas = replicas;
    this.types = types;
    try {
      log.state(STATE).map(bytes -> CborRecords.read(bytes, Stored.class)).ifPresent(this::recall);
    } catch (WireException e) {
      LOG.warn("ignoring the stored value '{}'; the members are asked again", STATE, e);
    }
  }

  private void recall(Stored last) {
    stored = last;
    last.members()
        .forEach((member, names) -> members.put(member, new Known(names, null, Map.of())));
    disputed = findDisputed();
  }

  /** Sets how a member is asked for its types; the response goes to {@link #heard}. */
  public void askWith(Consumer<String> request) {
    ask = request;
  }

  private static boolean isSet(String description) {
    return List.of(description.split(", ", -1)).contains(OPTION);
  }

  /** Returns a description that states only the other choice of the option. */
  public static String oppositeOf(String description) {
    return isSet(description) ? "not " + OPTION : OPTION;
  }

  /** Returns whether two nodes host a type, and only one of them with the option. */
  public static boolean isMismatch(Difference it) {
    return !it.here().equals(NOT_HOSTED)
        && !it.there().equals(NOT_HOSTED)
        && isSet(it.here()) != isSet(it.there());
  }

  /** Takes in the descriptions of a member's types, by their names. */
  public synchronized void heard(String member, Map<String, String> descriptions) {
    SortedSet<String> linearizable = new TreeSet<>(descriptions.keySet());
    linearizable.removeIf(name -> isReplacedHere(name, descriptions.getOrDefault(name, "")));
    Set<String> hosted = Set.copyOf(linearizable);
    linearizable.removeIf(name -> !isSet(descriptions.getOrDefault(name, "")));
    Map<String, String> builtIn = new TreeMap<>(descriptions);
    builtIn.values().removeIf(description -> !description.contains(BUILT_IN));
    members.put(member, new Known(linearizable, hosted, builtIn));
    disputed = findDisputed();
    store();
  }

  private boolean isReplacedHere(String name, String description) {
    EntityType<?, ?, ?> own = types.get(name);
    return description.contains(BUILT_IN)
        && (own == null || !(own.states() instanceof ReplaceableStates));
  }

  private Set<String> findDisputed() {
    Set<String> names = new TreeSet<>();
    for (EntityType<?, ?, ?> type : types.values()) {
      if (members.values().stream().anyMatch(it -> it.differsIn(type))) {
        names.add(type.name());
      }
    }
    return names;
  }

  private void store() {
    Stored next = new Stored(new TreeMap<>());
    members.forEach((member, known) -> next.members().put(member, known.linearizable()));
    next.members().values().removeIf(Set::isEmpty);
    if (!next.equals(stored)) {
      stored = next;
      log.putState(STATE, CborRecords.write(next))
          .whenComplete((_, error) -> {
            if (error != null) {
              stored = null;
            }
          });
    }
  }

  /** Returns whether a member has described its types since this replica started. */
  public boolean hasHeard(String member) {
    Known known = members.get(member);
    return known != null && known.hosted() != null;
  }

  /**
   * Returns a member's description of a built-in type; null unless it is known to host that, and
   * not a custom one of its name.
   */
  public @Nullable String builtIn(String member, String type) {
    Known known = members.get(member);
    return known == null ? null : known.builtIn().get(type);
  }

  /** Returns an active member that is known not to host a type; null if there is none. */
  public @Nullable String memberWithout(String type) {
    for (String member : others(replicas.activeSet())) {
      Known known = members.get(member);
      if (known != null && known.hosted() != null && !known.hosted().contains(type)) {
        ask.accept(member); // the announcement of its restart may have been lost
        return member;
      }
    }
    return null;
  }

  /** Returns whether the option of each active member is known, and asks the others. */
  public boolean areKnown(String type) {
    boolean areKnown = true;
    for (String member : others(replicas.activeSet())) {
      Known known = members.get(member);
      if (known == null || (known.hosted() == null && !known.linearizable().contains(type))) {
        ask.accept(member);
        areKnown = false;
      }
    }
    return areKnown;
  }

  /** Returns why the commands to an entity are refused; null if they are not. */
  public @Nullable String refusal(String key) {
    if (disputed.isEmpty()) {
      return null;
    }
    String type = Keys.typeOf(key);
    List<String> differing = differing(type, replicas.activeSet());
    if (differing.isEmpty()) {
      return null;
    }
    differing.forEach(ask); // the announcement of its restart may have been lost
    boolean isSetHere = Objects.requireNonNull(types.get(type)).isLinearizable();
    return "entity type '%s' accepts no commands, because it is %s; deploy the same option on all nodes"
        .formatted(type, describe(isSetHere, differing.get(0)));
  }

  /** Says on which side of a mismatch the option is set. */
  public static String describe(Difference mismatch) {
    return describe(isSet(mismatch.here()), mismatch.node());
  }

  private static String describe(boolean isSetHere, String member) {
    return (isSetHere
            ? "linearizable on this node but not on %s"
            : "linearizable on %s but not on this node")
        .formatted(member);
  }

  /** Returns the members that differ in a type's option, including suspended ones. */
  public List<String> differing(String type) {
    return differing(type, replicas.set());
  }

  private List<String> differing(String name, @Nullable ReplicaSet among) {
    EntityType<?, ?, ?> type = disputed.contains(name) ? types.get(name) : null;
    if (type == null) {
      return List.of();
    }
    List<String> differing = new ArrayList<>();
    for (String member : others(among)) {
      Known known = members.get(member);
      if (known != null && known.differsIn(type)) {
        differing.add(member);
      }
    }
    return differing;
  }

  private List<String> others(@Nullable ReplicaSet set) {
    return set == null
        ? List.of()
        : set.members().stream()
            .map(ReplicaId::name)
            .filter(name -> !name.equals(log.self().name()) && !replicas.isReleased(name))
            .toList();
  }
}
