package dev.converge.engine.conflict;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Built-in resolvers for common conflict policies. All are thread-safe and produce human-readable
 * reasons. Except for {@link #custom}, they read only the rivals, not the state. Unless stated
 * otherwise, a decision costs O(keys · replicas · log n), regardless of the number of rivals.
 *
 * <p>An event whose key is null conflicts with nothing, and is applied. The same holds if its set
 * of keys, its fields or its edits are null.
 *
 * <p>"Earlier" and "later" refer to the total order. A resolver decides on the later event and
 * cannot undo the earlier one, which has already been applied. For a later write to win, the event
 * handler must therefore overwrite the earlier value.
 *
 * <p>A {@linkplain dev.converge.engine.event.ReplicatedEvent#isRecovered recovered} event comes
 * late in the total order. Where the later write wins, its original time counts instead. Where the
 * first wins, its position counts, so that a final winner stays.
 */
public final class Resolvers {
  private static final ConflictResolver<?, ?> NONE =
      Keyed.of(
          "none",
          event -> Set.of(),
          event -> Set.of(),
          conflict -> {
            throw new AssertionError("events without conflict keys have no rivals");
          });

  private Resolvers() {}

  /** Returns a resolver that detects no conflicts and applies every event. */
  @SuppressWarnings("unchecked") // it looks at neither states nor events
  public static <S, E> ConflictResolver<S, E> none() {
    return (ConflictResolver<S, E>) NONE;
  }

  /**
   * Returns a resolver in which the last of concurrent writes to a key wins. It applies all events
   * in the total order, so the event handler must overwrite the previous value.
   *
   * @param key returns the key that an event writes
   */
  public static <S, E> ConflictResolver<S, E> lastWriterWins(
      Function<? super E, @Nullable String> key) {
    return Keyed.of(
        "last-writer-wins",
        event -> Keyed.keyOrNone(key.apply(event)),
        event -> Set.of(),
        conflict -> {
          Optional<Rival<E>> newer = conflict.among().newerThan(conflict.event());
          if (newer.isPresent()) {
            return Superseded.discard(key.apply(conflict.event().payload()), newer.get());
          }
          Rival<E> rival = conflict.latestRival();
          return Decision.apply(rival.sharedKeys().first() + ": " + standsOver(conflict, rival));
        });
  }

  /**
   * Returns a resolver that applies the first of concurrent writes to a key and discards the
   * others. Use it for seats, user names and other resources that can be claimed only once.
   *
   * @param key returns the key that an event claims
   */
  public static <S, E> ConflictResolver<S, E> firstWriterWins(
      Function<? super E, @Nullable String> key) {
    return new FirstWriterWins<>(key);
  }

  /**
   * Returns a resolver that merges writes to different fields. Of concurrent writes to the same
   * field, the last in the total order wins. The event handler must set only the fields of the
   * event.
   *
   * <p>If newer writes have replaced only some fields of a recovered event, it is escalated and not
   * applied. Use {@link #fieldMerge(Function, BiFunction)} to apply its other fields.
   *
   * @param fields returns the fields that an event sets, with their values
   */
  public static <S, E> ConflictResolver<S, E> fieldMerge(
      Function<? super E, ? extends Map<String, ?>> fields) {
    return mergingFields(fields, null);
  }

  /**
   * Works like {@link #fieldMerge(Function)}, and never escalates.
   *
   * @param only returns a copy of an event that sets only the given fields
   */
  public static <S, E> ConflictResolver<S, E> fieldMerge(
      Function<? super E, ? extends Map<String, ?>> fields, BiFunction<E, Set<String>, E> only) {
    return mergingFields(fields, Objects.requireNonNull(only, "only"));
  }

  private static <S, E> ConflictResolver<S, E> mergingFields(
      Function<? super E, ? extends Map<String, ?>> given,
      @Nullable BiFunction<E, Set<String>, E> only) {
    Function<E, Map<String, ?>> fields = event -> named(given.apply(event));
    return Keyed.of(
        "field-merge",
        event -> Set.copyOf(fields.apply(event).keySet()),
        event -> Set.of(),
        conflict -> {
          Map<String, ?> mine = fields.apply(conflict.event().payload());
          Decision<E> superseded = Superseded.fields(conflict, mine.keySet(), only);
          if (superseded != null) {
            return superseded;
          }
          StringBuilder reason = new StringBuilder();
          Set<String> names = mine.keySet();
          for (String field : names.size() == 1 ? names : new TreeSet<>(names)) {
            conflict
                .among(Set.of(field))
                .latest()
                .ifPresent(rival ->
                    reason
                        .append(reason.length() == 0 ? "field " : "; field ")
                        .append(field)
                        .append(": ")
                        .append(
                            sets(rival, field, mine.get(field), fields)
                                ? "same value as " + rival.dot()
                                : standsOver(conflict, rival)));
          }
          return Decision.apply(reason.toString());
        });
  }

  private static Map<String, ?> named(@Nullable Map<String, ?> fields) {
    if (fields == null) {
      return Map.of();
    }
    for (String name : fields.keySet()) {
      if (name == null) {
        Map<String, ?> others = new HashMap<>(fields);
        others.remove(null);
        return others;
      }
    }
    return fields;
  }

  private static <E> boolean sets(
      Rival<E> rival,
      String field,
      @Nullable Object value,
      Function<? super E, ? extends Map<String, ?>> of) {
    return rival.effect().filter(e -> Objects.equals(of.apply(e).get(field), value)).isPresent();
  }

  /**
   * Returns a resolver that merges concurrent list edits. Entries are identified by id, so an entry
   * that both sides added appears once. If one side changed an entry and the other removed it, the
   * changed entry is kept. The event handler must use {@link ListEdit#apply}. An event with
   * removals costs O(rivals that edit the same entries).
   *
   * @param list the name of the list, which distinguishes it from other lists of the entity
   * @param edits returns an event's edits; empty if the event does not change the list
   * @param with returns a copy of an event with its edits replaced
   */
  public static <S, E, T> ConflictResolver<S, E> mergeByIntent(
      String list,
      Function<? super E, List<ListEdit<T>>> edits,
      BiFunction<E, List<ListEdit<T>>, E> with) {
    return new IntentMerge<>(list, edits, with);
  }

  /**
   * Returns a resolver in which an addition wins over a concurrent removal of the same element.
   *
   * @param element returns the element that an event adds or removes
   * @param removes tests whether an event is a removal; all other events are additions
   */
  public static <S, E> ConflictResolver<S, E> addWins(
      Function<? super E, @Nullable String> element, Predicate<? super E> removes) {
    return SetPolicies.addWins(element, removes);
  }

  /**
   * Returns a resolver in which a removal wins over a concurrent addition of the same element.
   *
   * @param element returns the element that an event adds or removes
   * @param removes tests whether an event is a removal; all other events are additions
   */
  public static <S, E> ConflictResolver<S, E> removeWins(
      Function<? super E, @Nullable String> element, Predicate<? super E> removes) {
    return SetPolicies.removeWins(element, removes);
  }

  /**
   * Returns a resolver for conflicts between a deletion and a concurrent update of the same key. It
   * handles no other conflicts; use {@link #inTurn} to add a policy for concurrent updates.
   *
   * @param key returns the key that an event deletes or updates
   * @param deletes tests whether an event is a deletion; all other events are updates
   */
  public static <S, E> ConflictResolver<S, E> deleteUpdate(
      DeletePolicy policy,
      Function<? super E, @Nullable String> key,
      Predicate<? super E> deletes) {
    return LifePolicies.deleteUpdate(policy, key, deletes);
  }

  /**
   * Returns a resolver for concurrent creations of the same key. It handles no other conflicts; use
   * {@link #inTurn} to add a policy for updates.
   *
   * @param key returns the key that an event creates or changes
   * @param creates tests whether an event is a creation
   */
  public static <S, E> ConflictResolver<S, E> createCreate(
      CreatePolicy policy,
      Function<? super E, @Nullable String> key,
      Predicate<? super E> creates) {
    return LifePolicies.createCreate(policy, key, creates);
  }

  /**
   * Returns a resolver that merges concurrent creations of the same key and replaces the later one
   * with the result. It handles no other conflicts.
   *
   * @param key returns the key that an event creates or changes
   * @param creates tests whether an event is a creation
   * @param merge receives the earlier creation, as it was applied, and the later one, and returns
   *     the event to apply
   */
  public static <S, E> ConflictResolver<S, E> createCreate(
      Function<? super E, @Nullable String> key,
      Predicate<? super E> creates,
      BinaryOperator<E> merge) {
    return LifePolicies.createCreate(key, creates, merge);
  }

  /**
   * Returns a resolver in which, of concurrent writes to a key, the one with the highest priority
   * wins. Among equal priorities, the last in the total order wins. The cost is proportional to the
   * number of distinct priorities.
   *
   * @param key returns the key that an event writes
   * @param priority returns an event's priority; use only a few distinct values
   */
  public static <S, E> ConflictResolver<S, E> byPriority(
      Function<? super E, @Nullable String> key, ToIntFunction<? super E> priority) {
    return Keyed.of(
        "by-priority",
        event -> Keyed.keyOrNone(key.apply(event)),
        event -> Set.of(String.valueOf(priority.applyAsInt(event))),
        conflict -> {
          Rivals<E> rivals = conflict.among();
          int highest = rivals.kinds().stream().mapToInt(Integer::parseInt).max().getAsInt();
          Rival<E> other = rivals.ofKind(String.valueOf(highest)).latest().get();
          int mine = priority.applyAsInt(conflict.event().payload());
          String what = key.apply(conflict.event().payload()) + ": ";
          if (mine < highest) {
            return Decision.discard(
                what + other.dot() + " has priority " + highest + " over " + mine);
          }
          Optional<Rival<E>> newer =
              rivals.ofKind(String.valueOf(mine)).newerThan(conflict.event());
          if (newer.isPresent()) {
            return Superseded.discard(key.apply(conflict.event().payload()), newer.get());
          }
          return Decision.apply(
              what
                  + (mine > highest
                      ? "priority " + mine + " over " + highest + " of " + other.dot()
                      : standsOver(conflict, other)));
        });
  }

  /**
   * Returns a resolver that delegates to a function. The function must be deterministic, and is
   * called again whenever the state before an event changes.
   *
   * @param keys returns an event's conflict keys
   * @param judge returns the decision for a conflict
   */
  public static <S, E> ConflictResolver<S, E> custom(
      Function<? super E, Set<String>> keys, Function<Conflict<S, E>, Decision<E>> judge) {
    return Keyed.readingState("custom", keys, judge);
  }

  /**
   * Returns a resolver that escalates every conflict for manual resolution. Use {@link #decidedBy}
   * to declare which events are resolutions.
   *
   * @param keys returns an event's conflict keys
   * @param applied whether the later event is applied while the conflict is unresolved
   */
  public static <S, E> ConflictResolver<S, E> escalate(
      Function<? super E, Set<String>> keys, boolean applied) {
    return Keyed.of(
        "escalate",
        keys,
        event -> Set.of(),
        conflict -> {
          Rival<E> rival = conflict.latestRival();
          return new Decision.Escalate<>(
              String.join(", ", rival.sharedKeys())
                  + ": "
                  + conflict.event().dot()
                  + " and "
                  + rival.dot()
                  + " do not know of each other",
              applied && !conflict.among().newerThan(conflict.event()).isPresent());
        });
  }

  /**
   * Extends {@code resolver} to support manual resolution of the conflicts that it escalates.
   *
   * @param decision returns the resolution that an event contains, if any; see {@link
   *     ConflictResolver#resolution}
   */
  public static <S, E> ConflictResolver<S, E> decidedBy(
      Function<? super E, Optional<Resolution>> decision, ConflictResolver<S, E> resolver) {
    return new WithDecisions<>(decision, resolver);
  }

  /**
   * Chains resolvers, each with its own conflict keys. The first decision other than to apply the
   * event wins. If all resolvers apply the event, their reasons are joined.
   *
   * @throws IllegalArgumentException if the list is empty, or the resolvers differ in {@link
   *     ConflictResolver#seesDiscarded}
   */
  public static <S, E> ConflictResolver<S, E> inTurn(List<ConflictResolver<S, E>> resolvers) {
    return new InTurn<>(resolvers);
  }

  /**
   * Restricts a resolver to the events of one subtype, which then conflict only with each other:
   * {@code among(Booked.class, firstWriterWins(Booked::seat))}. Combine several with {@link
   * #inTurn}.
   */
  public static <S, E, T extends E> ConflictResolver<S, E> among(
      Class<T> type, ConflictResolver<S, T> resolver) {
    return new AmongSubtype<>(type, resolver);
  }

  /**
   * Returns a builder that assigns a resolver to each event type. Use it if events of different
   * types can conflict; otherwise use {@link #among}.
   */
  public static <S, E> PerType<S, E> perType() {
    return new PerType<>();
  }

  private static <E> String standsOver(Conflict<?, E> conflict, Rival<E> rival) {
    return conflict.event().replica() + "'s later value stands over " + rival.dot();
  }
}
